/* create.c: CREATE DATABASE. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/roles.h"
#include "sql/define/database/database.h"
#include "sql/define/database/locales.h"
#include "sql/session/database_sessions.h"
#include "sql/session/statements.h"
#include "sql/types/encoding.h"
#include "sql/types/utf8.h"

#include <strings.h>

static enum status
refuse(struct sql_context *cx, const char *option, const char *value, const char *hint)
{
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a database with %s \"%s\" is not supported", option, value);
    diag_hint(cx->diag, "%s", hint);
    return STATUS_UNSUPPORTED;
}

static enum status
read_encoding(struct sql_context *cx, const struct ast_database_option *option,
              enum database_encoding *encoding_io)
{
    if (option == NULL || option->text == NULL) {
        return STATUS_OK;
    }
    const struct encoding *encoding = option->is_integer
                                          ? encoding_of_number(option->number)
                                          : encoding_find(slice_from_text(option->text));
    if (encoding == NULL || encoding_number(encoding) > ENCODING_LAST_OF_SERVERS) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "%s is not a valid encoding %s", option->text,
                  option->is_integer ? "code" : "name");
        diag_position(cx->diag, option->position);
        return STATUS_NOT_FOUND;
    }
    return encoding_as_database(encoding, encoding_io)
               ? STATUS_OK
               : refuse(cx, "encoding", option->text, "Use UTF8, LATIN1 or SQL_ASCII.");
}

static enum status
check_fixed_options(struct sql_context *cx, const struct ast_database *ast)
{
    static const char *const absent[] = {"icu_locale", "collation_version", "oid", "location"};
    const char *provider = database__option(ast, "locale_provider"),
               *strategy = database__option(ast, "strategy");
    if (provider != NULL && strcasecmp(provider, "libc") != 0) {
        return strcasecmp(provider, "icu") == 0
                   ? refuse(cx, "locale_provider", provider, "Use libc.")
                   : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                               "unrecognized locale provider: %s", provider);
    }
    for (size_t i = 0; i < ARRAY_SIZE(absent); i++) {
        const char *value = database__option(ast, absent[i]);
        TRY(value == NULL ? STATUS_OK : refuse(cx, absent[i], value, "Leave the option out."));
    }
    /* Both give the same database. Here every copy goes through the log. */
    if (strategy != NULL && strcasecmp(strategy, "wal_log") != 0 &&
        strcasecmp(strategy, "file_copy") != 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "invalid create database strategy \"%s\"", strategy);
        diag_hint(cx->diag, "Valid strategies are \"wal_log\" and \"file_copy\".");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
check_like_template(struct sql_context *cx, const char *what, const char *own,
                    const char *of_template)
{
    if (strcmp(own, of_template) == 0) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "new %s (%s) is incompatible with the %s of the template database (%s)", what,
              own, what, of_template);
    diag_hint(cx->diag,
              "Use the same %s as in the template database, or use template0 as template.",
              what);
    return STATUS_INVALID;
}

static const char *
locale_of(const struct ast_database *ast, const char *category, const char *of_template)
{
    const char *name = database__option(ast, category);
    name = name != NULL ? name : database__option(ast, "locale");
    return name == NULL ? of_template : strcmp(name, "POSIX") == 0 ? "C" : name;
}

static enum status
check_locale_name(struct sql_context *cx, const char *name)
{
    return locale_is_known(name)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "invalid locale name: \"%s\"", name);
}

/* Text is sorted by code points. */
static enum status
choose_locale(struct sql_context *cx, const struct ast_database *ast,
              const struct database *template, struct database *database)
{
    database->collate = locale_of(ast, "lc_collate", template->collate);
    database->ctype = locale_of(ast, "lc_ctype", template->ctype);
    TRY(check_locale_name(cx, database->collate));
    TRY(check_locale_name(cx, database->ctype));
    if (!locale_is_c_utf8(database->collate) && strcmp(database->collate, "C") != 0) {
        return refuse(cx, "lc_collate", database->collate, "Use C or " DATABASE_LOCALE ".");
    }
    if (!locale_has_usual_letters(database->ctype) && strcmp(database->ctype, "C") != 0) {
        return refuse(cx, "lc_ctype", database->ctype, "Use C or " DATABASE_LOCALE ".");
    }
    TRY(locale_check_encoding(cx, database->encoding, "LC_CTYPE", database->ctype));
    TRY(locale_check_encoding(cx, database->encoding, "LC_COLLATE", database->collate));
    if (template->id == DATABASE_TEMPLATE0_OID) {
        return STATUS_OK;
    }
    TRY(check_like_template(cx, "encoding", encoding_of_database(database->encoding)->name,
                            encoding_of_database(template->encoding)->name));
    TRY(check_like_template(cx, "collation", database->collate, template->collate));
    return check_like_template(cx, "LC_CTYPE", database->ctype, template->ctype);
}

/* The node works in `postgres` with texts of all databases. */
enum status
database__check_name_for(struct sql_context *cx, const char *name,
                         enum database_encoding encoding)
{
    if (encoding != DATABASE_UTF8 &&
        (strcmp(name, DATABASE_POSTGRES_NAME) == 0 || !utf8_is_ascii(slice_from_text(name)))) {
        return refuse(cx, "this name and encoding", encoding_of_database(encoding)->name,
                      "Use UTF8 for \"postgres\" and for names beyond ASCII.");
    }
    return STATUS_OK;
}

static enum status
choose_encoding(struct sql_context *cx, const struct ast_database *ast,
                const struct database *template, struct database *database)
{
    database->encoding = template->encoding;
    TRY(read_encoding(cx, database__find_option(ast, "encoding"), &database->encoding));
    return database__check_name_for(cx, ast->name, database->encoding);
}

static enum status
choose_owner(struct sql_context *cx, const char *name, struct database *database)
{
    struct role owner;
    TRY(name != NULL ? catalog_require_role(cx, name, &owner)
                     : catalog_role_by_id(cx, sql_role(cx), &owner));
    database->owner = owner.id;
    TRY(access_require_attribute(cx, ROLE_CREATEDB, "permission denied to create database"));
    return access_require_member(cx, &owner);
}

static enum status
lock_template(struct sql_session *session, const char *name, struct database *template_out)
{
    struct sql_context *cx = session_context(session);
    uint32_t rights;
    TRY(ddl_lock_database(session, name, TABLE_LOCK_SHARE, template_out));
    if (template_out->id == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_CATALOG_NAME,
                         "template database \"%s\" does not exist", name);
    }
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_DATABASE, template_out->id, 0},
                      &rights));
    return template_out->is_template || (rights & RIGHT_OWNER) != 0
               ? STATUS_OK
               : access_deny(cx, "permission denied to copy database \"%s\"", name);
}

enum status
statement_create_database(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    static const char *const known[] = {"allow_connections",
                                        "collation_version",
                                        "connection_limit",
                                        "encoding",
                                        "icu_locale",
                                        "is_template",
                                        "lc_collate",
                                        "lc_ctype",
                                        "locale",
                                        "locale_provider",
                                        "location",
                                        "oid",
                                        "owner",
                                        "strategy",
                                        "tablespace",
                                        "template",
                                        NULL};
    const struct ast_database *ast = &run->compiled->ast->database;
    const char *template_name = database__option(ast, "template");
    struct sql_context *cx = session_context(session);
    struct database template,
        database = {.name = ast->name, .allows_connections = true, .connection_limit = -1};
    UNUSED(sink);
    UNUSED(result);
    TRY(session_forbid_block(session, "CREATE DATABASE", cx->diag));
    TRY(database__check_options(cx, ast, known));
    TRY(database__read_limits(cx, ast, &database));
    TRY(choose_owner(cx, database__option(ast, "owner"), &database));
    TRY(catalog_require_databases(cx, "CREATE DATABASE"));
    TRY(check_fixed_options(cx, ast));
    TRY(lock_template(session, template_name != NULL ? template_name : "template1", &template));
    TRY(choose_encoding(cx, ast, &template, &database));
    TRY(choose_locale(cx, ast, &template, &database));
    database.tablespace = template.tablespace;
    TRY(database__read_tablespace(session, ast, &database));
    TRY(database__check_free_name(cx, ast->name));
    TRY(database_require_unused(session, &template, "source database"));
    TRY(ddl_lock_object(session, DATABASE_LIST_LOCK_ID, TABLE_LOCK_ACCESS_SHARE));
    TRY(catalog_add_database(cx, &database));
    TRY(database__copy(cx, template.id, &database));
    /* Only `postgres` gets an id that has been counted under. It has no session before the
     * commit, so a failure of that loses nothing. */
    return database.id == DATABASE_POSTGRES_OID ? database_reset_counts(session, database.id)
                                                : STATUS_OK;
}
