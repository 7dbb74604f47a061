/* tablespaces.c: see tablespaces.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/facts.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"

#include "sql/types/byte_text.h"
#include "storage/page/tablespaces.h"
#include <stdlib.h>

/* ---- reading ---- */

static const char *
keep_text(struct sql_context *cx, const struct value *value)
{
    return arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

enum status
catalog_tablespaces(struct sql_context *cx, struct tablespace_list *list_out)
{
    const unsigned capacity = TABLESPACES_BUILTIN + TABLESPACES_MAX;
    struct tablespace_def *items = arena_array(cx->arena, struct tablespace_def, capacity);
    items[0] = (struct tablespace_def){TABLESPACE_DEFAULT_OID, "pg_default", ""};
    items[1] = (struct tablespace_def){TABLESPACE_GLOBAL_OID, "pg_global", ""};
    *list_out = (struct tablespace_list){TABLESPACES_BUILTIN, items};
    bool found;
    TRY(catalog__has_table(cx, RUSTYDB_TABLESPACE_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    struct catalog_scan scan;
    enum status status;
    TRY(catalog__scan(cx, TABLESPACE_OID_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found &&
           list_out->count < capacity) {
        items[list_out->count++] = (struct tablespace_def){
            .id = scan.values[COL_RUSTYDB_TABLESPACE_OID].u32,
            .name = byte_text_shared_name(
                cx->encoding, keep_text(cx, &scan.values[COL_RUSTYDB_TABLESPACE_SPCNAME]),
                cx->arena),
            .location = keep_text(cx, &scan.values[COL_RUSTYDB_TABLESPACE_SPCLOCATION])};
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_find_tablespace(struct sql_context *cx, const char *name, uint32_t id,
                        const struct tablespace_def **found_out)
{
    struct tablespace_list list;
    *found_out = NULL;
    TRY(catalog_tablespaces(cx, &list));
    for (unsigned i = 0; i < list.count; i++) {
        if (name != NULL ? strcmp(list.items[i].name, name) == 0 : list.items[i].id == id) {
            *found_out = &list.items[i];
        }
    }
    return STATUS_OK;
}

enum status
view_tablespaces(const struct table_def *table, struct sql_context *cx,
                 struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct tablespace_list list;
    view_rows_init(&rows, table, cx);
    TRY(catalog_tablespaces(cx, &list));
    for (const struct tablespace_def *one = list.items; one < list.items + list.count; one++) {
        struct value *v = view_rows_add(&rows);
        v[COL_PG_TABLESPACE_OID] = value_oid(one->id);
        v[COL_PG_TABLESPACE_SPCNAME] = value_text(one->name);
        TRY(catalog__show_securable(cx, (struct object_ref){ACL_TABLESPACE, one->id, 0},
                                    &v[COL_PG_TABLESPACE_SPCOWNER],
                                    &v[COL_PG_TABLESPACE_SPCACL]));
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

/* ---- the relations in one ---- */

uint64_t
catalog_relation_bytes(struct sql_context *cx, struct object_id relation, bool is_index)
{
    struct object_size size;
    if (object_size(cx->store, relation, &size, NULL) != STATUS_OK) {
        return 0; /* it has no pages, or has not been committed */
    }
    return is_index ? size.index_bytes
                    : size.heap_bytes + size.row_map_bytes + size.long_value_bytes;
}

static enum status
find_database_tablespace(struct sql_context *cx, uint32_t id, struct buf *out)
{
    struct database database;
    TRY(catalog_database_by_id(cx, id, &database));
    buf_u32(out, database.tablespace);
    return STATUS_OK;
}

enum status
catalog_database_tablespace(struct sql_context *cx, uint32_t *tablespace_out)
{
    *tablespace_out = 0;
    if (catalog_is_beside_postgres(cx)) {
        const char *fact;
        TRY(catalog__fact(cx, find_database_tablespace, cx->database_id, cx->arena, &fact));
        *tablespace_out = get_u32((const uint8_t *)fact);
    }
    return STATUS_OK;
}

/* Counts databases and relations. `id` is 0 for pg_default. */
static enum status
measure(struct sql_context *cx, uint32_t id, unsigned *count_out, uint64_t *bytes_out)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    *count_out = 0;
    *bytes_out = 0;
    struct sql_context all = *cx;
    struct database_list databases;
    all.database_id = DATABASE_ALL;
    TRY(catalog_databases(cx, &databases));
    for (unsigned i = 0; i < databases.count; i++) {
        *count_out += databases.items[i].tablespace == id;
    }
    TRY(catalog__scan_all(&all, PG_CLASS_OID, &scan));
    while ((status = catalog__scan_next(&all, &scan, &found)) == STATUS_OK && found) {
        const struct value *v = scan.values;
        const uint32_t in = scan.in_copy ? cx->database_id : catalog__scan_database(&scan);
        const struct database *database = bsearch(&in, databases.items, databases.count,
                                                  sizeof(*database), catalog__compare_ids);
        if (tablespace_of_class(v[COL_PG_CLASS_RELTABLESPACE].u32,
                                database != NULL ? database->tablespace : 0) == id) {
            ++*count_out;
            *bytes_out +=
                catalog_relation_bytes(cx, (struct object_id){v[COL_PG_CLASS_OID].u32},
                                       v[COL_PG_CLASS_RELKIND].b == RELATION_INDEX);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__tablespace_size(struct sql_context *cx, const char *name, uint32_t id,
                         int64_t *bytes_out, bool *found_out)
{
    const struct tablespace_def *tablespace;
    struct role monitor;
    bool is_monitor = false;
    TRY(name != NULL ? securable_find(cx, ACL_TABLESPACE, name, &id) : STATUS_OK);
    TRY(catalog_find_tablespace(cx, NULL, id, &tablespace));
    *found_out = tablespace != NULL;
    if (tablespace == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_role_by_name(cx, "pg_read_all_stats", &monitor));
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, monitor.id, &is_monitor));
    uint32_t of_database;
    TRY(catalog_database_tablespace(cx, &of_database));
    if (id != TABLESPACE_DEFAULT_OID && id != of_database && !is_monitor) {
        TRY(access_require(cx, ACL_TABLESPACE, id, RIGHT_CREATE));
    }
    unsigned count;
    uint64_t bytes;
    TRY(measure(cx, id == TABLESPACE_DEFAULT_OID ? 0 : id, &count, &bytes));
    *bytes_out = (int64_t)bytes;
    return STATUS_OK;
}

/* A restore may have put this node's folder somewhere else than the catalog says. */
enum status
catalog__tablespace_location(struct sql_context *cx, uint32_t id, struct buf *out,
                             bool *found_out)
{
    const struct tablespace_def *tablespace;
    TRY(catalog_find_tablespace(cx, NULL, id == 0 ? TABLESPACE_DEFAULT_OID : id, &tablespace));
    *found_out = tablespace != NULL;
    struct tablespace_info here;
    if (tablespace != NULL && id != 0 && pages_tablespace(store_pages(cx->store), id, &here)) {
        struct folder_path location = folder_location(&here.folder);
        buf_append_text(out, location.text);
    } else if (tablespace != NULL) {
        buf_append_text(out, tablespace->location);
    }
    return STATUS_OK;
}

/* ---- writing ---- */

enum status
catalog_add_tablespace(struct sql_context *cx, const char *name, const char *location,
                       uint32_t owner, uint32_t *id_out)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    *id_out = id.v;
    const struct value row[] = {value_oid(id.v), value_text(name), value_text(location)};
    TRY(catalog__insert(cx, RUSTYDB_TABLESPACE_OID, row));
    return securable_store(
        cx, &(struct securable){.ref = {ACL_TABLESPACE, id.v, 0}, .owner = owner});
}

enum status
catalog_rename_tablespace(struct sql_context *cx, uint32_t id, const char *name)
{
    struct value key = value_oid(id);
    return catalog__set_field(cx, TABLESPACE_OID_INDEX, &key, 1, COL_RUSTYDB_TABLESPACE_SPCNAME,
                              value_text(name));
}

enum status
catalog_drop_tablespace(struct sql_context *cx, const struct tablespace_def *tablespace)
{
    struct value key = value_oid(tablespace->id);
    unsigned count;
    uint64_t bytes;
    TRY(measure(cx, tablespace->id, &count, &bytes));
    if (count > 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "tablespace \"%s\" is not empty", tablespace->name);
    }
    TRY(references_check_others(cx, tablespace->id, 0, tablespace->name));
    TRY(catalog__delete_where(cx, TABLESPACE_OID_INDEX, &key, 1));
    TRY(catalog__drop_securable(cx, tablespace->id));
    TRY(catalog__drop_comments(cx, tablespace->id));
    return catalog__finish_change(cx);
}

static enum status
write_tablespace(struct sql_context *cx, struct object_id relation, uint32_t tablespace,
                 bool is_new)
{
    struct value key = value_oid(relation.v);
    uint32_t of_database;
    TRY(catalog_database_tablespace(cx, &of_database));
    if (tablespace == of_database && is_new) {
        return STATUS_OK;
    }
    const uint32_t stored = tablespace == of_database ? 0
                            : tablespace == 0         ? TABLESPACE_DEFAULT_OID
                                                      : tablespace;
    txn_next_command(cx->txn);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELTABLESPACE,
                              value_oid(stored));
}

enum status
catalog__note_tablespace(struct sql_context *cx, struct object_id relation, uint32_t tablespace)
{
    return write_tablespace(cx, relation, tablespace, true);
}

enum status
catalog_set_tablespace(struct sql_context *cx, struct object_id relation, uint32_t tablespace)
{
    txn_grant_reserve(cx->txn);
    TRY(object_set_tablespace(cx->txn, relation, tablespace, cx->diag));
    return write_tablespace(cx, relation, tablespace, false);
}
