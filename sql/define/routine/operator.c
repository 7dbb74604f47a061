/* operator.c: CREATE and ALTER OPERATOR. An operator is stored and dropped like a function.
 * See: ADR 0078.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/common.h"
#include "sql/define/routine/function.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/proc_name.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

/* Gives the operator its function, which has exactly its operands as parameters. */
static enum status
read_function(struct sql_context *cx, const struct ast_create_function *ast,
              struct user_function *out)
{
    struct ast_signature signature = ast->signature;
    struct user_function *function;
    signature.name = ast->parts.function;
    signature.kind = ROUTINE_FUNCTION;
    for (unsigned i = 0; i < out->func.arg_count; i++) {
        TRY(access_require_type(cx, out->func.args[i], RIGHT_USAGE));
    }
    TRY(ddl__find_any_function(cx, &signature, "CREATE OPERATOR", &out->parts.function));
    TRY(access_require(cx, ACL_FUNCTION, out->parts.function, RIGHT_EXECUTE));
    TRY(ddl__describe_any_function(cx, out->parts.function, &function));
    if (function->kind != ROUTINE_FUNCTION || function->returns_set) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "an operator over an aggregate or a set-returning function is not supported");
        diag_hint(cx->diag, "Call it in a function of your own that returns one value.");
        return STATUS_UNSUPPORTED;
    }
    TRY(ddl__check_plain_builtin(cx, function, "an operator"));
    out->func.result = function->func.result;
    TRY(user_function_is_io(function) ? ddl__refuse_pseudo_type(cx, out->func.result)
                                      : STATUS_OK);
    return function->library != NULL ? ddl__refuse_pseudo_parameters(cx, &out->func)
                                     : STATUS_OK;
}

/* `what`: "restriction" or "join". */
static enum status
read_estimator(struct sql_context *cx, const struct user_function *of, const char *what,
               const struct ast_relation *name, uint32_t *oid_out)
{
    *oid_out = 0;
    if (name->name == NULL) {
        return STATUS_OK;
    }
    const bool is_join = strcmp(what, "join") == 0,
               lacks_operand = is_join && of->func.arg_count != 2;
    if (lacks_operand || of->func.result != TYPE_BOOL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                         "only %s operators can have %s selectivity",
                         lacks_operand ? "binary" : "boolean", what);
    }
    const char *signature =
        arena_printf(cx->arena, "%s(internal, oid, internal, %s)", name->name,
                     is_join ? "smallint, internal" : "integer");
    const char *qualified = arena_printf(
        cx->arena, "%s.%s", name->schema != NULL ? name->schema : "pg_catalog", signature);
    const enum status status =
        proc_by_signature(cx, slice_from_text(qualified), cx->arena, oid_out, cx->diag);
    if (status == STATUS_OK || strcmp(cx->diag->sqlstate, SQLSTATE_UNDEFINED_FUNCTION) != 0) {
        return status;
    }
    diag_clear(cx->diag);
    return diag_fail(cx->diag, status, SQLSTATE_UNDEFINED_FUNCTION,
                     "function %s does not exist",
                     name->schema != NULL ? qualified : signature);
}

enum status
ddl__alter_operator(struct sql_context *cx, const struct ast_operator *ast,
                    struct user_function *changed)
{
    struct operator_parts *parts = &changed->parts;
    TRY(ast->sets_restriction
            ? read_estimator(cx, changed, "restriction", &ast->restriction, &parts->restriction)
            : STATUS_OK);
    return ast->sets_join ? read_estimator(cx, changed, "join", &ast->join, &parts->join)
                          : STATUS_OK;
}

enum status
ddl__find_any_operator(struct sql_context *cx, const struct ast_relation *name,
                       struct func wanted, uint32_t *oid_out)
{
    const struct function_search search = {
        .schema = name->schema, .name = name->name, .of_operators = true};
    struct user_function *own;
    wanted.name = name->name;
    TRY(catalog_find_functions(cx, &search, &own));
    own = user_function_like(own, &wanted);
    const bool may_be_builtin = name->schema == NULL ? own == NULL || !own->hides_builtin
                                                     : strcmp(name->schema, "pg_catalog") == 0;
    const struct operator_entry *builtin =
        may_be_builtin ? builtin_operator_like(&wanted) : NULL;
    *oid_out = builtin != NULL ? builtin->oid : own != NULL ? own->func.oid : 0;
    return STATUS_OK;
}

static enum status
read_marks(struct sql_context *cx, const struct ast_operator *ast, struct user_function *made)
{
    struct operator_parts *parts = &made->parts;
    TRY(ast->merges.name != NULL ? option_bool(cx, &ast->merges, &parts->merges) : STATUS_OK);
    TRY(ast->hashes.name != NULL ? option_bool(cx, &ast->hashes, &parts->hashes) : STATUS_OK);
    const bool is_binary = made->func.arg_count == 2,
               is_boolean = made->func.result == TYPE_BOOL;
    const char *join = parts->merges ? "merge join" : parts->hashes ? "hash" : NULL;
    const char *of_binary = is_binary                      ? NULL
                            : ast->commutator.name != NULL ? "have commutators"
                                                           : join;
    const char *of_boolean = is_boolean                  ? NULL
                             : ast->negator.name != NULL ? "have negators"
                                                         : join;
    return of_binary == NULL && of_boolean == NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "only %s operators can %s", of_binary != NULL ? "binary" : "boolean",
                           of_binary != NULL ? of_binary : of_boolean);
}

static enum status
store(struct sql_session *session, struct user_function *made)
{
    struct sql_context *cx = session_context(session);
    TRY(ddl__store_routine(session, false, made));
    return securable_set_owner(cx, (struct object_ref){ACL_FUNCTION, made->func.oid, 0},
                               sql_role(cx));
}

/* Finds the commutator or the negator of `made`, which is stored. One that does not exist yet
 * becomes a shell, which a later CREATE OPERATOR fills. */
static enum status
find_relative(struct sql_session *session, const struct ast_relation *name, bool is_commutator,
              const struct user_function *made, uint32_t *oid_out)
{
    struct sql_context *cx = session_context(session);
    const unsigned count = made->func.arg_count;
    struct user_parameter *operands = arena_array(cx->arena, struct user_parameter, count);
    struct user_function shell = {.func = {.name = name->name, .result = TYPE_VOID},
                                  .kind = ROUTINE_OPERATOR,
                                  .body = "",
                                  .parallel = 'u'};
    for (unsigned i = 0; i < count; i++) {
        operands[i] = made->parameters[is_commutator ? count - 1 - i : i];
    }
    user_function_set_parameters(&shell, operands, count, cx->arena);
    TRY(ddl__find_any_operator(cx, name, shell.func, oid_out));
    if (*oid_out != 0) {
        return STATUS_OK;
    }
    const struct ast_signature place = {.name = *name, .kind = ROUTINE_OPERATOR};
    TRY(ddl__place_routine(session, &place, &shell.schema));
    TRY(store(session, &shell));
    *oid_out = shell.func.oid;
    return STATUS_OK;
}

/* The relative names `made` in return, unless it is built in or names another already. */
static enum status
link_back(struct sql_session *session, uint32_t relative, bool is_commutator, uint32_t made)
{
    struct sql_context *cx = session_context(session);
    struct user_function *other, *named = NULL;
    if (relative < CATALOG_OBJECT_ID_END) {
        return access_require_attribute(cx, ROLE_SUPERUSER,
                                        "must be owner of a built-in operator");
    }
    TRY(access_require(cx, ACL_FUNCTION, relative, RIGHT_OWNER));
    TRY(ddl_lock_object(session, relative, TABLE_LOCK_EXCLUSIVE));
    TRY(user_function_get(cx, relative, &other));
    uint32_t *link = is_commutator ? &other->parts.commutator : &other->parts.negator;
    if (*link >= CATALOG_OBJECT_ID_END) {
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = *link}, &named));
    }
    if (named != NULL || (*link != 0 && *link < CATALOG_OBJECT_ID_END)) {
        return STATUS_OK;
    }
    *link = made;
    return catalog_put_function(cx, other);
}

static enum status
add_relative(struct sql_session *session, const struct ast_relation *name, bool is_commutator,
             struct user_function *made)
{
    struct sql_context *cx = session_context(session);
    uint32_t *link = is_commutator ? &made->parts.commutator : &made->parts.negator;
    if (name->name == NULL) {
        return STATUS_OK;
    }
    TRY(find_relative(session, name, is_commutator, made, link));
    if (*link == made->func.oid && !is_commutator) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                         "operator cannot be its own negator or sort operator");
    }
    TRY(*link != made->func.oid ? link_back(session, *link, is_commutator, made->func.oid)
                                : STATUS_OK);
    return catalog_put_function(cx, made);
}

enum status
statement_create_operator(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function made;
    TRY(ddl__begin_routine(session, ast, &made));
    made.body = "";
    TRY(read_function(cx, ast, &made));
    TRY(read_marks(cx, &ast->parts, &made));
    TRY(read_estimator(cx, &made, "restriction", &ast->parts.restriction,
                       &made.parts.restriction));
    TRY(read_estimator(cx, &made, "join", &ast->parts.join, &made.parts.join));
    TRY(store(session, &made));
    TRY(add_relative(session, &ast->parts.commutator, true, &made));
    return add_relative(session, &ast->parts.negator, false, &made);
}
