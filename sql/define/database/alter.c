/* alter.c: ALTER DATABASE with options or RENAME, and DROP DATABASE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/database/database.h"
#include "sql/session/database_sessions.h"
#include "sql/session/statements.h"

#include <stdio.h>

enum status
ddl_lock_database(struct sql_session *session, const char *name, enum table_lock_mode mode,
                  struct database *database_out)
{
    struct sql_context *cx = session_context(session);
    uint32_t locked = 0;
    TRY(catalog_database_by_name(cx, name, database_out));
    while (database_out->id != 0 && database_out->id != locked) {
        locked = database_out->id;
        TRY(ddl_lock_object(session, locked, mode));
        TRY(catalog_database_by_name(cx, name, database_out));
    }
    return STATUS_OK;
}

/* The privilege is checked before the lock, too, so that others cannot keep logins waiting. */
enum status
ddl_lock_own_database(struct sql_session *session, const char *name, enum table_lock_mode mode,
                      struct database *database_out)
{
    struct sql_context *cx = session_context(session);
    TRY(catalog_require_database(cx, name, database_out));
    TRY(access_require(cx, ACL_DATABASE, database_out->id, RIGHT_OWNER));
    TRY(ddl_lock_database(session, name, mode, database_out));
    TRY(catalog_require_database(cx, name, database_out));
    return access_require(cx, ACL_DATABASE, database_out->id, RIGHT_OWNER);
}

/* The tools of a cluster log in to `postgres`, and template0 shows that it has databases. */
static enum status
check_dispensable(struct sql_context *cx, const struct database *database, const char *what)
{
    if (database->id == DATABASE_POSTGRES_OID || database->id == DATABASE_TEMPLATE0_OID) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s is not supported for the database \"%s\"", what, database->name);
    }
    return catalog_require_databases(cx, what);
}

static enum status
rename_database(struct sql_session *session, const struct ast_database *ast)
{
    struct sql_context *cx = session_context(session);
    struct database database;
    TRY(ddl_lock_own_database(session, ast->name, TABLE_LOCK_ACCESS_EXCLUSIVE, &database));
    TRY(access_require_attribute(cx, ROLE_CREATEDB, "permission denied to rename database"));
    TRY(database__check_free_name(cx, ast->new_name));
    if (database.id == cx->database_id) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "current database cannot be renamed");
    }
    TRY(check_dispensable(cx, &database, "ALTER DATABASE .. RENAME"));
    if (strcmp(ast->new_name, DATABASE_POSTGRES_NAME) == 0) { /* the name goes with its id */
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "renaming a database to \"%s\" is not supported", ast->new_name);
    }
    TRY(database__check_name_for(cx, ast->new_name, database.encoding));
    TRY(database_require_unused(session, &database, "database"));
    database.name = ast->new_name;
    return catalog_update_database(cx, &database);
}

static enum status
check_connections(struct sql_context *cx, const struct database *database)
{
    if (database->allows_connections) {
        return database->id == DATABASE_TEMPLATE0_OID
                   ? check_dispensable(cx, database, "ALLOW_CONNECTIONS true")
                   : STATUS_OK;
    }
    if (database->id == cx->database_id) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "cannot disallow connections for current database");
    }
    return database->id == DATABASE_POSTGRES_OID
               ? check_dispensable(cx, database, "ALLOW_CONNECTIONS false")
               : STATUS_OK;
}

static enum status
check_tablespace(struct sql_session *session, const struct ast_database *ast,
                 const struct database *database)
{
    struct diag *diag = session_context(session)->diag;
    struct database wanted = *database;
    TRY(database__read_tablespace(session, ast, &wanted));
    if (wanted.tablespace == database->tablespace) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "ALTER DATABASE .. SET TABLESPACE is not supported");
    diag_hint(diag,
              "Move the relations one by one, and set default_tablespace for the database.");
    return STATUS_UNSUPPORTED;
}

enum status
statement_alter_database(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    static const char *const known[] = {"allow_connections", "connection_limit", "is_template",
                                        "tablespace", NULL};
    const struct ast_database *ast = &run->compiled->ast->database;
    struct sql_context *cx = session_context(session);
    struct database database = {0};
    UNUSED(sink);
    if (ast->new_name != NULL) {
        return rename_database(session, ast);
    }
    if (ast->if_exists) { /* it was written as an UPDATE of pg_database */
        TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                     "permission denied for table pg_database"));
        TRY(catalog_database_by_name(cx, ast->name, &database));
        if (database.id == 0) {
            snprintf(result->tag, sizeof(result->tag), "UPDATE 0");
            return STATUS_OK;
        }
    }
    TRY(database__check_options(cx, ast, known));
    TRY(database__read_limits(cx, ast, &database)); /* its errors come first */
    TRY(ddl_lock_own_database(session, ast->name, TABLE_LOCK_ACCESS_SHARE, &database));
    TRY(check_tablespace(session, ast, &database));
    TRY(database__read_limits(cx, ast, &database));
    TRY(check_connections(cx, &database));
    return catalog_update_database(cx, &database);
}

static enum status
drop_database(struct sql_session *session, const struct ast_database *ast)
{
    struct sql_context *cx = session_context(session);
    struct database database;
    TRY(ddl_lock_own_database(session, ast->name, TABLE_LOCK_ACCESS_EXCLUSIVE, &database));
    if (database.is_template) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot drop a template database");
    }
    if (database.id == cx->database_id) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                         "cannot drop the currently open database");
    }
    TRY(database.id == DATABASE_POSTGRES_OID /* pg_dumpall --clean creates it anew */
            ? catalog_require_databases(cx, "DROP DATABASE")
            : check_dispensable(cx, &database, "DROP DATABASE"));
    TRY(ast->option_count > 0 ? database_end_sessions(session, database.id) : STATUS_OK);
    TRY(database_require_unused(session, &database, "database"));
    /* This also takes a snapshot that shows what its last sessions have written. */
    TRY(ddl_lock_object(session, DATABASE_LIST_LOCK_ID, TABLE_LOCK_ACCESS_SHARE));
    return catalog_drop_database(cx, database.id);
}

enum status
statement_drop_database(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    const struct ast_database *ast = &run->compiled->ast->database;
    struct sql_context *cx = session_context(session);
    UNUSED(result);
    TRY(session_forbid_block(session, "DROP DATABASE", cx->diag));
    enum status status = drop_database(session, ast);
    if (status != STATUS_OK && ast->if_exists &&
        strcmp(cx->diag->sqlstate, SQLSTATE_INVALID_CATALOG_NAME) == 0) {
        diag_clear(cx->diag);
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "database \"%s\" does not exist, skipping", ast->name);
        return STATUS_OK;
    }
    if (status == STATUS_OK && strcmp(ast->name, DATABASE_POSTGRES_NAME) == 0) {
        session_notice(session, sink, "WARNING", SQLSTATE_WARNING,
                       "the tools of the cluster cannot log in until the database \"%s\" is "
                       "created again",
                       ast->name);
    }
    return status;
}
