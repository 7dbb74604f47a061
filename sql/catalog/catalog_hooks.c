/* catalog_hooks.c: what functions ask of the catalog (sql/func/func_catalog.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/outlines.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/database_share.h"
#include "sql/catalog/objects/dictionary.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/text/constraint_text.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/catalog/views/shown_columns.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/catalog/views/updatable.h"
#include "sql/extensions/extension.h"
#include "sql/func/func_catalog.h"
#include "sql/types/array.h"
#include "sql/types/byte_text.h"
#include "sql/types/tid.h"
#include "storage/heap/own_size.h"

#include <ctype.h>

static const uint8_t *
skip_spaces(const uint8_t *at, const uint8_t *end)
{
    while (at < end && isspace(*at)) {
        at++;
    }
    return at;
}

/* Reads one part of a qualified name: folded to lower case unless quoted. NULL: bad syntax. */
static const char *
read_part(struct arena *arena, const uint8_t **at, const uint8_t *end)
{
    char *out = arena_alloc(arena, (size_t)(end - *at) + 1);
    size_t size = 0;
    const uint8_t *p = skip_spaces(*at, end);
    if (p < end && *p == '"') {
        for (p++; p < end; p++) {
            if (*p == '"') {
                if (p + 1 >= end || p[1] != '"') {
                    break;
                }
                p++;
            }
            out[size++] = (char)*p;
        }
        if (p == end) {
            return NULL;
        }
        p++;
    } else {
        for (; p < end && *p != '.' && !isspace(*p); p++) {
            out[size++] = (char)(*p >= 'A' && *p <= 'Z' ? *p + 32 : *p);
        }
    }
    out[size] = 0;
    *at = skip_spaces(p, end);
    return size == 0 ? NULL : out;
}

static enum status
invalid_name(struct sql_context *cx)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_NAME, "invalid name syntax");
}

static enum status
split_name(struct sql_context *cx, struct slice text, const char **schema_out,
           const char **name_out)
{
    const uint8_t *at = text.data, *end = text.data + text.size;
    *schema_out = NULL;
    *name_out = read_part(cx->arena, &at, end);
    if (*name_out != NULL && at < end && *at == '.') {
        at++;
        *schema_out = *name_out;
        *name_out = read_part(cx->arena, &at, end);
    }
    if (*name_out != NULL && at < end && *at == '.' && *schema_out != NULL) {
        at++;
        const char *database = *schema_out;
        *schema_out = *name_out;
        *name_out = read_part(cx->arena, &at, end);
        if (*name_out != NULL && at == end && strcmp(database, cx->database) != 0) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "cross-database references are not implemented: \"%.*s\"",
                             (int)text.size, (const char *)text.data);
        }
    }
    if (*name_out != NULL && at < end && *at == '.' && *schema_out != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "improper relation name (too many dotted names): %.*s", (int)text.size,
                         (const char *)text.data);
    }
    if (*name_out == NULL || at != end) {
        return invalid_name(cx);
    }
    return STATUS_OK;
}

/* `find` gives 0 for none; the error says which kind of thing is missing. */
struct named_kind {
    enum status (*find)(struct sql_context *cx, const char *name, uint32_t *oid_out);
    const char *sqlstate, *what;
};

static const struct named_kind schema_kind = {catalog_schema_id, SQLSTATE_INVALID_SCHEMA_NAME,
                                              "schema"};

static enum status
find_named(struct sql_context *cx, const struct named_kind *kind, const char *text,
           uint32_t *oid_out)
{
    TRY(kind->find(cx, text, oid_out));
    return *oid_out != 0 ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_NOT_FOUND, kind->sqlstate,
                                     "%s \"%s\" does not exist", kind->what, text);
}

static enum status
oid_by_name(struct sql_context *cx, const struct named_kind *kind, struct slice name,
            uint32_t *oid_out)
{
    const uint8_t *at = name.data, *end = name.data + name.size;
    const char *text = read_part(cx->arena, &at, end);
    return text == NULL || at != end ? invalid_name(cx) : find_named(cx, kind, text, oid_out);
}

static enum status
schema_by_name(struct sql_context *cx, struct slice name, uint32_t *oid_out)
{
    return oid_by_name(cx, &schema_kind, name, oid_out);
}

static enum status
role_by_name(struct sql_context *cx, struct slice name, uint32_t *oid_out)
{
    static const struct named_kind kind = {catalog_role_id, SQLSTATE_UNDEFINED_OBJECT, "role"};
    return oid_by_name(cx, &kind, name, oid_out);
}

static enum status
dictionary_by_name(struct sql_context *cx, struct slice text, uint32_t *oid_out)
{
    const char *schema, *name;
    uint32_t schema_id = 0;
    TRY(split_name(cx, text, &schema, &name));
    TRY(schema == NULL ? STATUS_OK : find_named(cx, &schema_kind, schema, &schema_id));
    return catalog_get_dictionary(cx, schema, schema_id, name, oid_out);
}

static enum status
relation_by_name(struct sql_context *cx, struct slice text, bool missing_ok, uint32_t *oid_out)
{
    if (cx->present != NULL && cx->present->shows_types) { /* an open query has heard of it */
        struct sql_context now = *cx;
        now.catalog = cx->present;
        now.present = NULL;
        return relation_by_name(&now, text, missing_ok, oid_out);
    }
    *oid_out = 0;
    const char *schema, *name;
    TRY(split_name(cx, text, &schema, &name));
    const struct table_def *table;
    TRY(catalog_find_table(cx, schema, name, &table));
    if (table != NULL) {
        *oid_out = table->id.v;
        return STATUS_OK;
    }
    const struct index_def *index;
    TRY(catalog_find_index(cx, schema, name, &table, &index));
    if (index != NULL) {
        *oid_out = index->id.v;
        return STATUS_OK;
    }
    if (missing_ok) {
        return STATUS_OK;
    }
    struct former_table former;
    TRY(catalog_former_table(cx, schema, name, &former));
    if (former.now != NULL) {
        *oid_out = former.now->id.v;
        return STATUS_OK;
    }
    if (schema != NULL) {
        uint32_t schema_id;
        TRY(find_named(cx, &schema_kind, schema, &schema_id));
    }
    return catalog_get_table(cx, schema, name, &table);
}

static uint32_t
own_temporary_schema(struct sql_context *cx)
{
    return temporary_used(cx) ? temporary_schema(cx) : 0;
}

/* Does the name alone find this relation, or another one that comes earlier in the path? */
static enum status
is_found_first(struct sql_context *cx, const char *schema, const char *name, bool *first_out)
{
    struct search_path_walk walk;
    *first_out = false;
    TRY(search_path_first_for(cx, name, &walk));
    while (walk.schema != 0) {
        *first_out = strcmp(walk.name, schema) == 0;
        bool taken = *first_out ||
                     catalog__builtin_by_name(cx->catalog->catalogs, walk.schema, name) != NULL;
        if (!taken) {
            TRY(catalog_name_taken(cx, walk.schema, name, &taken));
        }
        if (taken) {
            return STATUS_OK;
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

static enum status
relation_name(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    const char *schema, *name;
    TRY(catalog_relation_name(cx, oid, &schema, &name));
    *found_out = name != NULL;
    if (name == NULL) {
        return STATUS_OK;
    }
    bool visible = true;
    if (schema != NULL) {
        TRY(is_found_first(cx, schema, name, &visible));
    }
    if (!visible) {
        catalog_show_identifier(cx, schema, out);
        buf_append_text(out, ".");
    }
    catalog_show_identifier(cx, name, out);
    return STATUS_OK;
}

/* Column 1 (a name) of the row whose oid is in an index's only column. */
static enum status
name_by_oid(struct sql_context *cx, uint32_t index_id, uint32_t oid, struct buf *out,
            bool *found_out)
{
    struct value key = value_oid(oid);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, &key, 1, &scan));
    scan.column_count = 2;
    enum status status = catalog__scan_next(cx, &scan, found_out);
    if (status == STATUS_OK && *found_out) {
        const struct slice name =
            index_id == NAMESPACE_OID_INDEX
                ? scan.values[1].bytes
                : byte_text_from_shared(cx->encoding, scan.values[1].bytes, cx->arena);
        buf_append(out, name.data, name.size);
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
schema_name(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    return name_by_oid(cx, NAMESPACE_OID_INDEX, oid, out, found_out);
}

static enum status
role_name(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    return name_by_oid(cx, AUTHID_OID_INDEX, oid, out, found_out);
}

static enum status
database_name(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    return name_by_oid(cx, DATABASE_OID_INDEX, oid, out, found_out);
}

static enum status
relation_is_visible(struct sql_context *cx, uint32_t oid, bool *visible_out, bool *found_out)
{
    const char *schema, *name;
    TRY(catalog_relation_name(cx, oid, &schema, &name));
    *found_out = name != NULL;
    *visible_out = false;
    return schema == NULL ? STATUS_OK : is_found_first(cx, schema, name, visible_out);
}

static enum status
collation_is_visible(struct sql_context *cx, uint32_t oid, struct value *visible_out)
{
    const struct collation *collation;
    bool is_visible = false;
    TRY(catalog_collation_by_oid(cx, oid, &collation));
    TRY(collation == NULL ? STATUS_OK
                          : catalog_collation_is_visible(cx, collation, &is_visible));
    visible_out->is_null = collation == NULL;
    visible_out->b = is_visible;
    return STATUS_OK;
}

static enum status
class_is_visible(struct sql_context *cx, uint32_t oid, bool is_family,
                 struct value *visible_out)
{
    const struct operator_class *class;
    bool is_visible = false;
    TRY(operator_class_find(cx, oid, is_family, &class));
    TRY(class == NULL ? STATUS_OK : operator_class_is_visible(cx, class, &is_visible));
    visible_out->is_null = class == NULL;
    visible_out->b = is_visible;
    return STATUS_OK;
}

static enum status
creation_schema(struct sql_context *cx, struct buf *out, bool *found_out)
{
    uint32_t schema;
    TRY(search_path_creation(cx, &schema));
    *found_out = schema != 0;
    return schema == 0 ? STATUS_OK : schema_name(cx, schema, out, found_out);
}

/* mood, public.mood, "pg_catalog"."int4", mood[] */
static enum status
type_of_name(struct sql_context *cx, struct slice name, const struct type **type_out)
{
    bool is_array = name.size > 2 && memcmp(name.data + name.size - 2, "[]", 2) == 0;
    const uint8_t *at = name.data, *end = name.data + name.size - (is_array ? 2 : 0);
    const char *schema = NULL, *last = read_part(cx->arena, &at, end);
    *type_out = NULL;
    if (last != NULL && at < end && *at == '.') {
        at++;
        schema = last;
        last = read_part(cx->arena, &at, end);
    }
    if (last == NULL || at != end) {
        return STATUS_OK;
    }
    TRY(catalog_find_type(cx, schema, last, type_out));
    *type_out = *type_out != NULL && is_array ? (*type_out)->array_type : *type_out;
    return STATUS_OK;
}

/* "hall.", if the type's name alone finds another one, or none. */
static enum status
type_prefix(struct sql_context *cx, const struct type *type, struct buf *out)
{
    const struct type *found = NULL, *one = type_named(type);
    uint32_t schema;
    TRY(catalog_type_schema(cx, one, &schema));
    if (schema == SCHEMA_PG_CATALOG || schema == 0) {
        return STATUS_OK;
    }
    TRY(catalog_find_type(cx, NULL, one->name, &found));
    if (found == one) {
        return STATUS_OK;
    }
    const char *name;
    TRY(catalog__schema_name(cx, schema, cx->arena, &name));
    catalog_show_identifier(cx, name, out);
    buf_append_text(out, ".");
    return STATUS_OK;
}

static enum status
schemas_of_path(struct sql_context *cx, bool with_implicit, struct array_builder *names)
{
    uint32_t seen[64];
    unsigned count = 0;
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0) {
        bool again = walk.is_implicit && !with_implicit;
        for (unsigned i = 0; i < count; i++) {
            again |= seen[i] == walk.schema;
        }
        if (!again) {
            array_add(names, &(struct value){.bytes = slice_from_text(walk.name)});
            if (count < ARRAY_SIZE(seen)) {
                seen[count++] = walk.schema;
            }
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

/* The table that an index is of; *index_out NULL: none. */
enum status
catalog_index_by_id(struct sql_context *cx, uint32_t oid, const struct table_def **table_out,
                    const struct index_def **index_out)
{
    *index_out = NULL;
    struct value key = value_oid(oid);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, INDEX_ID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    struct object_id table_id = {found ? scan.values[COL_PG_INDEX_INDRELID].u32 : 0};
    catalog__scan_close(&scan);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog_table_by_id(cx, table_id, table_out));
    for (unsigned i = 0; i < (*table_out)->index_count; i++) {
        if ((*table_out)->indexes[i].id.v == oid) {
            *index_out = &(*table_out)->indexes[i];
        }
    }
    return STATUS_OK;
}

static enum status
index_definition(struct sql_context *cx, uint32_t oid, int column, bool pretty, struct buf *out,
                 bool *found_out)
{
    const struct table_def *table;
    const struct index_def *index;
    TRY(catalog_index_by_id(cx, oid, &table, &index));
    *found_out = index != NULL;
    if (index == NULL) {
        return STATUS_OK;
    }
    if (column == 0) {
        return catalog_index_definition(cx, table, index, pretty, out);
    }
    unsigned no = (unsigned)column - 1, key_count = index->storage.column_count;
    if (column >= 1 && no < key_count) {
        return catalog_index_column(cx, table, index, no, pretty, out);
    }
    if (column >= 1 && no - key_count < index->include_count) {
        catalog_show_identifier(cx, table->columns[index->includes[no - key_count]].name, out);
    }
    return STATUS_OK;
}

static enum status
index_traits(struct sql_context *cx, uint32_t oid, int column, struct index_traits *out)
{
    const struct table_def *table;
    const struct index_def *index;
    TRY(catalog_index_by_id(cx, oid, &table, &index));
    *out = (struct index_traits){0};
    if (index == NULL) {
        return STATUS_OK;
    }
    unsigned no = (unsigned)column - 1, key_count = index->storage.column_count;
    out->method = index_method_of(index);
    out->has_column = no < key_count + index->include_count;
    out->is_key = no < key_count;
    out->descending = out->is_key && index->storage.columns[no].descending;
    out->nulls_first = out->is_key && index->storage.columns[no].nulls_first;
    return STATUS_OK;
}

static bool
is_system_relation(struct sql_context *cx, uint32_t oid)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    bool found = false;
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        found |= catalogs->builtins[i].id.v == oid;
    }
    return found;
}

/* A constraint is on a table, with the index of a key, or on a domain. All 0: nowhere. */
struct constraint_place {
    struct object_id table;
    uint32_t index, domain;
};

static enum status
find_constraint(struct sql_context *cx, uint32_t oid, struct constraint_place *out)
{
    struct value key = value_oid(oid);
    struct catalog_scan scan;
    *out = (struct constraint_place){0};
    TRY(catalog__scan(cx, CONSTRAINT_ID_INDEX, &key, 1, &scan));
    scan.column_count = COL_PG_CONSTRAINT_CONINDID + 1;
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        *out = (struct constraint_place){.table = {scan.values[COL_PG_CONSTRAINT_CONRELID].u32},
                                         .index = scan.values[COL_PG_CONSTRAINT_CONINDID].u32,
                                         .domain = scan.values[COL_PG_CONSTRAINT_CONTYPID].u32};
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
get_domain(struct sql_context *cx, uint32_t oid, const struct table_def **def_out)
{
    const struct type *type;
    TRY(catalog_type_by_oid(cx, oid, &type));
    ASSERT(type != NULL);
    return catalog_domain(cx, type, def_out);
}

static enum status
constraint_definition(struct sql_context *cx, uint32_t oid, bool pretty, struct buf *out,
                      bool *found_out)
{
    *found_out = false;
    struct constraint_place place;
    TRY(find_constraint(cx, oid, &place));
    if (place.table.v == 0 && place.domain == 0) {
        return STATUS_OK;
    }
    const struct table_def *table;
    TRY(place.domain != 0 ? get_domain(cx, place.domain, &table)
                          : catalog_table_by_id(cx, place.table, &table));
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (table->constraints[i].id.v == oid) {
            *found_out = true;
            return catalog_constraint_definition(cx, table, &table->constraints[i], pretty,
                                                 out);
        }
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == place.index) {
            *found_out = true;
            catalog_key_definition(cx, table, &table->indexes[i], out);
        }
    }
    const struct trigger_def *trigger = trigger_by_constraint(table, oid);
    if (trigger != NULL) {
        *found_out = true;
        buf_append_text(out, "TRIGGER");
        catalog__append_timing(trigger->deferrable, trigger->deferred, out);
    }
    return STATUS_OK;
}

/* In the rows of one relation, or with 0 in all. */
static enum status
find_stored_text(struct sql_context *cx, struct slice text, uint32_t relation, bool *found_out)
{
    static const struct {
        uint32_t table, index;
        unsigned no;
    } places[] = {{PG_ATTRDEF_OID, ATTRDEF_INDEX, COL_PG_ATTRDEF_ADBIN},
                  {RUSTYDB_POLICY_OID, POLICY_TABLE_INDEX, COL_RUSTYDB_POLICY_POLQUAL},
                  {RUSTYDB_POLICY_OID, POLICY_TABLE_INDEX, COL_RUSTYDB_POLICY_POLWITHCHECK},
                  {RUSTYDB_TYPE_OID, TYPE_OID_INDEX, COL_RUSTYDB_TYPE_TYPDEFAULTBIN},
                  {PG_CONSTRAINT_OID, CONSTRAINT_TABLE_INDEX, COL_PG_CONSTRAINT_CONBIN},
                  {PG_INDEX_OID, INDEX_TABLE_INDEX, COL_PG_INDEX_INDEXPRS},
                  {PARTITION_KEY_OID, PARTITION_KEY_INDEX, COL_RUSTYDB_PARTITION_KEY_PARTEXPRS},
                  {PG_INDEX_OID, INDEX_TABLE_INDEX, COL_PG_INDEX_INDPRED}};
    const struct value key = value_oid(relation);
    enum status status = STATUS_OK;
    *found_out = false;
    for (unsigned i = 0; status == STATUS_OK && !*found_out && i < ARRAY_SIZE(places); i++) {
        struct catalog_scan scan;
        const struct value *value = &scan.values[places[i].no];
        TRY(catalog__has_table(cx, places[i].table, found_out));
        if (!*found_out) {
            continue;
        }
        TRY(relation != 0 ? catalog__scan(cx, places[i].index, &key, 1, &scan)
                          : catalog__scan_all(cx, places[i].table, &scan));
        do {
            status = catalog__scan_next(cx, &scan, found_out);
        } while (*found_out && (value->is_null || !slice_equal(value->bytes, text)));
        catalog__scan_close(&scan);
    }
    return status;
}

/* The default of one parameter, or those of a function as pg_proc lists them. */
static enum status
find_parameter_default(struct sql_context *cx, struct slice text, bool *found_out)
{
    struct user_function *one;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &one));
    for (*found_out = false; one != NULL && !*found_out; one = one->next) {
        const char *list = catalog_default_list(cx->arena, one);
        *found_out = list != NULL && slice_equal(slice_from_text(list), text);
        for (unsigned i = 0; i < one->func.arg_count; i++) {
            const char *own = one->inputs[i]->default_sql;
            *found_out |= own != NULL && slice_equal(slice_from_text(own), text);
        }
    }
    return STATUS_OK;
}

/* A stored text can hold the raw bytes of a value, which nothing validates. That takes a
 * name that begins with "$, or the same as U&"..". Such a text must be from a catalog. */
static enum status
check_genuine(struct sql_context *cx, struct slice text, uint32_t relation)
{
    bool is_trusted = text.size == 0 || (memmem(text.data, text.size, "\"$", 2) == NULL &&
                                         memmem(text.data, text.size, "&\"", 2) == NULL);
    TRY(is_trusted || relation == 0 ? STATUS_OK
                                    : find_stored_text(cx, text, relation, &is_trusted));
    TRY(is_trusted ? STATUS_OK : find_stored_text(cx, text, 0, &is_trusted));
    TRY(is_trusted ? STATUS_OK : find_parameter_default(cx, text, &is_trusted));
    return is_trusted
               ? STATUS_OK
               : access_deny(cx, "argument to pg_get_expr() must come from system catalogs");
}

/* The CHECK of a domain belongs to no relation, and names its value as a parameter. *def_io
 * stays if `text` is no such CHECK. */
static enum status
find_domain_of_check(struct sql_context *cx, struct slice text, const struct table_def **def_io)
{
    const struct value no_relation = value_oid(0);
    struct catalog_scan scan;
    const struct value *check = &scan.values[COL_PG_CONSTRAINT_CONBIN];
    enum status status;
    bool found = false;
    TRY(catalog__scan(cx, CONSTRAINT_TABLE_INDEX, &no_relation, 1, &scan));
    do {
        status = catalog__scan_next(cx, &scan, &found);
    } while (status == STATUS_OK && found &&
             (check->is_null || !slice_equal(check->bytes, text)));
    const uint32_t domain = found ? scan.values[COL_PG_CONSTRAINT_CONTYPID].u32 : 0;
    catalog__scan_close(&scan);
    return status == STATUS_OK && domain != 0 ? get_domain(cx, domain, def_io) : status;
}

static enum status
expression_text(struct sql_context *cx, struct slice stored, uint32_t oid, bool pretty,
                struct buf *out, bool *found_out)
{
    const struct table_def *table = NULL;
    const char *text = arena_strndup(cx->arena, stored.data, stored.size);
    *found_out = false;
    if (catalog__table_of_bound(text) !=
        0) { /* the values come from the catalog, not from it */
        return catalog__partition_bound_text(cx, catalog__table_of_bound(text), out, found_out);
    }
    if (oid != 0) {
        const char *schema, *name;
        TRY(catalog_relation_name(cx, oid, &schema, &name));
        if (name == NULL) {
            return STATUS_OK;
        }
        TRY(catalog_table_by_id(cx, (struct object_id){oid}, &table));
    } else if (strstr(text, "$1") != NULL) {
        TRY(find_domain_of_check(cx, stored, &table));
    }
    *found_out = true;
    TRY(check_genuine(cx, stored, oid));
    return cx->catalog->catalogs->show_expression(cx, table, text, pretty, out);
}

static enum status
view_definition(struct sql_context *cx, uint32_t oid, bool pretty, struct buf *out,
                bool *found_out)
{
    const struct table_def *view;
    const char *schema, *name;
    *found_out = false;
    TRY(catalog_relation_name(cx, oid, &schema, &name));
    if (name == NULL) {
        return STATUS_OK;
    }
    if (oid < CATALOG_OBJECT_ID_END) {
        view = catalog__builtin_by_id(cx->catalog->catalogs, oid);
        *found_out = view != NULL && view->system_query != NULL;
        return *found_out ? cx->catalog->catalogs->show_view(cx, view, pretty, out) : STATUS_OK;
    }
    TRY(catalog_find_table_by_id(cx, (struct object_id){oid}, &view));
    *found_out = view != NULL && view->view_query != NULL;
    return *found_out ? cx->catalog->catalogs->show_view(cx, view, pretty, out) : STATUS_OK;
}

/* As in PostgreSQL, the functions show the comments of the snapshot, like pg_description. */
static enum status
comment(struct sql_context *cx, uint32_t object, uint32_t class_id, unsigned attribute_no,
        struct buf *out, bool *found_out)
{
    struct comment_place place = {object, class_id, attribute_no};
    struct sql_context seen = cx->catalog->ahead_csn.v != 0 ? catalog__behind(cx) : *cx;
    return catalog_comment(&seen, &place, out, found_out);
}

static enum status
serial_sequence(struct sql_context *cx, struct slice table_text, struct slice column_name,
                struct buf *out, bool *found_out)
{
    *found_out = false;
    const char *schema, *name;
    TRY(split_name(cx, table_text, &schema, &name));
    const struct table_def *table;
    TRY(catalog_get_table(cx, schema, name, &table));
    unsigned no = 0;
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped &&
            slice_equal(slice_from_text(table->columns[i].name), column_name)) {
            no = table->columns[i].attribute_no;
        }
    }
    if (no == 0 && system_attribute_number(table->kind, column_name) != 0) {
        return STATUS_OK;
    }
    if (no == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                         "column \"%.*s\" of relation \"%s\" does not exist",
                         (int)column_name.size, (const char *)column_name.data, table->name);
    }
    struct value keys[] = {value_oid(table->id.v), value_i32((int32_t)no)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, DEPEND_REFERENCE_INDEX, keys, 2, &scan));
    bool found = true;
    uint32_t sequence = 0;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found && sequence == 0) { /* constraints depend on it, too */
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found &&
            scan.values[COL_RUSTYDB_DEPEND_CLASSID].u32 == PG_CLASS_OID) {
            sequence = scan.values[COL_RUSTYDB_DEPEND_OBJID].u32;
        }
    }
    catalog__scan_close(&scan);
    if (status != STATUS_OK || sequence == 0) {
        return status;
    }
    TRY(catalog_relation_name(cx, sequence, &schema, &name));
    *found_out = name != NULL && schema != NULL;
    if (*found_out) {
        catalog_show_identifier(cx, schema, out);
        buf_append_text(out, ".");
        catalog_show_identifier(cx, name, out);
    }
    return STATUS_OK;
}

static uint64_t
bytes_of(const struct object_size *size, bool is_index, enum size_part part)
{
    const uint64_t own = is_index ? size->index_bytes : size->heap_bytes + size->row_map_bytes;
    return ((part & SIZE_MAIN) != 0 ? own : 0) +
           ((part & SIZE_AUXILIARY) != 0 ? size->long_value_bytes : 0) +
           ((part & SIZE_INDEXES) != 0 && !is_index ? size->index_bytes : 0);
}

static enum status
relation_size(struct sql_context *cx, uint32_t oid, enum size_part part, int64_t *bytes_out,
              bool *found_out)
{
    *bytes_out = 0;
    const char *schema, *name;
    TRY(catalog_relation_name(cx, oid, &schema, &name));
    *found_out = name != NULL;
    if (name == NULL) {
        return STATUS_OK;
    }
    struct object_size size = {0};
    struct diag ignored = {0};
    if (object_size_for(cx->txn, (struct object_id){oid}, &size, &ignored) != STATUS_OK) {
        return STATUS_OK; /* a view has no pages */
    }
    struct relation_brief relation = {0};
    TRY(size.heap_bytes + size.row_map_bytes == 0 ? catalog__relation_brief(cx, oid, &relation)
                                                  : STATUS_OK);
    const bool is_index = relation.kind == RELATION_INDEX;
    if (relation.kind == RELATION_SEQUENCE) {
        size.heap_bytes = TID_PAGE_BYTES; /* one page, as in relpages */
    }
    const struct table_def *table = NULL;
    const struct index_def *index = NULL;
    TRY(is_index && oid < CATALOG_OBJECT_ID_END
            ? catalog_find_index(cx, schema, name, &table, &index)
            : STATUS_OK);
    TRY(catalog_keep_own_size(cx, index != NULL ? table->id : (struct object_id){oid}, &size));
    *bytes_out = (int64_t)bytes_of(&size, is_index, part);
    return STATUS_OK;
}

#define EMPTY_DATABASE_BYTES 8192 /* a page for its row and its schema */

static int64_t
sum_of_sizes(struct sql_context *cx, struct outlines all, const struct catalog_shares *shares)
{
    int64_t bytes = 0;
    for (unsigned i = 0; i < all.count; i++) {
        const struct object_id table = all.tables[i].id;
        const double share = table.v >= CATALOG_OBJECT_ID_END ? 1
                             : table.v == PG_LARGEOBJECT_OID  ? shares->large_objects
                                                              : shares->definitions;
        struct object_size size = {0};
        if (object_size_for(cx->txn, table, &size, &(struct diag){0}) == STATUS_OK) {
            bytes += (int64_t)((double)bytes_of(&size, false, SIZE_TOTAL) * share);
        }
    }
    return bytes;
}

static enum status
database_size(struct sql_context *cx, const char *name, uint32_t id, int64_t *bytes_out,
              bool *found_out)
{
    struct catalog_shares shares;
    struct outlines tables;
    struct database database;
    bool is_monitor;
    TRY(name != NULL ? catalog_require_database(cx, name, &database)
                     : catalog_database_by_id(cx, id, &database));
    *found_out = database.id != 0;
    if (database.id == 0) {
        return STATUS_OK;
    }
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_ALL_STATS_OID,
                         &is_monitor));
    TRY(is_monitor ? STATUS_OK : access_require(cx, ACL_DATABASE, database.id, RIGHT_CONNECT));
    /* The catalog tables count once, so that the sizes add up. */
    TRY(catalog_shares_of(cx, database.id, &shares));
    struct sql_context in = catalog_context_in(cx, database.id);
    enum status status = catalog_outline_tables(&in, NULL, &tables);
    catalog_unref(in.catalog);
    *bytes_out = sum_of_sizes(cx, catalog_outline_builtins(cx), &shares) +
                 sum_of_sizes(cx, tables, &shares) +
                 (database.id != DATABASE_POSTGRES_OID ? EMPTY_DATABASE_BYTES : 0);
    return status;
}

static bool
available_extension(unsigned no, const char *texts_out[3])
{
    const struct extension *one = extension_at(no);
    if (one != NULL) {
        texts_out[0] = one->name;
        texts_out[1] = one->version;
        texts_out[2] = one->comment;
    }
    return one != NULL;
}

const struct func_catalog_hooks *
catalog_func_hooks(void)
{
    static const struct func_catalog_hooks hooks = {
        .relation_by_name = relation_by_name,
        .relation_name = relation_name,
        .dictionary_by_name = dictionary_by_name,
        .dictionary_name = catalog_dictionary_name,
        .split_name = split_name,
        .functions = catalog_find_functions,
        .refuse_unbuilt = catalog_refuse_unbuilt_function,
        .extension = available_extension,
        .hold_function = references_hold_function,
        .hold_type = references_hold_type,
        .type_by_name = type_of_name,
        .type_by_oid = catalog_type_by_oid,
        .renew_type = catalog_renew_type,
        .type_prefix = type_prefix,
        .schema_name = schema_name,
        .schema_by_name = schema_by_name,
        .temporary_schema = own_temporary_schema,
        .role_id = catalog_role_id,
        .has_privilege = catalog__has_privilege,
        .require = access_require,
        .require_step = access_require_step,
        .row_security_active = catalog__row_security_active,
        .role_name = role_name,
        .role_by_name = role_by_name,
        .database_name = database_name,
        .relation_is_visible = relation_is_visible,
        .collation_is_visible = collation_is_visible,
        .class_is_visible = class_is_visible,
        .creation_schema = creation_schema,
        .schemas_of_path = schemas_of_path,
        .index_definition = index_definition,
        .index_traits = index_traits,
        .index_method = index_method_by_oid,
        .is_system_relation = is_system_relation,
        .constraint_definition = constraint_definition,
        .expression_text = expression_text,
        .view_definition = view_definition,
        .partition_key = catalog__partition_key_text,
        .trigger_definition = catalog__trigger_text,
        .rule_definition = catalog__rule_text,
        .identify = catalog_identify,
        .partition_constraint = catalog__partition_constraint_text,
        .partition_member = catalog__partition_member,
        .possible_changes = catalog__possible_changes,
        .comment = comment,
        .serial_sequence = serial_sequence,
        .show_column = shown_column_compute,
        .relation_size = relation_size,
        .database_size = database_size,
        .tablespace_size = catalog__tablespace_size,
        .tablespace_location = catalog__tablespace_location,
    };
    return &hooks;
}
