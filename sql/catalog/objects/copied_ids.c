/* copied_ids.c: see copied_ids.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/copied_ids.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"
#include "sql/types/record.h"

#include <stdlib.h>

/* ---- ids ---- */

static size_t
id_count(const struct copied_ids *ids)
{
    return ids->old.size / sizeof(uint32_t);
}

/* How many of the old ids are not above `id`. */
static size_t
rank_of(const struct copied_ids *ids, uint32_t id)
{
    size_t low = 0;
    for (size_t high = id_count(ids); low < high;) {
        size_t middle = low + (high - low) / 2;
        if (catalog__id_at(&ids->old, middle).v <= id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void
copied_ids_note(struct copied_ids *ids, uint32_t id)
{
    if (id >= CATALOG_OBJECT_ID_END) {
        buf_append(&ids->old, &id, sizeof(id));
    }
}

enum status
copied_ids_draw(struct sql_context *cx, struct copied_ids *ids)
{
    if (id_count(ids) > 0) {
        qsort(ids->old.data, id_count(ids), sizeof(uint32_t), catalog__compare_ids);
    }
    ids->fresh = arena_array(cx->arena, uint32_t, id_count(ids) + 1);
    for (size_t i = 0; i < id_count(ids); i++) {
        struct object_id id;
        TRY(object_id_next(cx->txn, &id, cx->diag));
        ids->fresh[i] = id.v;
    }
    return STATUS_OK;
}

uint32_t
copied_id(const struct copied_ids *ids, uint32_t id)
{
    uint32_t plain = id & ~ROW_ARRAY_OID_BIT;
    size_t rank = rank_of(ids, plain);
    return rank > 0 && catalog__id_at(&ids->old, rank - 1).v == plain
               ? ids->fresh[rank - 1] | (id & ROW_ARRAY_OID_BIT)
               : id;
}

uint32_t
copied_id_limit(const struct copied_ids *ids, uint32_t limit)
{
    size_t rank = rank_of(ids, limit);
    return rank > 0 ? ids->fresh[rank - 1] : limit;
}

/* ---- types ---- */

/* Does `is_meant` hold for the type or one inside it? A domain has the functions, the elements
 * and the fields of its base type. */
static bool
has_part(const struct type *type, bool (*is_meant)(const struct type *))
{
    bool has = is_meant(type) ||
               (type->element_type != NULL && has_part(type->element_type, is_meant));
    for (unsigned i = 0; !has && i < type->field_count; i++) {
        has = has_part(type->fields[i].type, is_meant);
    }
    return has;
}

/* Roles belong to no database. */
static bool
is_object_name(const struct type *type)
{
    return type->ops->names != NAMES_NONE && type->ops->names != NAMES_ROLE;
}

/* A value of a composite type has the oid of each field's type. */
static bool
has_own_id(const struct type *type)
{
    bool has = is_object_name(type);
    for (unsigned i = 0; i < type->field_count; i++) {
        has |= type->fields[i].type->oid >= CATALOG_OBJECT_ID_END;
    }
    return has;
}

/* New ids could turn its bounds around, where one of them names nothing. */
static bool
is_range_of_names(const struct type *type)
{
    return type->category == 'R' && copied_type_names_objects(type);
}

bool
copied_type_names_objects(const struct type *type)
{
    return has_part(type, is_object_name);
}

bool
copied_type_holds_ids(const struct type *type)
{
    return has_part(type, has_own_id);
}

enum status
copied_type_check(struct sql_context *cx, const struct type *type)
{
    if (!has_part(type, is_range_of_names)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a template with values of type %s is not supported", type->sql_name);
    diag_detail(cx->diag, "The copy has other OIDs, which may be in another order.");
    diag_hint(cx->diag, "Copy the database with pg_dump.");
    return STATUS_UNSUPPORTED;
}

/* ---- values ---- */

struct renumbering {
    const struct copied_ids *ids;
    struct arena *arena;
    struct diag *diag;
    bool keeps_field_types;
};

static enum status renumber(const struct renumbering *r, const struct type *type,
                            struct value *value_io);

static enum status
renumber_array(const struct renumbering *r, const struct type *type, struct slice *bytes_io)
{
    struct array array = array_open(type, *bytes_io);
    struct array_builder builder;
    enum status status = STATUS_OK;
    array_begin(&builder, array.element);
    for (struct value one; status == STATUS_OK && array_next(&array, &one);) {
        status = renumber(r, array.element, &one);
        array_add(&builder, &one);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    *bytes_io = array_finish_shaped(&builder, &array.shape, r->arena);
    return STATUS_OK;
}

/* The types of the copy cannot be loaded while its definitions are written. So the row is made
 * with the template's type, whose fields are declared to have the new oids. */
static enum status
renumber_row(const struct renumbering *r, const struct type *type, struct slice *bytes_io)
{
    struct type renumbered = *type;
    struct type_field *fields = arena_array(r->arena, struct type_field, type->field_count);
    for (unsigned i = 0; i < type->field_count; i++) {
        fields[i] = type->fields[i];
        fields[i].declared_oid = copied_id(r->ids, fields[i].type->oid);
    }
    renumbered.fields = fields;
    struct record record = record_open(type, *bytes_io);
    struct record_builder builder;
    enum status status = STATUS_OK;
    record_begin(&builder, r->keeps_field_types ? type : &renumbered);
    for (struct record_field one; status == STATUS_OK && record_next(&record, &one);) {
        status = renumber(r, one.type, &one.value);
        record_add(&builder, &one);
    }
    return record_finish(&builder, status, r->arena, bytes_io, r->diag);
}

static enum status
renumber(const struct renumbering *r, const struct type *type, struct value *value_io)
{
    if (value_io->is_null || !copied_type_holds_ids(type)) {
        return STATUS_OK;
    }
    if (is_object_name(type)) {
        value_io->u32 = copied_id(r->ids, value_io->u32);
        return STATUS_OK;
    }
    return (type_is_array(type) ? renumber_array : renumber_row)(r, type, &value_io->bytes);
}

enum status
copied_value_renumber(struct sql_context *cx, const struct copied_ids *ids,
                      const struct type *type, struct arena *arena, struct value *value_io)
{
    TRY(value_io->is_null ? STATUS_OK : copied_type_check(cx, type));
    return renumber(&(struct renumbering){ids, arena, cx->diag, false}, type, value_io);
}

enum status
copied_value_rename(struct sql_context *cx, const struct copied_ids *ids,
                    const struct type *type, struct arena *arena, struct value *value_io)
{
    TRY(value_io->is_null ? STATUS_OK : copied_type_check(cx, type));
    return renumber(&(struct renumbering){ids, arena, cx->diag, true}, type, value_io);
}

enum status
copied_bytes_renumber(struct sql_context *cx, const struct copied_ids *ids,
                      const struct type *type, struct arena *arena, struct slice *bytes_io)
{
    struct column_value column = {.bytes = *bytes_io};
    struct value value = {0};
    uint8_t *scratch = arena_alloc(arena, sizeof(value.wide));
    value_from_column(type, &column, &value);
    TRY(copied_value_renumber(cx, ids, type, arena, &value));
    value_to_column(type, &value, scratch, &column);
    *bytes_io = column.bytes;
    return STATUS_OK;
}

/* ---- numbers of the type oid ---- */

bool
copied_type_holds_oids(const struct type *type)
{
    type = type_without_domain(type);
    bool holds =
        type == TYPE_OID || (type_is_array(type) && copied_type_holds_oids(type->element_type));
    for (unsigned i = 0; !holds && i < type->field_count; i++) {
        holds = copied_type_holds_oids(type->fields[i].type);
    }
    return holds;
}

/* A large object that was restored from a dump may have the number of another object. It keeps
 * its number in the copy, and is what such a value most likely means. */
static enum status
check_oid(struct sql_context *cx, const struct copied_ids *ids, uint32_t oid)
{
    const struct value key = value_oid(oid);
    struct catalog_scan scan;
    bool is_large = false;
    if (copied_id(ids, oid) == oid) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, LARGE_OBJECT_INDEX, &key, 1, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &is_large);
    catalog__scan_close(&scan);
    if (status != STATUS_OK || is_large) {
        return status;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a template that stores the OID %u of one of its objects is not supported", oid);
    diag_hint(cx->diag,
              "The object would have another OID in the copy. Store its name, or copy "
              "the database with pg_dump.");
    return STATUS_UNSUPPORTED;
}

enum status
copied_value_check_oids(struct sql_context *cx, const struct copied_ids *ids,
                        const struct type *type, const struct value *value)
{
    type = type_without_domain(type);
    if (value->is_null || !copied_type_holds_oids(type)) {
        return STATUS_OK;
    }
    if (type == TYPE_OID) {
        return check_oid(cx, ids, value->u32);
    }
    if (type_is_array(type)) {
        struct array array = array_open(type, value->bytes);
        for (struct value one; array_next(&array, &one);) {
            TRY(copied_value_check_oids(cx, ids, array.element, &one));
        }
        return STATUS_OK;
    }
    struct record record = record_open(type, value->bytes);
    for (struct record_field field; record_next(&record, &field);) {
        TRY(copied_value_check_oids(cx, ids, field.type, &field.value));
    }
    return STATUS_OK;
}
