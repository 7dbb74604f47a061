/* temporary.c: what happens to temporary tables at a commit, and at DISCARD.
 *
 * ON COMMIT is kept by the session alone, by the table's number. A table that is gone by then,
 * or never came because its transaction was rolled back, is passed over and forgotten.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/table/table.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

struct on_commit {
    struct object_id table;
    bool drops; /* else its rows go */
};

enum status
temporary__check_on_commit(struct sql_context *cx, uint32_t schema,
                           enum ast_on_commit on_commit)
{
    return on_commit == AST_ON_COMMIT_NONE || schema_is_temporary(schema)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                           "ON COMMIT can only be used on temporary tables");
}

void
temporary__note(struct sql_session *session, struct object_id table,
                enum ast_on_commit on_commit)
{
    if (on_commit == AST_ON_COMMIT_DROP || on_commit == AST_ON_COMMIT_DELETE_ROWS) {
        struct on_commit item = {.table = table, .drops = on_commit == AST_ON_COMMIT_DROP};
        buf_append(session_on_commit(session), &item, sizeof(item));
    }
}

/* With all that depends on them; nobody is told. */
static enum status
drop_relations(struct sql_session *session, const struct object_id *ids, unsigned count)
{
    struct sql_context *cx = session_context(session);
    struct dependents dependents = {.session = session, .cascade = true, .going_count = count};
    dependents.going = arena_array(cx->arena, struct object_id, count + 1);
    for (unsigned i = 0; i < count; i++) { /* first, or one would lose a column to another */
        dependents.going[i] = ids[i];
    }
    for (unsigned i = 0; i < count; i++) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, ids[i], &table));
        TRY(dependents__add_member(&dependents, table, NULL));
    }
    return dependents__release(&dependents, NULL, NULL);
}

/* A table that refers to an emptied one has to be emptied or dropped, too. */
static enum status
check_referrers(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct buf *actions = session_on_commit(session);
    const struct on_commit *items = (const struct on_commit *)(void *)actions->data;
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, id, &table));
    for (unsigned i = 0; i < table->reference_count; i++) {
        bool goes = false;
        for (size_t k = 0; k < actions->size / sizeof(*items); k++) {
            goes |= items[k].table.v == table->references[i].table.v;
        }
        if (!goes) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "unsupported ON COMMIT and foreign key combination");
        }
    }
    return STATUS_OK;
}

static enum status
delete_rows(struct sql_session *session, const struct on_commit *item)
{
    struct sql_context *cx = session_context(session);
    bool has_rows = false;
    TRY(check_referrers(session, item->table));
    TRY(ddl__has_rows(cx, item->table, &has_rows));
    return has_rows ? table_truncate(session_txn(session), item->table, cx->diag) : STATUS_OK;
}

/* A temporary object that is gone must not tie a pooled session to the primary for good. */
static enum status
note_if_empty(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    return cx->temporary->may_be_empty && !cx->temporary->discarded
               ? temporary_is_empty(cx, &cx->temporary->discarded)
               : STATUS_OK;
}

static enum status
act_all(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    struct buf *actions = session_on_commit(session);
    struct on_commit *items = (struct on_commit *)(void *)actions->data;
    size_t count = actions->size / sizeof(*items), kept = 0;
    struct object_id *going = arena_array(cx->arena, struct object_id, count + 1);
    unsigned going_count = 0;
    TRY(session_refresh_latest(session, cx->diag));
    for (size_t i = 0; i < count; i++) {
        const struct table_def *table;
        enum status status = catalog_table_by_id(cx, items[i].table, &table);
        if (status == STATUS_NOT_FOUND) {
            diag_clear(cx->diag);
            continue;
        }
        TRY(status);
        if (items[i].drops) {
            going[going_count++] = items[i].table;
        } else {
            TRY(delete_rows(session, &items[i]));
        }
        items[kept++] = items[i];
    }
    actions->size = kept * sizeof(*items);
    TRY(going_count > 0 ? drop_relations(session, going, going_count) : STATUS_OK);
    TRY(references_publish(cx));
    return note_if_empty(session);
}

enum status
ddl_run_between_statements(struct sql_session *session,
                           enum status (*work)(struct sql_session *), struct diag *diag)
{
    struct sql_context *cx = session_context(session);
    struct diag *before = cx->diag;
    cx->diag = diag;
    struct arena *arena = cx->arena; /* of a portal that is closed by now */
    cx->arena = session_txn_arena(session);
    session_keep_catalogs(session); /* what is dropped is read while others go */
    const bool is_read_only = txn_read_only(cx->txn);
    txn_set_read_only(cx->txn, false);
    enum status status = work(session);
    txn_set_read_only(cx->txn, is_read_only);
    session_drop_catalogs(session);
    cx->diag = before;
    cx->arena = arena;
    return status;
}

enum status
ddl_run_on_commit(struct sql_session *session, struct diag *diag)
{
    struct temporary *temporary = session_context(session)->temporary;
    /* A rollback to a savepoint may have taken back all that the transaction has made. */
    temporary->discarded |= temporary->was_unused && !txn_has_writes(session_txn(session));
    if ((session_on_commit(session)->size == 0 && !temporary->may_refer &&
         !temporary->may_be_empty) ||
        !txn_has_writes(session_txn(session))) {
        return STATUS_OK;
    }
    return ddl_run_between_statements(session, act_all, diag);
}

/* It completes the DROP of another session. */
static enum status
drop_users_of_lost(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    struct dependents dependents = {.session = session, .cascade = true};
    struct lost_constant *lost;
    TRY(references_find_lost(cx, &lost));
    for (; lost != NULL; lost = lost->next) {
        TRY(lost->is_schema ? dependents__add_types_of(&dependents, lost->object, "")
                            : dependents__add_constant_users(&dependents, lost->object, ""));
    }
    return dependents__release(&dependents, NULL, NULL);
}

enum status
ddl_finish_cascades(struct sql_session *session, struct diag *diag)
{
    return session_context(session)->temporary->references.size == 0
               ? STATUS_OK
               : ddl_run_between_statements(session, drop_users_of_lost, diag);
}

/* catalog_each_fn */
static enum status
note_temporary(void *arg, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    buf_append(arg, &table->id, sizeof(table->id));
    return STATUS_OK;
}

/* No relation uses them any more. */
static enum status
drop_routines_and_types(struct sql_session *session)
{
    struct dependents dependents = {.session = session, .cascade = true};
    TRY(dependents__add_types_of(&dependents, temporary_schema(session_context(session)), ""));
    return dependents__release(&dependents, NULL, NULL);
}

enum status
ddl_discard_temporary(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    if (!temporary_used(cx)) {
        return STATUS_OK;
    }
    struct buf ids = BUF_EMPTY;
    TRY(session_refresh_latest(session, cx->diag));
    enum status status = catalog_each_temporary_table(cx, note_temporary, &ids);
    size_t count = ids.size / sizeof(struct object_id);
    if (status == STATUS_OK && count > 0) {
        status = drop_relations(session, (const struct object_id *)(const void *)ids.data,
                                (unsigned)count);
    }
    buf_deinit(&ids);
    status = status == STATUS_OK ? drop_routines_and_types(session) : status;
    cx->temporary->discarded = status == STATUS_OK && !session_in_block(session);
    return status;
}
