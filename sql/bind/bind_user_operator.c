/* bind_user_operator.c: the calls that the operators and casts of users stand for.
 *
 * A built-in function is called as if its name were written, so plans know what it computes.
 * The expression remembers the operator, for the text of a definition.
 * See: ADR 0078.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/instance.h"

struct callee {
    const struct user_function *function; /* with the types of this call */
    const struct func *builtin;           /* NULL: it is a function of a user */
};

static enum status
find_callee(struct binder *b, uint32_t oid, struct expr *const *args, struct callee *out)
{
    struct builtin_proc proc;
    struct user_function *function;
    out->builtin = oid < CATALOG_OBJECT_ID_END ? builtin_proc_plain(oid) : NULL;
    if (out->builtin != NULL && builtin_proc_find(oid, &proc)) {
        function = builtin_proc_describe(&proc, b->arena);
    } else {
        TRY(user_function_get(b->cx, oid, &function));
    }
    if (user_function_is_generic(function)) {
        const struct type **given =
            arena_array(b->arena, const struct type *, function->func.arg_count);
        for (unsigned i = 0; i < function->func.arg_count; i++) {
            given[i] = args[i]->type;
        }
        TRY(instance_make(function, given, b->arena, &function, b->cx->diag));
    }
    out->function = function;
    return STATUS_OK;
}

/* `args` follow the oid of the function. `name` is that of a function behind syntax. */
static struct expr *
call_of_user(struct binder *b, const struct user_call *written, const char *name,
             struct expr *const *args, unsigned count)
{
    const struct func *func = &written->function->func;
    struct user_call *call = arena_new(b->arena, struct user_call);
    struct expr **all = arena_array(b->arena, struct expr *, count + 1);
    *call = *written;
    call->count = call->positional_count = func->arg_count;
    for (uint8_t i = 0; i < func->arg_count; i++) {
        call->places[i] = i;
    }
    all[0] = bind__new(b, EXPR_CONST, TYPE_OID, args[0]->position);
    all[0]->constant.u32 = func->oid;
    memcpy(all + 1, args, count * sizeof(*args));
    name = arena_printf(b->arena, "%s_%s", name,
                        func->volatility == VOLATILITY_VOLATILE ? "volatile" : "stable");
    struct expr *expr = bind__syntax_call(b, name, func->result, count + 1, all);
    expr->op.user_call = call;
    return expr;
}

static enum status
call_of_builtin(struct binder *b, const struct callee *callee, enum expr_kind kind,
                struct expr **args, struct expr **expr_out)
{
    const struct func *func = callee->builtin;
    struct expr *call = *expr_out =
        bind__new(b, kind, callee->function->func.result, args[0]->position);
    call->op.func = func;
    call->arg_count = func->arg_count;
    call->args = args;
    bind__note_call(b, func);
    TRY(bind__check_inner_comparison(b, func->name, args[0]));
    const bool fills_row = strstr(func->name, "_populate_record") != NULL;
    return fills_row ? bind__check_filled_row(b, args[0], expr_out) : STATUS_OK;
}

enum status
bind__call_for(struct binder *b, const struct user_function *made, struct expr *const *given,
               struct expr **expr_out)
{
    const struct user_function *by_operator = made->kind == ROUTINE_OPERATOR ? made : NULL;
    struct callee callee;
    TRY(find_callee(b, made->parts.function, given, &callee));
    const struct func *func = &callee.function->func;
    struct expr **args = arena_array(b->arena, struct expr *, func->arg_count);
    for (unsigned i = 0; i < func->arg_count; i++) {
        TRY(bind__coerce(b, given[i], func->args[i], -1, CAST_IMPLICIT, given[i]->position,
                         &args[i]));
    }
    struct expr *call;
    if (callee.builtin == NULL) {
        const struct user_call written = {.function = callee.function,
                                          .by_operator = by_operator};
        call = *expr_out = call_of_user(b, &written, "user_call", args, func->arg_count);
    } else {
        TRY(call_of_builtin(b, &callee, EXPR_FUNC, args, expr_out));
        call = (*expr_out)->kind == EXPR_CAST ? (*expr_out)->args[0] : *expr_out;
        call->op.user_operator = by_operator;
    }
    call->op.user_cast = by_operator == NULL ? made : NULL;
    return STATUS_OK;
}

static enum status
refuse_shell(struct binder *b, const struct user_function *own, int position)
{
    if (!operator_is_shell(own)) {
        return STATUS_OK;
    }
    const struct func *shell = &own->func;
    const bool is_binary = shell->arg_count == 2;
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
              "operator is only a shell: %s%s%s %s", is_binary ? shell->args[0]->sql_name : "",
              is_binary ? " " : "", shell->name, shell->args[is_binary]->sql_name);
    return bind__fail_at(b, position, STATUS_INVALID);
}

enum status
bind__apply_user_operator(struct binder *b, const struct user_function *own,
                          const struct ast_expr *ast, struct expr *const *args,
                          struct expr **expr_out)
{
    TRY(refuse_shell(b, own, ast->position));
    return bind__call_for(b, own, args, expr_out);
}

enum status
bind__quantify_user_operator(struct binder *b, const struct user_function *own,
                             const struct ast_expr *ast, struct expr *left, struct expr *array,
                             struct expr **expr_out)
{
    const bool is_all = ast->kind == AST_ALL_ARRAY || ast->kind == AST_ALL_SUBQUERY;
    struct expr element = {.type = array->type == TYPE_UNKNOWN ? TYPE_UNKNOWN
                                                               : array->type->element_type};
    struct callee callee;
    TRY(refuse_shell(b, own, ast->position));
    TRY(find_callee(b, own->parts.function, (struct expr *[]){left, &element}, &callee));
    const struct func *func = &callee.function->func;
    TRY(bind__check_quantified(b, ast, func->result,
                               func->args[1]->array_type != TYPE_INVALID ? NULL
                                                                         : func->args[1]));
    struct expr **args = arena_array(b->arena, struct expr *, 3);
    TRY(bind__coerce(b, left, func->args[0], -1, CAST_IMPLICIT, ast->position, &args[0]));
    TRY(bind__coerce(b, array, func->args[1]->array_type, -1, CAST_IMPLICIT, ast->position,
                     &args[1]));
    if (callee.builtin != NULL) {
        TRY(call_of_builtin(b, &callee, EXPR_ANY_ARRAY, args, expr_out));
        (*expr_out)->op.user_operator = own;
        (*expr_out)->op.negated = is_all;
        return STATUS_OK;
    }
    const struct user_call written = {
        .function = callee.function, .by_operator = own, .is_quantified = true};
    args[2] = bind__bool(b, is_all);
    *expr_out = call_of_user(b, &written, "user_quantifier", args, 3);
    return STATUS_OK;
}
