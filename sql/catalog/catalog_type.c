/* catalog_type.c: enums and domains: rows of rustydb_type and pg_enum.
 *
 * Types are compared as pointers, by statements that were planned under different generations
 * of definitions, too: so an engine has one object for each type, made when it is first met and
 * kept until the engine ends (`catalogs->types`). What ALTER TYPE changes is behind an atomic
 * pointer; older sets of labels are kept for those who still look at them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/catalog_internal.h"
#include "sql/catalog/search_path.h"

#include <stdlib.h>

struct known_type {
    struct known_type *next;
    struct type type, array;
    _Atomic(const struct enum_labels *) labels;
};

#define ORDER_SCALE 4294967296.0 /* a sort order is a short binary fraction: exact */
#define LABEL_SIZE_MAX 63U

/* ---- one object for each type ---- */

/* Under catalogs->mu. */
static struct known_type *
find_known(struct catalogs *catalogs, uint32_t oid)
{
    struct known_type *known = catalogs->types;
    while (known != NULL && known->type.oid != oid && known->array.oid != oid) {
        known = known->next;
    }
    return known;
}

const struct type *
catalog_known_type(struct catalogs *catalogs, uint32_t oid)
{
    const struct type *type = type_by_oid(oid);
    if (type != NULL || oid < CATALOG_OBJECT_ID_END) {
        return type;
    }
    mutex_lock(&catalogs->mu);
    struct known_type *known = find_known(catalogs, oid);
    mutex_unlock(&catalogs->mu);
    return known == NULL ? NULL : known->type.oid == oid ? &known->type : &known->array;
}

static const char *
quoted(struct arena *arena, const char *name, const char *end)
{
    struct buf text = BUF_EMPTY;
    catalog_quote_identifier(name, &text);
    buf_append_text(&text, end);
    const char *copy = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return copy;
}

/* What a row of rustydb_type says of a type; labels of an enum. */
struct type_row {
    uint32_t oid, array;
    const char *name;
    const struct type *base; /* of a domain */
    int32_t base_typmod;
    struct enum_labels labels;
};

/* Under catalogs->mu. */
static struct known_type *
add_known(struct catalogs *catalogs, const struct type_row *row)
{
    struct arena *arena = &catalogs->type_arena;
    struct known_type *known = arena_new(arena, struct known_type);
    const struct type_description of = {
        .oid = row->oid,
        .array_oid = row->array,
        .name = arena_strdup(arena, row->name),
        .sql_name = quoted(arena, row->name, ""),
        .array_name = arena_printf(arena, "_%s", row->name),
        .array_sql_name = quoted(arena, row->name, "[]"),
        .labels = &known->labels,
        .base = row->base,
        .base_typmod = row->base_typmod,
    };
    (row->base != NULL ? type_make_domain : type_make_enum)(&of, &known->type, &known->array);
    known->next = catalogs->types;
    catalogs->types = known;
    return known;
}

static bool
same_labels(const struct enum_labels *a, const struct enum_labels *b)
{
    bool same = a != NULL && a->count == b->count;
    for (unsigned i = 0; same && i < a->count; i++) {
        same = a->items[i].value == b->items[i].value &&
               strcmp(a->items[i].name, b->items[i].name) == 0;
    }
    return same;
}

/* The type of these rows. An oid whose CREATE TYPE was rolled back may be another's now. */
static bool
is_as_known(const struct known_type *known, const struct type_row *row)
{
    return known != NULL && strcmp(known->type.name, row->name) == 0 &&
           known->array.oid == row->array && known->type.base == row->base;
}

static const struct type *
know(struct catalogs *catalogs, const struct type_row *row)
{
    mutex_lock(&catalogs->mu);
    struct known_type *known = find_known(catalogs, row->oid);
    if (!is_as_known(known, row)) {
        known = add_known(catalogs, row);
    }
    if (row->base == NULL && !same_labels(atomic_load(&known->labels), &row->labels)) {
        struct arena *arena = &catalogs->type_arena;
        struct enum_labels *copy = arena_new(arena, struct enum_labels);
        struct enum_label *items = arena_array(arena, struct enum_label, row->labels.count + 1);
        for (unsigned i = 0; i < row->labels.count; i++) {
            items[i].value = row->labels.items[i].value;
            items[i].name = arena_strdup(arena, row->labels.items[i].name);
        }
        *copy = (struct enum_labels){row->labels.count, items};
        atomic_store(&known->labels, copy); /* pairs with type_labels() */
    }
    mutex_unlock(&catalogs->mu);
    return &known->type;
}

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
        struct slice label = scan.values[ENUM_LABEL].bytes;
        items[out->count++] =
            (struct enum_label){value_of_order(scan.values[ENUM_ORDER].f32),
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

/* The first row that the key finds; *type_out NULL: none. */
static enum status
load_type(struct sql_context *cx, uint32_t index, const struct value *keys, unsigned key_count,
          const struct type **type_out)
{
    struct catalog_scan scan;
    *type_out = NULL;
    TRY(catalog__scan(cx, index, keys, key_count, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    struct type_row row = {0};
    uint32_t base = 0;
    if (status == STATUS_OK && found) {
        struct slice text = scan.values[USER_TYPE_NAME].bytes;
        row.oid = scan.values[USER_TYPE_OID].u32;
        row.array = scan.values[USER_TYPE_ARRAY].u32;
        row.name = arena_strndup(cx->arena, text.data, text.size);
        row.base_typmod = scan.values[USER_TYPE_TYPMOD].i32;
        base = scan.values[USER_TYPE_BASE].u32;
    }
    catalog__scan_close(&scan);
    TRY(status);
    if (!found) {
        return STATUS_OK;
    }
    if (base != 0) {
        TRY(thread_check_stack(cx->diag)); /* a domain may be made of a domain */
        TRY(catalog__named_type(cx, base, &row.base));
    } else {
        TRY(load_labels(cx, row.oid, &row.labels));
    }
    *type_out = know(cx->catalog->catalogs, &row);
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
    struct value keys[2] = {value_text(name)};
    if (schema != NULL) {
        TRY(catalog_schema_id(cx, schema, &keys[1].u32));
        return keys[1].u32 == 0 ? STATUS_OK : load_type(cx, TYPE_NAME_INDEX, keys, 2, type_out);
    }
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0 && *type_out == NULL) {
        keys[1] = value_oid(walk.schema);
        TRY(load_type(cx, TYPE_NAME_INDEX, keys, 2, type_out));
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

enum status
catalog_type_name_taken(struct sql_context *cx, uint32_t schema, const char *name,
                        bool *taken_out)
{
    const struct type *type = NULL;
    struct value keys[2] = {value_text(name), value_oid(schema)};
    TRY(load_type(cx, TYPE_NAME_INDEX, keys, 2, &type));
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
    TRY(catalog__scan(cx, TYPE_OID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    *schema_out = found ? scan.values[USER_TYPE_NAMESPACE].u32 : 0;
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
            buf_u32(&rows, scan.values[USER_TYPE_OID].u32);
            buf_u32(&rows, scan.values[USER_TYPE_NAMESPACE].u32);
        }
    }
    catalog__scan_close(&scan);
    for (size_t at = 0; status == STATUS_OK && at < rows.size; at += 8) {
        const struct type *type = NULL;
        status = catalog_type_by_oid(cx, get_u32(rows.data + at), &type);
        if (status == STATUS_OK && type != NULL) {
            status = visit(arg, type, get_u32(rows.data + at + 4));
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
    row.values[ENUM_OID] = value_oid(id.v);
    row.values[ENUM_TYPE] = value_oid(type);
    row.values[ENUM_ORDER].f32 = order;
    row.values[ENUM_LABEL] = value_text(label);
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
    row->values[USER_TYPE_OID] = value_oid(id.v);
    row->values[USER_TYPE_NAME] = value_text(name);
    row->values[USER_TYPE_NAMESPACE] = value_oid(schema);
    row->values[USER_TYPE_ARRAY] = value_oid(array.v);
    row->values[USER_TYPE_TYPMOD] = value_i32(-1);
    return STATUS_OK;
}

enum status
catalog_add_enum(struct sql_context *cx, uint32_t schema, const char *name, unsigned count,
                 const char *const *labels)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, name, &row));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    for (unsigned i = 0; i < count; i++) {
        TRY(add_label(cx, row.values[USER_TYPE_OID].u32, (float)(i + 1), labels[i]));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_add_domain(struct sql_context *cx, uint32_t schema, const struct new_column *domain,
                   uint32_t *oid_out)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, domain->name, &row));
    row.values[USER_TYPE_BASE] = value_oid(domain->type->oid);
    row.values[USER_TYPE_TYPMOD] = value_i32(domain->typmod);
    row.values[USER_TYPE_NOT_NULL] = value_bool(domain->not_null);
    row.values[USER_TYPE_DEFAULT] = value_text(domain->default_sql);
    *oid_out = row.values[USER_TYPE_OID].u32;
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    return catalog__finish_change(cx);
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
    float order = (float)((below + above) / 2);
    if ((double)order <= below || (double)order >= above) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "there is no room between the labels of enum %s", type->sql_name);
    }
    TRY(add_label(cx, type->oid, order, label));
    return catalog__finish_change(cx);
}

static void
edit_label(struct value *values, const void *arg)
{
    values[ENUM_LABEL] = value_text(arg);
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
    struct value key = value_oid(type->oid);
    TRY(references_check_others(cx, type->oid, 0, type->name));
    TRY(catalog__delete_where(cx, TYPE_OID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ENUM_TYPE_INDEX, &key, 1));
    TRY(catalog__drop_domain_constraints(cx, type->oid));
    TRY(catalog__drop_comments(cx, type->oid));
    return catalog__finish_change(cx);
}
