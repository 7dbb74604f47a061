/* object_identity.c: see object_identity.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/text/object_identity.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/key_triggers.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/value_text.h"

/* ---- pieces of names ---- */

static const char *
keep(struct sql_context *cx, struct buf *text)
{
    const char *kept = arena_strndup(cx->arena, text->data, text->size);
    buf_deinit(text);
    return kept;
}

static const char *
text_of(struct sql_context *cx, const struct value *value)
{
    return arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static const char *
quoted(struct sql_context *cx, const char *name)
{
    struct buf text = BUF_EMPTY;
    catalog_show_identifier(cx, name, &text);
    return keep(cx, &text);
}

/* As regclass and its like show it: with a schema only outside the search path. */
static enum status
show(struct sql_context *cx, const struct type *type, uint32_t id, const char **text_out)
{
    struct buf text = BUF_EMPTY;
    const enum status status = value_show(cx, type, &(struct value){.u32 = id}, &text);
    *text_out = keep(cx, &text);
    return status;
}

static void
add_name(struct sql_context *cx, struct name_list *list, const char *name)
{
    const char **items = arena_array(cx->arena, const char *, list->count + 1);
    for (unsigned i = 0; i < list->count; i++) {
        items[i] = list->items[i];
    }
    items[list->count++] = name;
    list->items = items;
}

static enum status
set_schema(struct sql_context *cx, uint32_t schema, struct object_identity *out)
{
    out->is_temporary = schema_is_temporary(schema);
    return catalog__schema_name(cx, schema, cx->arena, &out->schema);
}

static const char *
schema_in_names(const struct object_identity *object)
{
    return object->is_temporary ? "pg_temp" : object->schema;
}

/* Sets the identity "schema.name" and the two names. */
static void
qualify(struct sql_context *cx, const char *name, struct object_identity *out)
{
    add_name(cx, &out->names, schema_in_names(out));
    add_name(cx, &out->names, name);
    out->identity =
        arena_printf(cx->arena, "%s.%s", quoted(cx, schema_in_names(out)), quoted(cx, name));
}

static enum status
read_row(struct sql_context *cx, uint32_t table, uint32_t index, uint32_t id,
         struct value **row_out)
{
    const struct value key = value_oid(id);
    bool has_table;
    *row_out = NULL;
    TRY(catalog__has_table(cx, table, &has_table));
    return has_table ? catalog__read_row(cx, index, &key, 1, row_out) : STATUS_OK;
}

/* ---- relations and their parts ---- */

static const char *
relation_noun(char kind)
{
    static const struct {
        char kind;
        const char *noun;
    } nouns[] = {{RELATION_INDEX, "index"},
                 {RELKIND_PARTITIONED_INDEX, "index"},
                 {RELATION_SEQUENCE, "sequence"},
                 {RELATION_TOAST, "toast table"},
                 {RELATION_VIEW, "view"},
                 {RELATION_MATERIALIZED, "materialized view"},
                 {RELATION_FOREIGN, "foreign table"},
                 {RELATION_COMPOSITE, "composite type"}};
    for (size_t i = 0; i < ARRAY_SIZE(nouns); i++) {
        if (nouns[i].kind == kind) {
            return nouns[i].noun;
        }
    }
    return "table";
}

static enum status
identify_relation(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    const struct value keys[] = {value_oid(at.id), value_i16(at.column)};
    struct value *row, *column = NULL;
    const char *shown;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, keys, 1, &row));
    if (row == NULL) {
        return STATUS_OK;
    }
    const char *noun = relation_noun((char)row[COL_PG_CLASS_RELKIND].b);
    out->type = at.column == 0 ? noun : arena_printf(cx->arena, "%s column", noun);
    const char *name = system_attribute_name(row[COL_PG_CLASS_RELKIND].b, at.column);
    if (at.column != 0 && name == NULL) {
        TRY(at.column != (int16_t)at.column
                ? STATUS_OK
                : catalog__read_row(cx, ATTRIBUTE_INDEX, keys, 2, &column));
        if (column == NULL || column[COL_PG_ATTRIBUTE_ATTISDROPPED].b != 0) {
            return STATUS_OK;
        }
        name = text_of(cx, &column[COL_PG_ATTRIBUTE_ATTNAME]);
    }
    out->name = text_of(cx, &row[COL_PG_CLASS_RELNAME]);
    TRY(set_schema(cx, row[COL_PG_CLASS_RELNAMESPACE].u32, out));
    out->is_temporary |= object_is_temporary((struct object_id){at.id});
    qualify(cx, out->name, out);
    TRY(show(cx, TYPE_REGCLASS, at.id, &shown));
    out->description = arena_printf(cx->arena, "%s %s", noun, shown);
    if (name != NULL) {
        add_name(cx, &out->names, name);
        out->identity = arena_printf(cx->arena, "%s.%s", out->identity, quoted(cx, name));
        out->description = arena_printf(cx->arena, "column %s of %s", name, out->description);
    }
    return STATUS_OK;
}

/* A constraint, rule, trigger or policy, whose name is unique in its relation. */
static enum status
identify_part(struct sql_context *cx, const char *noun, const struct value *name_value,
              uint32_t relation, struct object_identity *out)
{
    struct object_identity whole;
    const char *name = text_of(cx, name_value);
    TRY(catalog_identify(cx, (struct object_address){CLASS_RELATION, relation, 0}, &whole));
    if (whole.identity == NULL) {
        return STATUS_OK;
    }
    out->is_temporary = whole.is_temporary;
    out->names = whole.names;
    add_name(cx, &out->names, name);
    out->identity = arena_printf(cx->arena, "%s on %s", quoted(cx, name), whole.identity);
    out->description = arena_printf(cx->arena, "%s %s on %s", noun, name, whole.description);
    return STATUS_OK;
}

static enum status
identify_rule(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct value *row;
    TRY(read_row(cx, PG_REWRITE_OID, REWRITE_OID_INDEX, at.id, &row));
    return row == NULL ? STATUS_OK
                       : identify_part(cx, "rule", &row[COL_PG_REWRITE_RULENAME],
                                       row[COL_PG_REWRITE_EV_CLASS].u32, out);
}

static enum status
identify_trigger(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct value *row;
    TRY(read_row(cx, RUSTYDB_TRIGGER_OID, TRIGGER_OID_INDEX, at.id, &row));
    if (row != NULL) {
        return identify_part(cx, "trigger", &row[COL_RUSTYDB_TRIGGER_TGNAME],
                             row[COL_RUSTYDB_TRIGGER_TGRELID].u32, out);
    }
    struct trigger_def *of_key;
    TRY(catalog__find_key_trigger(cx, at.id, &of_key));
    if (of_key == NULL) {
        return STATUS_OK;
    }
    const struct value name = value_text(of_key->name);
    return identify_part(cx, "trigger", &name, of_key->table.v, out);
}

static enum status
identify_policy(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct value *row;
    TRY(read_row(cx, RUSTYDB_POLICY_OID, POLICY_OID_INDEX, at.id, &row));
    return row == NULL ? STATUS_OK
                       : identify_part(cx, "policy", &row[COL_RUSTYDB_POLICY_POLNAME],
                                       row[COL_RUSTYDB_POLICY_POLRELID].u32, out);
}

static enum status
identify_constraint(struct sql_context *cx, struct object_address at,
                    struct object_identity *out)
{
    struct value *row;
    struct object_identity domain;
    TRY(read_row(cx, PG_CONSTRAINT_OID, CONSTRAINT_ID_INDEX, at.id, &row));
    if (row == NULL) {
        return STATUS_OK;
    }
    const uint32_t type = row[COL_PG_CONSTRAINT_CONTYPID].u32;
    out->type = type != 0 ? "domain constraint" : "table constraint";
    TRY(set_schema(cx, row[COL_PG_CONSTRAINT_CONNAMESPACE].u32, out));
    if (type == 0) {
        return identify_part(cx, "constraint", &row[COL_PG_CONSTRAINT_CONNAME],
                             row[COL_PG_CONSTRAINT_CONRELID].u32, out);
    }
    const char *name = text_of(cx, &row[COL_PG_CONSTRAINT_CONNAME]);
    TRY(catalog_identify(cx, (struct object_address){CLASS_TYPE, type, 0}, &domain));
    out->names = domain.names;
    add_name(cx, &out->args, name);
    out->identity = arena_printf(cx->arena, "%s on %s", quoted(cx, name), domain.identity);
    out->description = arena_printf(cx->arena, "constraint %s", name);
    return STATUS_OK;
}

enum status
catalog_identify_default(struct sql_context *cx, uint32_t relation, int32_t column,
                         struct object_identity *out)
{
    struct object_identity whole;
    TRY(catalog_identify(cx, (struct object_address){CLASS_RELATION, relation, column},
                         &whole));
    *out = (struct object_identity){.type = "default value"};
    if (whole.identity != NULL) {
        out->is_temporary = whole.is_temporary;
        out->names = whole.names;
        out->identity = arena_printf(cx->arena, "for %s", whole.identity);
        out->description = arena_printf(cx->arena, "default value for %s", whole.description);
    }
    return STATUS_OK;
}

/* pg_attrdef has no index on its oid. */
static enum status
identify_default(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct catalog_scan scan;
    struct object_address column = {0};
    bool found;
    enum status status;
    TRY(catalog__scan(cx, ATTRDEF_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (scan.values[COL_PG_ATTRDEF_OID].u32 == at.id) {
            column.id = scan.values[COL_PG_ATTRDEF_ADRELID].u32;
            column.column = scan.values[COL_PG_ATTRDEF_ADNUM].i16;
            break;
        }
    }
    catalog__scan_close(&scan);
    return status != STATUS_OK || !found
               ? status
               : catalog_identify_default(cx, column.id, column.column, out);
}

/* ---- types, routines, operators and casts ---- */

/* The types that SQL's grammar names have no schema before their name. */
static bool
is_named_by_grammar(const struct type *type)
{
    return type->oid < CATALOG_OBJECT_ID_END &&
           ((strcmp(type->name, type->sql_name) != 0 && type->sql_name[0] != '"') ||
            type == TYPE_NUMERIC || type == TYPE_BIT || type == TYPE_INTERVAL);
}

static enum status
name_type(struct sql_context *cx, const struct type *type, struct object_identity *out)
{
    const struct type *named = type_named(type);
    uint32_t schema;
    TRY(catalog_type_schema(cx, type, &schema));
    TRY(set_schema(cx, schema, out));
    out->name = type->name;
    out->identity = is_named_by_grammar(named)
                        ? named->sql_name
                        : arena_printf(cx->arena, "%s.%s", quoted(cx, schema_in_names(out)),
                                       quoted(cx, named->name));
    out->identity = arena_printf(cx->arena, "%s%s", out->identity, named != type ? "[]" : "");
    return STATUS_OK;
}

static enum status
identify_type(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    const struct type *type = type_by_oid(at.id);
    const char *shown;
    type = type != NULL ? type : signature_type_by_oid(at.id);
    TRY(type != NULL ? STATUS_OK : catalog_type_by_oid(cx, at.id, &type));
    if (type == NULL) {
        return STATUS_OK;
    }
    TRY(name_type(cx, type, out));
    add_name(cx, &out->names, out->identity);
    TRY(show(cx, TYPE_REGTYPE, at.id, &shown));
    out->description = arena_printf(cx->arena, "type %s", shown);
    return STATUS_OK;
}

/* Lists the types of the arguments, and returns them with commas between them. */
static enum status
add_arguments(struct sql_context *cx, const struct func *func, struct name_list *list_io,
              const char **text_out)
{
    *text_out = "";
    for (unsigned i = 0; i < func->arg_count; i++) {
        struct object_identity type = {0};
        TRY(name_type(cx, func->args[i], &type));
        add_name(cx, list_io, type.identity);
        *text_out =
            arena_printf(cx->arena, "%s%s%s", *text_out, i == 0 ? "" : ",", type.identity);
    }
    return STATUS_OK;
}

static enum status
find_user_function(struct sql_context *cx, uint32_t id, struct user_function **function_out)
{
    *function_out = NULL;
    return id == 0
               ? STATUS_OK
               : catalog_find_functions(cx, &(struct function_search){.oid = id}, function_out);
}

static enum status
identify_routine(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct builtin_proc builtin;
    struct user_function *routine;
    const char *arguments, *shown;
    const bool is_built_in = builtin_proc_find(at.id, &builtin);
    if (is_built_in) {
        routine = builtin_proc_describe(&builtin, cx->arena);
    } else {
        TRY(find_user_function(cx, at.id, &routine));
    }
    if (routine == NULL || !routine_is_in_pg_proc(routine)) {
        return STATUS_OK;
    }
    out->type = routine->kind == ROUTINE_AGGREGATE   ? "aggregate"
                : routine->kind == ROUTINE_PROCEDURE ? "procedure"
                                                     : "function";
    TRY(set_schema(cx, is_built_in ? SCHEMA_PG_CATALOG : routine->schema, out));
    qualify(cx, routine->func.name, out);
    TRY(add_arguments(cx, &routine->func, &out->args, &arguments));
    out->identity = arena_printf(cx->arena, "%s(%s)", out->identity, arguments);
    TRY(show(cx, TYPE_REGPROCEDURE, at.id, &shown));
    out->description = arena_printf(cx->arena, "function %s", shown);
    return STATUS_OK;
}

static enum status
identify_operator(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct user_function *own;
    const char *arguments, *shown;
    unsigned count;
    TRY(find_user_function(cx, at.id, &own));
    own = own != NULL && own->kind == ROUTINE_OPERATOR ? own : NULL;
    const struct func *func = own != NULL ? &own->func : NULL;
    const char *name = own != NULL ? own->func.name : NULL;
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        if (one->oid == at.id && at.id != 0) {
            func = &one->func;
            name = one->name;
        }
    }
    if (func == NULL) {
        return STATUS_OK;
    }
    TRY(set_schema(cx, own != NULL ? own->schema : SCHEMA_PG_CATALOG, out));
    qualify(cx, name, out);
    TRY(add_arguments(cx, func, &out->args, &arguments));
    out->identity = arena_printf(cx->arena, "%s.%s(%s%s)", quoted(cx, schema_in_names(out)),
                                 name, func->arg_count == 1 ? "NONE," : "", arguments);
    TRY(show(cx, TYPE_REGOPERATOR, at.id, &shown));
    out->description = arena_printf(cx->arena, "operator %s", shown);
    return STATUS_OK;
}

static enum status
identify_cast(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    struct user_function *cast;
    struct object_identity sides[2] = {0};
    const char *shown[2];
    if (at.id != 0 && at.id < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "the identity of a built-in cast is not supported");
    }
    TRY(find_user_function(cx, at.id, &cast));
    if (cast == NULL || cast->kind != ROUTINE_CAST) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < ARRAY_SIZE(sides); i++) {
        TRY(name_type(cx, cast->func.args[i], &sides[i]));
        TRY(show(cx, TYPE_REGTYPE, cast->func.args[i]->oid, &shown[i]));
    }
    add_name(cx, &out->names, sides[0].identity);
    add_name(cx, &out->args, sides[1].identity);
    out->identity = arena_printf(cx->arena, "(%s AS %s)", sides[0].identity, sides[1].identity);
    out->description = arena_printf(cx->arena, "cast from %s to %s", shown[0], shown[1]);
    return STATUS_OK;
}

/* ---- operator classes and families ---- */

static enum status
identify_operator_class(struct sql_context *cx, struct object_address at,
                        struct object_identity *out)
{
    const struct operator_class *class;
    uint32_t schema;
    bool is_visible;
    TRY(operator_class_find(cx, at.id, at.class_id == CLASS_OPERATOR_FAMILY, &class));
    if (class == NULL) {
        return STATUS_OK;
    }
    const char *name = at.class_id == CLASS_OPERATOR_FAMILY ? class->family_name : class->name;
    const char *method = class->method->name;
    TRY(operator_class_schema(cx, class, &schema));
    TRY(operator_class_is_visible(cx, class, &is_visible));
    TRY(set_schema(cx, schema, out));
    out->name = name;
    add_name(cx, &out->names, method);
    qualify(cx, name, out);
    out->description = arena_printf(cx->arena, "%s %s for access method %s", out->type,
                                    is_visible ? quoted(cx, name) : out->identity, method);
    out->identity = arena_printf(cx->arena, "%s USING %s", out->identity, method);
    return STATUS_OK;
}

static enum status
identify_collation(struct sql_context *cx, struct object_address at,
                   struct object_identity *out)
{
    const struct collation *collation;
    bool is_visible;
    TRY(catalog_collation_by_oid(cx, at.id, &collation));
    if (collation == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_collation_is_visible(cx, collation, &is_visible));
    TRY(set_schema(cx, collation->schema, out));
    out->name = collation->name;
    qualify(cx, collation->name, out);
    out->description = arena_printf(cx->arena, "collation %s",
                                    is_visible ? quoted(cx, collation->name) : out->identity);
    return STATUS_OK;
}

/* ---- objects outside schemas ---- */

static enum status
identify_method(struct sql_context *cx, struct object_address at, struct object_identity *out)
{
    const struct index_method *method;
    TRY(index_method_by_oid(cx, at.id, &method));
    const char *name = method != NULL             ? method->name
                       : at.id == HEAP_METHOD_OID ? HEAP_METHOD_NAME
                                                  : NULL;
    if (name != NULL) {
        out->name = name;
        add_name(cx, &out->names, name);
        out->identity = quoted(cx, name);
        out->description = arena_printf(cx->arena, "%s %s", out->type, name);
    }
    return STATUS_OK;
}

static enum status
role_name(struct sql_context *cx, uint32_t id, const char **name_out)
{
    struct role role;
    TRY(catalog_role_by_id(cx, id, &role));
    *name_out = role.name;
    return STATUS_OK;
}

static enum status
identify_user_mapping(struct sql_context *cx, struct object_address at,
                      struct object_identity *out)
{
    struct foreign_object *mapping;
    const char *user = "public", *server;
    TRY(catalog_foreign_by_id(cx, at.id, &mapping));
    if (mapping == NULL || mapping->kind != ACL_USER_MAPPING) {
        return STATUS_OK;
    }
    TRY(mapping->role == ROLE_PUBLIC ? STATUS_OK : role_name(cx, mapping->role, &user));
    TRY(securable_name(cx, (struct object_ref){ACL_SERVER, mapping->parent, 0}, &server));
    add_name(cx, &out->names, user);
    add_name(cx, &out->args, server);
    out->identity = arena_printf(cx->arena, "%s on server %s", quoted(cx, user), server);
    out->description =
        arena_printf(cx->arena, "user mapping for %s on server %s", user, server);
    return STATUS_OK;
}

static enum status
identify_default_acl(struct sql_context *cx, struct object_address at,
                     struct object_identity *out)
{
    struct value *row;
    struct object_identity place = {0};
    const char *role, *name, *in_schema = "";
    TRY(read_row(cx, DEFAULT_ACL_OID, DEFAULT_ACL_OID_INDEX, at.id, &row));
    if (row == NULL) {
        return STATUS_OK;
    }
    const uint32_t schema = row[COL_RUSTYDB_DEFAULT_ACL_DEFACLNAMESPACE].u32;
    const char kind = (char)row[COL_RUSTYDB_DEFAULT_ACL_DEFACLOBJTYPE].b;
    TRY(role_name(cx, row[COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE].u32, &role));
    add_name(cx, &out->names, role);
    if (schema != 0) {
        TRY(set_schema(cx, schema, &place));
        add_name(cx, &out->names, place.schema);
        in_schema = arena_printf(cx->arena, " in schema %s", quoted(cx, place.schema));
    }
    add_name(cx, &out->args, arena_printf(cx->arena, "%c", kind == ACL_SEQUENCE ? 'S' : kind));
    out->identity = arena_printf(cx->arena, "for role %s%s on %ss", quoted(cx, role), in_schema,
                                 kind == ACL_RELATION ? "table" : securable_kind_name(kind));
    TRY(securable_name(cx, (struct object_ref){ACL_DEFAULTS, at.id, 0}, &name));
    out->description = arena_printf(cx->arena, "default privileges %s", name);
    return STATUS_OK;
}

/* An object that has one name in its database or cluster. */
static enum status
identify_by_name(struct sql_context *cx, enum acl_kind kind, uint32_t id,
                 struct object_identity *out)
{
    const char *name;
    TRY(kind == ACL_ROLE ? role_name(cx, id, &name)
                         : securable_name(cx, (struct object_ref){kind, id, 0}, &name));
    if (name == NULL) {
        return STATUS_OK;
    }
    out->description = arena_printf(cx->arena, "%s %s", out->type, name);
    out->name = kind == ACL_LARGE_OBJECT ? NULL : name;
    name = kind == ACL_SCHEMA && schema_is_temporary(id) ? "pg_temp" : name;
    out->identity = kind == ACL_LARGE_OBJECT ? name : quoted(cx, name);
    add_name(cx, &out->names, name);
    return STATUS_OK;
}

static const struct object_class_entry {
    enum object_class id;
    enum acl_kind kind; /* 0: none */
    const char *type;   /* unless `identify` knows a more exact one */
    enum status (*identify)(struct sql_context *cx, struct object_address at,
                            struct object_identity *out); /* NULL: by `kind` */
} classes[] = {
    {CLASS_RELATION, ACL_RELATION, "relation", identify_relation},
    {CLASS_TYPE, ACL_TYPE, "type", identify_type},
    {CLASS_ROUTINE, ACL_FUNCTION, "routine", identify_routine},
    {CLASS_OPERATOR, 0, "operator", identify_operator},
    {CLASS_CAST, 0, "cast", identify_cast},
    {CLASS_OPERATOR_CLASS, 0, "operator class", identify_operator_class},
    {CLASS_OPERATOR_FAMILY, 0, "operator family", identify_operator_class},
    {CLASS_ACCESS_METHOD, 0, "access method", identify_method},
    {CLASS_COLLATION, ACL_COLLATION, "collation", identify_collation},
    {CLASS_CONSTRAINT, 0, "constraint", identify_constraint},
    {CLASS_DEFAULT, 0, "default value", identify_default},
    {CLASS_RULE, 0, "rule", identify_rule},
    {CLASS_TRIGGER, 0, "trigger", identify_trigger},
    {CLASS_POLICY, 0, "policy", identify_policy},
    {CLASS_USER_MAPPING, ACL_USER_MAPPING, "user mapping", identify_user_mapping},
    {CLASS_DEFAULT_ACL, ACL_DEFAULTS, "default acl", identify_default_acl},
    {CLASS_SCHEMA, ACL_SCHEMA, "schema", NULL},
    {CLASS_ROLE, ACL_ROLE, "role", NULL},
    {CLASS_DATABASE, ACL_DATABASE, "database", NULL},
    {CLASS_TABLESPACE, ACL_TABLESPACE, "tablespace", NULL},
    {CLASS_LANGUAGE, ACL_LANGUAGE, "language", NULL},
    {CLASS_LARGE_OBJECT, ACL_LARGE_OBJECT, "large object", NULL},
    {CLASS_WRAPPER, ACL_WRAPPER, "foreign-data wrapper", NULL},
    {CLASS_SERVER, ACL_SERVER, "server", NULL},
    {CLASS_EXTENSION, ACL_EXTENSION, "extension", NULL},
    {CLASS_EVENT_TRIGGER, ACL_EVENT_TRIGGER, "event trigger", NULL},
};

uint32_t
catalog_class_of(enum acl_kind kind)
{
    kind = kind == ACL_SEQUENCE || kind == ACL_COLUMN ? ACL_RELATION : kind;
    for (size_t i = 0; i < ARRAY_SIZE(classes); i++) {
        if (classes[i].kind == kind) {
            return classes[i].id;
        }
    }
    return 0;
}

enum status
catalog_identify(struct sql_context *cx, struct object_address address,
                 struct object_identity *out)
{
    for (const struct object_class_entry *one = classes; one < classes + ARRAY_SIZE(classes);
         one++) {
        if (one->id != address.class_id) {
            continue;
        }
        *out = (struct object_identity){.type = one->type};
        if (address.column != 0 && one->id != CLASS_RELATION) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "invalid non-zero objectSubId for object class %u", one->id);
        }
        return one->identify != NULL ? one->identify(cx, address, out)
                                     : identify_by_name(cx, one->kind, address.id, out);
    }
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "objects of class %u are not supported", address.class_id);
}
