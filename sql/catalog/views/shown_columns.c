/* shown_columns.c: see shown_columns.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/shown_columns.h"
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/database_share.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/dimensions.h"
#include "sql/catalog/rows/indexed_tables.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/catalog_xmin.h"
#include "sql/catalog/views/views.h"
#include "sql/func/system/acl.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "sql/types/byte_text.h"
#include "sql/types/tid.h"
#include "storage/page/pages_versions.h"
#include "storage/store.h"

#include <stdlib.h>

struct showing {
    struct sql_context *cx;
    struct arena *arena;
    unsigned column_no;
    const struct value *inputs; /* the first is not NULL */
};

/* ---- ACLs ---- */

#define TYPED_ACLS_SINCE RELEASE_NUMBER(0, 6, 1)

bool
shown_acls_are_typed(const struct sql_context *cx)
{
    return cx->store != NULL &&
           pages_versions(store_pages(cx->store)).cluster >= TYPED_ACLS_SINCE;
}

bool
shown_column_is_acl(const struct table_def *table, unsigned column_no)
{
    static const char *const names[] = {"attacl", "datacl", "defaclacl", "fdwacl", "initprivs",
                                        "lanacl", "lomacl", "nspacl",    "paracl", "proacl",
                                        "relacl", "spcacl", "srvacl",    "typacl"};
    const bool is_built_in = table->id.v != 0 && table->id.v < CATALOG_OBJECT_ID_END;
    bool is_acl = false;
    for (size_t i = 0; is_built_in && i < ARRAY_SIZE(names); i++) {
        is_acl |= strcmp(table->columns[column_no].name, names[i]) == 0;
    }
    return is_acl;
}

static enum status
show_acl_item(const struct showing *s, struct value *value_io)
{
    if (value_io->is_null) {
        return STATUS_OK;
    }
    struct sql_context cx = *s->cx;
    cx.arena = s->arena;
    return acl_item_from_stored(&cx, value_io->bytes, &value_io->bytes);
}

static enum status
show_each(const struct showing *s, const struct type *type,
          enum status (*show)(const struct showing *s, struct value *value_io),
          struct value *value_io)
{
    if (value_io->is_null) {
        return STATUS_OK;
    }
    struct array stored = array_open(TYPE_TEXT_ARRAY, value_io->bytes);
    struct array_builder shown;
    enum status status = STATUS_OK;
    array_begin(&shown, type);
    for (struct value item; status == STATUS_OK && array_next(&stored, &item);) {
        status = show(s, &item);
        array_add(&shown, &item);
    }
    value_io->bytes = array_finish(&shown, s->arena);
    return status;
}

static enum status
show_acl(const struct showing *s, struct value *value_io)
{
    return show_each(s, TYPE_ACLITEM, show_acl_item, value_io);
}

/* The row of a system relation or schema has the ACL of the database `postgres`. */
static enum status
show_own_acl(const struct showing *s, enum acl_kind kind, struct value *value_io)
{
    const struct object_ref ref = {kind, s->inputs[0].u32, 0};
    const bool is_common =
        kind == ACL_SCHEMA ? catalog__is_system_schema(ref) : ref.id < CATALOG_OBJECT_ID_END;
    if (value_io->is_null || !is_common || !catalog_is_beside_postgres(s->cx)) {
        return STATUS_OK;
    }
    struct sql_context cx = *s->cx;
    cx.arena = s->arena;
    return catalog__system_acl(&cx, ref, value_io);
}

static enum status
show_relation_acl(const struct showing *s, struct value *value_io)
{
    return show_own_acl(s, ACL_RELATION, value_io);
}

static enum status
show_schema_acl(const struct showing *s, struct value *value_io)
{
    return show_own_acl(s, ACL_SCHEMA, value_io);
}

/* ---- catalogs that all databases share ---- */

static enum status
show_shared_text(const struct showing *s, struct value *value_io)
{
    if (!value_io->is_null) {
        value_io->bytes = byte_text_from_shared(s->cx->encoding, value_io->bytes, s->arena);
    }
    return STATUS_OK;
}

static enum status
show_shared_texts(const struct showing *s, struct value *value_io)
{
    return show_each(s, TYPE_TEXT, show_shared_text, value_io);
}

/* ---- pg_attribute ---- */

/* The catalog holds the stored bytes of the value in hexadecimal (rows/added_column.c). A
 * dropped column has no type any more. */
static enum status
show_missing(const struct showing *s, struct value *value_io)
{
    const struct type *type = NULL;
    struct value hex, bytes, value;
    if (value_io->is_null) {
        return STATUS_OK;
    }
    struct array stored = array_open(TYPE_TEXT_ARRAY, value_io->bytes);
    TRY(catalog_type_by_oid(s->cx, s->inputs[0].u32, &type));
    value_io->is_null = type == NULL || !array_next(&stored, &hex);
    if (value_io->is_null) {
        return STATUS_OK;
    }
    TRY(value_from_text(TYPE_BYTEA, -1, hex.bytes, s->arena, &bytes, s->cx->diag));
    value_from_column(type, &(struct column_value){.bytes = bytes.bytes}, &value);
    struct buf text = BUF_EMPTY;
    const enum status status = value_show(s->cx, type, &value, &text);
    if (status == STATUS_OK) {
        struct array_builder shown;
        array_begin(&shown, TYPE_TEXT);
        array_add(&shown, &(struct value){.bytes = buf_slice(&text)});
        value_io->bytes = array_finish(&shown, s->arena);
    }
    buf_deinit(&text);
    return status;
}

/* Where the brackets are not stored, a view is known to declare none. */
static enum status
show_dimensions(const struct showing *s, struct value *value_io)
{
    const struct type *type = NULL;
    struct catalog_scan scan;
    bool found = false;
    const int32_t stored = value_io->i32;
    TRY(s->inputs[2].i16 == -1 && stored == 0
            ? catalog_type_by_oid(s->cx, s->inputs[0].u32, &type)
            : STATUS_OK);
    *value_io = value_i32(dimensions_from_stored(stored, type));
    if (stored != 0 || value_io->i32 == 0) {
        return STATUS_OK;
    }
    TRY(catalog__scan(s->cx, CLASS_OID_INDEX, &s->inputs[1], 1, &scan));
    const enum status status = catalog__scan_next(s->cx, &scan, &found);
    if (status == STATUS_OK && found) {
        const char kind = (char)scan.values[COL_PG_CLASS_RELKIND].b;
        *value_io = value_i32(kind != RELATION_VIEW && kind != RELATION_MATERIALIZED);
    }
    catalog__scan_close(&scan);
    return status;
}

/* ---- pg_class ---- */

/* A sequence counts as one row on one page. The row about a catalog table has the counts of
 * `postgres`, so other databases count theirs now, unless that could read all large objects.
 * The counts of an index's build are not stored before its commit. */
static enum status
show_count(const struct showing *s, struct value *value_io)
{
    const struct object_id id = {s->inputs[1].u32};
    int32_t pages = 0;
    float rows = -1;
    const struct indexed_table *indexed = indexed_table_find(s->cx, id);
    if (indexed != NULL && indexed->has_counts) {
        pages = indexed->pages;
        rows = (float)indexed->rows;
    } else if (s->inputs[0].b == RELATION_SEQUENCE) {
        pages = 1;
        rows = 1;
    } else if (!catalog_is_beside_postgres(s->cx) || !catalog_table_has_databases(id)) {
        return STATUS_OK;
    } else if (id.v != PG_LARGEOBJECT_OID) {
        struct object_size size = table_size(s->cx->txn, id);
        TRY(catalog_keep_own_size(s->cx, id, &size));
        pages = (int32_t)((size.heap_bytes + TID_PAGE_BYTES - 1) / TID_PAGE_BYTES);
        rows = (float)size.live_rows;
    }
    *value_io =
        s->column_no == COL_PG_CLASS_RELPAGES ? value_i32(pages) : (struct value){.f32 = rows};
    return STATUS_OK;
}

static enum status
show_file(const struct showing *s, struct value *value_io)
{
    *value_io = s->inputs[0].b == RELATION_COMPOSITE ? value_oid(0) : *value_io;
    return STATUS_OK;
}

/* CREATE INDEX sets the flag at its commit, and only if no GRANT holds the row. */
static enum status
show_has_index(const struct showing *s, struct value *value_io)
{
    const char kind = (char)s->inputs[0].b;
    struct catalog_scan scan;
    bool found = false;
    if (value_io->b || s->inputs[1].u32 < CATALOG_OBJECT_ID_END ||
        (kind != RELATION_TABLE && kind != RELKIND_PARTITIONED_TABLE &&
         kind != RELATION_MATERIALIZED)) {
        return STATUS_OK;
    }
    TRY(catalog__scan(s->cx, INDEX_TABLE_INDEX, &s->inputs[1], 1, &scan));
    const enum status status = catalog__scan_next(s->cx, &scan, &found);
    catalog__scan_close(&scan);
    *value_io = value_bool(found);
    return status;
}

/* ---- pg_constraint ---- */

/* Returns how many different columns a stored condition names before its whole row, or -1 if it
 * does not read that. */
static int
place_of_whole_row(const char *text)
{
    static const char whole_row[] = "\"$\".row_make()";
    bool is_named[TUPLE_COLUMNS_MAX + 1] = {0};
    int count = 0;
    for (char quote = 0; *text != '\0'; text++) {
        if (quote != 0) {
            quote = (char)(*text == quote ? 0 : quote);
        } else if (strncmp(text, whole_row, sizeof(whole_row) - 1) == 0) {
            return count;
        } else if (*text == '\'' || *text == '"') {
            quote = *text;
        } else if (*text == '$') {
            const unsigned long no = strtoul(text + 1, NULL, 10);
            if (no < ARRAY_SIZE(is_named) && !is_named[no]) {
                is_named[no] = true;
                count++;
            }
        }
    }
    return -1;
}

/* The whole row counts as column 0. */
static enum status
show_columns(const struct showing *s, struct value *value_io)
{
    if (value_io->is_null) {
        return STATUS_OK;
    }
    const struct value *condition = &s->inputs[1];
    const int place = condition->is_null
                          ? -1
                          : place_of_whole_row(arena_strndup(s->arena, condition->bytes.data,
                                                             condition->bytes.size));
    struct array stored = array_open(TYPE_INT2_ARRAY, value_io->bytes);
    if (place < 0) {
        value_io->is_null = stored.count == 0;
        return STATUS_OK;
    }
    struct array_builder shown;
    struct value no;
    array_begin(&shown, TYPE_INT2);
    for (int i = 0; i == place || array_next(&stored, &no); i++) {
        array_add(&shown, i == place ? &(struct value){0} : &no);
    }
    value_io->bytes = array_finish(&shown, s->arena);
    return STATUS_OK;
}

/* The class by which the key's unique index compares a column of `parent`. */
static const struct operator_class *
class_of(const struct table_def *parent, const struct constraint_def *key, unsigned column_no)
{
    for (unsigned i = 0; i < parent->index_count; i++) {
        const struct index_def *index = &parent->indexes[i];
        for (unsigned k = 0; index->id.v == key->index.v && k < index->storage.column_count;
             k++) {
            if (index->storage.columns[k].column_no == column_no && index->classes[k] != NULL) {
                return index->classes[k];
            }
        }
    }
    return operator_class_default(METHOD_BTREE, parent->columns[column_no].type);
}

static enum status
list_operators(const struct showing *s, const struct table_def *child,
               const struct table_def *parent, const struct constraint_def *key,
               struct value *value_out)
{
    uint32_t oids[INDEX_COLUMNS_MAX][KEY_OPERATOR_COUNT];
    for (unsigned i = 0; i < key->column_count; i++) {
        const unsigned no = key->referenced_columns[i] - 1U;
        const struct type *types[] = {parent->columns[no].type,
                                      child->columns[key->columns[i] - 1].type};
        TRY(catalog__key_operators(s->cx, class_of(parent, key, no), types, oids[i]));
    }
    struct array_builder builder;
    array_begin(&builder, TYPE_OID);
    for (unsigned i = 0; i < key->column_count; i++) {
        const struct value oid = value_oid(oids[i][s->column_no - COL_PG_CONSTRAINT_CONPFEQOP]);
        array_add(&builder, &oid);
    }
    *value_out = (struct value){.bytes = array_finish(&builder, s->arena)};
    return STATUS_OK;
}

static enum status
show_operators(const struct showing *s, struct value *value_io)
{
    const struct object_id referenced = {s->inputs[2].u32}, table = {s->inputs[1].u32};
    const struct table_def *child = NULL, *parent = NULL;
    TRY(referenced.v == 0 ? STATUS_OK : catalog_find_table_by_id(s->cx, referenced, &parent));
    TRY(parent == NULL ? STATUS_OK : catalog_find_table_by_id(s->cx, table, &child));
    for (unsigned i = 0; child != NULL && i < child->constraint_count; i++) {
        if (child->constraints[i].id.v == s->inputs[0].u32) {
            return list_operators(s, child, parent, &child->constraints[i], value_io);
        }
    }
    return STATUS_OK;
}

/* ---- pg_index ---- */

static enum status
show_options(const struct showing *s, struct value *value_io)
{
    struct array stored = array_open(TYPE_INT2VECTOR, value_io->bytes);
    const char *text = "";
    bool has_attribute = false;
    for (struct value option; array_next(&stored, &option);) {
        has_attribute |= option.i16 >= INDEX_OPTION_ATTRIBUTE;
        text = arena_printf(s->arena, "%s %d", text, option.i16 % INDEX_OPTION_ATTRIBUTE);
    }
    *value_io = has_attribute ? value_array(s->arena, TYPE_INT2VECTOR, text + 1) : *value_io;
    return STATUS_OK;
}

/* ---- all rules ---- */

#define OF_KEY                                                                                 \
    {                                                                                          \
        COL_PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONRELID, COL_PG_CONSTRAINT_CONFRELID         \
    }

/* An input that is left out is the first column, which is the oid. */
enum { RULE_ACL_ITEM, RULE_ACL, RULE_ACL_TEXTS, FIRST_RULE_OF_COLUMN };

static const struct rule {
    uint32_t relation;
    unsigned column_no;
    enum status (*show)(const struct showing *s, struct value *value_io);
    unsigned inputs[SHOWN_INPUT_COUNT];
} rules[] = {
    [RULE_ACL_ITEM] = {.show = show_acl_item},
    [RULE_ACL] = {.show = show_acl},
    [RULE_ACL_TEXTS] = {.show = show_shared_texts},
    {PG_ATTRIBUTE_OID,
     COL_PG_ATTRIBUTE_ATTMISSINGVAL,
     show_missing,
     {COL_PG_ATTRIBUTE_ATTTYPID}},
    {PG_ATTRIBUTE_OID,
     COL_PG_ATTRIBUTE_ATTNDIMS,
     show_dimensions,
     {COL_PG_ATTRIBUTE_ATTTYPID, COL_PG_ATTRIBUTE_ATTRELID, COL_PG_ATTRIBUTE_ATTLEN}},
    {PG_AUTHID_OID, COL_PG_AUTHID_ROLNAME, show_shared_text, {COL_PG_AUTHID_OID}},
    {PG_CLASS_OID, COL_PG_CLASS_RELACL, show_relation_acl, {COL_PG_CLASS_OID}},
    {PG_CLASS_OID, COL_PG_CLASS_RELFILENODE, show_file, {COL_PG_CLASS_RELKIND}},
    {PG_CLASS_OID, COL_PG_CLASS_RELHASINDEX, show_has_index, {COL_PG_CLASS_RELKIND}},
    {PG_CLASS_OID, COL_PG_CLASS_RELPAGES, show_count, {COL_PG_CLASS_RELKIND}},
    {PG_CLASS_OID, COL_PG_CLASS_RELTUPLES, show_count, {COL_PG_CLASS_RELKIND}},
    {PG_CONSTRAINT_OID,
     COL_PG_CONSTRAINT_CONKEY,
     show_columns,
     {COL_PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONBIN}},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONPFEQOP, show_operators, OF_KEY},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONPPEQOP, show_operators, OF_KEY},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONFFEQOP, show_operators, OF_KEY},
    {PG_DATABASE_OID, COL_PG_DATABASE_DATNAME, show_shared_text, {COL_PG_DATABASE_OID}},
    {PG_INDEX_OID, COL_PG_INDEX_INDOPTION, show_options, {COL_PG_INDEX_INDEXRELID}},
    {PG_NAMESPACE_OID, COL_PG_NAMESPACE_NSPACL, show_schema_acl, {COL_PG_NAMESPACE_OID}},
    {RUSTYDB_ACL_OID, COL_RUSTYDB_ACL_ACL, show_shared_texts, {COL_RUSTYDB_ACL_OBJOID}},
    {ROLE_SETTING_OID,
     COL_RUSTYDB_ROLE_SETTING_VALUE,
     show_shared_text,
     {COL_RUSTYDB_ROLE_SETTING_SETROLE}},
};

unsigned
shown_acl_rule(const struct type *type)
{
    return type == TYPE_ACLITEM         ? RULE_ACL_ITEM
           : type == TYPE_ACLITEM_ARRAY ? RULE_ACL
                                        : RULE_ACL_TEXTS;
}

/* The rules for xmin have the numbers behind the others. */
const unsigned *
shown_xmin_find(const struct table_def *relation, unsigned *rule_no_out)
{
    unsigned catalog_no = 0;
    const unsigned *inputs = catalog_xmin_find(relation, &catalog_no);
    *rule_no_out = (unsigned)ARRAY_SIZE(rules) + catalog_no;
    return inputs;
}

const unsigned *
shown_column_find(const struct sql_context *cx, uint32_t relation, unsigned column_no,
                  unsigned *rule_no_out)
{
    for (unsigned i = FIRST_RULE_OF_COLUMN;
         relation < CATALOG_OBJECT_ID_END && i < ARRAY_SIZE(rules); i++) {
        if (rules[i].relation == relation && rules[i].column_no == column_no &&
            (cx->encoding != DATABASE_UTF8 ||
             (rules[i].show != show_shared_text && rules[i].show != show_shared_texts))) {
            *rule_no_out = i;
            return rules[i].inputs;
        }
    }
    return NULL;
}

enum status
shown_column_compute(struct sql_context *cx, unsigned rule_no, const struct value *inputs,
                     struct arena *arena, struct value *value_io)
{
    if (inputs[0].is_null) { /* an outer join has found no row */
        return STATUS_OK;
    }
    if (rule_no >= ARRAY_SIZE(rules)) {
        *value_io = (struct value){0};
        return catalog_xmin_compute(cx, rule_no - (unsigned)ARRAY_SIZE(rules), inputs,
                                    &value_io->u32);
    }
    const struct rule *rule = &rules[rule_no];
    return rule->show(&(struct showing){cx, arena, rule->column_no, inputs}, value_io);
}
