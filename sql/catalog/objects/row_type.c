/* row_type.c: composite types. Each is the row type of a table, of a view, or of a
 * relation that CREATE TYPE made for it (ADR 0035).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "storage/store.h"

bool
catalog__has_row_type(uint32_t id, enum relation_kind kind)
{
    return relation_has_row_type((struct object_id){id}) && kind != RELATION_INDEX &&
           kind != RELATION_SEQUENCE;
}

static struct type_description
describe(uint32_t id, const char *name, const struct type_field *fields)
{
    return (struct type_description){
        .oid = id, .array_oid = row_array_oid(id), .name = name, .fields = fields};
}

static const struct type *
know_row_type(struct sql_context *cx, const struct table_def *table)
{
    struct type_field *fields =
        arena_array(cx->arena, struct type_field, table->column_count + 1);
    struct type_description of = describe(table->id.v, table->name, fields);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped && column->type != NULL) {
            fields[of.field_count++] =
                (struct type_field){column->name,         column->type,      column->typmod,
                                    column->attribute_no, column->collation, 0};
        }
    }
    of.dropped_count = table->column_count - of.field_count;
    return catalog__know_type(cx, &of, NULL);
}

const struct type *
catalog_row_type(struct sql_context *cx, const struct table_def *table)
{
    return catalog__has_row_type(table->id.v, table->kind) ? know_row_type(cx, table) : NULL;
}

const struct type *
catalog__system_row_type(struct sql_context *cx, uint32_t oid)
{
    const struct table_def *table =
        cx->catalog == NULL
            ? NULL
            : catalog__builtin_by_id(cx->catalog->catalogs, relation_of_row_oid(oid).v);
    const struct type *type = table != NULL ? know_row_type(cx, table) : NULL;
    return type == NULL || type->oid == oid ? type : type->array_type;
}

enum status
catalog_refuse_system_row(struct sql_context *cx, const struct type *type)
{
    return type_is_system_row(type_named(type))
               ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a column of type %s is not supported", type->sql_name)
               : STATUS_OK;
}

enum status
catalog__row_type_by_oid(struct sql_context *cx, uint32_t oid, const struct type **type_out)
{
    const struct value key = value_oid(relation_of_row_oid(oid).v);
    const struct table_def *table;
    struct catalog_scan scan;
    bool found = false;
    *type_out = NULL;
    TRY(thread_check_stack(cx->diag)); /* loading a relation loads the types of its columns */
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    found = found && catalog__has_row_type(key.u32, catalog__kind_of(scan.values));
    catalog__scan_close(&scan);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog_table_by_id(cx, (struct object_id){key.u32}, &table));
    const struct type *type = catalog_row_type(cx, table);
    *type_out = type == NULL || oid == key.u32 ? type : type->array_type;
    return STATUS_OK;
}

enum status
catalog__each_row_type(struct sql_context *cx, uint32_t index, const struct value *key,
                       enum status (*visit)(void *arg, const struct type *type,
                                            uint32_t schema),
                       void *arg)
{
    static const struct type_field none;
    struct buf made = BUF_EMPTY; /* by CREATE TYPE */

    struct catalog_scan scan;
    bool found = true;
    enum status status = STATUS_OK;
    TRY(index != 0 ? catalog__scan(cx, index, key, 1, &scan)
                   : catalog__scan_all(cx, PG_CLASS_OID, &scan));
    scan.column_count = COL_PG_CLASS_RELKIND + 1;
    while (status == STATUS_OK && found) {
        const struct value *v = scan.values;
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found &&
            catalog__has_row_type(v[COL_PG_CLASS_OID].u32, catalog__kind_of(v))) {
            struct slice name = v[COL_PG_CLASS_RELNAME].bytes;
            struct type_description of = describe(
                v[COL_PG_CLASS_OID].u32, arena_strndup(cx->arena, name.data, name.size), &none);
            status = visit(arg, catalog__passing_type(cx->arena, &of),
                           v[COL_PG_CLASS_RELNAMESPACE].u32);
            if (v[COL_PG_CLASS_RELKIND].b == RELATION_COMPOSITE) {
                buf_u32(&made, of.oid);
            }
        }
    }
    catalog__scan_close(&scan);
    /* A driver that has read these oids may declare parameters by them:
     * catalog_known_type(). */
    for (size_t at = 0; status == STATUS_OK && at < made.size; at += sizeof(uint32_t)) {
        const struct type *type;
        status = catalog__row_type_by_oid(cx, get_u32(made.data + at), &type);
    }
    buf_deinit(&made);
    return status;
}

/* All types inside are locked, too: else two transactions could close a cycle together. */
enum status
catalog__hold_column_type(struct sql_context *cx, uint32_t relation, const struct type *type)
{
    type = type_named(type);
    if (type->oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    if (type->oid == relation) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "composite type %s cannot be made a member of itself", type->sql_name);
    }
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(table_lock(cx->txn, (struct object_id){type->oid}, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT,
                   cx->diag));
    if (type->base != NULL) {
        return catalog__hold_column_type(cx, relation, type->base);
    }
    for (unsigned i = 0; i < type->field_count; i++) {
        TRY(catalog__hold_column_type(cx, relation, type->fields[i].type));
    }
    return STATUS_OK;
}

enum status
catalog_add_composite(struct sql_context *cx, uint32_t schema, const char *name,
                      const struct new_column *fields, unsigned count)
{
    struct object_id id;
    TRY(catalog__type_id(cx, schema, name, &id));
    if (!relation_has_row_type(id)) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "the object ids of composite types are used up");
    }
    const struct class_row row = {id.v, schema, name, RELATION_COMPOSITE, count, NULL};
    TRY(catalog__add_class_row(cx, &row));
    for (unsigned i = 0; i < count; i++) {
        TRY(catalog__add_attribute_row(cx, id.v, i + 1, &fields[i]));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_used_row_type(struct sql_context *cx, const struct table_def *table,
                      const struct type **type_out)
{
    *type_out = NULL;
    if (!catalog__has_row_type(table->id.v, table->kind)) {
        return STATUS_OK;
    }
    const struct sought type = {.ids = {table->id.v, row_array_oid(table->id.v)}};
    struct buf users = BUF_EMPTY;
    const enum status status = mentions_find(cx, type, &users);
    if (status == STATUS_OK && users.size > 0) {
        *type_out = catalog_row_type(cx, table);
    }
    buf_deinit(&users);
    return status;
}

enum status
catalog__check_key_type(struct sql_context *cx, const struct type *type)
{
    const struct table_def *relation;
    type = type_named(type);
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_refuse_system_row(cx, type));
    if (!type_is_of_relation(type)) {
        return type->base == NULL ? STATUS_OK : catalog__check_key_type(cx, type->base);
    }
    const struct object_id id = {type->oid}; /* its lock keeps DROP ATTRIBUTE out */
    TRY(table_lock(cx->txn, id, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, cx->diag));
    TRY(catalog_refuse_changed(cx, id.v, catalog_seen_csn(cx)));
    TRY(catalog_table_by_id(cx, id, &relation));
    if (relation->column_count != type->field_count) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "an index on type %s, which has a dropped attribute, is not supported",
                         type->sql_name);
    }
    for (unsigned i = 0; i < type->field_count; i++) {
        TRY(catalog__check_key_type(cx, type->fields[i].type));
    }
    return STATUS_OK;
}
