/* bind_subquery.c: queries inside expressions: scalar, EXISTS, IN, ARRAY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/written.h"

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

/* left = ANY (query), which is IN; or left <> ALL (query), which is NOT IN. `schema` is that of
 * the operator, or NULL. */
static enum status
bind_in(struct binder *b, const struct ast_expr *ast, const char *schema, struct expr *left,
        struct query *query, struct expr **expr_out)
{
    TRY(check_width(b, query, 1, ast->position));
    /* Types meet by a stand-in for the column, so that a cast of it can be hung on the query.
     */
    struct expr *column = bind__new(b, EXPR_COLUMN, query->targets[0].expr->type, 0);
    column->typmod = query->targets[0].expr->typmod;
    struct expr *as_operand = column;
    const struct func *func = NULL;
    TRY(bind__operator_of(b, schema, "=", &left, &as_operand, ast->position, &func));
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
    expr->op.sql_syntax = expr->op.negated; /* which NOT IN lacks */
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

static enum status
bind_inner_query(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct query **query_out)
{
    static const char *const refusing[CLAUSE_COUNT] = {
        [CLAUSE_DEFAULT] = "DEFAULT expression",
        [CLAUSE_TABLE_EXPR] = "index expression",
        [CLAUSE_CHECK] = "check constraint",
        [CLAUSE_PARTITION_KEY] = "partition key expression",
        [CLAUSE_PARTITION_BOUND] = "partition bound",
        [CLAUSE_INDEX_WHERE] = "index predicate",
        [CLAUSE_TRANSFORM] = "transform expression",
        [CLAUSE_GENERATED] = "column generation expression",
        [CLAUSE_COPY_WHERE] = "COPY FROM WHERE condition",
        [CLAUSE_EXECUTE] = "EXECUTE parameter",
    };
    if (scope == NULL || refusing[scope->clause] != NULL) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    arena_printf(b->arena, "cannot use subquery in %s",
                                 refusing[scope == NULL ? CLAUSE_DEFAULT : scope->clause]));
    }
    return bind__select(b, scope, scope->with, ast->op.subquery, false, query_out);
}

/* ---- several columns ---- */
/* The names of the range hide none that a statement is likely to use. */
struct query *
bind__select_from(struct binder *b, struct query *query)
{
    struct query *outer = bind__wrap(b, query);
    outer->is_wrapper = false;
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

static bool
has_star(const struct ast_expr *row)
{
    for (unsigned i = 0; i < row->args.count; i++) {
        const struct ast_expr *item = row->args.items[i];
        if (item->kind == AST_COLUMN ? item->column.star
                                     : item->kind == AST_FIELD && item->op.star) {
            return true;
        }
    }
    return false;
}

/* SELECT (a, b) op (x, y) FROM (query), where `ast` has the operator and the row, or one
 * value. */
static enum status
compare_rows(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct query **query_io)
{
    struct ast_expr *left = ast->args.items[0];
    if (left->kind != AST_ROW || !has_star(left)) { /* else the comparison counts the fields */
        TRY(check_width(b, *query_io, left->kind == AST_ROW ? left->args.count : 1,
                        ast->position));
    }
    struct query *query = *query_io = bind__select_from(b, *query_io);
    query->compares_rows = true;
    struct ast_expr *right = row_of_columns(b, &query->ranges[0]);
    struct ast_expr *rows[] = {left, left->kind == AST_ROW ? right : right->args.items[0]};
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
    TRY(bind__condition(b, &inner, &comparison, "ANY", &expr));
    if (query->window_count > 0 || inner.set_call_count > 0 || expr__is_volatile(expr)) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    "window and volatile functions in a row that is compared with a "
                    "sub-query are not supported");
    }
    query->targets[0] = (struct target){.expr = expr, .name = "?column?"};
    query->target_count = 1;
    return STATUS_OK;
}

/* A sub-query that is written twice has to be recognised inside an aggregate or a frame, and
 * with GROUP BY or DISTINCT. With ORDER BY or a window that shows only in its effects. */
static bool
may_be_repeated(const struct scope *scope, const struct query *query)
{
    const struct ast_select *select = scope->select;
    const enum clause clause = scope->clause;
    if (select == NULL) {
        return false;
    }
    return clause == CLAUSE_AGGREGATE || clause == CLAUSE_FILTER || clause == CLAUSE_FRAME ||
           ((bind__may_aggregate(clause) || clause == CLAUSE_GROUP_BY) &&
            (select->group_by.count > 0 || select->distinct || query_has_effects(query)));
}

enum status
bind__row_with_query(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                     struct expr **expr_out)
{
    struct query *query = NULL;
    TRY(bind_inner_query(b, scope, ast->args.items[1], &query));
    TRY(compare_rows(b, scope, ast, &query));
    TRY(bind_scalar_subquery(b, ast, query, expr_out));
    return may_be_repeated(scope, query)
               ? bind__subquery_text(b, scope, query, &(*expr_out)->op.subquery_text)
               : STATUS_OK;
}

void
bind__simplify_row_tests(struct expr *where)
{
    for (unsigned i = 0; where->kind == EXPR_AND && i < where->arg_count; i++) {
        bind__simplify_row_tests(where->args[i]);
    }
    if (where->kind == EXPR_IN_SUBQUERY && where->op.subquery->compares_rows &&
        !where->op.negated && !query_has_effects(where->op.subquery->ranges[0].subquery)) {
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
    struct expr *row = NULL;
    TRY(ast->expr->kind == AST_ROW ? bind__row(b, scope, ast->expr, &row)
                                   : bind_inner_query(b, scope, ast->expr, &query));
    if ((row != NULL ? row->arg_count - 1 : bind__visible_count(query)) != ast->column_count) {
        return fail(b, ast->expr->position, SQLSTATE_SYNTAX_ERROR,
                    "number of columns does not match number of values");
    }
    if (row != NULL) {
        *expr_out = row->op.untyped[ast->column_no];
        return STATUS_OK;
    }
    if (ast->column_count > 1 && query_has_effects(query)) {
        return fail(b, ast->expr->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    "volatile functions and row locks in SET (columns) = (sub-query) are not "
                    "supported");
    }
    if (bind__is_only_shown(b) && ast->column_no == 0) {
        struct expr *whole = bind__new(b, EXPR_SUBQUERY, TYPE_RECORD, 0);
        TRY(bind_inner_query(b, scope, ast->expr, &whole->op.subquery));
        written__add(b, (struct written_note){.key = ast->expr, .expr = whole});
    }
    query = bind__select_from(b, query);
    query->targets[0] = query->targets[ast->column_no];
    query->target_count = 1;
    return bind_scalar_subquery(b, ast->expr, query, expr_out);
}

/* ---- ANY, ALL ---- */
/* x op ANY (query) is x op ANY (ARRAY(query)). Of a row or an array, ANY is "true IN
 * (comparisons)" and ALL is "false NOT IN (comparisons)". */
static enum status
bind_quantified(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct query *query, struct expr **expr_out)
{
    bool is_any = ast->kind == AST_ANY_SUBQUERY;
    bool is_in = strcmp(ast->op.name, is_any ? "=" : "<>") == 0;
    bool fits_array = bind__visible_count(query) == 1 &&
                      query->targets[0].expr->type->array_type != TYPE_INVALID;
    struct expr *left = NULL, *array = NULL;
    if (ast->args.items[0]->kind == AST_ROW || (!is_in && !fits_array)) {
        TRY(compare_rows(b, scope, ast, &query));
        return bind_in(b, ast, NULL, bind__bool(b, is_any), query, expr_out);
    }
    TRY(bind__expr(b, scope, ast->args.items[0], &left));
    const struct user_function *own = NULL;
    if (is_in && fits_array) {
        struct expr column = {.type = query->targets[0].expr->type};
        TRY(bind__find_user_operator(b, scope, ast, (struct expr *[]){left, &column}, &own));
    }
    if (is_in && own == NULL) {
        return bind_in(b, ast, ast->op.schema, left, query, expr_out);
    }
    const struct ast_expr as_array = {.kind = AST_ARRAY_SUBQUERY, .position = ast->position};
    TRY(bind_scalar_subquery(b, &as_array, query, &array));
    array->op.sql_syntax = true;
    TRY(may_be_repeated(scope, query)
            ? bind__subquery_text(b, scope, query, &array->op.subquery_text)
            : STATUS_OK);
    return bind__any_of_array(b, scope, ast, left, array, expr_out);
}

/* ARRAY(query) of arrays has one more dimension, as array_agg() gives it. */
static enum status
bind_array_of_arrays(struct binder *b, const struct ast_expr *ast, struct query *inner,
                     struct expr **expr_out)
{
    struct query *query = bind__select_from(b, inner);
    TRY(bind__text_over(b, query, "coalesce(array_agg(\"*1\"), '{}')",
                        &query->targets[0].expr));
    const struct ast_expr scalar = {.kind = AST_SUBQUERY, .position = ast->position};
    return bind_scalar_subquery(b, &scalar, query, expr_out);
}

enum status
bind__text_over(struct binder *b, struct query *query, const char *text, struct expr **expr_out)
{
    struct parsed_script script;
    struct scope scope = {.query = query,
                          .clause = CLAUSE_TARGETS,
                          .names = bind__range_names(b, query, 0, NULL)};
    struct binder own = {.cx = b->cx, .arena = b->arena, .no_positions = true};
    TRY(parse_script(arena_printf(b->arena, "SELECT %s", text), b->arena, &script,
                     b->cx->diag));
    if (script.statements[0]->kind == AST_UNSUPPORTED) {
        *b->cx->diag = *script.statements[0]->unsupported;
        return STATUS_UNSUPPORTED;
    }
    return bind__expr(&own, &scope, script.statements[0]->select.targets.items[0].expr,
                      expr_out);
}

struct numbering {
    struct arena *arena; /* NULL: the query compares no expressions, so the texts go */
    unsigned count;
};

/* expr_visit_fn. A text that stays tells free_literals.c that the sub-query was compared. */
static void
number_text(void *arg, struct expr *expr, unsigned depth)
{
    struct numbering *numbering = arg;
    if (depth == 0 && expr_has_query(expr) && expr->op.subquery_text != NULL &&
        query_has_effects(expr->op.subquery)) {
        expr->op.subquery_text = numbering->arena == NULL
                                     ? NULL
                                     : arena_printf(numbering->arena, "%u%s",
                                                    numbering->count++, expr->op.subquery_text);
    }
}

void
bind__keep_subqueries_apart(struct binder *b, const struct query *query)
{
    for (unsigned i = 0; i < query->group_count; i++) {
        const struct expr *key = query->targets[query->group_targets[i]].expr;
        if (expr__locks_rows(key) || (expr__has_query_inside(key) && expr__is_volatile(key))) {
            return; /* a part of a target may read columns that only such a key makes valid */
        }
    }
    const bool compares = query->sort_count > 0 || query->window_count > 0 || query->distinct ||
                          query->group_count > 0;
    struct numbering numbering = {.arena = compares ? b->arena : NULL};
    for (unsigned i = 0; i < query->target_count; i++) {
        if (!query_is_volatile_window_key(query, i)) {
            expr_walk(query->targets[i].expr, 0, number_text, &numbering);
        }
    }
}

enum status
bind__sublink(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    struct query *query = NULL;
    TRY(bind_inner_query(b, scope, ast, &query));
    if (ast->kind == AST_ANY_SUBQUERY || ast->kind == AST_ALL_SUBQUERY) {
        TRY(bind_quantified(b, scope, ast, query, expr_out));
    } else if (ast->kind == AST_EXISTS) {
        *expr_out = bind__new(b, EXPR_EXISTS, TYPE_BOOL, ast->position);
        (*expr_out)->op.subquery = query;
    } else if (ast->kind == AST_ARRAY_SUBQUERY && bind__visible_count(query) == 1 &&
               query->targets[0].expr->type->category == 'A' &&
               query->targets[0].expr->type->array_type == TYPE_INVALID) {
        TRY(bind_array_of_arrays(b, ast, query, expr_out));
    } else {
        TRY(bind_scalar_subquery(b, ast, query, expr_out));
    }
    struct expr *expr = *expr_out;
    /* Effects that all arms of an OR share happen once: sql/plan/common_terms.c. */
    bool may_be_shared =
        scope->clause == CLAUSE_WHERE && scope->query != NULL && query_has_effects(query);
    return expr_has_query(expr) && (may_be_repeated(scope, query) || may_be_shared)
               ? bind__subquery_text(b, scope, expr->op.subquery, &expr->op.subquery_text)
               : STATUS_OK;
}
