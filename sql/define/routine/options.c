/* options.c: the clauses that CREATE and ALTER of a function or procedure share.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/common.h"
#include "sql/define/routine/function.h"
#include "sql/extensions/extension.h"
#include "sql/session/statements.h"
#include "sql/settings/settings.h"

#include <strings.h>

/* Gives the name and the value of a SET or RESET clause; a NULL value removes the setting. */
static enum status
read_setting(struct sql_session *session, const struct ast_set *ast,
             struct routine_setting *setting_out)
{
    struct sql_context *cx = session_context(session);
    struct settings *settings = session_settings(session);
    size_t mark = settings_mark(settings);
    const char *value = NULL;
    bool may;
    TRY(session_may_store_setting(cx, ast->name, &may));
    if (!may) {
        return access_deny(cx, "permission denied to set parameter \"%s\"", ast->name);
    }
    if (ast->kind != AST_SET_VALUE && ast->kind != AST_SET_CURRENT &&
        ast->kind != AST_SET_DEFAULT && ast->kind != AST_SET_RESET) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "this form of SET for a routine is not supported");
    }
    TRY(set_statement_value(cx, ast, &value));
    TRY(settings_role_id(ast->name) != SETTING_COUNT ? session_try_role(cx, ast->name, value)
        : settings_is_transaction_mode(ast->name)
            ? session_read_mode_clause(cx, ast->name, value, &(bool){false})
            : settings_set_clause(settings, ast->name, value, cx->diag)); /* a trial */
    settings_rollback(settings, mark);
    TRY(settings_check_of_extension(cx, ast->name, &value));
    TRY(session_check_stored_value(cx, ast->name, value));
    *setting_out = (struct routine_setting){
        arena_strdup(cx->arena, settings_name(settings, ast->name)), value};
    return STATUS_OK;
}

/* A setting that the list has already keeps its place. */
static void
put_setting(struct routine_setting *list, unsigned *count_io, struct routine_setting setting)
{
    unsigned no = 0;
    while (no < *count_io && strcasecmp(list[no].name, setting.name) != 0) {
        no++;
    }
    if (setting.value != NULL) {
        *count_io += no == *count_io;
        list[no] = setting;
    } else if (no < *count_io) {
        --*count_io;
        memmove(&list[no], &list[no + 1], (*count_io - no) * sizeof(*list));
    }
}

static enum status
reset_all(struct sql_context *cx, struct routine_setting *list, unsigned *count_io)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < *count_io; i++) {
        bool may;
        TRY(session_may_store_setting(cx, list[i].name, &may));
        list[kept] = list[i];
        kept += !may;
    }
    *count_io = kept;
    return STATUS_OK;
}

static enum status
apply_settings(struct sql_session *session, const struct ast_routine_options *ast,
               struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    unsigned count = function->setting_count;
    struct routine_setting *list =
        arena_array(cx->arena, struct routine_setting, count + ast->set_count + 1);
    for (unsigned i = 0; i < count; i++) {
        list[i] = function->settings[i];
    }
    for (unsigned i = 0; i < ast->set_count; i++) {
        struct routine_setting setting = {0};
        if (ast->sets[i].kind == AST_SET_RESET_ALL) {
            TRY(reset_all(cx, list, &count));
            continue;
        }
        TRY(read_setting(session, &ast->sets[i], &setting));
        put_setting(list, &count, setting);
    }
    user_function_set_settings(function, list, count);
    return STATUS_OK;
}

enum status
ddl__check_redefinable(struct sql_context *cx, const struct user_function *function)
{
    if (user_function_is_internal(function)) {
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "another definition of a function in language internal is not supported");
    }
    return function->library == NULL
               ? STATUS_OK
               : diag_fail(
                     cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "another definition of function %s of extension \"%s\" is not supported",
                     function->func.name, function->library);
}

/* Can the compiled code of an extension's function live up to the clauses? It relies on STRICT,
 * runs as its caller and under the caller's settings, and indexes rely on its volatility. */
static bool
suits_code(const struct ast_routine_options *ast, const struct user_function *function)
{
    const struct extension_function *code =
        function->library != NULL ? extension_function(function->library, function->body)
                                  : NULL;
    const enum volatility volatility = volatility_of_letter(ast->volatility);
    bool suits = code != NULL && !ast->security_definer &&
                 (!ast->has_strict || ast->strict == function->func.strict) &&
                 (ast->volatility == 0 || volatility == function->func.volatility ||
                  (code->is_pure && volatility == VOLATILITY_IMMUTABLE));
    for (unsigned i = 0; i < ast->set_count; i++) {
        suits &=
            ast->sets[i].kind == AST_SET_RESET_ALL ||
            (ast->sets[i].name != NULL && strcasecmp(ast->sets[i].name, "search_path") == 0);
    }
    return suits;
}

enum status
ddl__apply_options(struct sql_session *session, const struct ast_routine_options *ast,
                   struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    TRY(suits_code(ast, function) ? STATUS_OK : ddl__check_redefinable(cx, function));
    if (function->kind == ROUTINE_PROCEDURE && ast->function_only_at != 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                  "invalid attribute in procedure definition");
        diag_position(cx->diag, ast->function_only_at);
        return STATUS_INVALID;
    }
    if (ast->rows > 0 && !function->returns_set) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "ROWS is not applicable when function does not return a set");
    }
    if (ast->leakproof) {
        TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                     "only superuser can define a leakproof function"));
    }
    function->is_leakproof = ast->has_leakproof ? ast->leakproof : function->is_leakproof;
    if (ast->volatility != 0) {
        function->func.volatility = volatility_of_letter(ast->volatility);
    }
    if (ast->parallel != 0) {
        function->parallel = ast->parallel;
    }
    function->func.strict = ast->has_strict ? ast->strict : function->func.strict;
    function->security_definer =
        ast->has_security ? ast->security_definer : function->security_definer;
    function->cost = ast->cost > 0 ? ast->cost : function->cost;
    function->rows = ast->rows > 0 ? ast->rows : function->rows;
    return apply_settings(session, ast, function);
}
