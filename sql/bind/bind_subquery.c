/* bind_subquery.c: queries inside expressions: scalar, EXISTS, IN, ARRAY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

static enum status
fail(struct binder *b, int position, const char *sqlstate, const char *message)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, sqlstate, "%s", message));
}

static enum status
check_width(struct binder *b, const struct query *query, unsigned count, int position)
{
    return bind__visible_count(query) == count
               ? STATUS_OK
               : fail(b, position, SQLSTATE_SYNTAX_ERROR,
                      bind__visible_count(query) > count ? "subquery has too many columns"
                                                         : "subquery has too few columns");
}

/* left = ANY (query), which is IN; or left <> ALL (query), which is NOT IN. */
static enum status
bind_in(struct binder *b, const struct ast_expr *ast, struct expr *left, struct query *query,
        struct expr **expr_out)
{
    TRY(check_width(b, query, 1, ast->position));
    /* Types meet by a stand-in for the column, so that a cast of it can be hung on the query.
     */
    struct expr *column = bind__new(b, EXPR_COLUMN, query->targets[0].expr->type, 0);
    column->typmod = query->targets[0].expr->typmod;
    struct expr *as_operand = column;
    const struct func *func = NULL;
    TRY(bind__operator_of(b, "=", &left, &as_operand, ast->position, &func));
    if (as_operand != column) {
        if (!bind__targets_are_free(query)) {
            query = bind__wrap(b, query);
        }
        as_operand->args[0] = query->targets[0].expr;
        query->targets[0].expr = as_operand;
    }
    struct expr *expr =
        bind__new(b, EXPR_IN_SUBQUERY, TYPE_BOOL, bind__leftmost(ast->position, 1, &left));
    expr->op.func = func;
    expr->op.negated = ast->kind == AST_ALL_SUBQUERY;
    expr->op.subquery = query;
    expr->arg_count = 1;
    expr->args = arena_array(b->arena, struct expr *, 1);
    expr->args[0] = left;
    *expr_out = expr;
    return STATUS_OK;
}

static enum status
bind_scalar_subquery(struct binder *b, const struct ast_expr *ast, struct query *query,
                     struct expr **expr_out)
{
    if (bind__visible_count(query) != 1) {
        return fail(b, ast->position, SQLSTATE_SYNTAX_ERROR,
                    "subquery must return only one column");
    }
    const struct expr *target = query->targets[0].expr;
    struct expr *expr = bind__new(b, EXPR_SUBQUERY, target->type, ast->position);
    expr->typmod = target->typmod;
    expr->op.subquery = query;
    *expr_out = expr;
    if (ast->kind != AST_ARRAY_SUBQUERY) {
        return STATUS_OK;
    }
    const struct type *info = target->type;
    if (info == NULL || info->array_type == TYPE_INVALID) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                       "could not find array type for data type %s",
                                       bind__type_text(b, target->type)));
    }
    expr->kind = EXPR_ARRAY_SUBQUERY;
    expr->type = info->array_type;
    expr->typmod = -1;
    return STATUS_OK;
}

/* Whether there is a row does not depend on what rows show, on their order or repetition: as in
 * PostgreSQL, EXISTS (SELECT 1 / 0 ..) does not fail. */
static void
forget_targets(struct query *query)
{
    if (query->kind != QUERY_SELECT || query->set_operation != SET_NONE ||
        query->has_aggregates || query->has_set_calls || query->having != NULL ||
        query->offset != NULL || query->lock_mode != 0) {
        return;
    }
    query->idle_count = query->target_count;
    query->target_count = 0;
    query->group_count = 0;
    query->sort_count = 0;
    query->distinct = false;
}

static enum status
bind_inner_query(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct query **query_out)
{
    static const char *const refusing[CLAUSE_COUNT] = {
        [CLAUSE_DEFAULT] = "DEFAULT expression",
        [CLAUSE_TABLE_EXPR] = "index expression",
        [CLAUSE_CHECK] = "check constraint",
        [CLAUSE_INDEX_WHERE] = "index predicate",
        [CLAUSE_TRANSFORM] = "transform expression",
        [CLAUSE_GENERATED] = "column generation expression",
        [CLAUSE_COPY_WHERE] = "COPY FROM WHERE condition",
    };
    if (scope == NULL || refusing[scope->clause] != NULL) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    arena_printf(b->arena, "cannot use subquery in %s",
                                 refusing[scope == NULL ? CLAUSE_DEFAULT : scope->clause]));
    }
    return bind__select(b, scope, scope->with, ast->op.subquery, false, query_out);
}

/* ---- several columns ---- */
/* SELECT .. FROM (query), with one target that the caller sets. The names of its range hide
 * none that a statement is likely to use. */
static struct query *
select_from(struct binder *b, struct query *query)
{
    struct query *outer = bind__wrap(b, query);
    outer->is_wrapper = false;
    outer->target_count = 1;
    outer->ranges[0].alias = "*ROWS*";
    for (unsigned i = 0; i < outer->ranges[0].column_count; i++) {
        outer->ranges[0].columns[i].name = arena_printf(b->arena, "*%u", i + 1);
    }
    return outer;
}

static struct ast_expr *
row_of_columns(struct binder *b, const struct range *range)
{
    struct ast_expr *row = arena_new(b->arena, struct ast_expr);
    row->kind = AST_ROW;
    row->args.count = range->column_count;
    row->args.items = arena_array(b->arena, struct ast_expr *, range->column_count + 1);
    for (unsigned i = 0; i < range->column_count; i++) {
        row->args.items[i] = arena_new(b->arena, struct ast_expr);
        *row->args.items[i] = (struct ast_expr){
            .kind = AST_COLUMN, .column = {.name_count = 1, .names = {range->columns[i].name}}};
    }
    return row;
}

/* SELECT (a, b) op (x, y) FROM (query), where `ast` has the row and the operator. */
static enum status
compare_rows(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             const struct ast_expr *sublink, struct query **query_out)
{
    TRY(bind_inner_query(b, scope, sublink, query_out));
    TRY(check_width(b, *query_out, ast->args.items[0]->args.count, ast->position));
    struct query *query = *query_out = select_from(b, *query_out);
    struct ast_expr *rows[] = {ast->args.items[0], row_of_columns(b, &query->ranges[0])};
    const struct ast_expr comparison = {.kind = AST_OPERATOR,
                                        .position = ast->position,
                                        .op = {.schema = ast->op.schema, .name = ast->op.name},
                                        .args = {2, rows}};
    struct scope inner = {.parent = scope,
                          .query = query,
                          .with = scope->with,
                          .clause = CLAUSE_TARGETS,
                          .names = bind__range_names(b, query, 0, NULL)};
    struct expr *expr = NULL;
    TRY(bind__expr(b, &inner, &comparison, &expr));
    if (query->has_aggregates || query->window_count > 0 || inner.set_call_count > 0 ||
        expr__is_volatile(expr)) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    "aggregate, window and volatile functions in a row that is compared with a "
                    "sub-query are not supported");
    }
    query->targets[0] = (struct target){.expr = expr, .name = "?column?"};
    query->compares_rows = true;
    return STATUS_OK;
}

enum status
bind__row_with_query(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                     struct expr **expr_out)
{
    struct query *query = NULL;
    TRY(compare_rows(b, scope, ast, ast->args.items[1], &query));
    return bind_scalar_subquery(b, ast, query, expr_out);
}

void
bind__simplify_row_tests(struct expr *where)
{
    for (unsigned i = 0; where->kind == EXPR_AND && i < where->arg_count; i++) {
        bind__simplify_row_tests(where->args[i]);
    }
    if (where->kind == EXPR_IN_SUBQUERY && where->op.subquery->compares_rows &&
        !where->op.negated) {
        struct query *query = where->op.subquery;
        query->where = query->targets[0].expr;
        query->target_count = 0;
        where->kind = EXPR_EXISTS;
        where->arg_count = 0;
    }
}

/* Each column runs the query by itself, so all runs have to give the same row. */
enum status
bind__assigned_column(struct binder *b, struct scope *scope, const struct ast_target *ast,
                      struct expr **expr_out)
{
    struct query *query = NULL;
    TRY(bind_inner_query(b, scope, ast->expr, &query));
    if (bind__visible_count(query) != ast->column_count) {
        return fail(b, ast->expr->position, SQLSTATE_SYNTAX_ERROR,
                    "number of columns does not match number of values");
    }
    if (ast->column_count > 1 && (query__is_volatile(query) || !query->reads_only)) {
        return fail(b, ast->expr->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    "volatile functions and row locks in SET (columns) = (sub-query) are not "
                    "supported");
    }
    query = select_from(b, query);
    query->targets[0] = query->targets[ast->column_no];
    return bind_scalar_subquery(b, ast->expr, query, expr_out);
}

/* ---- ANY, ALL ---- */
/* x op ANY (query) is x op ANY (ARRAY(query)). */
static enum status
bind_by_array(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    struct ast_expr array = {
        .kind = AST_ARRAY_SUBQUERY, .position = ast->position, .op.subquery = ast->op.subquery};
    struct ast_expr *args[] = {ast->args.items[0], &array};
    struct ast_expr test = *ast;
    test.kind = ast->kind == AST_ANY_SUBQUERY ? AST_ANY_ARRAY : AST_ALL_ARRAY;
    test.args = (struct ast_expr_list){2, args};
    return bind__expr(b, scope, &test, expr_out);
}

/* Of a row, ANY is "true IN (comparisons)" and ALL is "false NOT IN (comparisons)". */
static enum status
bind_quantified(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr **expr_out)
{
    bool is_any = ast->kind == AST_ANY_SUBQUERY;
    struct query *query = NULL;
    struct expr *left = NULL;
    if (ast->args.items[0]->kind == AST_ROW) {
        TRY(compare_rows(b, scope, ast, ast, &query));
        return bind_in(b, ast, bind__bool(b, is_any), query, expr_out);
    }
    if (strcmp(ast->op.name, is_any ? "=" : "<>") != 0) {
        return bind_by_array(b, scope, ast, expr_out);
    }
    TRY(bind_inner_query(b, scope, ast, &query));
    TRY(bind__expr(b, scope, ast->args.items[0], &left));
    return bind_in(b, ast, left, query, expr_out);
}

enum status
bind__sublink(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    struct query *query = NULL;
    if (ast->kind == AST_ANY_SUBQUERY || ast->kind == AST_ALL_SUBQUERY) {
        return bind_quantified(b, scope, ast, expr_out);
    }
    TRY(bind_inner_query(b, scope, ast, &query));
    if (ast->kind != AST_EXISTS) {
        return bind_scalar_subquery(b, ast, query, expr_out);
    }
    *expr_out = bind__new(b, EXPR_EXISTS, TYPE_BOOL, ast->position);
    (*expr_out)->op.subquery = query;
    forget_targets(query);
    return STATUS_OK;
}
