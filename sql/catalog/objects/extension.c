/* extension.c: see extension.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/extension.h"
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/extensions/extension.h"
#include "sql/func/operator_class.h"
#include "sql/types/array.h"
#include "sql/types/postgres_names.h"
#include "storage/txn/snapshot.h"

#define EXTENSIONS_SINCE RELEASE_NUMBER(0, 6, 1)

static struct installed_extension *
read_extension(struct arena *arena, const struct value *v)
{
    const struct slice name = v[COL_RUSTYDB_EXTENSION_EXTNAME].bytes,
                       version = v[COL_RUSTYDB_EXTENSION_EXTVERSION].bytes;
    struct array members =
        array_open(TYPE_OID_ARRAY, v[COL_RUSTYDB_EXTENSION_EXTMEMBERS].bytes);
    struct installed_extension *one = arena_new(arena, struct installed_extension);
    *one = (struct installed_extension){
        .id = v[COL_RUSTYDB_EXTENSION_OID].u32,
        .schema = v[COL_RUSTYDB_EXTENSION_EXTNAMESPACE].u32,
        .name = arena_strndup(arena, name.data, name.size),
        .version = arena_strndup(arena, version.data, version.size),
        .members = arena_array(arena, uint32_t, members.count + 1)};
    for (struct value member; array_next(&members, &member);) {
        one->members[one->member_count++] = member.u32;
    }
    struct array ids = array_open(TYPE_OID_ARRAY, v[COL_RUSTYDB_EXTENSION_EXTADDED].bytes);
    struct array classes =
        array_open(TYPE_OID_ARRAY, v[COL_RUSTYDB_EXTENSION_EXTADDEDCLASSES].bytes);
    one->added = arena_array(arena, struct object_address, ids.count + 1);
    for (struct value id, class; array_next(&ids, &id) && array_next(&classes, &class);) {
        one->added[one->added_count++] = (struct object_address){class.u32, id.u32, 0};
    }
    return one;
}

enum status
catalog_extensions(struct sql_context *cx, struct installed_extension **list_out)
{
    const struct extension *fixed;
    *list_out = NULL;
    for (unsigned no = 0; (fixed = extension_at(no)) != NULL; no++) {
        if (fixed->fixed_id != 0) {
            *list_out = arena_new(cx->arena, struct installed_extension);
            **list_out = (struct installed_extension){.id = fixed->fixed_id,
                                                      .schema = SCHEMA_PG_CATALOG,
                                                      .name = fixed->name,
                                                      .version = fixed->version};
            list_out = &(*list_out)->next;
        }
    }
    struct catalog_scan scan;
    bool found;
    enum status status = catalog_can_store_extensions(cx, &found);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog__scan(cx, EXTENSION_OID_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *list_out = read_extension(cx->arena, scan.values);
        list_out = &(*list_out)->next;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_extension_by_name(struct sql_context *cx, const char *name,
                          struct installed_extension **extension_out)
{
    TRY(catalog_extensions(cx, extension_out));
    while (*extension_out != NULL && strcmp((*extension_out)->name, name) != 0) {
        *extension_out = (*extension_out)->next;
    }
    return STATUS_OK;
}

enum status
catalog_shows_built_in(struct sql_context *cx, uint32_t schema, const char *name,
                       bool *shows_out)
{
    const struct extension *code;
    *shows_out = false;
    for (unsigned i = 0; !*shows_out && (code = extension_at(i)) != NULL; i++) {
        struct installed_extension *installed = NULL;
        if (code->is_built_in && strncmp(name, code->name, strlen(code->name)) == 0) {
            TRY(catalog_extension_by_name(cx, code->name, &installed));
        }
        *shows_out = installed != NULL && installed->schema == schema;
    }
    return STATUS_OK;
}

static enum status
refuse_if_installed(struct sql_context *cx, const struct extension *code, const char *what,
                    const char *schema, const char *name)
{
    struct installed_extension *installed;
    struct search_path_walk walk = {0};
    TRY(catalog_extension_by_name(cx, code->name, &installed));
    if (installed == NULL) {
        return STATUS_OK;
    }
    TRY(schema != NULL ? catalog_schema_id(cx, schema, &walk.schema)
                       : search_path_first(cx, &walk));
    while (schema == NULL && walk.schema != 0 && walk.schema != installed->schema) {
        TRY(search_path_next(cx, &walk));
    }
    if (walk.schema != installed->schema) {
        return STATUS_OK;
    }
    diag_clear(cx->diag);
    return postgres_refuse(what, name, cx->diag);
}

enum status
catalog_refuse_unbuilt_function(struct sql_context *cx, const char *schema, const char *name)
{
    const struct extension *code;
    for (unsigned i = 0; (code = extension_at(i)) != NULL; i++) {
        for (const char *const *at = code->unbuilt_functions; at != NULL && *at != NULL; at++) {
            if (strcmp(*at, name) == 0) {
                return refuse_if_installed(cx, code, "function", schema, name);
            }
        }
    }
    return STATUS_OK;
}

enum status
catalog_refuse_unbuilt_type(struct sql_context *cx, const char *schema, const char *name)
{
    const struct extension *code;
    for (unsigned i = 0; (code = extension_at(i)) != NULL; i++) {
        if (code->unbuilt_type != NULL && strcmp(code->unbuilt_type, name) == 0) {
            return refuse_if_installed(cx, code, "type", schema, name);
        }
    }
    return STATUS_OK;
}

enum status
catalog_extension_by_id(struct sql_context *cx, uint32_t id,
                        struct installed_extension **extension_out)
{
    TRY(catalog_extensions(cx, extension_out));
    while (*extension_out != NULL && (*extension_out)->id != id) {
        *extension_out = (*extension_out)->next;
    }
    return STATUS_OK;
}

enum status
catalog_extension_of_member(struct sql_context *cx, uint32_t member,
                            struct installed_extension **extension_out)
{
    struct foreign_object *wrapper;
    TRY(catalog_foreign_by_id(cx, member, &wrapper));
    if (wrapper != NULL && wrapper->kind == ACL_WRAPPER && wrapper->parent != 0) {
        return catalog_extension_by_id(cx, wrapper->parent, extension_out);
    }
    TRY(catalog_extensions(cx, extension_out));
    for (; *extension_out != NULL; *extension_out = (*extension_out)->next) {
        for (unsigned i = 0; i < (*extension_out)->member_count; i++) {
            if ((*extension_out)->members[i] == member) {
                return STATUS_OK;
            }
        }
        for (unsigned i = 0; i < (*extension_out)->added_count; i++) {
            if ((*extension_out)->added[i].id == member) {
                return STATUS_OK;
            }
        }
    }
    return STATUS_OK;
}

enum status
catalog_newest_extension_of(struct sql_context *cx, uint32_t member,
                            struct installed_extension **extension_out)
{
    struct installed_extension *newest;
    TRY(catalog_extension_of_member(cx, member, extension_out));
    if (!catalog_may_be_outdated(cx)) {
        return STATUS_OK;
    }
    const struct snapshot own = txn_snapshot(cx->txn);
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    const enum status status = catalog_extension_of_member(cx, member, &newest);
    txn_look_through(cx->txn, own);
    TRY(status);
    const uint32_t seen = *extension_out != NULL ? (*extension_out)->id : 0;
    return seen == (newest != NULL ? newest->id : 0) ? STATUS_OK : catalog__report_outdated(cx);
}

enum status
catalog_extension_types(struct sql_context *cx, const struct installed_extension *extension,
                        struct member_types *types_out)
{
    *types_out = (struct member_types){
        arena_array(cx->arena, const struct type *, extension->member_count + 1), 0};
    for (; types_out->count < extension->member_count; types_out->count++) {
        const struct type **type = &types_out->items[types_out->count];
        TRY(catalog_type_by_oid(cx, extension->members[types_out->count], type));
        if (*type == NULL) {
            break;
        }
    }
    return STATUS_OK;
}

const struct type *
member_types_own(struct member_types types, const struct type *type)
{
    for (unsigned i = 0; i < types.count; i++) {
        const struct type *own = types.items[i], *model = type_model(own);
        if (type == model || type == model->array_type) {
            return type == model ? own : own->array_type;
        }
    }
    return type;
}

enum status
catalog_extension_symbol(struct sql_context *cx, const struct installed_extension *extension,
                         const char *symbol, uint32_t *id_out)
{
    *id_out = 0;
    for (unsigned i = 0; *id_out == 0 && i < extension->member_count; i++) {
        struct user_function *one;
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = extension->members[i]},
                                   &one));
        *id_out = one != NULL && strcmp(one->body, symbol) == 0 ? one->func.oid : 0;
    }
    return STATUS_OK;
}

uint32_t
catalog_extension_table(void)
{
    return RUSTYDB_EXTENSION_OID;
}

enum status
catalog_can_store_extensions(struct sql_context *cx, bool *can_out)
{
    return catalog__has_table(cx, RUSTYDB_EXTENSION_OID, can_out);
}

enum status
catalog_require_extensions(struct sql_context *cx, const char *what)
{
    return catalog__require_table(cx, RUSTYDB_EXTENSION_OID, EXTENSIONS_SINCE, what);
}

static enum status
delete_row(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, EXTENSION_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

static enum status
add_owner(struct sql_context *cx, struct installed_extension *extension)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    extension->id = id.v;
    return securable_store(
        cx, &(struct securable){.ref = {ACL_EXTENSION, id.v, 0}, .owner = sql_role(cx)});
}

enum status
catalog_put_extension(struct sql_context *cx, struct installed_extension *extension)
{
    TRY(extension->id == 0 ? add_owner(cx, extension) : delete_row(cx, extension->id));
    struct array_builder members;
    array_begin(&members, TYPE_OID);
    for (unsigned i = 0; i < extension->member_count; i++) {
        array_add(&members, &(struct value){.u32 = extension->members[i]});
    }
    struct array_builder ids, classes;
    array_begin(&ids, TYPE_OID);
    array_begin(&classes, TYPE_OID);
    for (unsigned i = 0; i < extension->added_count; i++) {
        array_add(&ids, &(struct value){.u32 = extension->added[i].id});
        array_add(&classes, &(struct value){.u32 = extension->added[i].class_id});
    }
    const struct value row[] = {
        [COL_RUSTYDB_EXTENSION_OID] = value_oid(extension->id),
        [COL_RUSTYDB_EXTENSION_EXTNAME] = value_text(extension->name),
        [COL_RUSTYDB_EXTENSION_EXTNAMESPACE] = value_oid(extension->schema),
        [COL_RUSTYDB_EXTENSION_EXTVERSION] = value_text(extension->version),
        [COL_RUSTYDB_EXTENSION_EXTMEMBERS] = {.bytes = array_finish(&members, cx->arena)},
        [COL_RUSTYDB_EXTENSION_EXTADDED] = {.bytes = array_finish(&ids, cx->arena)},
        [COL_RUSTYDB_EXTENSION_EXTADDEDCLASSES] = {.bytes = array_finish(&classes, cx->arena)},
    };
    TRY(catalog__insert(cx, RUSTYDB_EXTENSION_OID, row));
    return catalog__finish_change(cx);
}

static void
edit_added(struct value *values, const void *arg)
{
    values[COL_RUSTYDB_EXTENSION_EXTADDED] = *(const struct value *)arg;
    values[COL_RUSTYDB_EXTENSION_EXTADDEDCLASSES] = *(const struct value *)arg;
}

enum status
catalog_release_added(struct sql_context *cx, uint32_t id)
{
    struct installed_extension *extension;
    TRY(catalog_extension_by_id(cx, id, &extension));
    if (extension == NULL || extension->added_count == 0) {
        return STATUS_OK;
    }
    struct array_builder none;
    array_begin(&none, TYPE_OID);
    const struct value key = value_oid(id), empty = {.bytes = array_finish(&none, cx->arena)};
    TRY(catalog__edit_row(cx, EXTENSION_OID_INDEX, &key, 1, edit_added, &empty));
    return catalog__finish_change(cx);
}

/* Its access method, operator classes and families have ids like those of built-in objects. */
static enum status
drop_fixed_comments(struct sql_context *cx, const struct extension *code)
{
    TRY(code->method == NULL
            ? STATUS_OK
            : catalog__drop_class_comment(cx, CLASS_ACCESS_METHOD, code->method->oid));
    for (unsigned i = 0; i < code->class_count; i++) {
        TRY(catalog__drop_class_comment(cx, CLASS_OPERATOR_CLASS, code->classes[i].oid));
        TRY(catalog__drop_class_comment(cx, CLASS_OPERATOR_FAMILY, code->classes[i].family));
    }
    return STATUS_OK;
}

enum status
catalog_drop_extension(struct sql_context *cx, uint32_t id)
{
    struct installed_extension *extension;
    TRY(catalog_extension_by_id(cx, id, &extension));
    struct member_types types = {0};
    TRY(extension == NULL ? STATUS_OK : catalog_extension_types(cx, extension, &types));
    for (unsigned i = types.count; extension != NULL && i < extension->member_count; i++) {
        TRY(catalog_drop_function(cx, extension->members[i]));
    }
    for (unsigned i = 0; i < types.count; i++) {
        TRY(catalog_drop_type(cx, types.items[i]));
    }
    struct foreign_object *wrapper;
    TRY(catalog_foreign_children(cx, id, &wrapper));
    TRY(wrapper == NULL ? STATUS_OK : catalog_drop_foreign(cx, wrapper->id));
    TRY(catalog__drop_securable(cx, id));
    TRY(catalog__drop_comments(cx, id));
    const struct extension *code =
        extension != NULL ? extension_by_name(extension->name) : NULL;
    TRY(code == NULL ? STATUS_OK : drop_fixed_comments(cx, code));
    txn_next_command(cx->txn); /* most of what DEPENDS ON it has gone with its rows */
    const struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, DEPEND_REFERENCE_INDEX, &key, 1));
    return delete_row(cx, id);
}
