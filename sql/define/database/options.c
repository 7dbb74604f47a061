/* options.c: the options that CREATE DATABASE and ALTER DATABASE share.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/tablespaces.h"
#include "sql/define/database/database.h"
#include "sql/session/session.h"

#include <strings.h>

const struct ast_database_option *
database__find_option(const struct ast_database *ast, const char *name)
{
    for (unsigned i = 0; i < ast->option_count; i++) {
        if (strcmp(ast->options[i].name, name) == 0) {
            return &ast->options[i];
        }
    }
    return NULL;
}

const char *
database__option(const struct ast_database *ast, const char *name)
{
    const struct ast_database_option *option = database__find_option(ast, name);
    return option != NULL ? option->text : NULL;
}

enum status
database__check_options(struct sql_context *cx, const struct ast_database *ast,
                        const char *const *known)
{
    for (unsigned i = 0; i < ast->option_count; i++) {
        const struct ast_database_option *option = &ast->options[i];
        const char *const *name = known;
        while (*name != NULL && strcmp(*name, option->name) != 0) {
            name++;
        }
        if (*name == NULL) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "option \"%s\" not recognized", option->name);
        } else if (database__find_option(ast, option->name) != option) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "conflicting or redundant options");
        } else {
            continue;
        }
        diag_position(cx->diag, option->position);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
read_flag(struct sql_context *cx, const struct ast_database_option *option, bool by_default,
          bool *flag_io)
{
    if (option == NULL || option->text == NULL) {
        *flag_io = option == NULL ? *flag_io : by_default;
        return STATUS_OK;
    }
    const char *text = option->text;
    *flag_io = option->is_integer
                   ? option->number == 1
                   : strcasecmp(text, "true") == 0 || strcasecmp(text, "on") == 0;
    bool is_false = option->is_integer
                        ? option->number == 0
                        : strcasecmp(text, "false") == 0 || strcasecmp(text, "off") == 0;
    return *flag_io || is_false ? STATUS_OK
                                : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                            "%s requires a Boolean value", option->name);
}

enum status
database__read_limits(struct sql_context *cx, const struct ast_database *ast,
                      struct database *database_io)
{
    const struct ast_database_option *limit = database__find_option(ast, "connection_limit");
    TRY(read_flag(cx, database__find_option(ast, "is_template"), false,
                  &database_io->is_template));
    TRY(read_flag(cx, database__find_option(ast, "allow_connections"), true,
                  &database_io->allows_connections));
    if (limit == NULL) {
        return STATUS_OK;
    }
    if (limit->text != NULL && !limit->is_integer) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "connection_limit requires an integer value");
    }
    database_io->connection_limit = limit->text == NULL ? -1 : limit->number;
    return database_io->connection_limit >= -1
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "invalid connection limit: %d", limit->number);
}

enum status
database__read_tablespace(struct sql_session *session, const struct ast_database *ast,
                          struct database *database_io)
{
    struct sql_context *cx = session_context(session);
    const char *name = database__option(ast, "tablespace");
    uint32_t id, locked = 0;
    if (name == NULL) {
        return STATUS_OK;
    }
    TRY(securable_find(cx, ACL_TABLESPACE, name, &id));
    while (id != locked) {
        locked = id;
        TRY(ddl_lock_object(session, locked, TABLE_LOCK_ACCESS_SHARE));
        TRY(securable_find(cx, ACL_TABLESPACE, name, &id));
    }
    TRY(access_require(cx, ACL_TABLESPACE, id, RIGHT_CREATE));
    database_io->tablespace = id == TABLESPACE_DEFAULT_OID ? 0 : id;
    return id != TABLESPACE_GLOBAL_OID
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "pg_global cannot be used as default tablespace");
}

enum status
database__check_free_name(struct sql_context *cx, const char *name)
{
    struct database other;
    TRY(catalog_database_by_name(cx, name, &other));
    return other.id == 0 ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_DATABASE,
                                     "database \"%s\" already exists", name);
}
