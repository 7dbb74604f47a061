/* attributes.c: the options of CREATE ROLE and ALTER ROLE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/value_text.h"
#include "sql/roles/md5_password.h"
#include "sql/roles/roles_internal.h"
#include "sql/roles/saslprep.h"
#include "sql/roles/verifier.h"

#include <stdlib.h>

static const char *const flag_options[ROLE_FLAG_COUNT] = {
    [ROLE_SUPERUSER] = "superuser",   [ROLE_INHERIT] = "inherit",
    [ROLE_CREATEROLE] = "createrole", [ROLE_CREATEDB] = "createdb",
    [ROLE_LOGIN] = "canlogin",        [ROLE_REPLICATION] = "isreplication",
    [ROLE_BYPASSRLS] = "bypassrls",
};

const struct ast_role_option *
roles__option(const struct ast_role *ast, const char *name)
{
    for (unsigned i = 0; i < ast->option_count; i++) {
        if (strcmp(ast->options[i].name, name) == 0) {
            return &ast->options[i];
        }
    }
    return NULL;
}

/* Names a text that, hashed as it is, would not match the password that a client sends. */
static const char *
unsupported_password(const char *text)
{
    if (strncmp(text, VERIFIER_PREFIX, strlen(VERIFIER_PREFIX)) == 0) {
        /* A malformed verifier is a plain password, as in PostgreSQL. */
        const char *parameters = text + strlen(VERIFIER_PREFIX);
        if (strtoul(parameters, NULL, 10) > VERIFIER_ITERATIONS_MAX ||
            strcspn(parameters, "$") > VERIFIER_SALT_BYTES_MAX) {
            return "a SCRAM verifier with so many iterations or so long a salt";
        }
    }
    return saslprep_takes(text) ? NULL : "so long a password with characters outside ASCII";
}

static enum status
set_password(struct sql_session *session, const char *text, struct sql_sink *sink,
             struct role *role)
{
    struct sql_context *cx = session_context(session);
    role->verifier = NULL;
    if (text == NULL) {
        return STATUS_OK;
    }
    const char *salt = catalog_stored_role_name(cx, role);
    struct verifier given;
    bool is_verifier = verifier_parse(text, &given), is_md5 = md5_password_is(text);
    if (is_verifier ? verifier_matches(&given, "")
        : is_md5    ? md5_password_matches(text, "", salt)
                    : text[0] == '\0') {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "empty string is not a valid password, clearing password");
        return STATUS_OK;
    }
    if (is_verifier || is_md5) {
        role->verifier = text;
        return STATUS_OK;
    }
    bool makes_md5 =
        strcmp(settings_get(session_settings(session), "password_encryption"), "md5") == 0;
    const char *what = makes_md5 ? NULL : unsupported_password(text);
    if (what != NULL) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "%s is not supported", what);
        diag_hint(cx->diag, "Set the password with psql's \\password.");
        return STATUS_UNSUPPORTED;
    }
    char made[VERIFIER_TEXT_MAX];
    if (makes_md5 ? !md5_password_make(text, salt, made) : !verifier_make(text, made)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "could not encrypt the password");
    }
    role->verifier = arena_strdup(cx->arena, made);
    return STATUS_OK;
}

enum status
roles__read_attributes(struct sql_session *session, const struct ast_role *ast,
                       struct sql_sink *sink, struct role *role)
{
    struct sql_context *cx = session_context(session);
    const struct ast_role_option *option;
    for (unsigned i = 0; i < ast->option_count; i++) {
        option = &ast->options[i];
        if (roles__option(ast, option->name) != option) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "conflicting or redundant options");
            diag_position(cx->diag, option->position);
            return STATUS_INVALID;
        }
    }
    if (roles__option(ast, "sysid") != NULL) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "SYSID can no longer be specified");
    }
    for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
        if ((option = roles__option(ast, flag_options[i])) != NULL) {
            role->flags[i] = option->number != 0;
        }
    }
    if ((option = roles__option(ast, "connectionlimit")) != NULL) {
        if (option->number < -1) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "invalid connection limit: %d", option->number);
        }
        role->connection_limit = option->number;
    }
    if ((option = roles__option(ast, "validUntil")) != NULL) {
        struct value_source source = {TYPE_TIMESTAMPTZ, -1, slice_from_text(option->text)};
        role->valid_until = (struct value){0};
        TRY(value_read(cx, &source, cx->arena, &role->valid_until, cx->diag));
    }
    option = roles__option(ast, "password");
    return option == NULL ? STATUS_OK : set_password(session, option->text, sink, role);
}
