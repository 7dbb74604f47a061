/* bootstrap.c: the catalogs of a new cluster: tables with fixed ids, their rows about
 * themselves, schemas, the role and the databases.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/roles.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

static enum status
add_namespace(struct sql_context *cx, uint32_t id, const char *name, uint32_t owner,
              const char *acl, uint32_t database)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_NAMESPACE_OID);
    row.values[COL_PG_NAMESPACE_OID] = value_oid(id);
    row.values[COL_PG_NAMESPACE_NSPNAME] = value_text(name);
    row.values[COL_PG_NAMESPACE_NSPOWNER] = value_oid(owner);
    row.values[COL_PG_NAMESPACE_NSPACL] = value_array(cx->arena, TYPE_TEXT_ARRAY, acl);
    row.values[COL_PG_NAMESPACE_NSPDATABASE] = value_oid(database);
    return catalog__insert_unheld(cx, row.table, row.values);
}

static enum status
add_database(struct sql_context *cx, uint32_t id, const char *name, bool is_template,
             bool allows_connections)
{
    const struct database database = {.id = id,
                                      .owner = OWNER_OID,
                                      .name = name,
                                      .collate = DATABASE_LOCALE,
                                      .ctype = DATABASE_LOCALE,
                                      .is_template = is_template,
                                      .allows_connections = allows_connections,
                                      .connection_limit = -1};
    return catalog__add_database_row(cx, &database, is_template ? TEMPLATE_ACL : NULL);
}

static enum status
add_public_schema(const struct sql_context *cx, uint32_t database)
{
    struct sql_context in = *cx;
    in.database_id = database;
    TRY(add_namespace(&in, SCHEMA_PUBLIC, "public", ROLE_DATABASE_OWNER_OID, PUBLIC_SCHEMA_ACL,
                      database));
    return catalog__add_public_comment(&in);
}

enum status
catalog__add_templates(struct sql_context *cx)
{
    TRY(add_public_schema(cx, DATABASE_TEMPLATE0_OID));
    return add_public_schema(cx, DATABASE_TEMPLATE1_OID);
}

static enum status
add_role(struct sql_context *cx, uint32_t id, const char *name, bool is_superuser)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_AUTHID_OID);
    struct value *v = row.values;
    v[COL_PG_AUTHID_OID] = value_oid(id);
    v[COL_PG_AUTHID_ROLNAME] = value_text(name);
    for (unsigned i = COL_PG_AUTHID_ROLSUPER; i <= COL_PG_AUTHID_ROLBYPASSRLS; i++) {
        v[i] = value_bool(is_superuser || i == COL_PG_AUTHID_ROLINHERIT);
    }
    v[COL_PG_AUTHID_ROLCONNLIMIT] = value_i32(-1);
    return catalog__insert(cx, PG_AUTHID_OID, row.values);
}

enum status
catalog__add_predefined_roles(struct sql_context *cx, unsigned *changed_io)
{
    static const struct {
        uint32_t id;
        const char *name;
        uint32_t member;
    } roles[] = {
        {ROLE_DATABASE_OWNER_OID, "pg_database_owner", 0},
        {ROLE_READ_ALL_DATA_OID, "pg_read_all_data", 0},
        {ROLE_WRITE_ALL_DATA_OID, "pg_write_all_data", 0},
        {ROLE_SIGNAL_BACKEND_OID, "pg_signal_backend", 0},
        {ROLE_CHECKPOINT_OID, "pg_checkpoint", 0},
        {ROLE_MONITOR_OID, "pg_monitor", 0},
        {ROLE_READ_ALL_SETTINGS_OID, "pg_read_all_settings", ROLE_MONITOR_OID},
        {ROLE_READ_ALL_STATS_OID, "pg_read_all_stats", ROLE_MONITOR_OID},
        {3377, "pg_stat_scan_tables", ROLE_MONITOR_OID},
        /* The first lets a role name the file of a foreign table. Dumps may name the others. */
        {ROLE_READ_SERVER_FILES_OID, "pg_read_server_files", 0},
        {4570, "pg_write_server_files", 0},
        {4571, "pg_execute_server_program", 0},
    };
    for (unsigned i = 0; i < ARRAY_SIZE(roles); i++) {
        uint32_t id;
        const struct value membership[] = {value_oid(roles[i].id), value_oid(roles[i].member),
                                           value_oid(OWNER_OID), value_bool(false)};
        TRY(catalog_role_id(cx, roles[i].name, &id));
        if (id == 0) {
            TRY(add_role(cx, roles[i].id, roles[i].name, false));
            TRY(roles[i].member == 0 ? STATUS_OK
                                     : catalog__insert(cx, ROLE_MEMBER_OID, membership));
            (*changed_io)++;
        }
    }
    return STATUS_OK;
}

enum status
catalog_bootstrap(struct sql_context *cx)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        TRY(catalog__create_builtin(cx, &catalogs->builtins[i]));
    }
    txn_next_command(cx->txn);
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        TRY(catalog__describe_builtin(cx, &catalogs->builtins[i]));
    }
    TRY(catalog__describe_keys(cx, &(unsigned){0}));
    TRY(add_namespace(cx, SCHEMA_PG_CATALOG, "pg_catalog", OWNER_OID, SYSTEM_SCHEMA_ACL,
                      DATABASE_ALL));
    TRY(add_public_schema(cx, DATABASE_POSTGRES_OID));
    TRY(add_namespace(cx, SCHEMA_INFORMATION, "information_schema", OWNER_OID,
                      SYSTEM_SCHEMA_ACL, DATABASE_ALL));
    TRY(add_role(cx, OWNER_OID, BOOTSTRAP_ROLE_NAME, true));
    unsigned added = 0;
    TRY(catalog__add_predefined_roles(cx, &added));
    TRY(add_database(cx, DATABASE_TEMPLATE1_OID, "template1", true, true));
    TRY(add_database(cx, DATABASE_TEMPLATE0_OID, "template0", true, false));
    TRY(add_database(cx, DATABASE_POSTGRES_OID, DATABASE_POSTGRES_NAME, false, true));
    TRY(catalog__add_templates(cx));
    txn_next_command(cx->txn);
    return STATUS_OK;
}
