/* bind_args.c: arguments of calls: by name, left out, or as one array (VARIADIC).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/objects/extension.h"
#include "sql/func/builtin_proc.h"
#include "sql/types/array.h"
#include "sql/types/postgres_names.h"

static enum status
fail(struct binder *b, int position, const char *message)
{
    return bind__fail_at(
        b, position,
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s", message));
}

static unsigned
find_parameter(const struct func_parameters *parameters, const char *name)
{
    unsigned i = 0;
    while (parameters->items[i].name != NULL && strcmp(parameters->items[i].name, name) != 0) {
        i++;
    }
    return i;
}

static struct ast_expr *
default_of(struct binder *b, const char *text, int position)
{
    struct ast_expr *expr = arena_new(b->arena, struct ast_expr);
    expr->kind = AST_STRING; /* gets the parameter's type, as any literal does */
    expr->text = text;
    expr->position = position;
    return expr;
}

enum status
bind__check_arg_names(struct binder *b, const struct ast_expr_list *args, bool *named_out)
{
    *named_out = false;
    for (unsigned i = 0; i < args->count; i++) {
        const struct ast_expr *arg = args->items[i];
        if (*named_out && arg->kind != AST_NAMED) {
            return fail(b, arg->position, "positional argument cannot follow named argument");
        }
        *named_out = arg->kind == AST_NAMED;
        for (unsigned k = 0; *named_out && k < MIN(i, FUNC_ARGS_MAX); k++) {
            if (args->items[k]->kind == AST_NAMED &&
                strcmp(args->items[k]->text, arg->text) == 0) {
                return fail(b, arg->position,
                            arena_printf(b->arena, "argument name \"%s\" used more than once",
                                         arg->text));
            }
        }
    }
    return STATUS_OK;
}

/* Puts each argument in its parameter's place. False: the arguments do not fit. Last parameters
 * without a value are left out, for a shorter function of the same name. */
static bool
place_args(struct binder *b, const struct ast_expr *ast,
           const struct func_parameters *parameters, struct ast_expr_list *out)
{
    *out = (struct ast_expr_list){
        .items = arena_array(b->arena, struct ast_expr *, FUNC_ARGS_DECLARED_MAX)};
    for (unsigned i = 0; i < ast->args.count; i++) {
        struct ast_expr *arg = ast->args.items[i];
        unsigned no = arg->kind == AST_NAMED ? find_parameter(parameters, arg->text) : i;
        if (parameters->items[no].name == NULL || out->items[no] != NULL) {
            return false;
        }
        out->items[no] = arg->kind == AST_NAMED ? arg->args.items[0] : arg;
    }
    for (unsigned i = 0; parameters->items[i].name != NULL; i++) {
        const char *text = parameters->items[i].default_text;
        if (out->items[i] == NULL && text != NULL) {
            out->items[i] = default_of(b, text, ast->position);
        }
        if (out->items[i] != NULL && out->count++ != i) {
            return false;
        }
    }
    return true;
}

enum status
bind__no_such_function(struct binder *b, struct scope *scope, const struct ast_expr *ast)
{
    if (postgres_has(POSTGRES_FUNCTION, ast->op.schema, ast->op.name) &&
        !builtin_proc_has_name(ast->op.name)) {
        return bind__fail_at(b, ast->position,
                             postgres_refuse("function", ast->op.name, b->cx->diag));
    }
    TRY(catalog_refuse_unbuilt_function(b->cx, ast->op.schema, ast->op.name));
    const char *list = "";
    for (unsigned i = 0; i < MIN(ast->args.count, FUNC_ARGS_MAX); i++) {
        const struct ast_expr *arg = ast->args.items[i];
        bool named = arg->kind == AST_NAMED;
        struct expr *expr;
        TRY(bind__expr(b, scope, named ? arg->args.items[0] : arg, &expr));
        list = arena_printf(b->arena, "%s%s%s%s%s", list, i > 0 ? ", " : "",
                            named ? arg->text : "", named ? " => " : "",
                            bind__type_text(b, expr->type));
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
              "function %s(%s) does not exist", ast->op.name, list);
    diag_hint(b->cx->diag, FUNC_MISSING_HINT);
    func_error_add_schema(ast->op.schema, b->cx->diag);
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

enum status
bind__order_args(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 const struct ast_expr **out)
{
    const struct func_parameters *parameters = func_parameters(ast->op.name);
    struct ast_expr_list placed;
    bool named;
    *out = ast;
    TRY(bind__check_arg_names(b, &ast->args, &named));
    if (parameters == NULL || !place_args(b, ast, parameters, &placed)) {
        return named ? bind__no_such_function(b, scope, ast) : STATUS_OK;
    }
    struct ast_expr *whole = arena_new(b->arena, struct ast_expr);
    *whole = *ast;
    whole->args = placed;
    *out = whole;
    return STATUS_OK;
}

/* ---- beside functions of users that have the same name ---- */

static bool
rearrange(struct binder *b, const struct ast_expr *ast, struct ast_expr_list *placed_out)
{
    const struct func_parameters *parameters = func_parameters(ast->op.name);
    const unsigned count = ast->args.count;
    return parameters != NULL && place_args(b, ast, parameters, placed_out) &&
           (placed_out->count != count ||
            (count > 0 && ast->args.items[count - 1]->kind == AST_NAMED));
}

bool
bind__rearranges_args(struct binder *b, const struct ast_expr *ast)
{
    return rearrange(b, ast, &(struct ast_expr_list){0});
}

struct written_args
bind__written_args(struct binder *b, const struct ast_expr *ast)
{
    struct written_args written = {.are_rearranged = bind__rearranges_args(b, ast)};
    for (; written.are_rearranged && written.count < ast->args.count; written.count++) {
        const struct ast_expr *arg = ast->args.items[written.count];
        written.places[written.count] =
            arg->kind == AST_NAMED
                ? (uint8_t)find_parameter(func_parameters(ast->op.name), arg->text)
                : written.positional_count++;
    }
    return written;
}

struct described_builtins {
    struct arena *arena;
    const char *name;
    struct user_function *list, **place;
};

/* builtin_proc_visit */
static void
describe_if_named(void *arg, const struct builtin_proc *proc)
{
    struct described_builtins *all = arg;
    bool is_wanted = strcmp(proc->func.name, all->name) == 0;
    for (const struct user_function *one = all->list; is_wanted && one != NULL;
         one = one->next) {
        is_wanted = one->func.oid != proc->func.oid;
    }
    if (is_wanted) {
        struct user_function *described = builtin_proc_describe(proc, all->arena);
        described->next = *all->place;
        *all->place = described;
    }
}

const struct user_function *
bind__described_builtins(struct binder *b, const char *name, const struct user_function *rest)
{
    struct described_builtins all = {.arena = b->arena, .name = name, .place = &all.list};
    for (; rest != NULL && rest->hides_builtin; rest = rest->next) {
        struct user_function *copy = *all.place = arena_new(b->arena, struct user_function);
        *copy = *rest;
        all.place = &copy->next;
    }
    *all.place = (struct user_function *)rest;
    builtin_procs_each(describe_if_named, &all);
    return all.list;
}

enum status
bind__order_bound_args(struct binder *b, struct scope *scope, const struct ast_expr **ast_io,
                       struct expr ***args_io)
{
    const struct ast_expr_list written = (*ast_io)->args;
    struct ast_expr *whole = arena_new(b->arena, struct ast_expr);
    *whole = **ast_io;
    if (!rearrange(b, *ast_io, &whole->args)) {
        return STATUS_OK;
    }
    const struct func_parameters *parameters = func_parameters(whole->op.name);
    struct expr **args = arena_array(b->arena, struct expr *, whole->args.count);
    for (unsigned i = 0; i < written.count; i++) {
        const struct ast_expr *arg = written.items[i];
        args[arg->kind == AST_NAMED ? find_parameter(parameters, arg->text) : i] =
            (*args_io)[i];
    }
    for (unsigned i = 0; i < whole->args.count; i++) {
        TRY(args[i] == NULL ? bind__expr(b, scope, whole->args.items[i], &args[i]) : STATUS_OK);
    }
    *ast_io = whole;
    *args_io = args;
    return STATUS_OK;
}

/* ---- f(a, VARIADIC array) ---- */

static const struct func *
find_variadic(const char *name, unsigned arg_count)
{
    unsigned count;
    const struct func *funcs = func_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (funcs[i].variadic && funcs[i].oid != 0 && funcs[i].arg_count == arg_count &&
            strcmp(funcs[i].name, name) == 0) {
            return &funcs[i];
        }
    }
    return NULL;
}

enum status
bind__variadic_call(struct binder *b, const struct ast_expr *ast, struct expr **args,
                    struct expr **expr_out)
{
    unsigned count = ast->args.count;
    const struct func *func = find_variadic(ast->op.name, count);
    struct expr *all[FUNC_ARGS_DECLARED_MAX + 1] = {
        bind__new(b, EXPR_CONST, TYPE_OID, ast->position)};
    *expr_out = NULL;
    if (func == NULL) {
        return STATUS_OK;
    }
    all[0]->constant.u32 = func->oid;
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = func->args[i];
        if (i + 1 == count) {
            type = type == TYPE_ANY ? type_without_domain(args[i]->type) : type->array_type;
        }
        TRY(bind__try_coerce(b, args[i], type, -1, CAST_IMPLICIT, &all[i + 1]));
        if (all[i + 1] == NULL) {
            return STATUS_OK;
        }
    }
    if (all[count]->type->category != 'A') {
        return bind__fail_at(b, all[count]->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                       "VARIADIC argument must be an array"));
    }
    *expr_out = bind__syntax_call(
        b, func->volatility == VOLATILITY_IMMUTABLE ? "variadic_call" : "variadic_call_stable",
        func->result, count + 1, all);
    return STATUS_OK;
}
