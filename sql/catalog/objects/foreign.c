/* foreign.c: see foreign.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/extensions/extension.h"
#include "sql/types/array.h"

static const char *
keep_text(struct sql_context *cx, const struct value *value)
{
    return value->is_null ? NULL
                          : arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static struct foreign_object *
read_object(struct sql_context *cx, const struct value *v)
{
    struct foreign_object *object = arena_new(cx->arena, struct foreign_object);
    *object = (struct foreign_object){.id = v[COL_RUSTYDB_FOREIGN_OID].u32,
                                      .kind = (enum acl_kind)v[COL_RUSTYDB_FOREIGN_KIND].b,
                                      .name = keep_text(cx, &v[COL_RUSTYDB_FOREIGN_NAME]),
                                      .parent = v[COL_RUSTYDB_FOREIGN_PARENT].u32,
                                      .role = v[COL_RUSTYDB_FOREIGN_UMUSER].u32,
                                      .type = keep_text(cx, &v[COL_RUSTYDB_FOREIGN_TYPE]),
                                      .version = keep_text(cx, &v[COL_RUSTYDB_FOREIGN_VERSION]),
                                      .options = v[COL_RUSTYDB_FOREIGN_OPTIONS]};
    if (!object->options.is_null) {
        object->options.bytes = arena_copy(cx->arena, object->options.bytes);
    }
    return object;
}

static enum status
read_objects(struct sql_context *cx, uint32_t index, const struct value *keys,
             unsigned key_count, struct foreign_object **list_out)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    *list_out = NULL;
    TRY(catalog__has_table(cx, RUSTYDB_FOREIGN_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, index, keys, key_count, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *list_out = read_object(cx, scan.values);
        list_out = &(*list_out)->next;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_foreign_by_id(struct sql_context *cx, uint32_t id, struct foreign_object **object_out)
{
    struct value key = value_oid(id);
    return read_objects(cx, FOREIGN_OID_INDEX, &key, 1, object_out);
}

enum status
catalog_foreign_by_name(struct sql_context *cx, enum acl_kind kind, const char *name,
                        struct foreign_object **object_out)
{
    const struct value keys[] = {value_char((char)kind), value_text(name)};
    return read_objects(cx, FOREIGN_NAME_INDEX, keys, 2, object_out);
}

enum status
catalog_foreign_children(struct sql_context *cx, uint32_t parent,
                         struct foreign_object **list_out)
{
    struct value key = value_oid(parent);
    return read_objects(cx, FOREIGN_PARENT_INDEX, &key, 1, list_out);
}

enum status
catalog_user_mapping(struct sql_context *cx, uint32_t server, uint32_t role,
                     struct foreign_object **object_out)
{
    TRY(catalog_foreign_children(cx, server, object_out));
    while (*object_out != NULL &&
           ((*object_out)->kind != ACL_USER_MAPPING || (*object_out)->role != role)) {
        *object_out = (*object_out)->next;
    }
    return STATUS_OK;
}

static enum status
delete_row(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, FOREIGN_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

static enum status
add_owner(struct sql_context *cx, struct foreign_object *object)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    object->id = id.v;
    const struct securable owned = {.ref = {object->kind, id.v, 0},
                                    .owner = object->kind == ACL_USER_MAPPING ? object->role
                                                                              : sql_role(cx)};
    return owned.owner == ROLE_PUBLIC ? STATUS_OK : securable_store(cx, &owned);
}

enum status
catalog_put_foreign(struct sql_context *cx, struct foreign_object *object)
{
    TRY(object->id == 0 ? add_owner(cx, object) : delete_row(cx, object->id));
    const struct value row[] = {
        [COL_RUSTYDB_FOREIGN_OID] = value_oid(object->id),
        [COL_RUSTYDB_FOREIGN_KIND] = value_char((char)object->kind),
        [COL_RUSTYDB_FOREIGN_NAME] = value_text(object->name),
        [COL_RUSTYDB_FOREIGN_PARENT] = value_oid(object->parent),
        [COL_RUSTYDB_FOREIGN_UMUSER] = value_oid(object->role),
        [COL_RUSTYDB_FOREIGN_TYPE] = value_text(object->type),
        [COL_RUSTYDB_FOREIGN_VERSION] = value_text(object->version),
        [COL_RUSTYDB_FOREIGN_OPTIONS] = object->options,
    };
    TRY(catalog__insert(cx, RUSTYDB_FOREIGN_OID, row));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_foreign(struct sql_context *cx, uint32_t id)
{
    TRY(catalog__drop_securable(cx, id));
    TRY(catalog__drop_comments(cx, id));
    return delete_row(cx, id);
}

/* ---- foreign tables ---- */

enum status
catalog_foreign_column_options(struct sql_context *cx, struct object_id table,
                               unsigned attribute_no, struct value *options_out)
{
    const struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    struct value *row;
    TRY(catalog__read_row(cx, ATTRIBUTE_INDEX, keys, 2, &row));
    *options_out =
        row != NULL ? row[COL_PG_ATTRIBUTE_ATTFDWOPTIONS] : (struct value){.is_null = true};
    return STATUS_OK;
}

enum status
catalog_set_foreign_column_options(struct sql_context *cx, struct object_id table,
                                   unsigned attribute_no, struct value options)
{
    const struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    return catalog__set_field(cx, ATTRIBUTE_INDEX, keys, 2, COL_PG_ATTRIBUTE_ATTFDWOPTIONS,
                              options);
}

enum status
catalog_wrapper_of(struct sql_context *cx, const struct foreign_object *object,
                   const char **name_out, const struct extension_wrapper **code_out)
{
    struct installed_extension *installed = NULL;
    while (object != NULL && object->kind != ACL_WRAPPER) {
        struct foreign_object *parent;
        TRY(catalog_foreign_by_id(cx, object->parent, &parent));
        object = parent;
    }
    if (object == NULL) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "foreign-data wrapper was concurrently dropped");
        return STATUS_NOT_FOUND;
    }
    TRY(object->parent == 0 ? STATUS_OK
                            : catalog_extension_by_id(cx, object->parent, &installed));
    const struct extension *extension =
        installed != NULL ? extension_by_name(installed->name) : NULL;
    *name_out = object->name;
    *code_out = extension != NULL ? extension->wrapper : NULL;
    return STATUS_OK;
}

static enum status
require_handler(struct sql_context *cx, const struct table_def *table,
                struct foreign_object **object_out, const struct extension_wrapper **code_out)
{
    const char *wrapper;
    TRY(catalog_foreign_by_id(cx, table->id.v, object_out));
    TRY(catalog_wrapper_of(cx, *object_out, &wrapper, code_out));
    if (*code_out != NULL) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "foreign-data wrapper \"%s\" has no handler", wrapper);
    return STATUS_INVALID;
}

enum status
catalog_refuse_foreign_change(struct sql_context *cx, const struct table_def *table,
                              const char *action)
{
    struct foreign_object *object;
    const struct extension_wrapper *code;
    TRY(require_handler(cx, table, &object, &code));
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "cannot %s foreign table \"%s\"", action, table->name);
}

enum status
catalog_scan_foreign_table(const struct table_def *table, struct sql_context *cx,
                           struct value **values_out, unsigned *row_count_out)
{
    UNUSED(table);
    UNUSED(cx);
    *values_out = NULL;
    *row_count_out = 0;
    return STATUS_OK;
}

struct foreign_option
foreign_option_of(struct arena *arena, struct slice item)
{
    char *value = arena_strndup(arena, item.data, item.size);
    const char *name = strsep(&value, "=");
    return (struct foreign_option){name, value};
}

enum status
catalog_foreign_file(struct sql_context *cx, const struct table_def *table,
                     struct foreign_file *file_out)
{
    struct foreign_object *object;
    const struct extension_wrapper *code;
    TRY(require_handler(cx, table, &object, &code));
    /* The validator has required the option of the file. */
    struct array items = array_open(TYPE_TEXT_ARRAY, object->options.bytes);
    *file_out = (struct foreign_file){
        .options = arena_array(cx->arena, struct foreign_option, items.count)};
    for (struct value item; array_next(&items, &item);) {
        const struct foreign_option option = foreign_option_of(cx->arena, item.bytes);
        if (strcmp(option.name, code->file_option) == 0) {
            file_out->path = option.value;
        } else {
            file_out->options[file_out->option_count++] = option;
        }
    }
    return STATUS_OK;
}
