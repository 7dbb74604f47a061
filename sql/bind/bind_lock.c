/* bind_lock.c: FOR UPDATE and the weaker row locks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

#include <stdlib.h>

const char *
bind_lock_name(enum row_lock_mode mode)
{
    static const char *const names[] = {
        [ROW_LOCK_KEY_SHARE] = "FOR KEY SHARE",
        [ROW_LOCK_SHARE] = "FOR SHARE",
        [ROW_LOCK_NO_KEY_UPDATE] = "FOR NO KEY UPDATE",
        [ROW_LOCK_UPDATE] = "FOR UPDATE",
    };
    return names[mode];
}

struct row_lock_request
bind_join_locks(struct row_lock_request a, struct row_lock_request b)
{
    return (struct row_lock_request){
        .mode = MAX(a.mode, b.mode),
        .wait = a.wait == LOCK_NOWAIT || b.wait == LOCK_WAIT ? a.wait : b.wait};
}

struct row_lock_request
bind_range_lock(const struct query *query, const struct range *range)
{
    return bind_join_locks(query->lock, range->lock);
}

const unsigned *
bind_lock_order(struct arena *arena, const struct query *query)
{
    const struct range *ranges = query->ranges;
    unsigned *order = arena_array(arena, unsigned, query->range_count + 1);
    for (unsigned i = 0; i < query->range_count; i++) {
        unsigned at = i;
        for (; at > 0 && ranges[order[at - 1]].lock_order > ranges[i].lock_order; at--) {
            order[at] = order[at - 1];
        }
        order[at] = i;
    }
    return order;
}

/* A stored text names a range by its number. */
static struct range *
find_locked(const struct binder *b, struct query *query, const char *name)
{
    for (unsigned r = 0; r < query->range_count; r++) {
        if (b->stored_query ? strtoul(name, NULL, 10) == r
                            : strcmp(query->ranges[r].alias, name) == 0) {
            return &query->ranges[r];
        }
    }
    return NULL;
}

static struct row_lock_request
request_of(const struct ast_lock_clause *clause)
{
    static const enum row_lock_mode modes[] = {
        [AST_LOCK_KEY_SHARE] = ROW_LOCK_KEY_SHARE,
        [AST_LOCK_SHARE] = ROW_LOCK_SHARE,
        [AST_LOCK_NO_KEY_UPDATE] = ROW_LOCK_NO_KEY_UPDATE,
        [AST_LOCK_UPDATE] = ROW_LOCK_UPDATE,
    };
    return (struct row_lock_request){.mode = modes[clause->mode],
                                     .wait = clause->wait == AST_LOCK_NOWAIT ? LOCK_NOWAIT
                                             : clause->wait == AST_LOCK_SKIP_LOCKED
                                                 ? LOCK_SKIP_LOCKED
                                                 : LOCK_WAIT};
}

static void
add_lock(struct range *range, struct row_lock_request request, unsigned order)
{
    range->lock = bind_join_locks(range->lock, request);
    range->lock_order = range->is_unlocked ? order : range->lock_order;
    range->is_unlocked = false;
}

/* Ranges are locked in the order of their first mention. *order_io counts the mentions. */
static enum status
choose_locked(struct binder *b, const struct ast_lock_clause *clause, struct query *query,
              unsigned *order_io)
{
    struct diag *diag = b->cx->diag;
    const struct row_lock_request request = request_of(clause);
    const char *lock = bind_lock_name(request.mode);
    for (unsigned r = 0; clause->of.count == 0 && r < query->range_count; r++) {
        add_lock(&query->ranges[r], request, *order_io);
    }
    for (unsigned i = 0; i < clause->of.count; i++) {
        const struct ast_name *name = &clause->of.items[i];
        struct range *found = find_locked(b, query, name->name);
        if (found == NULL) {
            return bind__fail_at(
                b, name->position,
                diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_TABLE,
                          "relation \"%s\" in %s clause not found in FROM clause", name->name,
                          lock));
        }
        if (found->kind != RANGE_TABLE && found->kind != RANGE_SUBQUERY) {
            return bind__fail_at(
                b, name->position,
                diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                          "%s cannot be applied to a %s", lock,
                          found->kind == RANGE_FUNCTION ? "function" : "WITH query"));
        }
        if (found->kind == RANGE_TABLE && found->table->is_transition) {
            return bind__fail_at(b, name->position,
                                 diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                           "%s cannot be applied to a named tuplestore", lock));
        }
        add_lock(found, request, (*order_io)++);
    }
    return STATUS_OK;
}

/* The lock reaches the tables of views and of sub-queries in FROM. */
static enum status
check_lockable(struct diag *diag, const struct query *query, const char *lock, bool is_inner)
{
    const char *with_what = query->set_operation != SET_NONE ? "UNION/INTERSECT/EXCEPT"
                            : query->kind == QUERY_VALUES && !is_inner ? "VALUES"
                            : query->distinct                          ? "DISTINCT clause"
                            : query->group_count > 0                   ? "GROUP BY clause"
                            : query->having != NULL                    ? "HAVING clause"
                            : query->has_aggregates                    ? "aggregate functions"
                            : query->window_count > 0                  ? "window functions"
                            : query->has_set_calls
                                ? "set-returning functions in the target list"
                                : NULL;
    if (with_what != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s is not allowed with %s", lock, with_what);
    }
    for (unsigned r = 0; r < query->range_count; r++) {
        const struct range *range = &query->ranges[r];
        if (range->is_unlocked && is_inner) {
            return diag_fail(
                diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "%s of a sub-query that locks only some of its tables is not supported", lock);
        }
        if (!range->is_unlocked && range->kind == RANGE_SUBQUERY) {
            TRY(check_lockable(diag, range->subquery, lock, true));
        }
        if (!range->is_unlocked && range->kind == RANGE_TABLE &&
            range->table->kind == RELATION_MATERIALIZED) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "cannot lock rows in materialized view \"%s\"",
                             range->table->name);
        }
    }
    return STATUS_OK;
}

enum status
bind__locks(struct binder *b, const struct ast_select *ast, struct query *query)
{
    if (ast->lock_count == 0) {
        return STATUS_OK;
    }
    query->lock = request_of(&ast->locks[0]);
    query->has_several_locks = ast->lock_count > 1;
    const char *lock = bind_lock_name(query->lock.mode);
    for (unsigned r = 0; r < query->range_count; r++) {
        query->ranges[r].is_unlocked = true; /* until a clause reaches it */
    }
    for (unsigned i = 0, order = 0; i < ast->lock_count; i++) {
        const struct row_lock_request request = request_of(&ast->locks[i]);
        query->lock.mode = MIN(query->lock.mode, request.mode);
        query->lock.wait = query->lock.wait == request.wait ? request.wait : LOCK_WAIT;
        TRY(choose_locked(b, &ast->locks[i], query, &order));
    }
    TRY(check_lockable(b->cx->diag, query, lock, false));
    b->effect_count++;
    b->effect = b->effect != NULL ? b->effect : arena_printf(b->arena, "SELECT %s", lock);
    return STATUS_OK;
}
