/* securable_name.c: the names of objects that have privileges.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/event_trigger.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/large_object.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/value_text.h"

const struct fixed_object catalog__fixed_objects[] = {
    {ACL_LANGUAGE, LANGUAGE_INTERNAL_OID, "internal"},
    {ACL_LANGUAGE, LANGUAGE_C_OID, "c"},
    {ACL_LANGUAGE, LANGUAGE_SQL_OID, "sql"},
    {ACL_LANGUAGE, LANGUAGE_PLPGSQL_OID, "plpgsql"},
    {0},
};

static const char *
noun_of(enum acl_kind kind)
{
    const struct acl_class *class = acl_class_of((int)kind);
    return class != NULL ? class->noun : "role";
}

const char *
securable_kind_name(enum acl_kind kind)
{
    return kind == ACL_SERVER ? "server" : noun_of(kind);
}

const char *
securable_noun(const struct securable *object)
{
    switch (object->ref.kind == ACL_TYPE ? RELATION_COMPOSITE : object->relation_kind) {
    case RELATION_TABLE:
        return "table";
    case RELATION_VIEW:
        return "view";
    case RELATION_MATERIALIZED:
        return "materialized view";
    case RELATION_FOREIGN:
        return "foreign table";
    case RELATION_INDEX:
        return "index";
    case RELATION_COMPOSITE:
        return "type";
    default:
        return noun_of(object->ref.kind);
    }
}

static enum status
show_id(struct sql_context *cx, const struct type *type, uint32_t id, const char **text_out)
{
    struct buf text = BUF_EMPTY;
    enum status status = value_show(cx, type, &(struct value){.u32 = id}, &text);
    *text_out = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    return status;
}

static enum status
function_name(struct sql_context *cx, uint32_t id, const char **name_out)
{
    if (id >= CATALOG_OBJECT_ID_END) {
        struct user_function *function;
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = id}, &function));
        *name_out = function != NULL ? function->func.name : NULL;
        return STATUS_OK;
    }
    struct builtin_proc builtin;
    *name_out = builtin_proc_find(id, &builtin) ? builtin.func.name : NULL;
    return STATUS_OK;
}

static enum status
defaults_name(struct sql_context *cx, uint32_t id, const char **name_out)
{
    struct value key = value_oid(id), *row;
    struct role role;
    const char *schema;
    TRY(catalog__read_row(cx, DEFAULT_ACL_OID_INDEX, &key, 1, &row));
    if (row == NULL) {
        return STATUS_OK;
    }
    uint8_t kind = row[COL_RUSTYDB_DEFAULT_ACL_DEFACLOBJTYPE].b;
    const struct object_ref space = {ACL_SCHEMA,
                                     row[COL_RUSTYDB_DEFAULT_ACL_DEFACLNAMESPACE].u32, 0};
    TRY(catalog_role_by_id(cx, row[COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE].u32, &role));
    TRY(securable_name(cx, space, &schema));
    *name_out = arena_printf(cx->arena, "on new %ss belonging to role %s%s%s",
                             kind == ACL_RELATION ? "relation" : noun_of(kind), role.name,
                             schema != NULL ? " in schema " : "", schema != NULL ? schema : "");
    return STATUS_OK;
}

static enum status
foreign_name(struct sql_context *cx, uint32_t id, const char **name_out)
{
    struct foreign_object *object;
    struct role user = {.name = "public"};
    const char *server = NULL;
    TRY(catalog_foreign_by_id(cx, id, &object));
    if (object == NULL || object->kind != ACL_USER_MAPPING) {
        *name_out = object != NULL ? object->name : NULL;
        return STATUS_OK;
    }
    TRY(object->role == ROLE_PUBLIC ? STATUS_OK : catalog_role_by_id(cx, object->role, &user));
    TRY(foreign_name(cx, object->parent, &server));
    *name_out = arena_printf(cx->arena, "for %s on server %s", user.name, server);
    return STATUS_OK;
}

enum status
securable_name(struct sql_context *cx, struct object_ref ref, const char **name_out)
{
    struct value key = value_oid(ref.id), *row;
    const struct type *type;
    const struct tablespace_def *tablespace;
    struct installed_extension *extension;
    struct event_trigger *trigger;
    const struct collation *collation;
    struct database database;
    *name_out = NULL;
    switch (ref.kind) {
    case ACL_FUNCTION:
        return function_name(cx, ref.id, name_out);
    case ACL_DEFAULTS:
        return defaults_name(cx, ref.id, name_out);
    case ACL_LARGE_OBJECT:
        TRY(catalog__read_row(cx, LARGE_OBJECT_INDEX, &key, 1, &row));
        *name_out = row == NULL ? NULL : arena_printf(cx->arena, "%u", ref.id);
        return STATUS_OK;
    case ACL_WRAPPER:
    case ACL_SERVER:
    case ACL_USER_MAPPING:
        return foreign_name(cx, ref.id, name_out);
    case ACL_TYPE:
        TRY(catalog_type_by_oid(cx, ref.id, &type));
        return type == NULL ? STATUS_OK : show_id(cx, TYPE_REGTYPE, ref.id, name_out);
    case ACL_TABLESPACE:
        TRY(catalog_find_tablespace(cx, NULL, ref.id, &tablespace));
        *name_out = tablespace != NULL ? tablespace->name : NULL;
        return STATUS_OK;
    case ACL_EXTENSION:
        TRY(catalog_extension_by_id(cx, ref.id, &extension));
        *name_out = extension != NULL ? extension->name : NULL;
        return STATUS_OK;
    case ACL_EVENT_TRIGGER:
        TRY(catalog_find_event_trigger(cx, NULL, ref.id, &trigger));
        *name_out = trigger != NULL ? trigger->name : NULL;
        return STATUS_OK;
    case ACL_COLLATION:
        TRY(catalog_collation_by_oid(cx, ref.id, &collation));
        *name_out = collation != NULL ? collation->name : NULL;
        return STATUS_OK;
    case ACL_LANGUAGE:
        for (const struct fixed_object *one = catalog__fixed_objects; one->id != 0; one++) {
            *name_out = one->kind == ref.kind && one->id == ref.id ? one->name : *name_out;
        }
        return STATUS_OK;
    case ACL_DATABASE:
        TRY(catalog_database_by_id(cx, ref.id, &database));
        *name_out = database.name;
        return STATUS_OK;
    default:
        TRY(catalog__read_row(
            cx, ref.kind == ACL_SCHEMA ? NAMESPACE_OID_INDEX : CLASS_OID_INDEX, &key, 1, &row));
        *name_out =
            row == NULL ? NULL : arena_strndup(cx->arena, row[1].bytes.data, row[1].bytes.size);
        return STATUS_OK;
    }
}

enum status
securable_describe(struct sql_context *cx, const struct securable *object,
                   const char **text_out)
{
    struct object_ref ref = object->ref;
    const char *name;
    if (ref.kind == ACL_COLLATION) {
        struct object_identity identity;
        TRY(catalog_identify(cx, (struct object_address){CLASS_COLLATION, ref.id, 0},
                             &identity));
        *text_out = identity.description != NULL ? identity.description : "collation ?";
        return STATUS_OK;
    }
    TRY(object->relation_kind != 0 ? show_id(cx, TYPE_REGCLASS, ref.id, &name)
        : ref.kind == ACL_FUNCTION ? show_id(cx, TYPE_REGPROCEDURE, ref.id, &name)
                                   : securable_name(cx, ref, &name));
    struct user_function *routine = NULL;
    TRY(ref.kind == ACL_FUNCTION
            ? catalog_find_functions(cx, &(struct function_search){.oid = ref.id}, &routine)
            : STATUS_OK);
    *text_out = arena_printf(cx->arena, "%s %s",
                             routine != NULL && routine->kind == ROUTINE_OPERATOR ? "operator"
                             : ref.kind == ACL_SERVER ? securable_kind_name(ref.kind)
                                                      : securable_noun(object),
                             name != NULL ? name : "?");
    if (ref.kind == ACL_COLUMN) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, (struct object_id){ref.id}, &table));
        *text_out = arena_printf(cx->arena, "column %s of %s",
                                 table->columns[ref.attribute_no - 1].name, *text_out);
    }
    return STATUS_OK;
}

/* The name of a large object is its number. */
static enum status
find_large_object(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    struct value id;
    struct large_object object;
    TRY(value_from_text(TYPE_OID, -1, slice_from_text(name), cx->arena, &id, cx->diag));
    *id_out = id.u32;
    return large_object_find(cx, id.u32, &object);
}

enum status
securable_find(struct sql_context *cx, enum acl_kind kind, const char *name, uint32_t *id_out)
{
    const char *sqlstate = SQLSTATE_UNDEFINED_OBJECT;
    *id_out = 0;
    if (kind == ACL_LARGE_OBJECT) {
        return find_large_object(cx, name, id_out);
    }
    if (kind == ACL_SCHEMA) {
        sqlstate = SQLSTATE_INVALID_SCHEMA_NAME;
        TRY(catalog_schema_id(cx, name, id_out));
    } else if (kind == ACL_DATABASE) {
        struct database database;
        sqlstate = SQLSTATE_INVALID_CATALOG_NAME;
        TRY(catalog_database_by_name(cx, name, &database));
        *id_out = database.id;
    } else if (kind == ACL_TABLESPACE) {
        const struct tablespace_def *tablespace;
        TRY(catalog_find_tablespace(cx, name, 0, &tablespace));
        *id_out = tablespace == NULL ? 0 : tablespace->id;
    } else if (acl_kind_is_foreign(kind)) {
        struct foreign_object *object;
        TRY(catalog_foreign_by_name(cx, kind, name, &object));
        *id_out = object == NULL ? 0 : object->id;
    }
    for (const struct fixed_object *one = catalog__fixed_objects; one->id != 0; one++) {
        *id_out = one->kind == kind && strcmp(one->name, name) == 0 ? one->id : *id_out;
    }
    return *id_out != 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, sqlstate, "%s \"%s\" does not exist",
                           securable_kind_name(kind), name);
}
