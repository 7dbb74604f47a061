/* temporary.c: what happens to temporary tables at a commit, and at DISCARD.
 *
 * ON COMMIT is kept by the session alone, by the table's number. A table that is gone by then,
 * or never came because its transaction was rolled back, is passed over and forgotten.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/temporary.h"
#include "sql/define/drop/dependents.h"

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
        buf_append(&session->on_commit, &item, sizeof(item));
    }
}

/* With all that depends on them; nobody is told. */
static enum status
drop_relations(struct sql_session *session, const struct object_id *ids, unsigned count)
{
    struct sql_context *cx = &session->cx;
    struct dependents dependents = {.session = session, .cascade = true, .going_count = count};
    dependents.going = arena_array(cx->arena, struct object_id, count + 1);
    for (unsigned i = 0; i < count; i++) {
        dependents.going[i] = ids[i];
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, ids[i], &table));
        TRY(dependents__add_member(&dependents, table));
    }
    return dependents__release(&dependents, NULL, NULL);
}

/* A table that refers to an emptied one has to be emptied or dropped, too. */
static enum status
check_referrers(struct sql_session *session, struct object_id id)
{
    const struct on_commit *items = (const struct on_commit *)(void *)session->on_commit.data;
    const struct table_def *table;
    TRY(catalog_table_by_id(&session->cx, id, &table));
    for (unsigned i = 0; i < table->reference_count; i++) {
        bool goes = false;
        for (size_t k = 0; k < session->on_commit.size / sizeof(*items); k++) {
            goes |= items[k].table.v == table->references[i].table.v;
        }
        if (!goes) {
            return diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "unsupported ON COMMIT and foreign key combination");
        }
    }
    return STATUS_OK;
}

static enum status
act(struct sql_session *session, const struct on_commit *item)
{
    bool has_rows = false;
    if (item->drops) {
        return drop_relations(session, &item->table, 1);
    }
    TRY(check_referrers(session, item->table));
    TRY(ddl__has_rows(&session->cx, item->table, &has_rows));
    return has_rows ? table_truncate(session->txn, item->table, session->cx.diag) : STATUS_OK;
}

static enum status
act_all(struct sql_session *session)
{
    struct on_commit *items = (struct on_commit *)(void *)session->on_commit.data;
    size_t count = session->on_commit.size / sizeof(*items), kept = 0;
    TRY(session__refresh_latest(session, session->cx.diag));
    for (size_t i = 0; i < count; i++) {
        const struct table_def *table;
        enum status status = catalog_table_by_id(&session->cx, items[i].table, &table);
        if (status == STATUS_NOT_FOUND) {
            diag_clear(session->cx.diag);
            continue;
        }
        TRY(status);
        TRY(act(session, &items[i]));
        items[kept++] = items[i];
    }
    session->on_commit.size = kept * sizeof(*items);
    return STATUS_OK;
}

enum status
temporary__before_commit(struct sql_session *session, struct diag *diag)
{
    if ((session->on_commit.size == 0 && !session->temporary.may_refer) ||
        !txn_has_writes(session->txn)) {
        return STATUS_OK;
    }
    struct diag *before = session->cx.diag;
    session->cx.diag = diag;
    struct arena *arena = session->cx.arena; /* of a portal that is closed by now */
    session->cx.arena = &session->txn_arena;
    session__keep_catalogs(session); /* what is dropped is read while others go */
    enum status status = act_all(session);
    if (status == STATUS_OK) {
        status = references_publish(&session->cx);
    }
    session__drop_catalogs(session);
    session->cx.diag = before;
    session->cx.arena = arena;
    return status;
}

/* catalog_each_fn */
static enum status
note_temporary(void *arg, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    if (schema_is_temporary(table->schema)) {
        buf_append(arg, &table->id, sizeof(table->id));
    }
    return STATUS_OK;
}

enum status
temporary__discard(struct sql_session *session)
{
    if (!temporary_used(&session->cx)) {
        return STATUS_OK;
    }
    struct buf ids = BUF_EMPTY;
    TRY(session__refresh_latest(session, session->cx.diag));
    enum status status = catalog_each_table(&session->cx, note_temporary, &ids);
    size_t count = ids.size / sizeof(struct object_id);
    if (status == STATUS_OK && count > 0) {
        status = drop_relations(session, (const struct object_id *)(const void *)ids.data,
                                (unsigned)count);
    }
    buf_deinit(&ids);
    session->temporary.discarded = status == STATUS_OK && !session__in_block(session);
    return status;
}
