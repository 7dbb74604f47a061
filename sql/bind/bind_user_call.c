/* bind_user_call.c: calls of users' functions, and their bodies.
 *
 * A call becomes user_call_stable(oid, arguments) or user_call_volatile(..). The body is bound
 * when the call first runs (sql/session/function_call.c), so a function may call itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

#include <stdlib.h>

enum status
bind__user_functions(struct binder *b, const struct ast_expr *ast,
                     struct user_function **list_out)
{
    const struct function_search search = {.schema = ast->op.schema, .name = ast->op.name};
    *list_out = NULL;
    if (!b->no_positions) {
        return user_functions_find(b->cx, &search, list_out);
    }
    /* In a stored text a name means a built-in function; see STORED_FUNCTION_FORMAT. */
    return search.schema == NULL || strcmp(search.schema, "$f") != 0
               ? STATUS_OK
               : user_function_get(b->cx, (uint32_t)strtoul(search.name, NULL, 10), list_out);
}

/* From 0; arg_count: there is none. */
static unsigned
parameter_no(const struct user_function *function, const char *name)
{
    unsigned no = 0;
    while (no < function->func.arg_count && strcmp(function->arg_names[no], name) != 0) {
        no++;
    }
    return no;
}

/* A function as one call sees it. */
struct candidate {
    struct user_function seen; /* parameters in the order of the call, without domains */
    const struct func *declared;
    unsigned places[FUNC_ARGS_DECLARED_MAX]; /* the parameter of each argument */
    bool is_exact;                           /* also as to domains */
};

/* NULL: the number or the names of the arguments do not fit. */
static struct candidate *
make_candidate(struct binder *b, const struct user_function *function,
               const struct ast_expr_list *written, struct expr *const *args)
{
    if (written->count != function->func.arg_count) {
        return NULL;
    }
    struct candidate *one = arena_new(b->arena, struct candidate);
    *one = (struct candidate){.seen = *function, .declared = &function->func, .is_exact = true};
    for (unsigned i = 0, taken = 0; i < written->count; i++) {
        const struct ast_expr *arg = written->items[i];
        unsigned no = arg->kind == AST_NAMED ? parameter_no(function, arg->text) : i;
        if (no == written->count || (taken >> no & 1) != 0) {
            return NULL;
        }
        taken |= 1U << no;
        one->places[i] = no;
        one->seen.func.args[i] = type_without_domain(function->func.args[no]);
        if (args[i]->type == TYPE_RECORD && type_is_composite(one->seen.func.args[i])) {
            one->seen.func.args[i] = TYPE_RECORD; /* make_call() converts the row */
        }
        one->is_exact &= function->func.args[no] == args[i]->type;
    }
    one->seen.next = NULL;
    return one;
}

static const struct user_function *
list_candidates(struct binder *b, const struct user_function *list,
                const struct ast_expr_list *written, struct expr *const *args)
{
    struct user_function *first = NULL, **end = &first;
    for (; list != NULL; list = list->next) {
        struct candidate *one = make_candidate(b, list, written, args);
        if (one != NULL && one->is_exact) {
            return &one->seen;
        }
        if (one != NULL) {
            *end = &one->seen;
            end = &one->seen.next;
        }
    }
    return first;
}

static enum status
make_call(struct binder *b, const struct candidate *chosen, struct expr **args, int position,
          struct expr **expr_out)
{
    const struct func *func = chosen->declared;
    struct expr *all[FUNC_ARGS_DECLARED_MAX + 1] = {
        bind__new(b, EXPR_CONST, TYPE_OID, position)};
    all[0]->constant.u32 = func->oid;
    for (unsigned i = 0; i < func->arg_count; i++) {
        unsigned no = chosen->places[i];
        TRY(bind__coerce(b, args[i], func->args[no], -1, CAST_IMPLICIT, position,
                         &all[no + 1]));
    }
    *expr_out = bind__syntax_call(
        b, func->volatility == VOLATILITY_VOLATILE ? "user_call_volatile" : "user_call_stable",
        func->result, func->arg_count + 1, all);
    return STATUS_OK;
}

enum status
bind__user_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                const struct user_function *list, struct expr **args, struct expr **expr_out)
{
    const struct type **types = arena_array(b->arena, const struct type *, ast->args.count + 1);
    struct func_choices choices = {.name = ast->op.name,
                                   .with_builtins = ast->op.schema == NULL};
    struct func_match match;
    *expr_out = NULL;
    for (unsigned i = 0; i < ast->args.count; i++) {
        const struct ast_expr *arg = ast->args.items[i];
        TRY(bind__expr(b, scope, arg->kind == AST_NAMED ? arg->args.items[0] : arg, &args[i]));
        types[i] = args[i]->type;
        choices.with_builtins &= arg->kind != AST_NAMED;
    }
    choices.of_users = list_candidates(b, list, &ast->args, args);
    if (ast->op.schema != NULL) { /* for messages */
        choices.name = arena_printf(b->arena, "%s.%s", ast->op.schema, ast->op.name);
    }
    enum status status =
        func_resolve_among(&choices, types, ast->args.count, &match, b->cx->diag);
    if (status != STATUS_OK && choices.with_builtins &&
        strcmp(b->cx->diag->sqlstate, SQLSTATE_UNDEFINED_FUNCTION) == 0) {
        diag_clear(b->cx->diag); /* it may still be a cast or a constructor */
        return STATUS_OK;
    }
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    if (match.func == NULL || match.func->oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    if (scope != NULL &&
        (scope->clause == CLAUSE_TABLE_EXPR || scope->clause == CLAUSE_INDEX_WHERE ||
         scope->clause == CLAUSE_GENERATED)) {
        return diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "user-defined functions in %s are not supported",
                         bind__clause_name(scope->clause));
    }
    return make_call(b, CONTAINER_OF(match.func, const struct candidate, seen.func), args,
                     ast->position, expr_out);
}

/* ---- bodies ---- */

const struct ast_expr *
bind__named_parameter(struct binder *b, const struct ast_expr *column)
{
    const struct user_function *function = b->function;
    if (function == NULL) {
        return NULL;
    }
    /* [function.]parameter[.field] */
    unsigned count = column->column.name_count;
    unsigned at = count > 1 && strcmp(column->column.names[0], function->func.name) == 0;
    unsigned no = parameter_no(function, column->column.names[at]);
    if (no == function->func.arg_count || count > at + 2) {
        return NULL;
    }
    struct ast_expr *param = arena_new(b->arena, struct ast_expr);
    param->kind = AST_PARAM;
    param->param_no = no + 1;
    if (count == at + 1) {
        return param;
    }
    struct ast_expr *field = arena_new(b->arena, struct ast_expr);
    field->kind = AST_FIELD;
    field->op.name = column->column.names[at + 1];
    field->args.count = 1;
    field->args.items = arena_new(b->arena, struct ast_expr *);
    field->args.items[0] = param;
    return type_is_composite(type_without_domain(function->func.args[no])) ? field : NULL;
}

static enum status
cast_result(struct binder *b, struct query *query)
{
    const struct type *type = b->function->func.result;
    const char *detail = "Final statement must return exactly one column.";
    if (query->target_count == 1) {
        struct expr **result = &query->targets[0].expr, *given = *result;
        TRY(bind__try_coerce(b, given, type, -1, CAST_ASSIGNMENT, result));
        if (*result != NULL) {
            return STATUS_OK;
        }
        detail = arena_printf(b->arena, "Actual return type is %s.",
                              bind__type_text(b, given->type));
    }
    if (type_is_composite(type)) {
        return diag_fail(
            b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "a composite result that is not one value of its type is not supported");
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
              "return type mismatch in function declared to return %s",
              bind__type_text(b, type));
    diag_detail(b->cx->diag, "%s", detail);
    return STATUS_INVALID;
}

enum status
bind_function_body(struct sql_context *cx, const struct user_function *function,
                   struct ast_select *body, struct query **query_out)
{
    struct func func = function->func;
    struct bind_params params = {func.arg_count, func.arg_count, func.args};
    struct binder b = {.cx = cx, .arena = cx->arena, .params = &params, .function = function};
    struct parsed_script frame;
    TRY(parse_script("SELECT * FROM (SELECT) body LIMIT 1", cx->arena, &frame, cx->diag));
    struct ast_select *select = &frame.statements[0]->select;
    select->from.items[0]->subquery = body;
    TRY(bind__select(&b, NULL, NULL, select, false, query_out));
    if (params.count > func.arg_count) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_PARAMETER,
                         "there is no parameter $%u", params.count);
    }
    return cast_result(&b, *query_out);
}
