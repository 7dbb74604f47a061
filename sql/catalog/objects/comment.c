/* comment.c: what COMMENT ON says of objects: rows of rustydb_comment. pg_description
 * shows them beside the texts that every cluster has, and in the place of these.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/descriptions.h"
#include "sql/types/byte_text.h"

#define PUBLIC_COMMENT "standard public schema"

/* A large object may have the OID of any other object, also of one in another database. So its
 * row has the database in place of the object, and the OID in place of the attribute. */
static void
key_of(const struct sql_context *cx, const struct comment_place *place, struct value *keys)
{
    const bool is_large = place->class_id == COMMENT_ON_LARGE_OBJECT;
    keys[0] = value_oid(is_large ? cx->database_id : place->object);
    keys[1] = value_oid(place->class_id);
    keys[2] = value_i32((int32_t)(is_large ? place->object : place->attribute_no));
}

/* Does every cluster have a text for the object? An empty comment then hides that. */
static bool
has_first_text(const struct comment_place *place)
{
    unsigned count;
    const struct object_description *all = object_descriptions(&count);
    bool has = false;
    for (unsigned i = 0; i < count; i++) {
        has |= all[i].object == place->object && all[i].class_id == place->class_id;
    }
    return has;
}

enum status
catalog_set_comment(struct sql_context *cx, const struct comment_place *place, const char *text)
{
    struct value keys[3];
    key_of(cx, place, keys);
    bool is_stored = text != NULL && text[0] != '\0';
    if (!is_stored && has_first_text(place)) {
        TRY(catalog__has_databases(cx,
                                   &is_stored)); /* release 0.6.0 would show the empty text */
        text = "";
    }
    if (is_stored && comment_is_shared(place->class_id)) {
        TRY(byte_text_share(cx->encoding, &text, cx->arena, cx->diag));
    }
    if (cx->ddl_log != NULL) {
        cx->ddl_log->commented = (struct object_address){place->class_id, place->object,
                                                         (int32_t)place->attribute_no};
    }
    TRY(references_hold_commented(cx, place->class_id, place->object));
    TRY(catalog__delete_where(cx, COMMENT_INDEX, keys, 3));
    if (is_stored) {
        struct catalog_row row;
        catalog__row_init(cx->catalog->catalogs, &row, RUSTYDB_COMMENT_OID);
        memcpy(row.values, keys, sizeof(keys));
        row.values[COL_RUSTYDB_COMMENT_DESCRIPTION] = value_text(text);
        txn_next_command(cx->txn);
        TRY(catalog__insert(cx, RUSTYDB_COMMENT_OID, row.values));
    }
    return catalog__finish_change(cx);
}

enum status
catalog__drop_comments(struct sql_context *cx, uint32_t object)
{
    struct value key = value_oid(object);
    TRY(catalog__delete_where(cx, COMMENT_INDEX, &key, 1));
    return references_check_uncommented(cx, object);
}

enum status
catalog__drop_class_comment(struct sql_context *cx, uint32_t class_id, uint32_t object)
{
    const struct value keys[] = {value_oid(object), value_oid(class_id)};
    return catalog__delete_where(cx, COMMENT_INDEX, keys, ARRAY_SIZE(keys));
}

enum status
catalog__drop_large_comment(struct sql_context *cx, uint32_t object)
{
    struct value keys[3];
    key_of(cx, &(struct comment_place){object, COMMENT_ON_LARGE_OBJECT, 0}, keys);
    return catalog__delete_where(cx, COMMENT_INDEX, keys, 3);
}

static void
fill_public_comment(struct value *row_out)
{
    row_out[COL_RUSTYDB_COMMENT_OBJOID] = value_oid(SCHEMA_PUBLIC);
    row_out[COL_RUSTYDB_COMMENT_CLASSOID] = value_oid(COMMENT_ON_SCHEMA);
    row_out[COL_RUSTYDB_COMMENT_OBJSUBID] = value_i32(0);
    row_out[COL_RUSTYDB_COMMENT_DESCRIPTION] = value_text(PUBLIC_COMMENT);
}

enum status
catalog__add_public_comment(struct sql_context *cx)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, RUSTYDB_COMMENT_OID);
    fill_public_comment(row.values);
    return catalog__insert_unheld(cx, row.table, row.values);
}

enum status
catalog__implies_public_comment(struct sql_context *cx, bool *implies_out)
{
    const struct value keys[] = {value_oid(SCHEMA_PUBLIC), value_oid(COMMENT_ON_SCHEMA)};
    struct value *schema = NULL, *comment = NULL;
    bool is_finalized;
    TRY(catalog__has_databases(cx, &is_finalized));
    if (!is_finalized) {
        TRY(catalog__read_row(cx, NAMESPACE_OID_INDEX, keys, 1, &schema));
        TRY(catalog__read_row(cx, COMMENT_INDEX, keys, 2, &comment));
    }
    *implies_out = schema != NULL && comment == NULL;
    return STATUS_OK;
}

static struct slice
text_of_row(struct sql_context *cx, const struct value *row)
{
    const struct slice text = row[COL_RUSTYDB_COMMENT_DESCRIPTION].bytes;
    return comment_is_shared(row[COL_RUSTYDB_COMMENT_CLASSOID].u32)
               ? byte_text_from_shared(cx->encoding, text, cx->arena)
               : text;
}

enum status
catalog_comment(struct sql_context *cx, const struct comment_place *place, struct buf *out,
                bool *found_out)
{
    struct value keys[3];
    struct catalog_scan scan;
    key_of(cx, place, keys);
    TRY(catalog__scan(cx, COMMENT_INDEX, keys, place->class_id == 0 ? 1 : 3, &scan));
    enum status status = catalog__scan_next(cx, &scan, found_out);
    if (status == STATUS_OK && *found_out) {
        const struct slice text = text_of_row(cx, scan.values);
        buf_append(out, text.data, text.size);
    }
    catalog__scan_close(&scan);
    if (status == STATUS_OK && !*found_out && place->object == SCHEMA_PUBLIC &&
        place->class_id == COMMENT_ON_SCHEMA) {
        TRY(catalog__implies_public_comment(cx, found_out));
        buf_append_text(out, *found_out ? PUBLIC_COMMENT : "");
    }
    const struct comment_place large = {place->object, COMMENT_ON_LARGE_OBJECT, 0};
    return status == STATUS_OK && !*found_out && place->class_id == 0
               ? catalog_comment(cx, &large, out, found_out)
               : status;
}

/* With one key, only the rows of other objects than large ones are meant. */
static enum status
add_rows(struct sql_context *cx, bool of_shared, const struct value *keys, unsigned key_count,
         struct view_rows *rows)
{
    struct catalog_scan scan;
    TRY(key_count > 0 ? catalog__scan(cx, COMMENT_INDEX, keys, key_count, &scan)
                      : catalog__scan_all(cx, RUSTYDB_COMMENT_OID, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status != STATUS_OK || !found) {
            break;
        }
        const uint32_t class_id = scan.values[COL_RUSTYDB_COMMENT_CLASSOID].u32;
        const bool is_large = class_id == COMMENT_ON_LARGE_OBJECT;
        if (comment_is_shared(class_id) == of_shared && !(is_large && key_count == 1) &&
            scan.values[COL_RUSTYDB_COMMENT_DESCRIPTION].bytes.size > 0) {
            struct value *v = view_rows_add(rows);
            memcpy(v, scan.values, 3 * sizeof(*v));
            if (is_large) {
                v[0] = value_oid((uint32_t)v[2].i32);
                v[2] = value_i32(0);
            }
            v[rows->column_count - 1] =
                (struct value){.bytes = arena_copy(cx->arena, text_of_row(cx, scan.values))};
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__add_comment_rows(struct sql_context *cx, bool of_shared, const struct value *object,
                          struct view_rows *rows)
{
    bool is_implied = false;
    TRY(!of_shared && (object == NULL || object->u32 == SCHEMA_PUBLIC)
            ? catalog__implies_public_comment(cx, &is_implied)
            : STATUS_OK);
    if (is_implied) {
        fill_public_comment(view_rows_add(rows));
    }
    if (object == NULL) {
        return add_rows(cx, of_shared, NULL, 0, rows);
    }
    struct value large[3];
    key_of(cx, &(struct comment_place){object->u32, COMMENT_ON_LARGE_OBJECT, 0}, large);
    TRY(add_rows(cx, of_shared, object, 1, rows));
    return add_rows(cx, of_shared, large, 3, rows);
}
