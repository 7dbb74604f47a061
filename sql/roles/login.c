/* login.c: answers questions about a role before a session exists.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/login.h"

#include "base/env.h"
#include "sql/catalog/objects/database.h"
#include "sql/roles/roles_internal.h"
#include "sql/session/engine.h"

#include <stdio.h>

/* A transaction that only reads the catalogs. */
struct login_lookup {
    struct arena arena;
    struct sql_context cx;
};

static enum status
lookup_begin(struct login_lookup *lookup, struct sql_engine *engine, struct waiter *waiter,
             struct diag *diag)
{
    if (!sql_engine_ready(engine)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the database system is starting up");
    }
    struct txn *txn = NULL;
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED, .waiter = waiter};
    TRY(txn_begin(engine_options(engine)->store, &options, &txn, diag));
    txn_take_snapshot(txn);
    arena_init(&lookup->arena);
    lookup->cx =
        (struct sql_context){.engine = engine,
                             .store = engine_options(engine)->store,
                             .catalog = catalogs_private(engine_catalogs(engine), NULL),
                             .catalog_hooks = catalog_func_hooks(),
                             .txn = txn,
                             .arena = &lookup->arena,
                             .diag = diag};
    return STATUS_OK;
}

static enum status
lookup_end(struct login_lookup *lookup, enum status status)
{
    catalog_unref(lookup->cx.catalog);
    txn_abort(lookup->cx.txn);
    arena_deinit(&lookup->arena);
    return status;
}

static enum status
read_login(struct sql_context *cx, const char *name, const char *database,
           struct sql_login *login_out)
{
    struct role role;
    struct database access;
    TRY(catalog_role_by_name(cx, name, &role));
    TRY(catalog_database_by_name(cx, database, &access));
    int64_t now_us = clock_wall_us(engine_options(cx->engine)->env->clock) - EPOCH_2000_US;
    *login_out = (struct sql_login){
        .role_exists = role.id != 0,
        .can_login = role.flags[ROLE_LOGIN],
        .is_superuser = role.flags[ROLE_SUPERUSER],
        .password_expired = !role.valid_until.is_null && role.valid_until.i64 < now_us,
        .role_id = role.id,
        .role_connection_limit = role.connection_limit,
        .database_exists = access.id != 0,
        .database_connection_limit = access.connection_limit,
    };
    if (role.verifier != NULL) {
        snprintf(login_out->verifier, sizeof(login_out->verifier), "%s", role.verifier);
    }
    return STATUS_OK;
}

enum status
sql_login_find(struct sql_engine *engine, struct waiter *waiter, const char *role,
               const char *database, struct sql_login *login_out, struct diag *diag)
{
    struct login_lookup lookup = {0};
    *login_out = (struct sql_login){0};
    TRY(lookup_begin(&lookup, engine, waiter, diag));
    return lookup_end(&lookup, read_login(&lookup.cx, role, database, login_out));
}

enum status
sql_login_check(struct sql_engine *engine, struct waiter *waiter, const char *role,
                const char *database, struct diag *diag)
{
    struct login_lookup lookup = {0};
    struct role found;
    TRY(lookup_begin(&lookup, engine, waiter, diag));
    lookup.cx.database = database;
    return lookup_end(&lookup, catalog_check_login(&lookup.cx, role, database, false, &found));
}

static enum status
read_is_member(struct sql_context *cx, const char *role, const char *group, bool *is_member_out)
{
    uint32_t role_id, group_id;
    TRY(catalog_role_id(cx, role, &role_id));
    TRY(catalog_role_id(cx, group, &group_id));
    return role_id == 0 ? STATUS_OK : catalog_is_member(cx, group_id, role_id, is_member_out);
}

enum status
sql_login_is_member(struct sql_engine *engine, struct waiter *waiter, const char *role,
                    const char *group, bool *is_member_out, struct diag *diag)
{
    struct login_lookup lookup = {0};
    *is_member_out = false;
    TRY(lookup_begin(&lookup, engine, waiter, diag));
    return lookup_end(&lookup, read_is_member(&lookup.cx, role, group, is_member_out));
}
