/* call_locks.c: the tables that a plan locks for the functions in SQL that stay calls.
 *
 * PostgreSQL reads a body to see whether it can be inlined, and so locks the relations that it
 * names before the statement takes its snapshot. A lock at the first call would come too late:
 * after a wait for TRUNCATE or a rewrite, the table would be empty. A function of FROM is
 * planned with its query there, so the tables behind its views and policies count, as do
 * partitions and children.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/call_body.h"
#include "sql/bind/inline_calls.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/func/user_function.h"
#include "sql/plan/planner.h"

struct body_walk {
    struct planner *pl;
    struct sql_context *cx;    /* it notes no needs: the plan does not run the body */
    bool is_planned;           /* by PostgreSQL, as a part of the query */
    const struct query *outer; /* of the queries that are visited next; or NULL */
    enum status status;
};

/* Returns false if the list has the id already. */
static bool
add_id(struct arena *arena, struct plan_ids *list, struct object_id id)
{
    for (unsigned i = 0; i < list->count; i++) {
        if (list->ids[i].v == id.v) {
            return false;
        }
    }
    const unsigned count = list->count++;
    if ((count & (count - 1)) == 0) { /* its capacity is a power of two */
        struct object_id *grown = arena_array(arena, struct object_id, MAX(2 * count, 1U));
        list->ids = count == 0 ? grown : memcpy(grown, list->ids, count * sizeof(*grown));
    }
    list->ids[count] = id;
    return true;
}

void
plan__add_call_lock(struct planner *pl, struct object_id table)
{
    (void)add_id(pl->cx->arena, &pl->plan->call_locks, table);
}

static enum status
lock_range(const struct body_walk *walk, const struct range *range)
{
    const struct table_def *table = range->table;
    if (table == NULL || table->view_rows != NULL || table->as_of != NULL) {
        return STATUS_OK;
    }
    struct partition_tree tree = {1, &table};
    if (walk->is_planned && range_has_partitions(range)) {
        TRY(catalog_tree_below(walk->cx, table, &tree));
    }
    for (unsigned i = 0; i < tree.count; i++) {
        plan__add_call_lock(walk->pl, tree.tables[i]->id);
    }
    return STATUS_OK;
}

static bool
is_view_of(const struct query *outer, const struct query *query)
{
    bool is = false;
    for (unsigned i = 0; outer != NULL && i < outer->range_count; i++) {
        is |= outer->ranges[i].subquery == query && outer->ranges[i].table != NULL;
    }
    return is;
}

/* query_visit_fn. A query that changes or locks rows needs a stronger lock, and taking a weak
 * one first could deadlock. Its function is VOLATILE, and takes a snapshot of its own. */
static void
lock_query(void *arg, struct query *query)
{
    struct body_walk *walk = arg;
    const struct query *outer = walk->outer;
    if (query->table != NULL || query->lock.mode != 0 ||
        (!walk->is_planned && is_view_of(outer, query))) {
        return;
    }
    for (unsigned i = 0; walk->status == STATUS_OK && i < query->range_count; i++) {
        walk->status = lock_range(walk, &query->ranges[i]);
    }
    walk->outer = query;
    query_each_child(query, lock_query, walk);
    walk->outer = outer;
}

/* expr_visit_fn */
static void
lock_inner_call(void *arg, struct expr *expr, unsigned depth)
{
    struct body_walk *walk = arg;
    UNUSED(depth);
    if (walk->status == STATUS_OK) {
        walk->status = plan__lock_for_call(walk->pl, expr);
    }
}

enum status
plan__lock_for_call(struct planner *pl, const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC || expr->op.user_call == NULL || pl->query == NULL ||
        pl->plan->has_call_locks) {
        return STATUS_OK;
    }
    const struct user_function *function = expr->op.user_call->function;
    if (!call_body_is_locked_early(function) ||
        !add_id(pl->cx->arena, &pl->plan->called, (struct object_id){function->func.oid})) {
        return STATUS_OK;
    }
    struct sql_context cx = *pl->cx;
    struct query *body;
    cx.needs = NULL;
    TRY(thread_check_stack(cx.diag));
    TRY(call_body_for_locks(&cx, expr, &body));
    if (body == NULL) {
        return STATUS_OK;
    }
    struct body_walk walk = {.pl = pl, .cx = &cx, .is_planned = function->returns_set};
    lock_query(&walk, body);
    if (walk.is_planned || (query_is_one_expression(body) && body->where == NULL)) {
        query_walk(body, 0, lock_inner_call, &walk);
    }
    return walk.status;
}
