/* type.c: enums, domains, ranges and extensions' types: rows of rustydb_type and pg_enum.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/extensions/extension.h"

#include <stdlib.h>

#define ORDER_SCALE 4294967296.0 /* a sort order is a short binary fraction: exact */
#define RUN_BITS 4               /* see order_between() */
#define RUN_PARTS 64
#define LABEL_SIZE_MAX 63U

/* ---- rows ---- */

static int
compare_labels(const void *a, const void *b)
{
    const struct enum_label *x = a, *y = b;
    return (x->value > y->value) - (x->value < y->value);
}

static int64_t
value_of_order(float order)
{
    return (int64_t)((double)order * ORDER_SCALE);
}

static enum status
load_labels(struct sql_context *cx, uint32_t type, struct enum_labels *out)
{
    struct value key = value_oid(type);
    struct catalog_scan scan;
    unsigned capacity = 0;
    struct enum_label *items = NULL;
    *out = (struct enum_labels){0};
    TRY(catalog__scan(cx, ENUM_TYPE_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status != STATUS_OK || !found) {
            continue;
        }
        if (out->count == capacity) {
            capacity = MAX(8U, 2 * capacity);
            struct enum_label *grown = arena_array(cx->arena, struct enum_label, capacity);
            if (out->count > 0) {
                memcpy(grown, items, out->count * sizeof(*items));
            }
            items = grown;
        }
        struct slice label = scan.values[COL_PG_ENUM_ENUMLABEL].bytes;
        items[out->count++] =
            (struct enum_label){value_of_order(scan.values[COL_PG_ENUM_ENUMSORTORDER].f32),
                                arena_strndup(cx->arena, label.data, label.size)};
    }
    catalog__scan_close(&scan);
    TRY(status);
    if (out->count > 1) {
        qsort(items, out->count, sizeof(*items), compare_labels);
    }
    out->items = items;
    return STATUS_OK;
}

/* A row of rustydb_type. `of.oid` 0: there is none. */
struct type_row {
    struct type_description of;
    uint32_t base, subtype, multirange;
    struct range_options options;
    const char *code; /* of an extension's type, in place of a default: its model's name */
};

static enum status
read_row(struct sql_context *cx, uint32_t index, const struct value *keys, unsigned key_count,
         struct type_row *out)
{
    struct catalog_scan scan;
    const struct value *v = scan.values;
    bool found = false;
    *out = (struct type_row){0};
    TRY(catalog__scan(cx, index, keys, key_count, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        struct slice name = v[COL_RUSTYDB_TYPE_TYPNAME].bytes;
        out->of.oid = v[COL_RUSTYDB_TYPE_OID].u32;
        out->of.array_oid = v[COL_RUSTYDB_TYPE_TYPARRAY].u32;
        out->of.name = arena_strndup(cx->arena, name.data, name.size);
        out->of.base_typmod = v[COL_RUSTYDB_TYPE_TYPTYPMOD].i32;
        out->base = v[COL_RUSTYDB_TYPE_TYPBASETYPE].u32;
        out->subtype =
            v[COL_RUSTYDB_TYPE_TYPSUBTYPE].is_null ? 0 : v[COL_RUSTYDB_TYPE_TYPSUBTYPE].u32;
        out->multirange = v[COL_RUSTYDB_TYPE_TYPMULTIRANGE].is_null
                              ? 0
                              : v[COL_RUSTYDB_TYPE_TYPMULTIRANGE].u32;
        if (out->base == 0 && !v[COL_RUSTYDB_TYPE_TYPDEFAULTBIN].is_null) {
            struct slice code = v[COL_RUSTYDB_TYPE_TYPDEFAULTBIN].bytes;
            out->code = arena_strndup(cx->arena, code.data, code.size);
        }
        if (!v[COL_RUSTYDB_TYPE_RNGCOLLATION].is_null) {
            out->options = (struct range_options){v[COL_RUSTYDB_TYPE_RNGCOLLATION].u32,
                                                  v[COL_RUSTYDB_TYPE_RNGSUBDIFF].u32};
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_range_options(struct sql_context *cx, uint32_t type, struct range_options *options_out)
{
    const struct value key = value_oid(type);
    struct type_row row;
    TRY(read_row(cx, TYPE_OID_INDEX, &key, 1, &row));
    *options_out = row.options;
    return STATUS_OK;
}

/* The first row that the key finds; *type_out NULL: none. */
static enum status
load_type(struct sql_context *cx, uint32_t index, const struct value *keys, unsigned key_count,
          const struct type **type_out)
{
    struct type_row row, multirange;
    struct enum_labels labels;
    const struct type *inner;
    *type_out = NULL;
    TRY(read_row(cx, index, keys, key_count, &row));
    if (row.of.oid == 0) {
        return STATUS_OK;
    }
    if (row.code != NULL) {
        row.of.model = extension_model(row.code);
        *type_out = row.of.model == NULL ? NULL : catalog__know_type(cx, &row.of, NULL);
        return STATUS_OK;
    }
    if (row.base == 0 && row.subtype == 0) {
        TRY(load_labels(cx, row.of.oid, &labels));
        *type_out = catalog__know_type(cx, &row.of, &labels);
        return STATUS_OK;
    }
    TRY(thread_check_stack(cx->diag)); /* a domain may be made of a domain */
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_type_by_oid(cx, row.base != 0 ? row.base : row.subtype, &inner));
    if (inner == NULL) {
        return STATUS_OK; /* DROP .. CASCADE is about to take this type, too */
    }
    if (row.base != 0) {
        row.of.base = inner;
        row.of.collation = row.options.collation;
    } else if (row.multirange != 0) {
        const struct value key = value_oid(row.multirange);
        TRY(read_row(cx, TYPE_OID_INDEX, &key, 1, &multirange));
        row.of.subtype = inner;
        row.of.multirange = &multirange.of;
    } else {
        *type_out = inner->multirange;
        return STATUS_OK;
    }
    *type_out = catalog__know_type(cx, &row.of, NULL);
    return STATUS_OK;
}

enum status
catalog_type_by_oid(struct sql_context *cx, uint32_t oid, const struct type **type_out)
{
    *type_out = type_by_oid(oid);
    if (*type_out != NULL || oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    struct value key = value_oid(oid);
    TRY(load_type(cx, TYPE_OID_INDEX, &key, 1, type_out));
    if (*type_out == NULL) {
        TRY(load_type(cx, TYPE_ARRAY_INDEX, &key, 1, type_out));
        *type_out = *type_out == NULL ? NULL : (*type_out)->array_type;
    }
    return *type_out != NULL ? STATUS_OK : catalog__row_type_by_oid(cx, oid, type_out);
}

static enum status
load_named(struct sql_context *cx, const char *name, uint32_t schema,
           const struct type **type_out)
{
    const struct value keys[2] = {value_text(name), value_oid(schema)};
    const struct table_def *table = NULL;
    TRY(load_type(cx, TYPE_NAME_INDEX, keys, 2, type_out));
    if (*type_out == NULL) {
        TRY(catalog_find_table_in(cx, schema, name, &table));
        *type_out = table != NULL ? catalog_row_type(cx, table) : NULL;
    }
    return STATUS_OK;
}

enum status
catalog__named_type(struct sql_context *cx, uint32_t oid, const struct type **type_out)
{
    TRY(catalog_type_by_oid(cx, oid, type_out));
    return *type_out != NULL ? STATUS_OK
                             : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                         "type with OID %u does not exist", oid);
}

enum status
catalog_find_type(struct sql_context *cx, const char *schema, const char *name,
                  const struct type **type_out)
{
    bool may_be_built_in = schema == NULL || strcmp(schema, "pg_catalog") == 0;
    *type_out = may_be_built_in ? type_by_name(name) : NULL;
    if (*type_out != NULL || cx->txn == NULL || cx->catalog == NULL) {
        return STATUS_OK;
    }
    if (schema != NULL) {
        uint32_t id;
        TRY(catalog__usable_schema(cx, schema, &id));
        return id == 0 ? STATUS_OK : load_named(cx, name, id, type_out);
    }
    struct search_path_walk walk;
    TRY(search_path_first_for(cx, name, &walk));
    while (walk.schema != 0 && *type_out == NULL) {
        TRY(load_named(cx, name, walk.schema, type_out));
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

enum status
catalog_type_name_taken(struct sql_context *cx, uint32_t schema, const char *name,
                        bool *taken_out)
{
    const struct type *type = NULL;
    TRY(load_named(cx, name, schema, &type));
    *taken_out = type != NULL;
    return STATUS_OK;
}

enum status
catalog_type_schema(struct sql_context *cx, const struct type *type, uint32_t *schema_out)
{
    *schema_out = SCHEMA_PG_CATALOG;
    uint32_t oid = type_named(type)->oid;
    if (oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    struct value key = value_oid(oid);
    struct catalog_scan scan;
    bool of_relation = type_is_of_relation(type_named(type));
    TRY(catalog__scan(cx, of_relation ? CLASS_OID_INDEX : TYPE_OID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    *schema_out = found ? scan.values[of_relation ? (int)COL_PG_CLASS_RELNAMESPACE
                                                  : (int)COL_RUSTYDB_TYPE_TYPNAMESPACE]
                              .u32
                        : 0;
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_each_type(struct sql_context *cx,
                  enum status (*visit)(void *arg, const struct type *type, uint32_t schema),
                  void *arg)
{
    struct catalog_scan scan;
    struct buf rows = BUF_EMPTY;
    TRY(catalog__scan_all(cx, RUSTYDB_TYPE_OID, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            const uint32_t ids[] = {scan.values[COL_RUSTYDB_TYPE_OID].u32,
                                    scan.values[COL_RUSTYDB_TYPE_TYPNAMESPACE].u32};
            buf_append(&rows, ids, sizeof(ids));
        }
    }
    catalog__scan_close(&scan);
    size_t count = rows.size / (2 * sizeof(uint32_t));
    if (count > 1) { /* the order of rows depends on what vacuum has freed */
        qsort(rows.data, count, 2 * sizeof(uint32_t), catalog__compare_ids);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        const struct type *type = NULL;
        status = catalog_type_by_oid(cx, catalog__id_at(&rows, 2 * i).v, &type);
        if (status == STATUS_OK && type != NULL) {
            status = visit(arg, type, catalog__id_at(&rows, 2 * i + 1).v);
        }
    }
    buf_deinit(&rows);
    return status;
}

/* ---- changes ---- */

static enum status
add_label(struct sql_context *cx, uint32_t type, float order, const char *label)
{
    struct object_id id;
    if (strlen(label) > LABEL_SIZE_MAX) {
        (void)diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_NAME,
                        "invalid enum label \"%s\"", label);
        diag_detail(cx->diag, "Labels must be %u bytes or less.", LABEL_SIZE_MAX);
        return STATUS_INVALID;
    }
    TRY(object_id_next(cx->txn, &id, cx->diag));
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_ENUM_OID);
    row.values[COL_PG_ENUM_OID] = value_oid(id.v);
    row.values[COL_PG_ENUM_ENUMTYPID] = value_oid(type);
    row.values[COL_PG_ENUM_ENUMSORTORDER].f32 = order;
    row.values[COL_PG_ENUM_ENUMLABEL] = value_text(label);
    return catalog__insert(cx, PG_ENUM_OID, row.values);
}

/* Nobody else sees it yet; `values` are those of a row, of which its maker fills the rest. */
static enum status
begin_type(struct sql_context *cx, uint32_t schema, const char *name, struct catalog_row *row)
{
    struct object_id id, array;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    TRY(object_id_next(cx->txn, &array, cx->diag));
    TRY(table_lock(cx->txn, id, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    catalog__row_init(cx->catalog->catalogs, row, RUSTYDB_TYPE_OID);
    row->values[COL_RUSTYDB_TYPE_OID] = value_oid(id.v);
    row->values[COL_RUSTYDB_TYPE_TYPNAME] = value_text(name);
    row->values[COL_RUSTYDB_TYPE_TYPNAMESPACE] = value_oid(schema);
    row->values[COL_RUSTYDB_TYPE_TYPARRAY] = value_oid(array.v);
    row->values[COL_RUSTYDB_TYPE_TYPTYPMOD] = value_i32(-1);
    return STATUS_OK;
}

enum status
catalog_add_enum(struct sql_context *cx, uint32_t schema, const char *name, unsigned count,
                 const char *const *labels)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, name, &row));
    TRY(catalog__add_securable(cx, ACL_TYPE, row.values[COL_RUSTYDB_TYPE_OID].u32, schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    for (unsigned i = 0; i < count; i++) {
        TRY(add_label(cx, row.values[COL_RUSTYDB_TYPE_OID].u32, (float)(i + 1), labels[i]));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_add_domain(struct sql_context *cx, uint32_t schema, const struct new_column *domain,
                   uint32_t *oid_out)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, domain->name, &row));
    row.values[COL_RUSTYDB_TYPE_TYPBASETYPE] = value_oid(domain->type->oid);
    row.values[COL_RUSTYDB_TYPE_TYPTYPMOD] = value_i32(domain->typmod);
    row.values[COL_RUSTYDB_TYPE_TYPNOTNULL] = value_bool(domain->not_null);
    if (domain->collation != 0) {
        row.values[COL_RUSTYDB_TYPE_RNGCOLLATION] = value_oid(domain->collation);
        row.values[COL_RUSTYDB_TYPE_RNGSUBDIFF] = value_oid(0);
    }
    row.values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] =
        catalog__domain_default(domain->type, domain->default_sql);
    *oid_out = row.values[COL_RUSTYDB_TYPE_OID].u32;
    TRY(catalog__add_securable(cx, ACL_TYPE, row.values[COL_RUSTYDB_TYPE_OID].u32, schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    return catalog__finish_change(cx);
}

enum status
catalog_add_member_type(struct sql_context *cx, uint32_t schema, const struct type *model,
                        const struct type **type_out)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, model->name, &row));
    const uint32_t oid = row.values[COL_RUSTYDB_TYPE_OID].u32;
    row.values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] = value_text(model->name);
    TRY(catalog__add_securable(cx, ACL_TYPE, oid, schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    TRY(catalog__finish_change(cx));
    return catalog__named_type(cx, oid, type_out);
}

enum status
catalog_add_range(struct sql_context *cx, const struct new_range *range)
{
    struct catalog_row one, multi;
    TRY(begin_type(cx, range->schema, range->name, &one));
    TRY(begin_type(cx, range->multirange_schema, range->multirange_name, &multi));
    one.values[COL_RUSTYDB_TYPE_TYPSUBTYPE] = value_oid(range->subtype->oid);
    one.values[COL_RUSTYDB_TYPE_TYPMULTIRANGE] = multi.values[COL_RUSTYDB_TYPE_OID];
    one.values[COL_RUSTYDB_TYPE_RNGCOLLATION] = value_oid(range->options.collation);
    one.values[COL_RUSTYDB_TYPE_RNGSUBDIFF] = value_oid(range->options.difference);
    multi.values[COL_RUSTYDB_TYPE_TYPSUBTYPE] = one.values[COL_RUSTYDB_TYPE_OID];
    TRY(catalog__add_securable(cx, ACL_TYPE, one.values[COL_RUSTYDB_TYPE_OID].u32,
                               range->schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, one.values));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, multi.values));
    return catalog__finish_change(cx);
}

/* The binary digits behind the point. Of two neighbours, the later one mostly has more. */
static int
fraction_bits(double order)
{
    return 32 - __builtin_ctzll((uint64_t)value_of_order((float)order) | (uint64_t)ORDER_SCALE);
}

/* Rows store the order of their label, so labels cannot be renumbered. A gap is halved, unless
 * labels keep being added beside one of its ends: then most of it is left for further ones.
 * False: there is no room. */
static bool
order_between(double below, double above, float *order_out)
{
    int lean = fraction_bits(below) - fraction_bits(above);
    for (int parts = abs(lean) >= RUN_BITS ? RUN_PARTS : 2; parts >= 2; parts /= 2) {
        double step = (above - below) / parts;
        double order = (double)value_of_order((float)(lean > 0 ? below + step : above - step)) /
                       ORDER_SCALE;
        if (below < order && order < above) {
            *order_out = (float)order;
            return true;
        }
    }
    return false;
}

enum status
catalog_add_enum_label(struct sql_context *cx, const struct type *type, unsigned place,
                       const char *label)
{
    const struct enum_labels *labels = type_labels(type);
    double below = place == 0 ? 0 : (double)labels->items[place - 1].value / ORDER_SCALE;
    double above =
        place == labels->count ? below + 2 : (double)labels->items[place].value / ORDER_SCALE;
    below = place == 0 ? above - 2 : below;
    float order;
    if (!order_between(below, above, &order)) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "there is no room between the labels of enum %s", type->sql_name);
    }
    TRY(add_label(cx, type->oid, order, label));
    return catalog__finish_change(cx);
}

static void
edit_label(struct value *values, const void *arg)
{
    values[COL_PG_ENUM_ENUMLABEL] = value_text(arg);
}

enum status
catalog_rename_enum_label(struct sql_context *cx, const struct type *type, unsigned place,
                          const char *label)
{
    struct value keys[2] = {value_oid(type->oid)};
    keys[1].f32 = (float)((double)type_labels(type)->items[place].value / ORDER_SCALE);
    TRY(catalog__edit_row(cx, ENUM_TYPE_INDEX, keys, 2, edit_label, label));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_type(struct sql_context *cx, const struct type *type)
{
    TRY(references_check_others(cx, type->oid, 0, type->name));
    if (type_is_of_relation(type)) {
        TRY(catalog__delete_relation_rows(cx, type->oid));
        return catalog__finish_change(cx);
    }
    type = type_owner(type);
    if (type->base == NULL && type->multirange != NULL) {
        const struct value multirange = value_oid(type->multirange->oid);
        TRY(catalog__delete_where(cx, TYPE_OID_INDEX, &multirange, 1));
        TRY(catalog__drop_comments(cx, multirange.u32));
    }
    struct value key = value_oid(type->oid);
    TRY(catalog__delete_where(cx, TYPE_OID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ENUM_TYPE_INDEX, &key, 1));
    TRY(catalog__drop_domain_constraints(cx, type->oid));
    TRY(catalog__drop_comments(cx, type->oid));
    TRY(catalog__drop_securable(cx, type->oid));
    return catalog__finish_change(cx);
}

static void
edit_place(struct value *values, const void *arg)
{
    const struct value *place = arg;
    values[COL_RUSTYDB_TYPE_TYPNAME] = place[0];
    values[COL_RUSTYDB_TYPE_TYPNAMESPACE] = place[1];
}

enum status
catalog_move_type(struct sql_context *cx, const struct type *type, uint32_t schema,
                  const char *name)
{
    const struct value key = value_oid(type->oid),
                       place[] = {value_text(name), value_oid(schema)};
    TRY(catalog__edit_row(cx, TYPE_OID_INDEX, &key, 1, edit_place, place));
    return catalog__finish_change(cx);
}
