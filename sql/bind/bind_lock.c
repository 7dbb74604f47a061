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

/* FOR UPDATE OF names: the other ranges are only read. */
static enum status
choose_locked(struct binder *b, const struct ast_select *ast, struct query *query)
{
    struct diag *diag = b->cx->diag;
    const char *lock = bind_lock_name(query->lock_mode);
    for (unsigned r = 0; r < query->range_count; r++) {
        query->ranges[r].is_unlocked = ast->lock_of.count > 0;
    }
    for (unsigned i = 0; i < ast->lock_of.count; i++) {
        const struct ast_name *name = &ast->lock_of.items[i];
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
        found->lock_order = found->is_unlocked ? i : found->lock_order;
        found->is_unlocked = false;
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
    if (ast->row_lock == AST_LOCK_NONE) {
        return STATUS_OK;
    }
    static const enum row_lock_mode modes[] = {
        [AST_LOCK_KEY_SHARE] = ROW_LOCK_KEY_SHARE,
        [AST_LOCK_SHARE] = ROW_LOCK_SHARE,
        [AST_LOCK_NO_KEY_UPDATE] = ROW_LOCK_NO_KEY_UPDATE,
        [AST_LOCK_UPDATE] = ROW_LOCK_UPDATE,
    };
    query->lock_mode = modes[ast->row_lock];
    query->lock_wait = ast->lock_wait == AST_LOCK_NOWAIT        ? LOCK_NOWAIT
                       : ast->lock_wait == AST_LOCK_SKIP_LOCKED ? LOCK_SKIP_LOCKED
                                                                : LOCK_WAIT;
    const char *lock = bind_lock_name(query->lock_mode);
    TRY(choose_locked(b, ast, query));
    TRY(check_lockable(b->cx->diag, query, lock, false));
    b->effect_count++;
    b->effect = b->effect != NULL ? b->effect : arena_printf(b->arena, "SELECT %s", lock);
    return STATUS_OK;
}
