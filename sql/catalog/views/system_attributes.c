/* system_attributes.c: see system_attributes.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/system_attributes.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/builtin_proc.h"

#include <assert.h>

/* No table gets this far, and a ctid can still name the rows behind it. */
#define FIRST_ROW_ID (UINT64_C(1) << 39)

enum { TID_OID = 27, XID_OID = 28, CID_OID = 29, OID_OID = 26 };

static const struct {
    const char *name;
    uint32_t type;
} columns[SYSTEM_ATTRIBUTE_COUNT] = {{"ctid", TID_OID}, {"xmin", XID_OID},
                                     {"cmin", CID_OID}, {"xmax", XID_OID},
                                     {"cmax", CID_OID}, {"tableoid", OID_OID}};

static bool
has_system_columns(enum relation_kind kind)
{
    return strchr("rpmStf", (int)kind) != NULL;
}

const char *
system_attribute_name(enum relation_kind kind, int32_t number)
{
    return has_system_columns(kind) && number < 0 && number >= -SYSTEM_ATTRIBUTE_COUNT
               ? columns[-number - 1].name
               : NULL;
}

int32_t
system_attribute_number(enum relation_kind kind, struct slice name)
{
    for (int32_t i = 0; has_system_columns(kind) && i < SYSTEM_ATTRIBUTE_COUNT; i++) {
        if (slice_equal(name, slice_from_text(columns[i].name))) {
            return -i - 1;
        }
    }
    return 0;
}

enum status
system_attribute_refuse(const struct table_def *table, const char *name, const char *verb,
                        struct diag *diag)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped && strcmp(table->columns[i].name, name) == 0) {
            return STATUS_OK; /* a user's column hides it */
        }
    }
    return system_attribute_number(table->kind, slice_from_text(name)) == 0
               ? STATUS_OK
               : diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "cannot %s system column \"%s\"", verb, name);
}

bool
relation_is_pg_attribute(const struct table_def *table)
{
    return table->id.v == PG_ATTRIBUTE_OID;
}

bool
system_attribute_is_row(const struct table_def *table, struct row_id row)
{
    return relation_is_pg_attribute(table) && row.v >= FIRST_ROW_ID;
}

bool
system_attributes_have_copy(const struct sql_context *cx)
{
    return temporary__find(cx, (struct object_id){PG_CLASS_OID}) != NULL;
}

static struct slice
encode_model(const struct sql_context *cx, int32_t number, struct arena *arena)
{
    const uint32_t oid = columns[-number - 1].type;
    const struct type *type = oid == CID_OID ? signature_type_by_oid(oid) : type_by_oid(oid);
    struct catalog_row row;
    struct buf tuple = BUF_EMPTY;
    catalog__row_init(cx->catalog->catalogs, &row, PG_ATTRIBUTE_OID);
    catalog__fill_type(row.values, &(struct new_column){.type = type, .typmod = -1});
    row.values[COL_PG_ATTRIBUTE_ATTNAME] = value_text(columns[-number - 1].name);
    row.values[COL_PG_ATTRIBUTE_ATTNUM] = value_i16(number);
    row.values[COL_PG_ATTRIBUTE_ATTCACHEOFF] = value_i32(-1);
    row.values[COL_PG_ATTRIBUTE_ATTNOTNULL] = value_bool(true);
    row.values[COL_PG_ATTRIBUTE_ATTISLOCAL] = value_bool(true);
    catalog__encode_values(row.table, row.values, DATABASE_ALL, &tuple);
    const struct slice model = arena_copy(arena, buf_slice(&tuple));
    buf_deinit(&tuple);
    return model;
}

void
system_attributes_init(struct system_attributes *attributes, const struct sql_context *cx,
                       struct arena *arena)
{
    attributes->pg_class = catalog__builtin_by_id(cx->catalog->catalogs, PG_CLASS_OID);
    for (int32_t i = 0; i < SYSTEM_ATTRIBUTE_COUNT; i++) {
        attributes->models[i] = encode_model(cx, i - SYSTEM_ATTRIBUTE_COUNT, arena);
    }
}

unsigned
system_attributes_make(const struct system_attributes *attributes,
                       const struct row_view *relation, struct arena *arena,
                       struct row_view *rows_out)
{
    static_assert(COL_PG_ATTRIBUTE_ATTRELID == 0, "it lies right behind the bitmap of NULLs");
    struct column_value class[COL_PG_CLASS_RELKIND + 1];
    tuple_decode(relation->tuple, attributes->pg_class->storage.kinds, ARRAY_SIZE(class),
                 class);
    if (!has_system_columns(class[COL_PG_CLASS_RELKIND].bytes.data[0])) {
        return 0;
    }
    const uint32_t id = get_u32(class[COL_PG_CLASS_OID].bytes.data);
    for (unsigned i = 0; i < SYSTEM_ATTRIBUTE_COUNT; i++) {
        const struct slice model = attributes->models[i];
        uint8_t *tuple = memcpy(arena_alloc(arena, model.size), model.data, model.size);
        put_u32(tuple + TUPLE_HEADER_BYTES + (tuple_column_count(model) + 7) / 8, id);
        rows_out[i] =
            (struct row_view){.row = {FIRST_ROW_ID + (uint64_t)id * SYSTEM_ATTRIBUTE_COUNT + i},
                              .tuple = slice_make(tuple, model.size),
                              .writer = relation->writer};
    }
    return SYSTEM_ATTRIBUTE_COUNT;
}
