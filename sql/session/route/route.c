/* route.c: which statements only the primary may run, as far as their text tells.
 * A block runs where it began: BEGIN READ ONLY here unless it is SERIALIZABLE, every other
 * BEGIN on the primary.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/route/route.h"
#include "sql/func/func.h"
#include "sql/session/route/statement_route.h"

static bool select_needs(struct route_walk *walk, const struct ast_select *select);
static bool expr_needs(struct route_walk *walk, const struct ast_expr *expr);

static bool
order_needs(struct route_walk *walk, const struct ast_sort_list *order)
{
    bool needs = false;
    for (unsigned i = 0; !needs && i < order->count; i++) {
        needs = expr_needs(walk, order->items[i].expr);
    }
    return needs;
}

static bool
window_needs(struct route_walk *walk, const struct ast_window *window)
{
    bool needs = order_needs(walk, &window->order_by) ||
                 expr_needs(walk, window->start_offset) || expr_needs(walk, window->end_offset);
    for (unsigned i = 0; !needs && i < window->partition_count; i++) {
        needs = expr_needs(walk, window->partition_by[i]);
    }
    return needs;
}

static bool
expr_needs(struct route_walk *walk, const struct ast_expr *expr)
{
    if (expr == NULL) {
        return false;
    }
    switch (expr->kind) {
    case AST_FUNC:
        if (func_name_has_flag(expr->op.name, FUNC_NEEDS_PRIMARY) ||
            (walk != NULL && walk->call_needs(walk, expr)) ||
            expr_needs(walk, expr->op.filter) || order_needs(walk, &expr->op.order_by) ||
            (expr->op.over != NULL && window_needs(walk, expr->op.over))) {
            return true;
        }
        break;
    case AST_SUBQUERY:
    case AST_EXISTS:
    case AST_ANY_SUBQUERY:
    case AST_ALL_SUBQUERY:
    case AST_ARRAY_SUBQUERY:
        if (select_needs(walk, expr->op.subquery)) {
            return true;
        }
        break;
    case AST_CASE:
        if (expr_needs(walk, expr->case_of.operand)) {
            return true;
        }
        break;
    default:
        break;
    }
    for (unsigned i = 0; i < expr->args.count; i++) {
        if (expr_needs(walk, expr->args.items[i])) {
            return true;
        }
    }
    return false;
}

static bool
list_needs(struct route_walk *walk, const struct ast_expr_list *list)
{
    for (unsigned i = 0; i < list->count; i++) {
        if (expr_needs(walk, list->items[i])) {
            return true;
        }
    }
    return false;
}

static bool
from_needs(struct route_walk *walk, const struct ast_from *from)
{
    switch (from->kind) {
    case AST_FROM_TABLE:
        return walk != NULL && walk->relation_needs(walk, &from->table);
    case AST_FROM_SUBQUERY:
        return select_needs(walk, from->subquery);
    case AST_FROM_FUNCTION:
        return list_needs(walk, &from->function.calls);
    case AST_FROM_JOIN:
        return from_needs(walk, from->join.left) || from_needs(walk, from->join.right) ||
               expr_needs(walk, from->join.on);
    }
    return false;
}

static bool
select_needs(struct route_walk *walk, const struct ast_select *select)
{
    if (select == NULL) {
        return false;
    }
    bool needs = select->lock_count > 0 || expr_needs(walk, select->where) ||
                 expr_needs(walk, select->having) || expr_needs(walk, select->limit) ||
                 expr_needs(walk, select->offset) || list_needs(walk, &select->group_by) ||
                 select_needs(walk, select->left) || select_needs(walk, select->right);
    for (unsigned i = 0; !needs && i < select->with.count; i++) {
        needs = select->with.items[i].statement != NULL ||
                select_needs(walk, select->with.items[i].query);
    }
    for (unsigned i = 0; !needs && i < select->row_count; i++) {
        needs = list_needs(walk, &select->rows[i]);
    }
    for (unsigned i = 0; !needs && i < select->targets.count; i++) {
        needs = expr_needs(walk, select->targets.items[i].expr);
    }
    for (unsigned i = 0; !needs && i < select->from.count; i++) {
        needs = from_needs(walk, select->from.items[i]);
    }
    for (unsigned i = 0; !needs && i < select->window_count; i++) {
        needs = window_needs(walk, &select->windows[i]);
    }
    return needs || order_needs(walk, &select->order_by) ||
           list_needs(walk, &select->distinct_on);
}

/* The call, if the one column of a query is set_config(); else NULL. */
static const struct ast_expr *
set_config_call(const struct ast_statement *statement)
{
    if (statement->kind != AST_SELECT || statement->select.targets.count != 1) {
        return NULL;
    }
    const struct ast_expr *call = statement->select.targets.items[0].expr;
    bool sets = call->kind == AST_FUNC && func_name_has_flag(call->op.name, FUNC_SETS_CONFIG);
    return sets ? call : NULL;
}

bool
statement__suits_local_reader(const struct ast_statement *statement)
{
    if (statement->kind == AST_TRANSACTION) {
        return ast_opens_block(&statement->transaction) &&
               statement->transaction.modes.read_only != AST_CHOICE_NO &&
               statement->transaction.modes.isolation != AST_ISOLATION_SERIALIZABLE;
    }
    const struct ast_expr *call = set_config_call(statement);
    if (call == NULL) {
        return false;
    }
    struct ast_select rest = statement->select;
    rest.targets.count = 0;
    return !list_needs(NULL, &call->args) && !select_needs(NULL, &rest);
}

const char *
statement__config_set(const struct ast_statement *statement)
{
    const struct ast_select *select = &statement->select;
    const struct ast_expr *call = set_config_call(statement);
    if (call == NULL || select->from.count > 0 || select->where != NULL ||
        select->left != NULL) {
        return NULL;
    }
    bool sets = call->args.count == 3 && call->args.items[0]->kind == AST_STRING &&
                call->args.items[1]->kind == AST_STRING &&
                call->args.items[2]->kind == AST_BOOLEAN && !call->args.items[2]->boolean;
    return sets ? call->args.items[0]->text : NULL;
}

const char *
statement__config_value(const struct ast_statement *statement)
{
    return set_config_call(statement)->args.items[1]->text;
}

/* A cast to any other type may read the clock or a table. */
static bool
is_fixed_key(const struct ast_expr *expr)
{
    if (expr->kind == AST_CAST &&
        (strcmp(expr->type.name, "int8") == 0 || strcmp(expr->type.name, "int4") == 0)) {
        expr = expr->args.items[0];
    }
    return expr->kind == AST_INTEGER || expr->kind == AST_NUMBER || expr->kind == AST_STRING ||
           expr->kind == AST_PARAM;
}

bool
statement__only_unlocks(const struct ast_statement *statement)
{
    const struct ast_select *select = &statement->select;
    if (statement->kind != AST_SELECT || select->targets.count != 1 ||
        select->from.count + select->with.count + select->group_by.count +
                select->order_by.count + select->distinct_on.count + select->window_count >
            0 ||
        select->where != NULL || select->having != NULL || select->limit != NULL ||
        select->offset != NULL) {
        return false;
    }
    const struct ast_expr *call = select->targets.items[0].expr;
    bool unlocks =
        call->kind == AST_FUNC && (strcmp(call->op.name, "pg_advisory_unlock") == 0 ||
                                   strcmp(call->op.name, "pg_advisory_unlock_shared") == 0);
    for (unsigned i = 0; unlocks && i < call->args.count; i++) {
        unlocks = is_fixed_key(call->args.items[i]);
    }
    return unlocks;
}

bool
route__needs_primary(struct route_walk *walk, const struct ast_statement *statement)
{
    switch (statement->kind) {
    case AST_SELECT:
        return statement__config_set(statement) == NULL &&
               select_needs(walk, &statement->select);
    case AST_TRANSACTION:
        return ast_opens_block(&statement->transaction) &&
               (statement->transaction.modes.read_only != AST_CHOICE_YES ||
                statement->transaction.modes.isolation == AST_ISOLATION_SERIALIZABLE);
    case AST_SET:
        return statement->set.kind == AST_SET_TRANSACTION &&
               statement->set.modes.isolation == AST_ISOLATION_SERIALIZABLE;
    case AST_COPY:
        return statement->copy.from || (statement->copy.query != NULL &&
                                        route__needs_primary(walk, statement->copy.query));
    case AST_DECLARE: /* a later block on the primary may fetch from a held cursor */
        return statement->declare.with_hold ||
               route__needs_primary(walk, statement->declare.query);
    case AST_EXPLAIN:
        return statement->explain.statement->kind == AST_EXECUTE ||
               route__needs_primary(walk, statement->explain.statement);
    default:
        return (statement_kind(statement->kind)->flags & STATEMENT_PRIMARY) != 0;
    }
}

bool
statement__needs_primary(const struct ast_statement *statement)
{
    return route__needs_primary(NULL, statement);
}
