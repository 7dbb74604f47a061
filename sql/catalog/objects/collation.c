/* collation.c: see collation.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/collation.h"
#include "base/release.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/views.h"
#include "sql/types/encoding.h"
#include "sql/types/postgres_names.h"

#include <stdlib.h>

/* ---- finding ---- */

static const char *
text_of(struct sql_context *cx, const struct value *value)
{
    return arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static struct collation *
collation_of_row(struct sql_context *cx, const struct value *v)
{
    struct collation *one = arena_new(cx->arena, struct collation);
    *one = (struct collation){.oid = v[COL_RUSTYDB_COLLATION_OID].u32,
                              .schema = v[COL_RUSTYDB_COLLATION_COLLNAMESPACE].u32,
                              .encoding = v[COL_RUSTYDB_COLLATION_COLLENCODING].i32,
                              .name = text_of(cx, &v[COL_RUSTYDB_COLLATION_COLLNAME]),
                              .collate = text_of(cx, &v[COL_RUSTYDB_COLLATION_COLLCOLLATE]),
                              .ctype = text_of(cx, &v[COL_RUSTYDB_COLLATION_COLLCTYPE])};
    return one;
}

static enum status
read_one(struct sql_context *cx, uint32_t index, const struct value *keys, unsigned key_count,
         const struct collation **collation_out)
{
    struct value *row = NULL;
    bool has_table;
    TRY(catalog__has_table(cx, RUSTYDB_COLLATION_OID, &has_table));
    TRY(has_table ? catalog__read_row(cx, index, keys, key_count, &row) : STATUS_OK);
    *collation_out = row != NULL ? collation_of_row(cx, row) : NULL;
    return STATUS_OK;
}

enum status
catalog_collation_by_oid(struct sql_context *cx, uint32_t oid,
                         const struct collation **collation_out)
{
    const struct value key = value_oid(oid);
    *collation_out = collation_builtin(oid);
    return collation_is_of_user(oid) ? read_one(cx, COLLATION_OID_INDEX, &key, 1, collation_out)
                                     : STATUS_OK;
}

enum status
catalog_collation_in(struct sql_context *cx, uint32_t schema, const char *name,
                     const struct collation **collation_out)
{
    const struct value keys[] = {value_text(name), value_oid(schema)};
    *collation_out = schema == SCHEMA_PG_CATALOG ? collation_builtin_named(cx, name) : NULL;
    return schema == SCHEMA_PG_CATALOG || schema_is_temporary(schema)
               ? STATUS_OK
               : read_one(cx, COLLATION_NAME_INDEX, keys, ARRAY_SIZE(keys), collation_out);
}

static enum status
find_along_path(struct sql_context *cx, const char *name,
                const struct collation **collation_out)
{
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0) {
        TRY(catalog_collation_in(cx, walk.schema, name, collation_out));
        if (*collation_out != NULL) {
            return STATUS_OK;
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

enum status
catalog_find_collation(struct sql_context *cx, const char *schema, const char *name,
                       const struct collation **collation_out)
{
    uint32_t id;
    *collation_out = NULL;
    if (schema == NULL) {
        return find_along_path(cx, name, collation_out);
    }
    if (strcmp(schema, "$") == 0) { /* STORED_TYPE_FORMAT */
        return catalog_collation_by_oid(cx, (uint32_t)strtoul(name, NULL, 10), collation_out);
    }
    TRY(catalog_schema_id(cx, schema, &id));
    if (id == 0) {
        return STATUS_OK;
    }
    TRY(id == SCHEMA_PG_CATALOG || cx->acting.is_copying
            ? STATUS_OK
            : access_require(cx, ACL_SCHEMA, id, RIGHT_USAGE));
    return catalog_collation_in(cx, id, name, collation_out);
}

enum status
catalog_get_collation(struct sql_context *cx, const char *schema, const char *name,
                      const struct collation **collation_out)
{
    uint32_t id;
    TRY(catalog_find_collation(cx, schema, name, collation_out));
    if (*collation_out != NULL) {
        return STATUS_OK;
    }
    if (postgres_has(POSTGRES_COLLATION, schema, name)) {
        return postgres_refuse("collation", name, cx->diag);
    }
    TRY(schema != NULL ? securable_find(cx, ACL_SCHEMA, schema, &id) : STATUS_OK);
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                     "collation \"%s%s%s\" for encoding \"%s\" does not exist",
                     schema != NULL ? schema : "", schema != NULL ? "." : "", name,
                     encoding_of_database(cx->encoding)->name);
}

enum status
catalog_user_collations(struct sql_context *cx, const struct collation **list_out)
{
    struct catalog_scan scan;
    bool found;
    *list_out = NULL;
    enum status status = catalog__has_table(cx, RUSTYDB_COLLATION_OID, &found);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog__scan(cx, COLLATION_OID_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        struct collation *one = collation_of_row(cx, scan.values);
        *list_out = one;
        list_out = &one->next;
    }
    catalog__scan_close(&scan);
    return status;
}

/* ---- names ---- */

enum status
catalog_collation_is_visible(struct sql_context *cx, const struct collation *collation,
                             bool *is_out)
{
    const struct collation *found;
    TRY(catalog_find_collation(cx, NULL, collation->name, &found));
    *is_out = found != NULL && found->oid == collation->oid;
    return STATUS_OK;
}

enum status
catalog_show_collation(struct sql_context *cx, const struct collation *collation,
                       struct buf *out)
{
    bool is_visible;
    TRY(catalog_collation_is_visible(cx, collation, &is_visible));
    if (!is_visible) {
        const char *schema;
        TRY(catalog__schema_name(cx, collation->schema, cx->arena, &schema));
        catalog_show_identifier(cx, schema, out);
        buf_append_text(out, ".");
    }
    catalog_show_identifier(cx, collation->name, out);
    return STATUS_OK;
}

enum status
catalog_show_collate_clause(struct sql_context *cx, uint32_t oid, struct buf *out)
{
    const struct collation *collation;
    TRY(catalog_collation_by_oid(cx, oid, &collation));
    if (collation == NULL) {
        return STATUS_OK;
    }
    buf_append_text(out, " COLLATE ");
    return catalog_show_collation(cx, collation, out);
}

enum status
catalog_store_collation_name(struct sql_context *cx, const struct collation *collation,
                             struct buf *out)
{
    if (!collation_is_of_user(collation->oid)) {
        buf_printf(out, "pg_catalog.\"%s\"", collation->name);
        return STATUS_OK;
    }
    buf_printf(out, STORED_TYPE_FORMAT, collation->oid);
    return references_hold_securable(cx, (struct object_ref){ACL_COLLATION, collation->oid, 0});
}

/* ---- writing ---- */

enum status
catalog_require_collations(struct sql_context *cx)
{
    return catalog__require_table(cx, RUSTYDB_COLLATION_OID, RELEASE_NUMBER(0, 6, 1),
                                  "CREATE COLLATION");
}

enum status
catalog_add_collation(struct sql_context *cx, const struct collation *collation)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    const struct value row[] = {
        [COL_RUSTYDB_COLLATION_OID] = value_oid(id.v),
        [COL_RUSTYDB_COLLATION_COLLNAME] = value_text(collation->name),
        [COL_RUSTYDB_COLLATION_COLLNAMESPACE] = value_oid(collation->schema),
        [COL_RUSTYDB_COLLATION_COLLENCODING] = value_i32(collation->encoding),
        [COL_RUSTYDB_COLLATION_COLLCOLLATE] = value_text(collation->collate),
        [COL_RUSTYDB_COLLATION_COLLCTYPE] = value_text(collation->ctype),
    };
    TRY(catalog__insert(cx, RUSTYDB_COLLATION_OID, row));
    TRY(catalog__finish_change(cx));
    return securable_store(
        cx, &(struct securable){.ref = {ACL_COLLATION, id.v, 0}, .owner = sql_role(cx)});
}

/* catalog_edit_fn */
static void
edit_place(struct value *values, const void *arg)
{
    const struct collation *moved = arg;
    values[COL_RUSTYDB_COLLATION_COLLNAME] = value_text(moved->name);
    values[COL_RUSTYDB_COLLATION_COLLNAMESPACE] = value_oid(moved->schema);
}

enum status
catalog_move_collation(struct sql_context *cx, uint32_t oid, uint32_t schema, const char *name)
{
    const struct value key = value_oid(oid);
    TRY(catalog__edit_row(cx, COLLATION_OID_INDEX, &key, 1, edit_place,
                          &(struct collation){.schema = schema, .name = name}));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_collation(struct sql_context *cx, uint32_t oid)
{
    const struct value key = value_oid(oid);
    const struct collation *collation;
    TRY(catalog_collation_by_oid(cx, oid, &collation));
    TRY(collation != NULL ? references_check_others(cx, oid, 0, collation->name) : STATUS_OK);
    TRY(catalog__drop_securable(cx, oid));
    TRY(catalog__drop_comments(cx, oid));
    TRY(catalog__delete_where(cx, COLLATION_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

/* ---- pg_collation ---- */

static void
add_row(struct view_rows *rows, const struct collation *collation, uint32_t owner)
{
    struct value *v = view_rows_add(rows);
    v[COL_PG_COLLATION_OID] = value_oid(collation->oid);
    v[COL_PG_COLLATION_COLLNAME] = value_text(collation->name);
    v[COL_PG_COLLATION_COLLNAMESPACE] = value_oid(collation->schema);
    v[COL_PG_COLLATION_COLLOWNER] = value_oid(owner);
    v[COL_PG_COLLATION_COLLPROVIDER] = value_char(collation->collate == NULL ? 'd' : 'c');
    v[COL_PG_COLLATION_COLLISDETERMINISTIC] = value_bool(true);
    v[COL_PG_COLLATION_COLLENCODING] = value_i32(collation->encoding);
    v[COL_PG_COLLATION_COLLCOLLATE] = value_text(collation->collate);
    v[COL_PG_COLLATION_COLLCTYPE] = value_text(collation->ctype);
}

enum status
view_collations(const struct table_def *table, struct sql_context *cx,
                struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    const struct collation *one;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct collation *builtins = collation_builtins(&count);
    for (unsigned i = 0; i < count; i++) {
        add_row(&rows, &builtins[i], BOOTSTRAP_ROLE);
    }
    TRY(catalog_user_collations(cx, &one));
    for (; one != NULL; one = one->next) {
        struct securable object;
        TRY(securable_load(cx, (struct object_ref){ACL_COLLATION, one->oid, 0}, &object));
        add_row(&rows, one, object.owner);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
