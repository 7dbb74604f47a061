/* base.c: CREATE TYPE of a shell, and of the base type that fills it (func/base_type.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/bind.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

#include <strings.h>

#define BASE_TYPES_SINCE RELEASE_NUMBER(0, 6, 1)

static const char *const role_names[BASE_FUNCTION_COUNT] = {"input", "output"};

static enum status
unsupported(struct sql_context *cx, const char *what)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "a base type with %s is not supported", what);
}

static enum status
lock_shell(struct sql_session *session, const struct ast_relation *written, uint32_t schema,
           const struct type **shell_out)
{
    struct sql_context *cx = session_context(session);
    struct ast_relation name = {.name = written->name};
    TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, schema, 0}, &name.schema));
    TRY(ddl__lock_type(session, &name, TABLE_LOCK_ACCESS_EXCLUSIVE, shell_out));
    if (*shell_out == NULL || type_named(*shell_out) != *shell_out) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                  "type \"%s\" does not exist", name.name);
        diag_hint(cx->diag, "Create the type as a shell type, then create its I/O functions, "
                            "then do a full CREATE TYPE.");
        return STATUS_INVALID;
    }
    return type_is_shell(*shell_out) ? STATUS_OK : ddl__check_free_type(cx, schema, name.name);
}

static enum status
lock_function(struct sql_session *session, const struct ast_type_name *name,
              enum base_function role, const struct type *shell,
              struct user_function **function_out)
{
    struct sql_context *cx = session_context(session);
    const struct function_search search = {.schema = name->schema, .name = name->name};
    if (name->name == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "type %s function must be specified", role_names[role]);
    }
    for (uint32_t locked = 0;; locked = (*function_out)->func.oid) {
        TRY(catalog_find_functions(cx, &search, function_out));
        while (*function_out != NULL &&
               type_oid(ddl__served_type(*function_out, role)) != shell->oid) {
            *function_out = (*function_out)->next;
        }
        if (*function_out == NULL) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                             "function %s(%s) does not exist", name->name,
                             role == BASE_INPUT ? "cstring" : shell->sql_name);
        }
        if ((*function_out)->func.oid == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, (*function_out)->func.oid, TABLE_LOCK_EXCLUSIVE));
    }
}

static bool
is_word(const char *value, const char *word)
{
    return value != NULL && strcasecmp(value, word) == 0;
}

/* The functions decide how values are stored. An attribute may only repeat that. */
static enum status
check_layout(struct sql_context *cx, const struct ast_option *option, const struct type *model)
{
    const char *name = option->name, *value = option->value;
    bool agrees;
    if (strcmp(name, "internallength") == 0) {
        agrees = is_word(value, arena_printf(cx->arena, "%d", model->length)) ||
                 (model->length == -1 && is_word(value, "variable"));
    } else if (strcmp(name, "passedbyvalue") == 0) {
        bool is_by_value;
        TRY(option_bool(cx, option, &is_by_value));
        agrees = is_by_value == (model->length > 0 && model->length <= 8);
    } else if (strcmp(name, "alignment") == 0) {
        agrees = model->align == 'd' ? is_word(value, "double") || is_word(value, "float8")
                                     : is_word(value, model->align == 'i'   ? "int4"
                                                      : model->align == 's' ? "int2"
                                                                            : "bpchar");
    } else if (strcmp(name, "storage") == 0) {
        agrees = is_word(value, model->storage == 'p'   ? "plain"
                                : model->storage == 'm' ? "main"
                                                        : "extended");
    } else {
        return unsupported(cx, arena_printf(cx->arena, "the attribute \"%s\"", name));
    }
    return agrees
               ? STATUS_OK
               : unsupported(cx, arena_printf(cx->arena,
                                              "another \"%s\" than its functions have", name));
}

static enum status
fill_shell(struct sql_session *session, const struct ast_create_base *ast, uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    const struct type *shell, *like, *models[BASE_FUNCTION_COUNT];
    uint32_t oids[BASE_FUNCTION_COUNT];
    TRY(lock_shell(session, &ast->name, schema, &shell));
    for (enum base_function role = BASE_INPUT; role < BASE_FUNCTION_COUNT; role++) {
        struct user_function *function = NULL;
        TRY(lock_function(session, &ast->functions[role], role, shell, &function));
        ASSERT(function != NULL);
        oids[role] = function->func.oid;
        models[role] = base_type_by_function(role, function->body);
    }
    const struct type *model = models[BASE_INPUT];
    if (model == NULL || model != models[BASE_OUTPUT]) {
        return unsupported(cx, "the input of one type and the output of another");
    }
    if (ast->like.name != NULL) {
        TRY(bind_type_name(cx, &ast->like, &like, &(int32_t){0}));
        if (like->length != model->length || like->align != model->align ||
            like->storage != model->storage) {
            return unsupported(cx, "another \"like\" than its functions have");
        }
    }
    for (unsigned i = 0; i < ast->layout.count; i++) {
        TRY(check_layout(cx, &ast->layout.items[i], model));
    }
    return catalog_fill_shell(cx, shell, model, oids);
}

enum status
statement_create_base(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_base *ast = &run->compiled->ast->create_base;
    struct sql_context *cx = session_context(session);
    const struct type *made;
    uint32_t schema;
    TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                 "must be superuser to create a base type"));
    TRY(catalog_require_release(cx, BASE_TYPES_SINCE, "CREATE TYPE of a base or shell type"));
    TRY(ddl__schema(session, &ast->name, &schema));
    TRY(schema_is_temporary(schema) ? unsupported(cx, "a temporary schema") : STATUS_OK);
    if (!ast->is_shell) {
        return fill_shell(session, ast, schema);
    }
    TRY(ddl__check_free_type(cx, schema, ast->name.name));
    return catalog_add_model_type(cx, schema, ast->name.name, base_type_shell(), &made);
}
