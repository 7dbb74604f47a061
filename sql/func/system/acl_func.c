/* acl_func.c: functions about privileges. text stands in for aclitem, as in the catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/func/system/acl.h"
#include "sql/types/array.h"

static struct sql_context
context_in(const struct func_call *call, struct arena *arena)
{
    struct sql_context cx = *call->cx;
    cx.arena = arena;
    cx.diag = call->diag;
    return cx;
}

static enum status
require_catalog(struct func_call *call)
{
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    return hooks != NULL && hooks->has_privilege != NULL
               ? STATUS_OK
               : func__unsupported(call, "a privilege without a catalog");
}

/* pg_dump asks for the default of each object, and most objects have the same owner. */
struct written_default {
    uint8_t class;
    uint32_t owner;
    struct slice array;
};
#define WRITTEN_DEFAULTS 16U

DEFINE_ROWS(default_privileges, 2)
{
    struct sql_context cx = context_in(call, call->arena);
    if (acl_class_of(v[0].b) == NULL) {
        return func__invalid(call, "unrecognized objtype abbreviation");
    }
    if (call->state == NULL) {
        call->state = arena_array(call->state_arena, struct written_default, WRITTEN_DEFAULTS);
    }
    struct written_default *known = call->state, *end = known + WRITTEN_DEFAULTS;
    for (; known < end && known->class != 0; known++) {
        if (known->class == v[0].b && known->owner == v[1].u32) {
            out->bytes = known->array;
            return STATUS_OK;
        }
    }
    struct acl acl = acl_default(cx.arena, v[0].b, v[1].u32);
    TRY(acl_write_shown(&cx, &acl, &out->bytes));
    if (known < end) {
        *known = (struct written_default){v[0].b, v[1].u32,
                                          arena_copy(call->state_arena, out->bytes)};
    }
    return STATUS_OK;
}

DEFINE_ROWS(make_acl_item, 4)
{
    struct sql_context cx = context_in(call, call->arena);
    const char *name = arena_strndup(cx.arena, v[2].bytes.data, v[2].bytes.size);
    struct acl_item item = {v[0].u32, v[1].u32, privilege_by_name(name)};
    if (item.rights == 0) {
        return func__invalid(
            call, arena_printf(cx.arena, "unrecognized privilege type: \"%s\"", name));
    }
    item.rights |= v[3].b ? GRANT_OPTIONS(item.rights) : 0;
    return acl_write_item(&cx, item, &out->bytes);
}

/* Has one item of the list the same roles, and all rights of the given one? */
DEFINE_ROWS(acl_contains, 2)
{
    struct sql_context cx = context_in(call, call->arena);
    struct array items = array_open(TYPE_ACLITEM_ARRAY, v[0].bytes);
    struct acl_item wanted, item;
    if (items.shape.dimensions != 1) {
        return func__invalid(call, "ACL arrays must be one-dimensional");
    }
    TRY(acl_item_open(&cx, v[1].bytes, &wanted));
    for (struct value one; array_next(&items, &one);) {
        if (one.is_null) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                             "ACL arrays must not contain null values");
        }
        TRY(acl_item_open(&cx, one.bytes, &item));
        out->b |= item.grantee == wanted.grantee && item.grantor == wanted.grantor &&
                  (wanted.rights & ~item.rights) == 0;
    }
    return STATUS_OK;
}

/* Gives one privilege a call, and removes it from the list in the state. */
enum status
acl_explode(struct set_func_call *call, struct vector *result, unsigned *count_out)
{
    if (call->state == NULL) {
        struct sql_context cx = context_in(&call->call, call->call.state_arena);
        TRY(require_catalog(&call->call));
        call->state = arena_new(cx.arena, struct acl);
        TRY(acl_read_shown(&cx, call->args[0].bytes, call->state));
    }
    struct acl *acl = call->state;
    *count_out = acl->count > 0;
    if (acl->count > 0) {
        struct acl_item item = acl->items[0];
        uint32_t privilege = item.rights & -item.rights;
        item.rights = privilege | GRANT_OPTIONS(privilege);
        const struct value row[] = {{.u32 = item.grantor},
                                    {.u32 = item.grantee},
                                    {.bytes = slice_from_text(privilege_name(privilege))},
                                    {.b = acl_remove(acl, item) != privilege}};
        for (unsigned i = 0; i < ARRAY_SIZE(row); i++) {
            vector_set(&result[i], 0, &row[i]);
        }
    }
    return STATUS_OK;
}

/* The arguments are a policy's verdict on a row, and the message if it is not true. */
DEFINE_ROWS(check_policy, 2)
{
    out->b = !v[0].is_null && v[0].b;
    return out->b ? STATUS_OK
                  : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                              "%.*s", (int)v[1].bytes.size, (const char *)v[1].bytes.data);
}

DEFINE_ROWS_OF(row_security_active, 1)
{
    struct sql_context cx = context_in(call, call->arena);
    uint32_t relation = v[0].u32;
    bool active = false;
    TRY(require_catalog(call));
    TRY(types[0]->physical == PHYSICAL_BYTES
            ? cx.catalog_hooks->relation_by_name(&cx, v[0].bytes, false, &relation)
            : STATUS_OK);
    TRY(cx.catalog_hooks->row_security_active(&cx, relation, &active));
    out->b = active;
    return STATUS_OK;
}

/* The arguments are [role,] object, [column,] privileges. */
static enum status
inquire(struct func_call *call, struct privilege_inquiry inquiry,
        const struct type *const *types, const struct value *v, struct value *out)
{
    TRY(require_catalog(call));
    struct sql_context cx = context_in(call, call->arena);
    struct arena_mark mark = arena_mark(cx.arena);
    struct name_or_number given[4] = {0};
    unsigned no = 0;
    for (; no < call->arg_count; no++) {
        if (types[no]->physical == PHYSICAL_BYTES) {
            given[no].name = arena_strndup(cx.arena, v[no].bytes.data, v[no].bytes.size);
        } else {
            given[no].number = types[no] == TYPE_INT2 ? (uint32_t)v[no].i16 : v[no].u32;
        }
    }
    inquiry.privileges = given[--no].name;
    if (inquiry.kind == ACL_COLUMN && !inquiry.of_any_column) {
        inquiry.column = given[--no];
    }
    inquiry.object = given[--no];
    inquiry.role = no > 0 ? given[0] : (struct name_or_number){.number = sql_role(&cx)};
    enum status status = cx.catalog_hooks->has_privilege(&cx, &inquiry, out);
    arena_rewind(cx.arena, mark);
    return status;
}

#define DEFINE_INQUIRY(name, ...)                                                              \
    DEFINE_ROWS_OF(name, call->arg_count)                                                      \
    {                                                                                          \
        return inquire(call, (struct privilege_inquiry){__VA_ARGS__}, types, v, out);          \
    }

DEFINE_INQUIRY(has_any_column_privilege, .kind = ACL_COLUMN, .of_any_column = true)
DEFINE_INQUIRY(has_column_privilege, .kind = ACL_COLUMN)
DEFINE_INQUIRY(has_database_privilege, .kind = ACL_DATABASE)
DEFINE_INQUIRY(has_wrapper_privilege, .kind = ACL_WRAPPER)
DEFINE_INQUIRY(has_function_privilege, .kind = ACL_FUNCTION)
DEFINE_INQUIRY(has_language_privilege, .kind = ACL_LANGUAGE)
DEFINE_INQUIRY(has_schema_privilege, .kind = ACL_SCHEMA)
DEFINE_INQUIRY(has_sequence_privilege, .kind = ACL_SEQUENCE)
DEFINE_INQUIRY(has_server_privilege, .kind = ACL_SERVER)
DEFINE_INQUIRY(has_table_privilege, .kind = ACL_RELATION)
DEFINE_INQUIRY(has_tablespace_privilege, .kind = ACL_TABLESPACE)
DEFINE_INQUIRY(has_type_privilege, .kind = ACL_TYPE)
DEFINE_INQUIRY(pg_has_role, .kind = ACL_ROLE)
