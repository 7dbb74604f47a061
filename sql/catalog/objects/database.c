/* database.c: see database.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/database.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/byte_text.h"
#include "sql/types/encoding.h"

#include <stdlib.h>

/* ---- reading ---- */

static const char *
copy_text(struct sql_context *cx, const struct value *value)
{
    return arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static struct database
database_of(struct sql_context *cx, const struct value *row)
{
    uint32_t tablespace = row[COL_PG_DATABASE_DATTABLESPACE].u32;
    const char *name = copy_text(cx, &row[COL_PG_DATABASE_DATNAME]);
    enum database_encoding encoding = DATABASE_UTF8;
    UNUSED(
        encoding_as_database(encoding_of_number(row[COL_PG_DATABASE_ENCODING].i32), &encoding));
    return (struct database){.id = row[COL_PG_DATABASE_OID].u32,
                             .owner = row[COL_PG_DATABASE_DATDBA].u32,
                             .tablespace =
                                 tablespace == TABLESPACE_DEFAULT_OID ? 0 : tablespace,
                             .name = byte_text_shared_name(cx->encoding, name, cx->arena),
                             .collate = copy_text(cx, &row[COL_PG_DATABASE_DATCOLLATE]),
                             .ctype = copy_text(cx, &row[COL_PG_DATABASE_DATCTYPE]),
                             .encoding = encoding,
                             .is_template = row[COL_PG_DATABASE_DATISTEMPLATE].b != 0,
                             .allows_connections = row[COL_PG_DATABASE_DATALLOWCONN].b != 0,
                             .connection_limit = row[COL_PG_DATABASE_DATCONNLIMIT].i32};
}

static enum status
read_database(struct sql_context *cx, uint32_t index, struct value key,
              struct database *database_out)
{
    struct value *row;
    *database_out = (struct database){.connection_limit = -1};
    TRY(catalog__read_row(cx, index, &key, 1, &row));
    if (row != NULL) {
        *database_out = database_of(cx, row);
    }
    return STATUS_OK;
}

enum status
catalog_database_by_name(struct sql_context *cx, const char *name,
                         struct database *database_out)
{
    return read_database(cx, DATABASE_NAME_INDEX,
                         value_text(byte_text_to_shared(cx->encoding, name, cx->arena)),
                         database_out);
}

enum status
catalog_database_by_id(struct sql_context *cx, uint32_t id, struct database *database_out)
{
    return read_database(cx, DATABASE_OID_INDEX, value_oid(id), database_out);
}

enum status
catalog_require_database(struct sql_context *cx, const char *name,
                         struct database *database_out)
{
    TRY(catalog_database_by_name(cx, name, database_out));
    return database_out->id != 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_CATALOG_NAME,
                           "database \"%s\" does not exist", name);
}

enum status
catalog_databases(struct sql_context *cx, struct database_list *list_out)
{
    struct catalog_scan scan;
    struct buf all = BUF_EMPTY;
    bool found;
    enum status status;
    *list_out = (struct database_list){0};
    TRY(catalog__scan(cx, DATABASE_OID_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct database database = database_of(cx, scan.values);
        buf_append(&all, &database, sizeof(database));
        list_out->count++;
    }
    catalog__scan_close(&scan);
    list_out->items = arena_array(cx->arena, struct database, list_out->count + 1);
    if (all.size > 0) {
        memcpy(list_out->items, all.data, all.size);
    }
    buf_deinit(&all);
    return status;
}

/* Rows alone are read in it, so its catalog does not matter. */
static struct sql_context
context_of_all_rows(const struct sql_context *cx)
{
    struct sql_context all = *cx;
    all.database_id = DATABASE_ALL;
    all.temporary = NULL;
    return all;
}

enum status
catalog_used_databases(struct sql_context *cx, struct database_list *list_out)
{
    struct sql_context all = context_of_all_rows(cx);
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog_databases(cx, list_out));
    bool *is_used = arena_array(cx->arena, bool, list_out->count + 1);
    TRY(catalog__scan_all(&all, PG_CLASS_OID, &scan));
    while ((status = catalog__scan_next(&all, &scan, &found)) == STATUS_OK && found) {
        const uint32_t id = catalog__scan_database(&scan);
        const struct database *one =
            bsearch(&id, list_out->items, list_out->count, sizeof(*one), catalog__compare_ids);
        is_used[one != NULL ? one - list_out->items : list_out->count] = true;
    }
    catalog__scan_close(&scan);
    unsigned kept = 0;
    for (unsigned i = 0; i < list_out->count; i++) {
        if (is_used[i] || list_out->items[i].id == DATABASE_POSTGRES_OID) {
            list_out->items[kept++] = list_out->items[i];
        }
    }
    list_out->count = kept;
    return status;
}

enum status
catalog_database_of_relation(struct sql_context *cx, struct object_id relation,
                             uint32_t *database_out)
{
    struct sql_context all = context_of_all_rows(cx);
    struct value key = value_oid(relation.v);
    struct catalog_scan scan;
    bool found;
    *database_out = DATABASE_ALL;
    TRY(catalog__scan(&all, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(&all, &scan, &found);
    if (status == STATUS_OK && found) {
        *database_out = catalog__scan_database(&scan);
    }
    catalog__scan_close(&scan);
    return status;
}

struct sql_context
catalog_context_in(const struct sql_context *cx, uint32_t database)
{
    struct sql_context in = *cx;
    in.database_id = database;
    in.catalog = catalogs_ahead(cx->catalog->catalogs, NULL, cx->catalog->ahead_csn);
    in.temporary = NULL;
    in.access_cache = NULL;
    in.changed = NULL;
    return in;
}

/* ---- refusals ---- */

enum status
catalog_require_postgres(struct sql_context *cx, const char *what)
{
    if (!catalog_is_beside_postgres(cx)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "%s is only supported in the database \"" DATABASE_POSTGRES_NAME "\"", what);
    diag_hint(cx->diag, "Run the statement there.");
    return STATUS_UNSUPPORTED;
}

enum status
catalog__has_databases(struct sql_context *cx, bool *has_out)
{
    struct sql_context all = context_of_all_rows(cx);
    const struct value keys[] = {value_text("public"), value_oid(DATABASE_TEMPLATE0_OID)};
    struct value *row = NULL;
    enum status status = catalog__read_row(&all, NAMESPACE_NAME_INDEX, keys, 2, &row);
    *has_out = row != NULL;
    return status;
}

enum status
catalog_require_databases(struct sql_context *cx, const char *what)
{
    bool has;
    TRY(catalog__has_databases(cx, &has));
    return has ? STATUS_OK : release_refuse_until(cx->diag, DATABASES_SINCE, what);
}

/* ---- writing ---- */

/* catalog_edit_fn */
static void
edit_options(struct value *values, const void *arg)
{
    const struct database *database = arg;
    values[COL_PG_DATABASE_DATNAME] = value_text(database->name);
    values[COL_PG_DATABASE_DATISTEMPLATE] = value_bool(database->is_template);
    values[COL_PG_DATABASE_DATALLOWCONN] = value_bool(database->allows_connections);
    values[COL_PG_DATABASE_DATCONNLIMIT] = value_i32(database->connection_limit);
}

enum status
catalog__add_database_row(struct sql_context *cx, const struct database *database,
                          const char *acl)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_DATABASE_OID);
    struct value *v = row.values;
    edit_options(v, database);
    v[COL_PG_DATABASE_OID] = value_oid(database->id);
    v[COL_PG_DATABASE_DATDBA] = value_oid(database->owner);
    v[COL_PG_DATABASE_ENCODING] =
        value_i32(encoding_number(encoding_of_database(database->encoding)));
    v[COL_PG_DATABASE_DATLOCPROVIDER] = value_char('c');
    v[COL_PG_DATABASE_DATTABLESPACE] =
        value_oid(database->tablespace != 0 ? database->tablespace : TABLESPACE_DEFAULT_OID);
    v[COL_PG_DATABASE_DATCOLLATE] = value_text(database->collate);
    v[COL_PG_DATABASE_DATCTYPE] = value_text(database->ctype);
    v[COL_PG_DATABASE_DATACL] = value_array(cx->arena, TYPE_TEXT_ARRAY, acl);
    return catalog__insert(cx, PG_DATABASE_OID, v);
}

/* A `postgres` that is created again gets its former id, because the node works in that. */
enum status
catalog_add_database(struct sql_context *cx, struct database *database_io)
{
    struct object_id id = {DATABASE_POSTGRES_OID};
    TRY(catalog_hold_role(cx, database_io->owner));
    TRY(strcmp(database_io->name, DATABASE_POSTGRES_NAME) == 0
            ? STATUS_OK
            : object_id_next(cx->txn, &id, cx->diag));
    database_io->id = id.v;
    TRY(catalog__add_database_row(cx, database_io, NULL));
    return catalog__finish_change(cx);
}

enum status
catalog_update_database(struct sql_context *cx, const struct database *database)
{
    struct value key = value_oid(database->id);
    struct database stored = *database;
    stored.name = byte_text_to_shared(cx->encoding, database->name, cx->arena);
    TRY(catalog__edit_row(cx, DATABASE_OID_INDEX, &key, 1, edit_options, &stored));
    return catalog__finish_change(cx);
}

/* ---- dropping ---- */

struct doomed_row {
    struct row_id row;
    struct object_id
        stored; /* what storage has of the relation that it describes; 0: nothing */
};

static bool
is_doomed(const struct catalog_scan *scan, uint32_t database)
{
    return scan->table->id.v == ROLE_SETTING_OID
               ? scan->values[COL_RUSTYDB_ROLE_SETTING_SETDATABASE].u32 == database
               : catalog__scan_database(scan) == database;
}

static enum status
collect_doomed(struct sql_context *cx, uint32_t table, struct buf *doomed)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__scan_all(cx, table, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (is_doomed(&scan, cx->database_id)) {
            bool is_stored = table == PG_CLASS_OID && catalog__has_storage(scan.values);
            const struct doomed_row one = {scan.row, {is_stored ? scan.values[0].u32 : 0}};
            buf_append(doomed, &one, sizeof(one));
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
drop_doomed(struct sql_context *cx, uint32_t table, const struct doomed_row *one)
{
    TRY(txn_check(cx->txn, cx->diag));
    if (one->stored.v != 0) {
        TRY(table_lock(cx->txn, one->stored, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
        TRY(object_drop(cx->txn, one->stored, cx->diag)); /* takes its indexes along */
    }
    return catalog__delete(cx, table, one->row);
}

static enum status
drop_rows(struct sql_context *cx, uint32_t table)
{
    struct buf doomed = BUF_EMPTY;
    enum status status = collect_doomed(cx, table, &doomed);
    const struct doomed_row *rows = (const void *)doomed.data;
    for (size_t i = 0; status == STATUS_OK && i < doomed.size / sizeof(*rows); i++) {
        status = drop_doomed(cx, table, &rows[i]);
    }
    buf_deinit(&doomed);
    return status;
}

/* catalog_each_fn */
static enum status
renew_common_row(void *arg, struct sql_context *cx, const struct table_def *table)
{
    double rows;
    int32_t pages;
    UNUSED(arg);
    TRY(catalog__mirror_acl(cx, table->id.v, &(unsigned){0}));
    txn_next_command(cx->txn);
    TRY(catalog_get_counts(cx, table->id, &rows, &pages));
    return rows >= 0 ? catalog_set_counts(cx, table->id, -1, 0) : STATUS_OK;
}

/* The rows about system relations and schemas stay, but their privileges and counts are those
 * of `postgres`, whose other rows are gone. */
static enum status
renew_common_rows(struct sql_context *cx)
{
    TRY(catalog__reset_system_schemas(cx));
    return catalog_each_builtin(cx, renew_common_row, NULL);
}

enum status
catalog_drop_database(struct sql_context *cx, uint32_t id)
{
    unsigned count;
    const uint32_t *tables = catalog_database_tables(&count);
    struct sql_context in = catalog_context_in(cx, id);
    enum status status = drop_rows(&in, ROLE_SETTING_OID);
    for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
        status = drop_rows(&in, tables[i]);
    }
    if (status == STATUS_OK && id == DATABASE_POSTGRES_OID) {
        status = renew_common_rows(&in);
    }
    catalog_unref(in.catalog);
    TRY(status);
    const struct value keys[] = {value_oid(id), value_oid(COMMENT_ON_DATABASE)};
    TRY(catalog__delete_where(cx, COMMENT_INDEX, keys, 2));
    TRY(catalog__delete_where(cx, DATABASE_OID_INDEX, keys, 1));
    return catalog__finish_change(cx);
}
