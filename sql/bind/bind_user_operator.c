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
bind__apply_user_operator(struct binder *b, const struct user_function *own, int position,
                          struct expr *const *args, struct expr **expr_out)
{
    TRY(refuse_shell(b, own, position));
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
        .function = callee.function, .by_operator = own, .form = CALL_QUANTIFIED};
    args[2] = bind__bool(b, is_all);
    *expr_out = call_of_user(b, &written, "user_quantifier", args, 3);
    return STATUS_OK;
}

/* ---- forms that find an operator by its name ---- */

enum status
bind__comparing_operator(struct binder *b, const struct comparison *how, struct expr *left,
                         struct expr *right, const struct user_function **operator_out)
{
    const struct ast_expr ast = {.kind = AST_OPERATOR,
                                 .position = how->position,
                                 .op = {.schema = how->schema, .name = how->name}};
    return bind__find_user_operator(b, how->scope, &ast, (struct expr *[]){left, right},
                                    operator_out);
}

enum status
bind__compare(struct binder *b, const struct comparison *how, struct expr *left,
              struct expr *right, struct expr **expr_out)
{
    const struct user_function *own;
    TRY(bind__comparing_operator(b, how, left, right, &own));
    if (own == NULL) {
        return bind__operator(b, how->schema, how->name, left, right, how->position, expr_out);
    }
    TRY(bind__apply_user_operator(b, own, how->position, (struct expr *[]){left, right},
                                  expr_out));
    TRY(bind__merge_collations(b, *expr_out));
    return how->form != NULL ? bind__require(b, *expr_out, TYPE_BOOL, how->form, expr_out)
                             : STATUS_OK;
}

enum status
bind__equate_by_user(struct binder *b, const struct comparison *how, enum expr_kind kind,
                     struct expr *left, struct expr *right, struct expr **expr_out)
{
    const bool is_nullif = kind == EXPR_NULLIF;
    const struct user_function *own;
    *expr_out = NULL;
    TRY(bind__comparing_operator(b, how, left, right, &own));
    if (own == NULL) {
        return STATUS_OK;
    }
    struct expr **args = arena_array(b->arena, struct expr *, 2);
    struct callee callee;
    args[0] = left;
    args[1] = right;
    TRY(refuse_shell(b, own, how->position));
    TRY(find_callee(b, own->parts.function, args, &callee));
    const struct func *func = &callee.function->func;
    for (unsigned i = 0; i < 2; i++) {
        TRY(bind__coerce(b, args[i], func->args[i], -1, CAST_IMPLICIT, how->position,
                         &args[i]));
    }
    if (func->result != TYPE_BOOL) {
        return bind__fail_at(b, how->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                       "%s requires = operator to yield boolean", how->form));
    }
    if (callee.builtin != NULL) {
        TRY(call_of_builtin(b, &callee, kind, args, expr_out));
        (*expr_out)->op.user_operator = own;
    } else {
        const struct user_call written = {.function = callee.function,
                                          .by_operator = own,
                                          .form = is_nullif ? CALL_NULLIF : CALL_DISTINCT};
        *expr_out =
            call_of_user(b, &written, is_nullif ? "user_nullif" : "user_distinct", args, 2);
    }
    if (is_nullif) {
        (*expr_out)->type = args[0]->type;
        (*expr_out)->typmod = args[0]->typmod;
    }
    return bind__merge_collations(b, *expr_out);
}

enum status
bind__compare_without_family(struct binder *b, const struct comparison *how,
                             const struct row_pair *rows, bool has_family_name,
                             struct expr **expr_out)
{
    const struct user_function *own = NULL;
    struct diag *diag = b->cx->diag;
    *expr_out = NULL;
    for (unsigned i = 0; has_family_name && own == NULL && i < rows->count; i++) {
        TRY(bind__comparing_operator(b, how, rows->left[i], rows->right[i], &own));
    }
    if (has_family_name && own == NULL) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < rows->count; i++) {
        TRY(bind__compare(b, how, rows->left[i], rows->right[i], expr_out));
        if ((*expr_out)->type != TYPE_BOOL) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                      "row comparison operator must yield type boolean, not type %s",
                      bind__type_text(b, (*expr_out)->type));
            return bind__fail_at(b, how->position, STATUS_INVALID);
        }
    }
    if (rows->count == 1) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "could not determine interpretation of row comparison operator %s", how->name);
    diag_hint(diag,
              "Row comparison operators must be associated with btree operator families.");
    return bind__fail_at(b, how->position, STATUS_INVALID);
}

static bool
is_qualified_prefix(const struct ast_expr *ast)
{
    return ast->kind == AST_OPERATOR && ast->args.count == 1 && ast->op.schema != NULL;
}

const struct ast_expr *
bind__compared_with(const struct binder *b, const struct ast_expr *operand,
                    struct comparison *how_io)
{
    const char *schema;
    const struct ast_expr *mark = bind__compared(operand, &schema);
    if (!is_qualified_prefix(mark) ||
        (schema == NULL &&
         (!b->no_positions || stored_function_oid("$f", mark->op.schema) == 0))) {
        return operand;
    }
    how_io->schema = mark->op.schema;
    return mark->args.items[0];
}

/* ---- CASE x WHEN ---- */

static bool
has_oid_first(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call != NULL;
}

const struct expr *
case_comparison(const struct expr *condition)
{
    while (condition->kind == EXPR_CAST ||
           (condition->kind == EXPR_FUNC && condition->op.user_cast != NULL)) {
        condition = condition->args[has_oid_first(condition)];
    }
    return condition;
}

struct expr *const *
case_operands(const struct expr *condition)
{
    const struct expr *equal = case_comparison(condition);
    const unsigned first = has_oid_first(equal);
    return equal->arg_count == first + 2 ? equal->args + first : NULL;
}

bool
case_has_user_operator(const struct expr *expr)
{
    bool has = false;
    for (unsigned i = 0;
         expr->kind == EXPR_CASE && expr->op.has_operand && i + 1 < expr->arg_count; i += 2) {
        const struct expr *equal = case_comparison(expr->args[i]);
        has |= has_oid_first(equal) ||
               (equal->kind == EXPR_FUNC && equal->op.user_operator != NULL);
    }
    return has;
}
