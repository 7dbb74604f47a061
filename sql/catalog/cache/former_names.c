/* former_names.c: see former_names.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/cache/generation.h"
#include "sql/func/user_function.h"
#include "storage/txn/snapshot.h"

#include <string.h>

bool
catalog_has_former_names(const struct sql_context *cx)
{
    return cx->catalog != NULL && cx->catalog->ahead_csn.v != 0 &&
           !txn_looks_at_newest(cx->txn);
}

/* It finds the definitions of the snapshot with the newest privileges. */
static struct sql_context
context_of_snapshot(const struct sql_context *cx)
{
    struct sql_context behind = catalog__behind(cx);
    behind.present = cx->catalog;
    return behind;
}

static enum status
may_use(struct sql_context *cx, uint32_t schema, bool *may_out)
{
    uint32_t rights = 0;
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_SCHEMA, schema, 0}, &rights));
    *may_out = (rights & RIGHT_USAGE) != 0;
    return STATUS_OK;
}

/* `schema` is the former name of one, or NULL for the search path. */
static enum status
may_look_back(struct sql_context *cx, const char *schema, bool *may_out)
{
    *may_out = catalog_has_former_names(cx);
    if (!*may_out || schema == NULL) {
        return STATUS_OK;
    }
    struct sql_context behind = context_of_snapshot(cx);
    uint32_t id;
    TRY(catalog_schema_id(&behind, schema, &id));
    *may_out = false;
    return id != 0 ? may_use(&behind, id, may_out) : STATUS_OK;
}

enum status
catalog_former_table(struct sql_context *cx, const char *schema, const char *name,
                     struct former_table *out)
{
    *out = (struct former_table){0};
    bool may;
    TRY(may_look_back(cx, schema, &may));
    if (!may) {
        return STATUS_OK;
    }
    struct sql_context behind = context_of_snapshot(cx);
    TRY(catalog_find_table(&behind, schema, name, &out->then));
    if (out->then == NULL || out->then->id.v < CATALOG_OBJECT_ID_END) {
        out->now = out->then;
        return STATUS_OK;
    }
    bool is_found;
    TRY(catalog_has_relation(cx, out->then->id, &is_found));
    TRY(is_found ? catalog_find_table_by_id(cx, out->then->id, &out->now) : STATUS_OK);
    TRY(out->now != NULL ? may_use(cx, out->now->schema, &is_found) : STATUS_OK);
    out->now = is_found ? out->now : NULL;
    return STATUS_OK;
}

enum status
catalog_get_table_or_former(struct sql_context *cx, const char *schema, const char *name,
                            const struct table_def **table_out)
{
    struct former_table former = {0};
    TRY(catalog_find_table(cx, schema, name, table_out));
    if (*table_out == NULL) {
        TRY(catalog_former_table(cx, schema, name, &former));
        *table_out = former.now;
    }
    return *table_out != NULL ? STATUS_OK : catalog_get_table(cx, schema, name, table_out);
}

enum status
catalog_former_type(struct sql_context *cx, const char *schema, const char *name,
                    const struct type **type_out)
{
    *type_out = NULL;
    bool may;
    TRY(may_look_back(cx, schema, &may));
    if (!may) {
        return STATUS_OK;
    }
    struct sql_context behind = context_of_snapshot(cx);
    const struct type *then, *now = NULL;
    uint32_t schema_now = 0;
    bool is_usable = false;
    TRY(catalog_find_type(&behind, schema, name, &then));
    TRY(then != NULL ? catalog_type_by_oid(cx, then->oid, &now) : STATUS_OK);
    TRY(now != NULL ? catalog_type_schema(cx, now, &schema_now) : STATUS_OK);
    TRY(schema_now != 0 ? may_use(cx, schema_now, &is_usable) : STATUS_OK);
    *type_out = is_usable ? now : NULL;
    return STATUS_OK;
}

enum status
catalog_former_functions(struct sql_context *cx, const struct function_search *search,
                         struct user_function **list_out)
{
    *list_out = NULL;
    bool may;
    TRY(may_look_back(cx, search->schema, &may));
    if (!may) {
        return STATUS_OK;
    }
    struct sql_context behind = context_of_snapshot(cx);
    struct user_function *then, **end = list_out;
    TRY(user_functions_find(&behind, search, &then));
    for (; then != NULL; then = then->next) {
        struct user_function *now;
        bool is_usable = false;
        TRY(user_functions_find(cx, &(struct function_search){.oid = then->func.oid}, &now));
        TRY(now != NULL ? may_use(cx, now->schema, &is_usable) : STATUS_OK);
        if (!is_usable) { /* another one of the list must not be called in its place */
            *list_out = NULL;
            return STATUS_OK;
        }
        now->hides_builtin = then->hides_builtin;
        *end = now;
        end = &now->next;
    }
    return STATUS_OK;
}

enum status
catalog_follow_field(struct sql_context *cx, const struct type *type, const char **name_io)
{
    if (!catalog_has_former_names(cx) || type == NULL || !type_is_composite(type)) {
        return STATUS_OK;
    }
    struct sql_context behind = context_of_snapshot(cx);
    const struct type *then;
    unsigned attribute_no = 0;
    TRY(catalog_type_by_oid(&behind, type->oid, &then));
    for (unsigned i = 0; then != NULL && i < then->field_count; i++) {
        if (strcmp(then->fields[i].name, *name_io) == 0) {
            attribute_no = then->fields[i].attribute_no;
        }
    }
    *name_io = attribute_no != 0 ? "" : *name_io;
    for (unsigned i = 0; attribute_no != 0 && i < type->field_count; i++) {
        if (type->fields[i].attribute_no == attribute_no) {
            *name_io = type->fields[i].name;
        }
    }
    return STATUS_OK;
}

enum status
catalog_follow_missing_field(struct sql_context *cx, const struct type *type,
                             const char **name_io)
{
    bool is_missing = catalog_has_former_names(cx) && type != NULL;
    for (unsigned i = 0; is_missing && i < type->field_count; i++) {
        is_missing = strcmp(type->fields[i].name, *name_io) != 0;
    }
    return is_missing ? catalog_follow_field(cx, type, name_io) : STATUS_OK;
}
