/* type.c: all types of users but composite ones: rows of rustydb_type and pg_enum.
 *
 * Rows, indexes and definitions hold the value of an enum's label, so that never changes. It is
 * the label's sort order times ORDER_SCALE, until a new value is too fine for a float4 or has
 * to avoid that of a lost label. From then on the type lists its values, "{v1,v2,..}", in place
 * of a default.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "base/thread.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/extensions/extension.h"
#include "sql/func/base_type.h"
#include "storage/page/pages_versions.h"

#include <inttypes.h>
#include <stdlib.h>

#define ORDER_SCALE 4294967296.0 /* a sort order is a short binary fraction: exact */
#define LISTED_VALUES_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases go by the order */
#define LABEL_SIZE_MAX 63U
#define ZIGZAG_MIN 5 /* up to so many labels in turn may be chance */

/* ---- rows ---- */

struct label_row {
    uint32_t oid;
    float order;
    struct enum_label label;
};

struct label_rows {
    unsigned count;
    struct label_row *items; /* in order, with room for one more */
    bool is_listed;
};

static int
compare_labels(const void *a, const void *b)
{
    const struct label_row *x = a, *y = b;
    return (x->order > y->order) - (x->order < y->order);
}

static int64_t
value_of_order(float order)
{
    return (int64_t)((double)order * ORDER_SCALE);
}

static float
order_of_value(int64_t value)
{
    return (float)((double)value / ORDER_SCALE);
}

/* `listed` is type_row.values. */
static enum status
read_labels(struct sql_context *cx, uint32_t type, const char *listed, struct label_rows *out)
{
    const struct value key = value_oid(type);
    struct catalog_scan scan;
    struct buf rows = BUF_EMPTY;
    bool found = false;
    enum status status;
    TRY(catalog__scan(cx, ENUM_TYPE_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct slice name = scan.values[COL_PG_ENUM_ENUMLABEL].bytes;
        const float order = scan.values[COL_PG_ENUM_ENUMSORTORDER].f32;
        const struct label_row row = {
            scan.values[COL_PG_ENUM_OID].u32,
            order,
            {value_of_order(order), arena_strndup(cx->arena, name.data, name.size)}};
        buf_append(&rows, &row, sizeof(row));
    }
    catalog__scan_close(&scan);
    out->is_listed = listed != NULL;
    out->count = (unsigned)(rows.size / sizeof(struct label_row));
    out->items = arena_array(cx->arena, struct label_row, out->count + 1);
    if (out->count > 0) {
        memcpy(out->items, rows.data, rows.size);
        qsort(out->items, out->count, sizeof(*out->items), compare_labels);
    }
    buf_deinit(&rows);
    for (unsigned i = 0; listed != NULL && *listed != '}' && i < out->count; i++) {
        char *end;
        out->items[i].label.value = strtoll(listed + 1, &end, 10);
        listed = end;
    }
    return status;
}

static enum status
load_labels(struct sql_context *cx, uint32_t type, const char *listed, struct enum_labels *out)
{
    struct label_rows rows;
    TRY(read_labels(cx, type, listed, &rows));
    struct enum_label *items = arena_array(cx->arena, struct enum_label, rows.count + 1);
    for (unsigned i = 0; i < rows.count; i++) {
        items[i] = rows.items[i].label;
    }
    *out = (struct enum_labels){rows.count, items};
    return STATUS_OK;
}

/* A row of rustydb_type. `of.oid` 0: there is none. */
struct type_row {
    struct type_description of;
    uint32_t base, subtype, multirange;
    struct range_options options;
    const char *code; /* of an extension's type, in place of a default: its model's name */
    uint32_t functions[BASE_FUNCTION_COUNT]; /* of a base type; there, too, as ":oid:oid" */
    const char *values;                      /* of an enum that lists them; else NULL */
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
            char *text = arena_strndup(cx->arena, code.data, code.size);
            *(text[0] == '{' ? &out->values : &out->code) = text;
            (void)strsep(&text, ":");
            for (unsigned i = 0; text != NULL && i < BASE_FUNCTION_COUNT; i++) {
                out->functions[i] = (uint32_t)strtoul(strsep(&text, ":"), NULL, 10);
            }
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
        TRY(load_labels(cx, row.of.oid, row.values, &labels));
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
    *type_out = *type_out != NULL ? *type_out : catalog__system_row_type(cx, oid);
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

enum status
catalog_type_in_schema(struct sql_context *cx, uint32_t schema, const char *name,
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

static enum status
find_named_type(struct sql_context *cx, const char *schema, const char *name,
                bool skips_temporary, const struct type **type_out)
{
    bool may_be_built_in = schema == NULL || strcmp(schema, "pg_catalog") == 0;
    *type_out = may_be_built_in ? type_by_name(name) : NULL;
    if (*type_out != NULL || cx->txn == NULL || cx->catalog == NULL) {
        return STATUS_OK;
    }
    if (schema != NULL) {
        uint32_t id;
        TRY(catalog__usable_schema(cx, schema, &id));
        return id == 0 ? STATUS_OK : catalog_type_in_schema(cx, id, name, type_out);
    }
    struct search_path_walk walk;
    TRY(search_path_first_for(cx, name, &walk));
    while (walk.schema != 0 && *type_out == NULL) {
        if (!skips_temporary || !schema_is_temporary(walk.schema)) {
            TRY(catalog_type_in_schema(cx, walk.schema, name, type_out));
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

static enum status
find_type(struct sql_context *cx, const char *schema, const char *name, bool skips_temporary,
          const struct type **type_out)
{
    TRY(find_named_type(cx, schema, name, skips_temporary, type_out));
    if (*type_out == NULL && name[0] == '_') { /* _mood is mood[] */
        TRY(find_named_type(cx, schema, name + 1, skips_temporary, type_out));
        const struct type *element = *type_out;
        *type_out = element != NULL && !type_is_shell(element) ? element->array_type : NULL;
    }
    return STATUS_OK;
}

enum status
catalog_find_type(struct sql_context *cx, const char *schema, const char *name,
                  const struct type **type_out)
{
    return find_type(cx, schema, name, false, type_out);
}

enum status
catalog_find_permanent_type(struct sql_context *cx, const char *schema, const char *name,
                            const struct type **type_out)
{
    return find_type(cx, schema, name, true, type_out);
}

enum status
catalog_find_defining_type(struct sql_context *cx, const char *schema, const char *name,
                           const struct type **type_out)
{
    const struct table_def *relation = NULL;
    const struct type *permanent = NULL;
    TRY(catalog_find_type(cx, schema, name, type_out));
    if (*type_out == NULL || !oid_is_temporary((*type_out)->oid)) {
        return STATUS_OK;
    }
    TRY(catalog_find_table_by_id(cx, relation_of_row_oid((*type_out)->oid), &relation));
    TRY(relation != NULL && relation->kind != RELATION_COMPOSITE
            ? catalog_find_permanent_type(cx, schema, name, &permanent)
            : STATUS_OK);
    *type_out = permanent != NULL ? permanent : *type_out;
    return STATUS_OK;
}

enum status
catalog_type_schema(struct sql_context *cx, const struct type *type, uint32_t *schema_out)
{
    *schema_out = SCHEMA_PG_CATALOG;
    uint32_t oid = type_named(type)->oid;
    if (type_is_system_row(type_named(type))) {
        *schema_out = catalog__builtin_by_id(cx->catalog->catalogs, oid)->schema;
    }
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
new_label(struct sql_context *cx, uint32_t type, const char *name, int64_t value,
          struct label_row *row_out)
{
    struct object_id id;
    if (strlen(name) > LABEL_SIZE_MAX) {
        (void)diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_NAME,
                        "invalid enum label \"%s\"", name);
        diag_detail(cx->diag, "Labels must be %u bytes or less.", LABEL_SIZE_MAX);
        return STATUS_INVALID;
    }
    TRY(catalog__part_id(cx, (struct object_id){type}, &id));
    *row_out = (struct label_row){id.v, order_of_value(value), {value, name}};
    return STATUS_OK;
}

static enum status
insert_label(struct sql_context *cx, uint32_t type, const struct label_row *one)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_ENUM_OID);
    row.values[COL_PG_ENUM_OID] = value_oid(one->oid);
    row.values[COL_PG_ENUM_ENUMTYPID] = value_oid(type);
    row.values[COL_PG_ENUM_ENUMSORTORDER].f32 = one->order;
    row.values[COL_PG_ENUM_ENUMLABEL] = value_text(one->label.name);
    return catalog__insert(cx, PG_ENUM_OID, row.values);
}

enum status
catalog__type_id(struct sql_context *cx, uint32_t schema, const char *name,
                 struct object_id *id_out)
{
    const struct value keys[2] = {value_text(name), value_oid(schema)};
    const struct type *shell = NULL;
    TRY(schema_is_temporary(schema) ? STATUS_OK
                                    : load_type(cx, TYPE_NAME_INDEX, keys, 2, &shell));
    if (shell == NULL || !type_is_shell(shell)) {
        return catalog__relation_id(cx, schema, id_out);
    }
    const struct value key = value_oid(shell->oid);
    id_out->v = shell->oid;
    TRY(access_require_type(cx, shell, RIGHT_OWNER));
    TRY(table_lock(cx->txn, *id_out, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    TRY(catalog_refuse_changed(cx, shell->oid, catalog_seen_csn(cx)));
    struct ddl_log *log = cx->ddl_log;
    cx->ddl_log = NULL; /* to an event trigger, nothing is dropped */
    const enum status status = catalog__delete_where(cx, TYPE_OID_INDEX, &key, 1);
    cx->ddl_log = log;
    TRY(status);
    TRY(catalog__drop_securable(cx, shell->oid));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

/* Nobody else sees it yet; `values` are those of a row, of which its maker fills the rest. */
static enum status
begin_type(struct sql_context *cx, uint32_t schema, const char *name, struct catalog_row *row)
{
    struct object_id id, array;
    TRY(catalog__type_id(cx, schema, name, &id));
    TRY(catalog__part_id(cx, id, &array));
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
        struct label_row one;
        TRY(new_label(cx, row.values[COL_RUSTYDB_TYPE_OID].u32, labels[i],
                      value_of_order((float)(i + 1)), &one));
        TRY(insert_label(cx, row.values[COL_RUSTYDB_TYPE_OID].u32, &one));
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
    }
    row.values[COL_RUSTYDB_TYPE_RNGSUBDIFF] = value_oid(domain->dimensions);
    row.values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] =
        catalog__domain_default(domain->type, domain->default_sql);
    *oid_out = row.values[COL_RUSTYDB_TYPE_OID].u32;
    TRY(catalog__add_securable(cx, ACL_TYPE, row.values[COL_RUSTYDB_TYPE_OID].u32, schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    return catalog__finish_change(cx);
}

enum status
catalog_add_model_type(struct sql_context *cx, uint32_t schema, const char *name,
                       const struct type *model, const struct type **type_out)
{
    struct catalog_row row;
    TRY(begin_type(cx, schema, name, &row));
    const uint32_t oid = row.values[COL_RUSTYDB_TYPE_OID].u32;
    row.values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] = value_text(model->name);
    TRY(catalog__add_securable(cx, ACL_TYPE, oid, schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, row.values));
    TRY(catalog__finish_change(cx));
    return catalog__named_type(cx, oid, type_out);
}

enum status
catalog_fill_shell(struct sql_context *cx, const struct type *shell, const struct type *model,
                   const uint32_t functions[2])
{
    const struct value key = value_oid(shell->oid);
    const char *code = arena_printf(cx->arena, "%s:%u:%u", model->name, functions[BASE_INPUT],
                                    functions[BASE_OUTPUT]);
    return catalog__set_field(cx, TYPE_OID_INDEX, &key, 1, COL_RUSTYDB_TYPE_TYPDEFAULTBIN,
                              value_text(code));
}

enum status
catalog_type_functions(struct sql_context *cx, const struct type *type,
                       uint32_t functions_out[2])
{
    const struct value key = value_oid(type->oid);
    struct type_row row = {0};
    TRY(type_is_user_base(type) ? read_row(cx, TYPE_OID_INDEX, &key, 1, &row) : STATUS_OK);
    memcpy(functions_out, row.functions, sizeof(row.functions));
    return STATUS_OK;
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
    TRY(catalog__add_multirange_securable(cx, multi.values[COL_RUSTYDB_TYPE_OID].u32,
                                          range->multirange_schema));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, one.values));
    TRY(catalog__insert(cx, RUSTYDB_TYPE_OID, multi.values));
    return catalog__finish_change(cx);
}

static enum status
read_labels_of(struct sql_context *cx, const struct type *type, struct label_rows *rows_out)
{
    const struct value key = value_oid(type->oid);
    struct type_row row;
    TRY(read_row(cx, TYPE_OID_INDEX, &key, 1, &row));
    return read_labels(cx, type->oid, row.values, rows_out);
}

/* How many labels were added one after another toward the neighbour `fixed`. The newest is at
 * `first`, and the older ones follow in `direction`. */
static int64_t
run_length(const struct label_rows *rows, unsigned fixed, unsigned first, int direction)
{
    int64_t length = 0;
    uint32_t newer = UINT32_MAX;
    for (unsigned i = first; i < rows->count && rows->items[i].oid < newer &&
                             rows->items[i].oid > rows->items[fixed].oid;
         i += (unsigned)direction) {
        newer = rows->items[i].oid;
        length++;
    }
    return length;
}

/* How many labels around the gap were added on its two sides in turn. The newest is at `first`,
 * and the older ones of its side follow in `direction`. */
static int64_t
zigzag_length(const struct label_rows *rows, unsigned first, int direction)
{
    int64_t length = 0;
    uint32_t newer = UINT32_MAX;
    for (unsigned i = first; i < rows->count && rows->items[i].oid < newer;) {
        newer = rows->items[i].oid;
        length++;
        i += (unsigned)((length % 2 == 1 ? -length : length) * direction);
    }
    return length;
}

/* A gap is halved, unless the last labels tell on which side of the new one the next will be:
 * they were added beside one end of the gap, or on its two sides in turn. The longer such a run
 * is, the less each takes, so that n labels need about 2 log n bits. A value that a sort order
 * can hold is preferred. Returns false if there is no room. */
static bool
value_between(const struct label_rows *rows, unsigned place, int64_t *value_out)
{
    const int64_t below = rows->items[place - 1].label.value,
                  above = rows->items[place].label.value;
    const int64_t rising = run_length(rows, place, place - 1, -1),
                  falling = run_length(rows, place - 1, place, 1);
    const int64_t turns =
        (rising > 0 ? zigzag_length(rows, place - 1, -1) : zigzag_length(rows, place, 1)) -
        ZIGZAG_MIN;
    const bool is_zigzag = turns > 0, is_low = (rising > 0) != is_zigzag;
    const int64_t parts = is_zigzag ? turns + 2 : MAX(rising + falling + 1, 2);
    const int64_t step = MAX((above - below) / parts, 1);
    *value_out = is_low ? below + step : above - step;
    for (int64_t tried = step; !rows->is_listed && tried < above - below; tried *= 2) {
        const int64_t near =
            value_of_order(order_of_value(is_low ? below + tried : above - tried));
        if (below < near && near < above) {
            *value_out = near;
            break;
        }
    }
    return above - below > 1;
}

/* Where PostgreSQL sorts a new label. Returns false if that is no number of its own. */
static bool
order_at(const struct label_rows *rows, unsigned place, float *order_out)
{
    if (rows->count == 0 || place == 0 || place == rows->count) {
        *order_out = rows->count == 0 ? 1
                     : place == 0     ? rows->items[0].order - 1
                                      : rows->items[place - 1].order + 1;
        return true;
    }
    const float below = rows->items[place - 1].order, above = rows->items[place].order;
    *order_out = (below + above) / 2;
    return below < *order_out && *order_out < above;
}

static enum status
renumber(struct sql_context *cx, uint32_t type, struct label_rows *rows)
{
    const struct value key = value_oid(type);
    TRY(catalog__delete_where(cx, ENUM_TYPE_INDEX, &key, 1));
    txn_next_command(cx->txn);
    for (unsigned i = 0; i < rows->count; i++) {
        rows->items[i].order = (float)(i + 1);
        TRY(insert_label(cx, type, &rows->items[i]));
    }
    return STATUS_OK;
}

static enum status
list_values(struct sql_context *cx, uint32_t type, const struct label_rows *rows)
{
    const struct value key = value_oid(type);
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < rows->count; i++) {
        buf_printf(&text, "%c%" PRId64, i == 0 ? '{' : ',', rows->items[i].label.value);
    }
    buf_append_text(&text, "}");
    const struct value listed = {.bytes = arena_copy(cx->arena, buf_slice(&text))};
    buf_deinit(&text);
    return catalog__set_field(cx, TYPE_OID_INDEX, &key, 1, COL_RUSTYDB_TYPE_TYPDEFAULTBIN,
                              listed);
}

/* A variable may still hold the value of a label that was rolled back, and must not find a new
 * label there. Only a type that lists its values can step aside. */
static int64_t
unused_value(const struct sql_context *cx, uint32_t type, const struct label_rows *rows,
             unsigned place, int64_t value)
{
    const int64_t above = place < rows->count ? rows->items[place].label.value : INT64_MAX;
    while (value + 1 < above && catalog__has_known_value(cx, type, value)) {
        value++;
    }
    return value;
}

enum status
catalog_add_enum_label(struct sql_context *cx, const struct type *type, unsigned place,
                       const char *label)
{
    struct label_rows rows;
    struct label_row added;
    int64_t value = value_of_order(1);
    TRY(read_labels_of(cx, type, &rows));
    if (place > 0 && place < rows.count) {
        if (!value_between(&rows, place, &value)) {
            diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                      "there is no room between the labels of enum %s", type->sql_name);
            diag_hint(cx->diag, "Create a type with all labels, and change the columns to it.");
            return STATUS_LIMIT;
        }
    } else if (rows.count > 0) {
        value = place == 0 ? rows.items[0].label.value - value
                           : rows.items[rows.count - 1].label.value + value;
        value = rows.is_listed ? value : value_of_order(order_of_value(value));
    }
    TRY(new_label(cx, type->oid, label, value, &added));
    place = MIN(place, rows.count);
    if (pages_versions(store_pages(cx->store)).cluster < LISTED_VALUES_SINCE) {
        TRY(value_of_order(added.order) == value
                ? STATUS_OK
                : catalog_require_release(cx, LISTED_VALUES_SINCE,
                                          "a further enum label at this place"));
    } else {
        value = added.label.value = unused_value(cx, type->oid, &rows, place, value);
        if (!order_at(&rows, place, &added.order)) {
            TRY(renumber(cx, type->oid, &rows));
            rows.is_listed = true;
            (void)order_at(&rows, place, &added.order);
        }
    }
    TRY(insert_label(cx, type->oid, &added));
    if (!rows.is_listed && value_of_order(added.order) == value) {
        return catalog__finish_change(cx);
    }
    memmove(rows.items + place + 1, rows.items + place, (rows.count - place) * sizeof(added));
    rows.items[place] = added;
    rows.count++;
    return list_values(cx, type->oid, &rows);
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
    struct label_rows rows;
    TRY(read_labels_of(cx, type, &rows));
    const struct value keys[] = {value_oid(type->oid),
                                 {.f32 = rows.items[MIN(place, rows.count)].order}};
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
    if (oid_is_temporary(type->oid)) {
        cx->temporary->may_be_empty = true;
    }
    if (type->base == NULL && type->multirange != NULL) {
        const struct value multirange = value_oid(type->multirange->oid);
        TRY(catalog__delete_where(cx, TYPE_OID_INDEX, &multirange, 1));
        TRY(catalog__drop_comments(cx, multirange.u32));
        TRY(catalog__drop_comments(cx, type->multirange->array_type->oid));
        TRY(catalog__drop_securable(cx, multirange.u32));
    }
    struct value key = value_oid(type->oid);
    TRY(catalog__delete_where(cx, TYPE_OID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ENUM_TYPE_INDEX, &key, 1));
    TRY(catalog__drop_domain_constraints(cx, type->oid));
    TRY(catalog__drop_comments(cx, type->oid));
    TRY(catalog__drop_comments(cx, type->array_type->oid));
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
    TRY(catalog__move_domain_constraints(cx, type->oid, schema));
    return catalog__finish_change(cx);
}
