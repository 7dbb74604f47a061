/* builtin_function.c: finds the function that a statement names, which may be built in.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/define/routine/function.h"
#include "sql/func/builtin_proc.h"

struct builtin_search {
    const struct ast_signature *ast;
    struct func wanted; /* its parameters, unless only the name is given */
    uint32_t found;     /* 0: none */
    bool is_ambiguous, is_aggregate;
};

/* builtin_proc_visit */
static void
consider(void *arg, const struct builtin_proc *proc)
{
    struct builtin_search *search = arg;
    struct user_function one = {.func = proc->func};
    if (strcmp(proc->func.name, search->ast->name.name) == 0 &&
        (search->ast->is_name_only || user_function_like(&one, &search->wanted) != NULL)) {
        search->is_ambiguous |= search->found != 0 && search->found != proc->func.oid;
        search->found = proc->func.oid;
        search->is_aggregate = proc->kind == ROUTINE_AGGREGATE;
    }
}

static enum status
find_builtin(struct sql_context *cx, struct builtin_search *search)
{
    const struct ast_signature *ast = search->ast;
    if (ast->kind == ROUTINE_PROCEDURE || ast->parameters.count > FUNC_ARGS_DECLARED_MAX ||
        (ast->name.schema != NULL && strcmp(ast->name.schema, "pg_catalog") != 0)) {
        return STATUS_OK;
    }
    const struct type **args =
        arena_array(cx->arena, const struct type *, FUNC_ARGS_DECLARED_MAX);
    search->wanted.args = args;
    search->wanted.arg_count = ast->parameters.count;
    for (unsigned i = 0; i < ast->parameters.count; i++) {
        TRY(ddl__signature_type(cx, &ast->parameters.items[i].type, &args[i]));
    }
    builtin_procs_each(consider, search);
    return STATUS_OK;
}

/* builtin->found becomes 0 if the name means the function of a user, which is then *own_out. */
static enum status
find_any(struct sql_context *cx, struct builtin_search *builtin, struct user_function **own_out)
{
    struct builtin_proc proc;
    TRY(find_builtin(cx, builtin));
    TRY(ddl__find_function(cx, builtin->ast, builtin->found != 0, own_out));
    struct user_function *own = *own_out;
    bool are_rivals = own != NULL && builtin_proc_find(builtin->found, &proc) &&
                      user_function_like(own, &proc.func) != own;
    if (builtin->is_ambiguous || are_rivals) {
        return ddl__refuse_ambiguous(cx, builtin->ast);
    }
    builtin->found = own != NULL && own->hides_builtin ? 0 : builtin->found;
    return STATUS_OK;
}

enum status
ddl__find_any_function(struct sql_context *cx, const struct ast_signature *ast,
                       const char *statement, uint32_t *oid_out)
{
    struct builtin_search builtin = {.ast = ast};
    struct user_function *own;
    TRY(find_any(cx, &builtin, &own));
    if (builtin.found != 0 && builtin.is_aggregate) { /* pg_dump would not find its steps */
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s with a built-in aggregate is not supported", statement);
    }
    *oid_out = builtin.found == 0 && own != NULL ? own->func.oid : builtin.found;
    return STATUS_OK;
}

static enum status
find_builtin_operator(struct sql_context *cx, const struct ast_signature *ast,
                      uint32_t *oid_out)
{
    const struct type *operands[2];
    const struct func wanted = {.args = operands, .arg_count = MIN(ast->parameters.count, 2U)};
    for (unsigned i = 0; i < wanted.arg_count; i++) {
        TRY(ddl__signature_type(cx, &ast->parameters.items[i].type, &operands[i]));
    }
    TRY(ddl__find_any_operator(cx, &ast->name, wanted, oid_out));
    *oid_out = *oid_out < CATALOG_OBJECT_ID_END ? *oid_out : 0;
    return STATUS_OK;
}

enum status
ddl__find_builtin_routine(struct sql_context *cx, const struct ast_signature *ast,
                          uint32_t *oid_out)
{
    struct builtin_search builtin = {.ast = ast};
    struct user_function *own;
    struct builtin_proc proc;
    if (ast->kind == ROUTINE_OPERATOR) {
        return find_builtin_operator(cx, ast, oid_out);
    }
    TRY(find_any(cx, &builtin, &own));
    *oid_out = builtin.found;
    if (ast->kind == ROUTINE_AGGREGATE && !builtin.is_aggregate &&
        builtin_proc_find(builtin.found, &proc)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "function %s is not an aggregate",
                         ddl__written_signature(cx, ast, &proc.func));
    }
    return STATUS_OK;
}

enum status
ddl__describe_any_function(struct sql_context *cx, uint32_t oid,
                           struct user_function **function_out)
{
    struct builtin_proc proc;
    if (!builtin_proc_find(oid, &proc)) {
        return user_function_get(cx, oid, function_out);
    }
    *function_out = builtin_proc_describe(&proc, cx->arena);
    return STATUS_OK;
}

enum status
ddl__check_plain_builtin(struct sql_context *cx, const struct user_function *function,
                         const char *what)
{
    if (function->func.oid >= CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    if (builtin_proc_plain(function->func.oid) == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s over the built-in function %s is not supported", what,
                         function->func.name);
    }
    return catalog_require_routines(
        cx, arena_printf(cx->arena, "%s over a built-in function", what));
}
