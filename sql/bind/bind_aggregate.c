/* bind_aggregate.c: calls of aggregates, with DISTINCT, ORDER BY, FILTER and WITHIN GROUP.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/func/aggregate/user_aggregate.h"

#include <limits.h>

bool
bind__may_aggregate(enum clause clause)
{
    return clause == CLAUSE_TARGETS || clause == CLAUSE_HAVING || clause == CLAUSE_ORDER_BY ||
           clause == CLAUSE_WINDOW || clause == CLAUSE_WINDOW_CALL;
}

enum status
bind__check_aggregate_place(struct binder *b, const struct scope *scope,
                            const struct ast_expr *ast)
{
    enum clause clause = scope == NULL ? CLAUSE_DEFAULT : scope->clause;
    if (bind__may_aggregate(clause)) {
        return STATUS_OK;
    }
    enum status status;
    if (clause == CLAUSE_AGGREGATE) {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR,
                           "aggregate function calls cannot be nested");
    } else {
        status = diag_fail(
            b->cx->diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR, "%s are not allowed in %s",
            ast->kind == AST_GROUPING ? "grouping operations" : "aggregate functions",
            bind__clause_name(clause));
    }
    return bind__fail_at(b, ast->position, status);
}

/* ---- the query that an aggregate belongs to ---- */

struct aggregate_levels {
    const struct scope *scope;
    unsigned of_column, of_aggregate; /* the nearest that the call reads; UINT_MAX: none */
    bool has_query;
};

static void
note_level(void *arg, struct expr *expr, unsigned depth)
{
    struct aggregate_levels *levels = arg;
    levels->has_query |= expr_has_query(expr);
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return;
    }
    unsigned level = expr->column.level - depth;
    levels->of_column = MIN(levels->of_column, level);
    if (level > 0 && query_lifted_aggregate(bind__query_at(levels->scope, level), expr,
                                            expr->column.level) != NULL) {
        levels->of_aggregate = MIN(levels->of_aggregate, level);
    }
}

struct expr *
bind__lift_aggregate(struct binder *b, struct query *owner, unsigned level,
                     const struct expr *call)
{
    struct range range = {.kind = RANGE_AGGREGATES,
                          .alias = "*AGGREGATE*",
                          .column_count = 1,
                          .columns = arena_new(b->arena, struct range_column),
                          .call_count = 1,
                          .calls = arena_new(b->arena, struct expr *)};
    range.columns[0] = (struct range_column){"*", call->type, call->typmod};
    range.calls[0] = expr_move(b->arena, call, -(int)level);
    struct expr *column = bind__range_column(b, owner, bind__add_range(b, owner, &range), 0);
    column->column.level = level;
    column->position = call->position;
    return column;
}

enum status
bind__place_aggregate(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                      struct expr **call_io)
{
    struct aggregate_levels levels = {scope, UINT_MAX, UINT_MAX, false};
    expr_walk(*call_io, 0, note_level, &levels);
    /* count(*) belongs to the query in which it was written. That is not the query which the
     * binder puts around a row comparison. */
    unsigned written_level =
        scope != NULL && scope->query != NULL && scope->query->compares_rows;
    unsigned level = levels.of_column == UINT_MAX ? written_level : levels.of_column;
    for (unsigned i = 0; i < level; i++) {
        scope = scope->parent;
    }
    const struct scope nested = {.clause = CLAUSE_AGGREGATE};
    TRY(bind__check_aggregate_place(b, levels.of_aggregate == level ? &nested : scope, ast));
    if (level > 0 && (levels.has_query || scope->query->kind != QUERY_SELECT)) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "an aggregate of an outer query is supported in SELECT "
                                       "and without sub-queries only"));
    }
    scope->query->has_aggregates = true;
    if (level > 0) {
        *call_io = bind__lift_aggregate(b, scope->query, level, *call_io);
    }
    return STATUS_OK;
}

/* ---- ORDER BY ---- */

/* A conversion that nobody wrote does not make another expression of an argument. */
static bool
is_argument(const struct binder *b, const struct expr *arg, const struct expr *expr)
{
    while (arg->kind == EXPR_CAST && !arg->op.cast_explicit && !expr_equal(arg, expr)) {
        arg = arg->args[0];
    }
    return bind__are_equal(b, arg, expr);
}

/* An expression of ORDER BY is an argument, or joins them at the end. */
static enum status
order_by_one(struct binder *b, const struct ast_sort *by, struct expr *key, struct expr *call)
{
    unsigned at = 0, given_count = call->arg_count - call->op.order_only_count;
    while (at < call->arg_count &&
           !(is_argument(b, call->args[at], key) &&
             (call->op.distinct || expr_collated_alike(call->args[at], key)))) {
        at++;
    }
    if (call->op.distinct && at >= given_count) {
        return bind__fail_at(
            b, key->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                      "in an aggregate with DISTINCT, ORDER BY expressions must appear in "
                      "argument list"));
    }
    if (at == call->arg_count) {
        call->args[call->arg_count++] = key;
        call->op.order_only_count++;
    }
    call->op.order[call->op.order_count++] = (struct arg_order){
        .arg_no = at, .descending = by->descending, .nulls_first = by->nulls_first};
    return STATUS_OK;
}

/* `keys` are bound. `args` has room for them. */
static enum status
order_call(struct binder *b, const struct ast_expr *ast, struct expr *const *keys,
           struct expr *call)
{
    unsigned count = ast->op.order_by.count;
    call->op.order = arena_array(b->arena, struct arg_order, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        const struct ast_sort *by = &ast->op.order_by.items[i];
        if (!ast->op.within_group) {
            TRY(order_by_one(b, by, keys[i], call));
            continue;
        }
        call->op.order[call->op.order_count++] =
            (struct arg_order){.arg_no = call->arg_count - count + i,
                               .descending = by->descending,
                               .nulls_first = by->nulls_first};
    }
    return STATUS_OK;
}

/* ---- the call ---- */

static enum status
fail(struct binder *b, const struct ast_expr *ast, const char *sqlstate, const char *message)
{
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, sqlstate, "%s", message));
}

static enum status
check_form(struct binder *b, const struct ast_expr *ast, enum aggregate_kind kind)
{
    const char *name = ast->op.name;
    if (ast->args.count == 0 && !ast->op.star && !ast->op.within_group &&
        kind == AGGREGATE_PLAIN) {
        return fail(b, ast, SQLSTATE_WRONG_OBJECT_TYPE,
                    arena_printf(
                        b->arena,
                        "%s(*) must be used to call a parameterless aggregate function", name));
    }
    if (ast->op.within_group && kind == AGGREGATE_PLAIN) {
        return fail(b, ast, SQLSTATE_WRONG_OBJECT_TYPE,
                    arena_printf(b->arena,
                                 "%s is not an ordered-set aggregate, so it cannot have WITHIN "
                                 "GROUP",
                                 name));
    }
    if (!ast->op.within_group && kind != AGGREGATE_PLAIN) {
        return fail(b, ast, SQLSTATE_WRONG_OBJECT_TYPE,
                    arena_printf(b->arena,
                                 "WITHIN GROUP is required for ordered-set aggregate %s",
                                 name));
    }
    return STATUS_OK;
}

/* rank(a, b) WITHIN GROUP (ORDER BY x, y): a is compared with x, b with y. */
static enum status
match_pairs(struct binder *b, const struct ast_expr *ast, struct expr **args)
{
    unsigned count = ast->args.count;
    if (count != ast->op.order_by.count) {
        enum status status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                                       "function %s does not exist", ast->op.name);
        diag_hint(b->cx->diag,
                  "To use the hypothetical-set aggregate %s, the number of hypothetical direct "
                  "arguments (here %u) must match the number of ordering columns (here %u).",
                  ast->op.name, count, ast->op.order_by.count);
        return bind__fail_at(b, ast->position, status);
    }
    for (unsigned i = 0; i < count; i++) {
        struct expr *pair[2] = {args[i], args[count + i]};
        const struct type *type;
        TRY(bind__common(b, 2, pair, "WITHIN GROUP types", args[i]->position, &type));
        args[i] = pair[0];
        args[count + i] = pair[1];
    }
    return STATUS_OK;
}

static bool
is_hypothetical(const char *name)
{
    unsigned count;
    for (const struct aggregate *one = aggregate_table(&count); count > 0; count--, one++) {
        if (one->kind == AGGREGATE_HYPOTHETICAL && strcmp(one->name, name) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
bind_filter(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            struct expr **filter_out)
{
    enum clause outer = scope->clause;
    scope->clause = CLAUSE_FILTER;
    enum status status = bind__condition(b, scope, ast->op.filter, "FILTER", filter_out);
    scope->clause = outer;
    return status;
}

/* Arguments, then the expressions of ORDER BY. */
static enum status
bind_parts(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **args, struct expr **keys)
{
    TRY(bind__args(b, scope, ast, args));
    for (unsigned i = 0; i < ast->op.order_by.count; i++) {
        TRY(bind__expr(b, scope, ast->op.order_by.items[i].expr, &keys[i]));
        if (!ast->op.within_group) {
            TRY(bind__resolve_unknown(b, &keys[i]));
            TRY(bind__check_comparable(b, keys[i], true, keys[i]->position));
        }
    }
    return STATUS_OK;
}

/* Makes the two parts of a user's ordered-set aggregate out of its call. */
static enum status
split_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **call_io)
{
    const struct expr *call = *call_io;
    const unsigned direct_count = ast->args.count;
    struct expr **args = arena_array(b->arena, struct expr *, direct_count + 1);
    struct expr *first = args[0] = arena_new(b->arena, struct expr);
    *first = *call;
    first->op.aggregate = user_aggregate_first_part(b->arena, call->op.aggregate);
    first->op.order_count = 0;
    first->type = first->op.aggregate->result;
    first->arg_count -= direct_count;
    first->args += direct_count;
    for (unsigned i = 0; i < first->arg_count; i++) {
        TRY(bind__check_comparable(b, first->args[i], true, first->args[i]->position));
    }
    TRY(bind__place_aggregate(b, scope, ast, &args[0]));
    if (args[0] != first) {
        return bind__fail_at(
            b, ast->position,
            diag_fail(
                b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "a user-defined ordered-set aggregate of an outer query is not supported"));
    }
    memcpy(args + 1, call->args, direct_count * sizeof(*args));
    *call_io = bind__syntax_call(b, user_aggregate_second_part(call->op.aggregate), call->type,
                                 direct_count + 1, args);
    (*call_io)->op.aggregate = call->op.aggregate;
    (*call_io)->op.order_count = call->op.order_count;
    (*call_io)->op.order = call->op.order;
    return STATUS_OK;
}

enum status
bind__aggregate(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr **expr_out)
{
    unsigned arg_count = ast->args.count, key_count = ast->op.order_by.count;
    struct expr **args = arena_array(b->arena, struct expr *, arg_count + key_count + 1);
    struct expr **keys = arena_array(b->arena, struct expr *, key_count + 1);
    if (scope == NULL) {
        return bind__check_aggregate_place(b, scope, ast);
    }
    enum clause outer = scope->clause;
    if (bind__may_aggregate(outer)) {
        scope->clause = CLAUSE_AGGREGATE;
    }
    enum status status = bind_parts(b, scope, ast, args, keys);
    scope->clause = outer;
    TRY(status);
    if (ast->op.within_group) {
        memcpy(args + arg_count, keys, key_count * sizeof(*keys));
        arg_count += key_count;
        TRY(is_hypothetical(ast->op.name) ? match_pairs(b, ast, args) : STATUS_OK);
    }
    const struct type *given = arg_count > 0 ? args[0]->type : TYPE_INVALID;
    struct func_match match;
    TRY(bind__resolve_aggregate(b, ast, args, arg_count, &match));
    ASSERT(match.kind == FUNC_KIND_AGGREGATE);
    const bool is_built_in = !aggregate_is_of_user(match.aggregate);
    arg_count = is_built_in ? arg_count : match.aggregate->arg_count; /* see VARIADIC */
    for (unsigned i = 0; ast->op.distinct && i < arg_count; i++) {
        TRY(bind__check_comparable(b, args[i], false, args[i]->position));
        TRY(bind__check_acl_order(b, args[i])); /* the values come sorted */
    }
    TRY(check_form(b, ast, match.aggregate->kind));
    TRY(arg_count == 1 && is_built_in ? bind__check_inner_comparison(b, ast->op.name, args[0])
                                      : STATUS_OK);
    if (is_built_in && given != TYPE_INVALID && given->base != NULL &&
        given->array_type != TYPE_INVALID && match.aggregate->args[0] == TYPE_ANYNONARRAY) {
        match.result = given->array_type; /* array_agg() of a domain */
    }
    struct expr *expr = bind__new(b, EXPR_AGGREGATE, match.result, ast->position);
    expr->op.aggregate = match.aggregate;
    expr->op.distinct = ast->op.distinct;
    expr->arg_count = arg_count;
    expr->args = args;
    TRY(order_call(b, ast, keys, expr));
    TRY(bind__collate_aggregate(b, expr));
    if (ast->op.filter != NULL) {
        TRY(bind_filter(b, scope, ast, &expr->op.filter));
    }
    *expr_out = expr;
    return !is_built_in && ast->op.within_group
               ? split_call(b, scope, ast, expr_out)
               : bind__place_aggregate(b, scope, ast, expr_out);
}
