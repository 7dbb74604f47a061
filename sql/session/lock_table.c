/* lock_table.c: LOCK TABLE. The lock of a view reaches all relations that its query names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/define/locked_names.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"

static uint32_t
rights_for_lock(int mode)
{
    return mode == TABLE_LOCK_ACCESS_SHARE
               ? RIGHT_MAINTAIN | RIGHT_SELECT
               : RIGHT_MAINTAIN | RIGHT_UPDATE | RIGHT_DELETE | RIGHT_TRUNCATE |
                     (mode == TABLE_LOCK_ROW_EXCLUSIVE ? RIGHT_INSERT : 0);
}

static enum status
lock_one(struct sql_context *cx, const struct ast_lock *lock, const struct table_def *table)
{
    enum status status = table_lock(cx->txn, table->id, (enum table_lock_mode)lock->mode,
                                    lock->nowait ? LOCK_NOWAIT : LOCK_WAIT, cx->diag);
    if (status == STATUS_CONFLICT && lock->nowait) {
        diag_clear(cx->diag); /* storage knows no names */
        return diag_fail(cx->diag, status, SQLSTATE_LOCK_NOT_AVAILABLE,
                         "could not obtain lock on relation \"%s\"", table->name);
    }
    return status;
}

struct named_relation {
    struct named_relation *next;
    struct object_id id;
    bool is_only;
};

struct view_search {
    struct arena *arena;
    struct named_relation *first, **end;
    const struct query *query; /* whose children are being visited */
};

static bool
is_query_of_view(const struct query *outer, const struct query *inner)
{
    for (unsigned i = 0; outer != NULL && i < outer->range_count; i++) {
        if (outer->ranges[i].subquery == inner && outer->ranges[i].table != NULL) {
            return true;
        }
    }
    return false;
}

/* query_visit_fn. It leaves out the queries of other views, which may change until they are
 * locked. No statement locks a system catalog. */
static void
find_relations(void *arg, struct query *query)
{
    struct view_search *search = arg;
    const struct query *outer = search->query;
    if (is_query_of_view(outer, query)) {
        return;
    }
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (table != NULL && table->id.v >= CATALOG_OBJECT_ID_END &&
            table->kind != RELATION_MATERIALIZED) {
            struct named_relation *one = arena_new(search->arena, struct named_relation);
            *one =
                (struct named_relation){.id = table->id, .is_only = query->ranges[i].is_only};
            *search->end = one;
            search->end = &one->next;
        }
    }
    search->query = query;
    query_each_child(query, find_relations, search);
    search->query = outer;
}

static enum status
require_rights(struct sql_context *cx, uint32_t role, const struct ast_lock *lock,
               struct object_id id)
{
    const struct acting before = cx->acting;
    cx->acting.role = role;
    const enum status status =
        access_require(cx, ACL_RELATION, id.v, rights_for_lock(lock->mode));
    cx->acting = before;
    return status;
}

struct outer_view {
    const struct outer_view *outer;
    struct object_id id;
};

static bool
is_inside(const struct outer_view *view, struct object_id id)
{
    while (view != NULL && view->id.v != id.v) {
        view = view->outer;
    }
    return view != NULL;
}

/* The relation itself is locked, and so are the views that have led to it. */
static enum status
lock_below(struct sql_session *session, const struct ast_lock *lock, struct object_id id,
           bool is_only, const struct outer_view *outer)
{
    struct sql_context *cx = &session->cx;
    const struct table_def *table;
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_table_by_id(cx, id, &table));
    if (table->view_query == NULL) {
        struct partition_tree tree = {0};
        TRY(is_only ? STATUS_OK : catalog_tree_below(cx, table, &tree));
        for (unsigned i = 1; i < tree.count; i++) {
            TRY(lock_one(cx, lock, tree.tables[i]));
        }
        return STATUS_OK;
    }
    const uint32_t role = table->security_invoker ? sql_role(cx) : table->owner;
    struct view_search search = {.arena = cx->arena, .end = &search.first};
    struct query *query;
    TRY(stored_bind_view(cx, table, &query));
    find_relations(&search, query);
    const struct outer_view view = {outer, id};
    for (const struct named_relation *one = search.first; one != NULL; one = one->next) {
        if (is_inside(&view, one->id)) {
            continue;
        }
        TRY(catalog_table_by_id(cx, one->id, &table));
        TRY(require_rights(cx, role, lock, one->id));
        TRY(lock_one(cx, lock, table));
        TRY(session_snapshot(session, cx->diag));
        TRY(lock_below(session, lock, one->id, one->is_only, &view));
    }
    return STATUS_OK;
}

enum status
statement_lock(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_lock *lock = &run->compiled->ast->lock;
    struct sql_context *cx = &session->cx;
    bool is_first = !session->transaction.snapshot_taken;
    if (!session_in_block(session)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                         "LOCK TABLE can only be used in transaction blocks");
    }
    TRY(session_snapshot(session, cx->diag));
    for (unsigned i = 0; i < lock->tables.count; i++) {
        const struct ast_relation *relation = &lock->tables.items[i];
        const struct table_def *table;
        TRY(catalog_get_table(cx, relation->schema, relation->name, &table));
        if (table->kind != RELATION_TABLE && table->kind != RELATION_VIEW) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "\"%s\" is not a table", table->name);
        }
        TRY(access_require(cx, ACL_RELATION, table->id.v, rights_for_lock(lock->mode)));
        TRY(lock_one(cx, lock, table));
        struct object_id locked = table->id;
        TRY(session_snapshot(session, cx->diag));
        bool moved;
        TRY(ddl_name_moved(cx, relation, locked, &moved));
        if (moved) {
            return statement_lock(session, run, sink, result);
        }
        TRY(access_require(cx, ACL_RELATION, locked.v, rights_for_lock(lock->mode)));
        TRY(lock_below(session, lock, locked, relation->only, NULL));
    }
    if (is_first) { /* REPEATABLE READ: what comes next sees the tables as they were locked */
        session__forget_snapshot(session);
    }
    return STATUS_OK;
}
