/* bind_expr.c: expressions: operators, conditions, CASE, lists.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/added.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/null_equals.h"
#include "sql/bind/variables.h"
#include "sql/func/polymorphic.h"
#include "sql/types/collation.h"

#include <errno.h>
#include <stdlib.h>

static enum status
unsupported(struct binder *b, const char *what, int position)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                   SQLSTATE_FEATURE_NOT_SUPPORTED, "%s not supported", what));
}

/* ---- constants and parameters ---- */

/* A constant of a type that its text alone tells. */
static enum status
bind_text_of(struct binder *b, const struct ast_expr *ast, const struct type *type,
             struct expr **expr_out)
{
    struct expr *expr = bind__new(b, EXPR_CONST, type, ast->position);
    *expr_out = expr;
    enum status status = value_from_text(type, -1, slice_from_text(ast->text), b->arena,
                                         &expr->constant, b->cx->diag);
    return bind__fail_at(b, status == STATUS_OK ? 0 : ast->position, status);
}

static enum status
bind_number(struct binder *b, const struct ast_expr *ast, struct expr **expr_out)
{
    struct expr *expr = bind__new(b, EXPR_CONST, TYPE_INT8, ast->position);
    *expr_out = expr;
    char *end = NULL;
    errno = 0;
    long long number = strtoll(ast->text, &end, 10);
    if (errno == 0 && *end == '\0' && end != ast->text) {
        if (number == INT32_MIN) { /* the grammar reads its digits before the sign: too many */
            expr->type = TYPE_INT4;
            expr->constant.i32 = INT32_MIN;
            return STATUS_OK;
        }
        expr->constant.i64 = number;
        return STATUS_OK;
    }
    return bind_text_of(b, ast, TYPE_NUMERIC, expr_out);
}

static enum status
bind_param(struct binder *b, const struct ast_expr *ast, struct expr **expr_out)
{
    unsigned no = ast->param_no != 0 ? ast->param_no : bind__result_variable(b);
    struct bind_params *params = b->params;
    if (b->stored_over != NULL && no >= 1 && no <= b->stored_over->column_count) {
        const struct column_def *column = &b->stored_over->columns[no - 1];
        *expr_out = bind__new(b, EXPR_COLUMN, column->type, 0);
        (*expr_out)->typmod = column->typmod;
        (*expr_out)->column.column_no = no - 1;
        (*expr_out)->column.collation = column->collation;
        return STATUS_OK;
    }
    if (params == NULL || no == 0 || no > (params->is_closed ? params->count : UINT16_MAX)) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_UNDEFINED_PARAMETER,
                                       "there is no parameter $%u", no));
    }
    if (params->variables != NULL) {
        params->variables->used[no - 1] = params->variables->used_whole[no - 1] = true;
    }
    if (no > params->capacity) {
        unsigned capacity = MAX(no, params->capacity * 2 + 8);
        const struct type **types = arena_array(b->arena, const struct type *, capacity);
        if (params->count > 0) {
            memcpy(types, params->types, params->count * sizeof(*types));
        }
        params->types = types;
        params->capacity = capacity;
    }
    for (; params->count < no; params->count++) {
        params->types[params->count] = TYPE_INVALID;
    }
    bind__reuse_param(b, no);
    TRY(bind_renew_type(b->cx, &params->types[no - 1]));
    const struct type *type = params->types[no - 1];
    struct expr *expr =
        bind__new(b, EXPR_PARAM, type == TYPE_INVALID ? TYPE_UNKNOWN : type, ast->position);
    expr->param_no = no;
    expr->param_collation = params->is_ascii ? COLLATION_C : 0;
    if (params->variables != NULL && params->variables->collations[no - 1] != 0) {
        expr->param_collation = params->variables->collations[no - 1];
    }
    *expr_out = expr;
    if (params->is_closed) { /* such values were checked when they were made */
        return STATUS_OK;
    }
    if (type_without_domain(type) != type) { /* its text was read as the base type's */
        return bind__check_read(b, type, expr_out);
    }
    if (expr->type == TYPE_UNKNOWN) {
        struct param_use *use = arena_new(b->arena, struct param_use);
        *use = (struct param_use){.expr = expr, .next = b->open_params};
        b->open_params = use;
    }
    return bind__check_fields(b, expr_out);
}

static enum status
bind_constant(struct binder *b, const struct ast_expr *ast, struct expr **expr_out)
{
    struct expr *expr;
    switch (ast->kind) {
    case AST_BOOLEAN:
        expr = bind__new(b, EXPR_CONST, TYPE_BOOL, ast->position);
        expr->constant.b = ast->boolean;
        break;
    case AST_INTEGER:
        expr = bind__new(b, EXPR_CONST, TYPE_INT4, ast->position);
        expr->constant.i32 = ast->integer;
        break;
    case AST_NUMBER:
        return bind_number(b, ast, expr_out);
    case AST_BITS:
        return bind_text_of(b, ast, TYPE_BIT, expr_out);
    case AST_STRING:
        expr = bind__new(b, EXPR_CONST, TYPE_UNKNOWN, ast->position);
        expr->constant.bytes = slice_from_text(ast->text);
        break;
    default:
        expr = bind__new(b, EXPR_CONST, TYPE_UNKNOWN, ast->position);
        expr->constant.is_null = true;
        break;
    }
    *expr_out = expr;
    return STATUS_OK;
}

/* ---- operators ---- */

static enum status
check_schema(struct binder *b, const char *schema, const char *name, int position)
{
    if (schema == NULL || strcmp(schema, "pg_catalog") == 0) {
        return STATUS_OK;
    }
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                                   "operator does not exist: %s.%s", schema, name));
}

static struct func_choices
operators_named(const char *name)
{
    return (struct func_choices){.name = name, .with_builtins = true, .of_operators = true};
}

/* Keeps the operator of an extension that `match_out` has already. */
static enum status
resolve_operator(struct binder *b, const char *name, struct expr **args, unsigned count,
                 int position, struct func_match *match_out)
{
    enum status status = match_out->func != NULL ? STATUS_OK
                                                 : bind__choose(b, operators_named(name), args,
                                                                count, match_out, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, position, status);
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(bind__coerce(b, args[i], match_out->arg_types[i], -1, CAST_IMPLICIT, position,
                         &args[i]));
    }
    TRY(bind__check_inner_comparison(b, match_out->func->name, args[0]));
    return bind__cast_to_own_text(b, match_out->func, args, count);
}

enum status
bind__operator(struct binder *b, const char *schema, const char *name, struct expr *left,
               struct expr *right, int position, struct expr **expr_out)
{
    struct func_match match = {0};
    TRY(left == NULL ? STATUS_OK
                     : bind__member_operator(b, schema, name, (struct expr *[]){left, right},
                                             position, &match));
    TRY(match.func != NULL || names_member_operators(schema)
            ? STATUS_OK
            : check_schema(b, schema, name, position));
    unsigned count = left == NULL ? 1 : 2;
    struct expr **args = arena_array(b->arena, struct expr *, count);
    args[0] = left == NULL ? right : left;
    if (count == 2) {
        args[1] = right;
    }
    TRY(count == 2 && match.func == NULL ? bind__acl_operands(b, name, args) : STATUS_OK);
    TRY(resolve_operator(b, name, args, count, position, &match));
    struct expr *expr =
        bind__new(b, EXPR_FUNC, match.result, bind__leftmost(position, count, args));
    expr->op.func = match.func;
    expr->arg_count = count;
    expr->args = args;
    *expr_out = expr;
    return STATUS_OK;
}

enum status
bind__operator_of(struct binder *b, const char *schema, const char *name, struct expr **left,
                  struct expr **right, int position, const struct func **func_out)
{
    struct expr *args[2] = {*left, *right};
    struct func_match match = {0};
    TRY(bind__member_operator(b, schema, name, args, position, &match));
    TRY(resolve_operator(b, name, args, 2, position, &match));
    *left = args[0];
    *right = args[1];
    *func_out = match.func;
    return STATUS_OK;
}

static struct expr *
new_logic(struct binder *b, enum expr_kind kind, struct expr *first, struct expr *second)
{
    struct expr *expr = bind__new(b, kind, TYPE_BOOL, first->position);
    expr->arg_count = second == NULL ? 1 : 2;
    expr->args = arena_array(b->arena, struct expr *, 2);
    expr->args[0] = first;
    expr->args[1] = second;
    return expr;
}

struct expr *
bind__logic(struct binder *b, enum expr_kind kind, struct expr *first, struct expr *second)
{
    return new_logic(b, kind, first, second);
}

static enum status
bind_row_pair(struct binder *b, struct scope *scope, const struct ast_expr *left,
              const struct ast_expr *right, int position, struct row_pair *out)
{
    struct expr *rows[2];
    TRY(bind__row(b, scope, left, &rows[0]));
    TRY(bind__row(b, scope, right, &rows[1]));
    *out = (struct row_pair){rows[0]->arg_count - 1, rows[0]->op.untyped, rows[1]->op.untyped};
    if (rows[0]->arg_count != rows[1]->arg_count) {
        return bind__fail_at(b, position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "unequal number of entries in row expressions"));
    }
    if (out->count == 0) {
        return bind__fail_at(b, position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "cannot compare rows of zero length"));
    }
    return STATUS_OK;
}

/* (a, b) = (c, d) is a = c AND b = d; <> the opposite. */
static enum status
bind_row_equality(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  const struct ast_expr *right, bool negated, struct expr **expr_out)
{
    const struct comparison how = {scope, ast->op.schema, negated ? "<>" : "=", ast->position,
                                   NULL};
    struct row_pair rows;
    TRY(bind_row_pair(b, scope, ast->args.items[0], right, ast->position, &rows));
    TRY(bind__compare_without_family(b, &how, &rows, true, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    struct logic_list all = {.kind = negated ? EXPR_OR : EXPR_AND};
    for (unsigned i = 0; i < rows.count; i++) {
        struct expr *equal = NULL;
        TRY(bind__operator(b, how.schema, how.name, rows.left[i], rows.right[i], ast->position,
                           &equal));
        logic_list_add(&all, b->arena, equal);
    }
    *expr_out = all.expr;
    return STATUS_OK;
}

/* BETWEEN, CASE and the order of rows repeat an operand; nested, they would multiply it. */
static enum status
begin_copies(struct binder *b, unsigned times, int position, unsigned *before_out)
{
    *before_out = b->copies;
    b->copies = MIN(MAX(b->copies, 1U) * MAX(times, 1U), BIND_COPIES_MAX + 1U);
    if (b->copies > BIND_COPIES_MAX && *before_out > 1) {
        return bind__fail_at(
            b, position,
            diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                      "BETWEEN, CASE and row comparisons are nested too deeply"));
    }
    return STATUS_OK;
}

/* (a, b) <= (c, d) is CASE WHEN a = c THEN b <= d ELSE a < c END: the first columns that differ
 * decide, or one that is NULL, and those behind them are not computed. */
static enum status
bind_row_order(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               struct expr **expr_out)
{
    struct row_pair rows;
    const char strictly[2] = {ast->op.name[0], '\0'};
    unsigned copies;
    TRY(begin_copies(b, 3, ast->position, &copies));
    TRY(bind_row_pair(b, scope, ast->args.items[0], ast->args.items[1], ast->position, &rows));
    b->copies = copies;
    const struct comparison how = {scope, ast->op.schema, ast->op.name, ast->position, NULL};
    TRY(bind__compare_without_family(b, &how, &rows, true, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    unsigned last = rows.count - 1;
    TRY(bind__operator(b, how.schema, how.name, rows.left[last], rows.right[last],
                       ast->position, expr_out));
    for (unsigned i = last; i-- > 0;) {
        if (expr__is_volatile(rows.left[i]) || expr__is_volatile(rows.right[i])) {
            TRY(bind__order_once(b, how.schema, rows.left[i], rows.right[i], strictly[0] == '<',
                                 ast->position, expr_out));
            continue;
        }
        struct expr *differs = NULL, *equal = NULL;
        TRY(bind__operator(b, how.schema, strictly, rows.left[i], rows.right[i], ast->position,
                           &differs));
        TRY(bind__operator(b, how.schema, "=", rows.left[i], rows.right[i], ast->position,
                           &equal));
        TRY(bind__repeat(b, equal, 1));
        struct expr *decide = bind__new(b, EXPR_CASE, TYPE_BOOL, equal->position);
        decide->op.sql_syntax = true;
        decide->arg_count = 3;
        decide->args = arena_array(b->arena, struct expr *, 3);
        decide->args[0] = equal;
        decide->args[1] = *expr_out;
        decide->args[2] = differs;
        *expr_out = decide;
    }
    return STATUS_OK;
}

static enum status
bind_other_row_operator(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                        struct expr **expr_out)
{
    const struct comparison how = {scope, ast->op.schema, ast->op.name, ast->position, NULL};
    struct row_pair rows;
    TRY(bind_row_pair(b, scope, ast->args.items[0], ast->args.items[1], ast->position, &rows));
    return bind__compare_without_family(b, &how, &rows, false, expr_out);
}

static enum status
bind_operator_ast(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  struct expr **expr_out)
{
    const struct ast_expr *first = ast->args.items[0];
    const struct ast_expr *last = ast->args.items[ast->args.count - 1];
    if (null_equals_read_as_test(b, ast)) {
        const struct ast_expr test = {.kind = AST_IS_NULL,
                                      .position = ast->position,
                                      .args = {1, ast->args.items + (first->kind == AST_NULL)}};
        return bind__expr(b, scope, &test, expr_out);
    }
    if (first->kind == AST_ROW && last->kind == AST_SUBQUERY) {
        return bind__row_with_query(b, scope, ast, expr_out);
    }
    if (ast->args.count == 2 && first->kind == AST_ROW && last->kind == AST_ROW) {
        bool negated = strcmp(ast->op.name, "<>") == 0;
        const char *name = ast->op.name;
        bool orders = (name[0] == '<' || name[0] == '>') && (name[1] == '\0' || name[1] == '=');
        if (orders && !negated && name[MIN(strlen(name), 2U)] == '\0') {
            return bind_row_order(b, scope, ast, expr_out);
        }
        if (!negated && strcmp(name, "=") != 0) {
            return bind_other_row_operator(b, scope, ast, expr_out);
        }
        return bind_row_equality(b, scope, ast, last, negated, expr_out);
    }
    struct expr *left = NULL, *right = NULL;
    if (ast->args.count == 2) {
        TRY(bind__expr(b, scope, first, &left));
    }
    TRY(bind__expr(b, scope, last, &right));
    TRY(bind__user_operator(b, scope, ast,
                            (struct expr *[]){left != NULL ? left : right, right}, expr_out));
    return *expr_out != NULL ? STATUS_OK
                             : bind__operator(b, ast->op.schema, ast->op.name, left, right,
                                              ast->position, expr_out);
}

/* ---- conditions ---- */

enum status
bind__condition(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                const char *what, struct expr **expr_out)
{
    *expr_out = NULL;
    if (ast == NULL) {
        return STATUS_OK;
    }
    TRY(bind__expr(b, scope, ast, expr_out));
    if (strcmp(what, "WHERE") == 0) {
        bind__simplify_row_tests(*expr_out);
    }
    return bind__require(b, *expr_out, TYPE_BOOL, what, expr_out);
}

static enum status
bind_logic(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **expr_out)
{
    const char *what = ast->kind == AST_AND ? "AND" : ast->kind == AST_OR ? "OR" : "NOT";
    if (ast->kind == AST_NOT && ast->args.items[0]->kind == AST_ANY_SUBQUERY) {
        TRY(bind__sublink(b, scope, ast->args.items[0], expr_out));
        if ((*expr_out)->kind == EXPR_IN_SUBQUERY) { /* NOT IN is one node */
            (*expr_out)->op.negated = !(*expr_out)->op.negated;
            return STATUS_OK;
        }
        *expr_out = new_logic(b, EXPR_NOT, *expr_out, NULL);
        return STATUS_OK;
    }
    struct expr *expr = bind__new(b,
                                  ast->kind == AST_AND  ? EXPR_AND
                                  : ast->kind == AST_OR ? EXPR_OR
                                                        : EXPR_NOT,
                                  TYPE_BOOL, ast->position);
    expr->arg_count = ast->args.count;
    expr->args = arena_array(b->arena, struct expr *, ast->args.count);
    for (unsigned i = 0; i < ast->args.count; i++) {
        TRY(bind__condition(b, scope, ast->args.items[i], what, &expr->args[i]));
    }
    expr->position = bind__leftmost(ast->position, expr->arg_count, expr->args);
    *expr_out = expr;
    return STATUS_OK;
}

static enum status
bind_null_test(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               struct expr **expr_out)
{
    enum expr_kind kind = ast->kind == AST_IS_NULL ? EXPR_IS_NULL : EXPR_IS_NOT_NULL;
    struct expr *arg = NULL;
    TRY(bind__expr(b, scope, ast->args.items[0], &arg));
    if (expr_makes_row(arg) && arg->op.added_count > 0) { /* only what was written counts */
        unsigned count = arg->arg_count - 1 - arg->op.added_count;
        const char **names = arena_array(b->arena, const char *, count + 1);
        for (unsigned i = 0; i < count; i++) {
            names[i] = arena_printf(b->arena, "f%u", i + 1);
        }
        TRY(bind__make_row(b, expr_calls(arg, "row_of_join"), names, count, arg->args + 1, 0,
                           &arg));
    }
    if (type_is_row(arg->type)) {
        struct expr *args[] = {arg, bind__bool(b, kind == EXPR_IS_NULL)};
        *expr_out = bind__syntax_call(b, "record_null_test", TYPE_BOOL, 2, args);
        return STATUS_OK;
    }
    if (arg->kind == EXPR_CONST) { /* a parameter stays open: another use may give its type */
        TRY(bind__resolve_unknown(b, &arg));
    }
    *expr_out = new_logic(b, kind, arg, NULL);
    return STATUS_OK;
}

static enum status
bind_boolean_test(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  struct expr **expr_out)
{
    static const struct boolean_test {
        enum ast_expr_kind ast;
        enum expr_kind kind;
        const char *name;
    } tests[] = {
        {AST_IS_TRUE, EXPR_IS_TRUE, "IS TRUE"},
        {AST_IS_NOT_TRUE, EXPR_IS_NOT_TRUE, "IS NOT TRUE"},
        {AST_IS_FALSE, EXPR_IS_FALSE, "IS FALSE"},
        {AST_IS_NOT_FALSE, EXPR_IS_NOT_FALSE, "IS NOT FALSE"},
        {AST_IS_UNKNOWN, EXPR_IS_NULL, "IS UNKNOWN"},
        {AST_IS_NOT_UNKNOWN, EXPR_IS_NOT_NULL, "IS NOT UNKNOWN"},
    };
    size_t i = 0;
    while (tests[i].ast != ast->kind) {
        i++;
        ASSERT(i < ARRAY_SIZE(tests));
    }
    struct expr *arg = NULL;
    TRY(bind__condition(b, scope, ast->args.items[0], tests[i].name, &arg));
    *expr_out = new_logic(b, tests[i].kind, arg, NULL);
    return STATUS_OK;
}

static enum status
new_distinct(struct binder *b, const struct comparison *how, struct expr *left,
             struct expr *right, struct expr **expr_out)
{
    const struct func *func = NULL;
    TRY(bind__equate_by_user(b, how, EXPR_DISTINCT, left, right, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    TRY(bind__operator_of(b, how->schema, "=", &left, &right, how->position, &func));
    *expr_out = new_logic(b, EXPR_DISTINCT, left, right);
    (*expr_out)->op.func = func;
    return STATUS_OK;
}

/* Beside a plain NULL no "=" is called, so a definition must not depend on that of a user. */
static void
pass_over_user_operator(struct binder *b, struct expr *left, struct expr *right,
                        struct comparison *how_io)
{
    const struct user_function *own = NULL;
    if (bind__comparing_operator(b, how_io, left, right, &own) != STATUS_OK) {
        diag_clear(b->cx->diag); /* the comparison fails in the same way */
    } else if (own != NULL) {
        how_io->schema = "pg_catalog";
    }
}

/* Rows are distinct if any of their columns are. */
static enum status
bind_distinct(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              struct expr **expr_out)
{
    struct comparison how = {scope, NULL, "=", ast->position, "IS DISTINCT FROM"};
    const struct ast_expr *first = bind__compared(ast->args.items[0], &how.schema);
    const struct ast_expr *second = bind__compared_with(b, ast->args.items[1], &how);
    struct expr *left = NULL, *right = NULL;
    if (first->kind == AST_ROW && second->kind == AST_ROW) {
        struct row_pair rows;
        TRY(bind_row_pair(b, scope, first, second, ast->position, &rows));
        struct logic_list any = {.kind = EXPR_OR};
        for (unsigned i = 0; i < rows.count; i++) {
            struct expr *one = NULL;
            TRY(new_distinct(b, &how, rows.left[i], rows.right[i], &one));
            logic_list_add(&any, b->arena, one);
        }
        *expr_out = any.expr;
    } else {
        TRY(bind__expr(b, scope, first, &left));
        TRY(bind__expr(b, scope, second, &right));
        const bool has_null = first->kind == AST_NULL || second->kind == AST_NULL;
        if (has_null && !type_is_row(left->type) && !type_is_row(right->type)) {
            pass_over_user_operator(b, left, right, &how);
        }
        enum status status = new_distinct(b, &how, left, right, expr_out);
        if (status == STATUS_INVALID && has_null) {
            diag_clear(b->cx->diag); /* beside a plain NULL, no equality operator is needed */
            *expr_out =
                new_logic(b, EXPR_IS_NOT_NULL, first->kind == AST_NULL ? right : left, NULL);
        } else {
            TRY(status);
        }
    }
    if (ast->kind == AST_NOT_DISTINCT_FROM) {
        *expr_out = new_logic(b, EXPR_NOT, *expr_out, NULL);
    }
    return STATUS_OK;
}

/* By NOT, and then by the bound. */
static const char *const between_operators[2][2] = {{">=", "<="}, {"<", ">"}};

/* Adds the comparison with a bound to *test_io, which is NULL for the lower bound. */
static enum status
add_between_bound(struct binder *b, const struct scope *scope, const struct ast_expr *ast,
                  struct expr *value, struct expr *bound, struct expr **test_io)
{
    const bool negated = ast->op.negated, is_upper = *test_io != NULL;
    const struct comparison how = {scope, NULL, between_operators[negated][is_upper],
                                   ast->position, negated ? "OR" : "AND"};
    struct expr *test = NULL;
    TRY(bind__compare(b, &how, value, bound, &test));
    *test_io = is_upper ? new_logic(b, negated ? EXPR_OR : EXPR_AND, *test_io, test) : test;
    return STATUS_OK;
}

/* A row is compared with each bound as if the comparisons were written out: field by field,
 * where a NULL field makes the result unknown. Argument `low_no` is the lower bound. */
static enum status
bind_row_between(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 unsigned low_no, struct expr **expr_out)
{
    struct expr *tests[2];
    for (unsigned i = 0; i < 2; i++) {
        struct ast_expr *operands[] = {ast->args.items[0],
                                       ast->args.items[i == 0 ? low_no : 3 - low_no]};
        struct ast_expr test = {.kind = AST_OPERATOR,
                                .position = ast->position,
                                .args = {.count = 2, .items = operands}};
        test.op.name = between_operators[ast->op.negated][i];
        TRY(bind_operator_ast(b, scope, &test, &tests[i]));
        TRY(bind__require(b, tests[i], TYPE_BOOL, ast->op.negated ? "OR" : "AND", &tests[i]));
    }
    *expr_out = new_logic(b, ast->op.negated ? EXPR_OR : EXPR_AND, tests[0], tests[1]);
    return STATUS_OK;
}

static enum status
bind_between(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct expr **expr_out)
{
    struct expr *args[3], *other = NULL;
    unsigned copies;
    TRY(begin_copies(b, ast->op.symmetric ? 4 : 2, ast->position, &copies));
    if (ast->args.items[0]->kind == AST_ROW) {
        TRY(bind_row_between(b, scope, ast, 1, expr_out));
        if (ast->op.symmetric) {
            TRY(bind_row_between(b, scope, ast, 2, &other));
            *expr_out = new_logic(b, ast->op.negated ? EXPR_AND : EXPR_OR, *expr_out, other);
        }
        b->copies = copies;
        return STATUS_OK;
    }
    /* The first comparison may give a parameter its type for the upper bound. */
    *expr_out = NULL;
    for (unsigned i = 0; i < 3; i++) {
        TRY(bind__expr(b, scope, ast->args.items[i], &args[i]));
        TRY(i == 0 || ast->op.symmetric ? bind__repeat(b, args[i], 1) : STATUS_OK);
        TRY(i > 0 ? add_between_bound(b, scope, ast, args[0], args[i], expr_out) : STATUS_OK);
    }
    b->copies = copies;
    if (ast->op.symmetric) {
        TRY(add_between_bound(b, scope, ast, args[0], args[2], &other));
        TRY(add_between_bound(b, scope, ast, args[0], args[1], &other));
        *expr_out = new_logic(b, ast->op.negated ? EXPR_AND : EXPR_OR, *expr_out, other);
    }
    return STATUS_OK;
}

/* ---- IN, ANY, ALL ---- */

static enum status
bind_in_rows(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct expr **expr_out)
{
    bool negated = ast->op.negated;
    struct logic_list any = {.kind = negated ? EXPR_AND : EXPR_OR};
    unsigned copies;
    TRY(begin_copies(b, ast->args.count, ast->position, &copies));
    for (unsigned i = 1; i < ast->args.count; i++) {
        struct expr *one = NULL;
        if (ast->args.items[i]->kind != AST_ROW) {
            return unsupported(b, "IN of a row and a single value is", ast->position);
        }
        TRY(bind_row_equality(b, scope, ast, ast->args.items[i], negated, &one));
        logic_list_add(&any, b->arena, one);
    }
    *expr_out = any.expr;
    b->copies = copies;
    return STATUS_OK;
}

static enum status
bind_in_list(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct expr **expr_out)
{
    return ast->args.items[0]->kind == AST_ROW ? bind_in_rows(b, scope, ast, expr_out)
                                               : bind__in_values(b, scope, ast, expr_out);
}

static enum status
element_type(struct binder *b, const struct expr *array, const struct ast_expr *ast,
             const struct type **element_out)
{
    const struct type *info = array->type;
    *element_out = array->type == TYPE_UNKNOWN             ? TYPE_UNKNOWN
                   : info == NULL || info->category != 'A' ? TYPE_INVALID
                                                           : info->element_type;
    if (*element_out != TYPE_INVALID) {
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                                   "op ANY/ALL (array) requires array on right side"));
}

static enum status
bind_any_array(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               struct expr **expr_out)
{
    struct expr *left = NULL, *array = NULL;
    TRY(bind__expr(b, scope, ast->args.items[0], &left));
    TRY(bind__expr(b, scope, ast->args.items[1], &array));
    return bind__any_of_array(b, scope, ast, left, array, expr_out);
}

enum status
bind__check_quantified(struct binder *b, const struct ast_expr *ast, const struct type *result,
                       const struct type *without_array)
{
    if (result != TYPE_BOOL) {
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "op ANY/ALL (array) requires operator to yield boolean");
    } else if (without_array != NULL) {
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                  "could not find array type for data type %s",
                  bind__type_text(b, without_array));
    } else {
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

enum status
bind__any_of_array(struct binder *b, const struct scope *scope, const struct ast_expr *ast,
                   struct expr *left, struct expr *array, struct expr **expr_out)
{
    const struct type *element;
    TRY(element_type(b, array, ast, &element));
    struct expr *operands[] = {left, &(struct expr){.type = element}};
    const struct user_function *own;
    TRY(bind__find_user_operator(b, scope, ast, operands, &own));
    if (own != NULL) {
        return bind__quantify_user_operator(b, own, ast, left, array, expr_out);
    }
    struct func_match match = {0};
    TRY(bind__member_operator(b, ast->op.schema, ast->op.name, operands, ast->position,
                              &match));
    TRY(match.func != NULL ? STATUS_OK
                           : check_schema(b, ast->op.schema, ast->op.name, ast->position));
    enum status status = match.func != NULL ? STATUS_OK
                                            : bind__choose(b, operators_named(ast->op.name),
                                                           operands, 2, &match, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    const struct type *wanted = match.arg_types[1];
    const bool has_array = wanted->array_type != TYPE_INVALID;
    TRY(bind__check_quantified(b, ast, match.result,
                               has_array || type_without_domain(element) == wanted ? NULL
                                                                                   : wanted));
    TRY(bind__coerce(b, left, match.arg_types[0], -1, CAST_IMPLICIT, ast->position, &left));
    if (element != wanted && has_array) {
        TRY(bind__coerce(b, array, wanted->array_type, -1, CAST_IMPLICIT, ast->position,
                         &array));
    }
    struct expr *expr = new_logic(b, EXPR_ANY_ARRAY, left, array);
    expr->op.func = match.func;
    expr->op.negated = ast->kind == AST_ALL_ARRAY || ast->kind == AST_ALL_SUBQUERY;
    *expr_out = expr;
    return STATUS_OK;
}

/* ---- CASE, COALESCE and others that find a common type ---- */

static enum status
bind_case_condition(struct binder *b, struct scope *scope, struct expr *operand,
                    const char *schema, const struct ast_expr *ast, const struct ast_expr *when,
                    struct expr **expr_out)
{
    if (operand == NULL) {
        return bind__condition(b, scope, when, "CASE/WHEN", expr_out);
    }
    struct expr *value = NULL;
    struct comparison how = {scope, schema, "=", ast->position, "CASE/WHEN"};
    TRY(bind__expr(b, scope, bind__compared_with(b, when, &how), &value));
    return bind__compare(b, &how, operand, value, expr_out);
}

static enum status
bind_case(struct binder *b, struct scope *scope, const struct ast_expr *ast,
          struct expr **expr_out)
{
    unsigned when_count = ast->args.count / 2;
    unsigned set_calls = scope != NULL ? scope->set_call_count : 0;
    struct expr *operand = NULL;
    const char *schema = NULL;
    unsigned copies = b->copies;
    if (ast->case_of.operand != NULL) {
        TRY(begin_copies(b, when_count, ast->position, &copies));
        TRY(bind__expr(b, scope, bind__compared(ast->case_of.operand, &schema), &operand));
        TRY(bind__resolve_unknown(b, &operand));
    }
    struct expr *expr = bind__new(b, EXPR_CASE, TYPE_INVALID, ast->position);
    expr->op.has_operand = operand != NULL;
    expr->arg_count = when_count * 2 + 1;
    expr->args = arena_array(b->arena, struct expr *, expr->arg_count);
    /* Results in PostgreSQL's order: ELSE first. */
    struct expr **results = arena_array(b->arena, struct expr *, when_count + 1);
    for (unsigned i = 0; i < when_count; i++) {
        TRY(bind_case_condition(b, scope, operand, schema, ast, ast->args.items[2 * i],
                                &expr->args[2 * i]));
        TRY(bind__expr(b, scope, ast->args.items[2 * i + 1], &results[i + 1]));
    }
    b->copies = copies;
    TRY(bind__repeat(b, operand, when_count - 1));
    results[0] = bind__null(b, TYPE_UNKNOWN);
    if (ast->case_of.has_else) {
        TRY(bind__expr(b, scope, ast->args.items[when_count * 2], &results[0]));
    }
    TRY(bind__common(b, when_count + 1, results, "CASE types", ast->position, &expr->type));
    for (unsigned i = 0; i < when_count; i++) {
        expr->args[2 * i + 1] = results[i + 1];
    }
    expr->args[when_count * 2] = results[0];
    expr->typmod = bind__common_typmod(when_count + 1, results);
    *expr_out = expr;
    return bind__refuse_set_calls(b, scope, set_calls, "CASE");
}

static enum status
bind_common_list(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct expr **expr_out)
{
    const char *what = ast->kind == AST_COALESCE   ? "COALESCE types"
                       : ast->kind == AST_GREATEST ? "GREATEST types"
                                                   : "LEAST types";
    unsigned set_calls = scope != NULL ? scope->set_call_count : 0;
    struct expr *expr = bind__new(b,
                                  ast->kind == AST_COALESCE   ? EXPR_COALESCE
                                  : ast->kind == AST_GREATEST ? EXPR_GREATEST
                                                              : EXPR_LEAST,
                                  TYPE_INVALID, ast->position);
    expr->arg_count = ast->args.count;
    expr->args = arena_array(b->arena, struct expr *, ast->args.count);
    for (unsigned i = 0; i < ast->args.count; i++) {
        TRY(bind__expr(b, scope, ast->args.items[i], &expr->args[i]));
    }
    *expr_out = expr;
    TRY(bind__common(b, expr->arg_count, expr->args, what, ast->position, &expr->type));
    expr->typmod = bind__common_typmod(expr->arg_count, expr->args);
    return ast->kind == AST_COALESCE ? bind__refuse_set_calls(b, scope, set_calls, "COALESCE")
                                     : bind__check_comparable(b, expr, true, ast->position);
}

static enum status
bind_nullif(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            struct expr **expr_out)
{
    struct expr *left = NULL, *right = NULL;
    const struct func *func = NULL;
    struct comparison how = {scope, NULL, "=", ast->position, "NULLIF"};
    TRY(bind__expr(b, scope, bind__compared(ast->args.items[0], &how.schema), &left));
    TRY(bind__expr(b, scope, bind__compared_with(b, ast->args.items[1], &how), &right));
    TRY(bind__equate_by_user(b, &how, EXPR_NULLIF, left, right, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    const struct type *given =
        left->type == TYPE_UNKNOWN
            ? bind__keep_common_domain(b, (struct expr *[]){left, right}, 2, TYPE_UNKNOWN)
            : left->type;
    TRY(given != left->type ? bind__coerce(b, left, given, -1, CAST_IMPLICIT, 0, &left)
                            : STATUS_OK);
    TRY(bind__operator_of(b, how.schema, "=", &left, &right, ast->position, &func));
    *expr_out = new_logic(b, EXPR_NULLIF, left, right);
    (*expr_out)->type = left->type;
    (*expr_out)->typmod = left->typmod;
    (*expr_out)->op.func = func;
    *expr_out = bind__restore_array_of_domain(b, *expr_out, given);
    return STATUS_OK;
}

/* ---- casts ---- */

/* A cast to a polymorphic type leaves a value of that form its own type, but takes the domain
 * from an array or a range. Returns the type to cast to. */
static const struct type *
cast_target(const struct type *written, const struct type *given)
{
    if (!type_is_polymorphic(written) || given == TYPE_UNKNOWN ||
        !polymorphic_takes(written, given)) {
        return written;
    }
    while (polymorphic_form(written) != FORM_ELEMENT && given->base != NULL) {
        given = given->base;
    }
    return given;
}

static enum status
bind_cast(struct binder *b, struct scope *scope, const struct ast_expr *ast,
          struct expr **expr_out)
{
    const struct type *type;
    int32_t typmod;
    TRY(bind__type_name(b, &ast->type, &type, &typmod));
    const struct ast_expr *arg_ast = ast->args.items[0];
    bool is_vector = type == TYPE_OIDVECTOR || type == TYPE_INT2VECTOR;
    struct expr *arg = NULL;
    if (arg_ast->kind == AST_STRING && bind__is_stored_type(b, &ast->type)) {
        return bind__stored_value(b, arg_ast, type, expr_out);
    }
    if (arg_ast->kind == AST_ARRAY && (type_is_array(type) || is_vector)) {
        TRY(bind__array_as(b, scope, arg_ast, type, typmod, &arg));
    } else {
        TRY(bind__expr(b, scope, arg_ast, &arg));
    }
    type = cast_target(type, arg->type);
    TRY(bind__coerce(b, arg, type, typmod, CAST_EXPLICIT, ast->position, expr_out));
    *expr_out = typmod < 0 ? bind__bare_cast(b, scope, *expr_out) : *expr_out;
    int position = bind__leftmost(ast->position, 1, &arg);
    if ((*expr_out)->kind == EXPR_CAST && *expr_out != arg) {
        (*expr_out)->position = b->no_positions ? 0 : position;
    }
    return STATUS_OK;
}

/* The forms that need nothing said beside them. */
typedef enum status (*bind_form)(struct binder *b, struct scope *scope,
                                 const struct ast_expr *ast, struct expr **expr_out);
static const bind_form forms[] = {
    [AST_AND] = bind_logic,
    [AST_OR] = bind_logic,
    [AST_NOT] = bind_logic,
    [AST_IS_NULL] = bind_null_test,
    [AST_IS_NOT_NULL] = bind_null_test,
    [AST_IS_TRUE] = bind_boolean_test,
    [AST_IS_NOT_TRUE] = bind_boolean_test,
    [AST_IS_FALSE] = bind_boolean_test,
    [AST_IS_NOT_FALSE] = bind_boolean_test,
    [AST_IS_UNKNOWN] = bind_boolean_test,
    [AST_IS_NOT_UNKNOWN] = bind_boolean_test,
    [AST_DISTINCT_FROM] = bind_distinct,
    [AST_NOT_DISTINCT_FROM] = bind_distinct,
    [AST_IN_LIST] = bind_in_list,
    [AST_BETWEEN] = bind_between,
    [AST_ANY_ARRAY] = bind_any_array,
    [AST_ALL_ARRAY] = bind_any_array,
    [AST_FUNC] = bind__function,
    [AST_OPERATOR] = bind_operator_ast,
    [AST_NULLIF] = bind_nullif,
    [AST_COALESCE] = bind_common_list,
    [AST_GREATEST] = bind_common_list,
    [AST_LEAST] = bind_common_list,
    [AST_CASE] = bind_case,
    [AST_CAST] = bind_cast,
    [AST_COLLATE] = bind__collate,
    [AST_SUBQUERY] = bind__sublink,
    [AST_EXISTS] = bind__sublink,
    [AST_ANY_SUBQUERY] = bind__sublink,
    [AST_ALL_SUBQUERY] = bind__sublink,
    [AST_ARRAY_SUBQUERY] = bind__sublink,
    [AST_SUBSCRIPT] = bind__part,
    [AST_SLICE] = bind__part,
    [AST_GROUPING] = bind__grouping,
    [AST_FIELD] = bind__field,
};

enum status
bind__expr(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **expr_out)
{
    *expr_out = NULL;
    TRY(bind__proceed(b, EXPR_STEPS));
    if (ast->is_copied && !b->cx->acting.is_copying) {
        return bind__copied_expr(b, scope, ast, expr_out);
    }
    switch (ast->kind) {
    case AST_NULL:
    case AST_BOOLEAN:
    case AST_INTEGER:
    case AST_NUMBER:
    case AST_STRING:
    case AST_BITS:
        return bind_constant(b, ast, expr_out);
    case AST_PARAM:
        TRY(bind_param(b, ast, expr_out));
        return bind__held_acl(b, expr_out);
    case AST_COLUMN:
        TRY(bind__column_or_variable(b, scope, ast, expr_out));
        return bind__held_acl(b, expr_out);
    case AST_ARRAY:
        return bind__array(b, scope, ast, TYPE_INVALID, -1, expr_out);
    case AST_ROW:
        return bind__row(b, scope, ast, expr_out);
    case AST_VALUE_FUNC:
        return bind__value_function(b, ast, expr_out);
    case AST_NAMED:
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                                       "no function of this name has an argument named \"%s\"",
                                       ast->text));
    case AST_DEFAULT:
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "DEFAULT is not allowed in this context"));
    default:
        ASSERT((size_t)ast->kind < ARRAY_SIZE(forms));
        ASSERT(forms[ast->kind] != NULL);
        b->depth++;
        enum status status = forms[ast->kind](b, scope, ast, expr_out);
        b->depth--;
        TRY(status);
        TRY(ast->kind == AST_FIELD ? bind__held_acl(b, expr_out) : STATUS_OK);
        /* The caller may discard this expression, but it stays in the stored text. */
        if (b->params != NULL && b->params->is_definition) {
            TRY(added_check_expr(b->cx, *expr_out));
        }
        return bind__merge_collations(b, *expr_out);
    }
}
