/* address_func.c: the functions that name an object by its address, and those that tell an
 * event trigger about the objects of its command.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/func/system/object_address.h"
#include "sql/types/array.h"
#include "sql/types/identifier.h"

#define EVENT_TRIGGER_PROTOCOL_VIOLATED "39P03"

static struct value
text_value(struct func_call *call, const char *text)
{
    return text == NULL
               ? (struct value){.is_null = true}
               : (struct value){.bytes = arena_copy(call->arena, slice_from_text(text))};
}

static struct value
quoted_value(struct func_call *call, const char *name)
{
    if (name == NULL) {
        return (struct value){.is_null = true};
    }
    struct buf text = BUF_EMPTY;
    identifier_show(sql_style(call->cx), slice_from_text(name), &text);
    const struct value value = {.bytes = arena_copy(call->arena, buf_slice(&text))};
    buf_deinit(&text);
    return value;
}

static struct value
list_value(struct func_call *call, const struct object_identity *of, struct name_list list)
{
    if (of->identity == NULL) {
        return (struct value){.is_null = true};
    }
    struct array_builder array;
    array_begin(&array, TYPE_TEXT);
    for (unsigned i = 0; i < list.count; i++) {
        array_add(&array, &(struct value){.bytes = slice_from_text(list.items[i])});
    }
    return (struct value){.bytes = array_finish(&array, call->arena)};
}

static void
give_row(struct set_func_call *call, struct vector *result, unsigned no,
         const struct value *row, size_t column_count)
{
    for (size_t c = 0; c < column_count; c++) {
        if (no == 0) {
            (void)vector_nulls(&result[c], BATCH_ROWS_MAX, call->call.arena);
        }
        vector_set(&result[c], no, &row[c]);
    }
}

/* A NULL argument gives an identity of which every part is NULL. */
static enum status
identify(struct func_call *call, const struct value *args, struct object_identity *out)
{
    *out = (struct object_identity){0};
    if (args[0].is_null || args[1].is_null || args[2].is_null) {
        return STATUS_OK;
    }
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    if (hooks == NULL || hooks->identify == NULL) {
        return func__unsupported(call, "a function about objects");
    }
    struct sql_context cx = *call->cx;
    cx.arena = call->arena;
    return hooks->identify(&cx, (struct object_address){args[0].u32, args[1].u32, args[2].i32},
                           out);
}

DEFINE_ROWS(describe_object, 3)
{
    struct object_identity object = {0};
    /* pg_depend of older releases of PostgreSQL has this address for pinned objects. */
    TRY(v[0].u32 == 0 && v[1].u32 == 0 ? STATUS_OK : identify(call, v, &object));
    *out = text_value(call, object.description);
    return STATUS_OK;
}

static enum status
give_identity(SET_PARAMETERS, bool as_address)
{
    struct func_call *c = &call->call;
    struct object_identity object;
    *count_out = call->state == NULL;
    if (*count_out == 0) {
        return STATUS_OK;
    }
    call->state = call;
    TRY(identify(c, call->args, &object));
    if (as_address) {
        const struct value row[] = {text_value(c, object.type),
                                    list_value(c, &object, object.names),
                                    list_value(c, &object, object.args)};
        give_row(call, result, 0, row, ARRAY_SIZE(row));
    } else {
        const struct value row[] = {text_value(c, object.type), quoted_value(c, object.schema),
                                    quoted_value(c, object.name),
                                    text_value(c, object.identity)};
        give_row(call, result, 0, row, ARRAY_SIZE(row));
    }
    return STATUS_OK;
}

enum status
identify_object(SET_PARAMETERS)
{
    return give_identity(call, result, count_out, false);
}

enum status
identify_object_as_address(SET_PARAMETERS)
{
    return give_identity(call, result, count_out, true);
}

/* ---- event triggers ---- */

static const char *
event_schema(const struct object_identity *object)
{
    return object->is_temporary && object->schema != NULL ? "pg_temp" : object->schema;
}

static void
give_command(struct set_func_call *call, struct vector *result, unsigned no,
             const struct event_object *one)
{
    struct func_call *c = &call->call;
    const bool has_none = one->address.class_id == 0;
    const struct value row[] = {{.is_null = has_none, .u32 = one->address.class_id},
                                {.is_null = has_none, .u32 = one->address.id},
                                {.is_null = has_none, .i32 = one->address.column},
                                text_value(c, one->tag),
                                text_value(c, one->identity.type),
                                text_value(c, event_schema(&one->identity)),
                                text_value(c, one->identity.identity),
                                {.b = one->in_extension},
                                {.is_null = true}};
    give_row(call, result, no, row, ARRAY_SIZE(row));
}

static void
give_dropped(struct set_func_call *call, struct vector *result, unsigned no,
             const struct event_object *one)
{
    struct func_call *c = &call->call;
    const struct object_identity *object = &one->identity;
    const uint32_t class_id = one->address.class_id;
    const bool has_tables_schema =
        class_id == CLASS_DEFAULT || class_id == CLASS_TRIGGER || class_id == CLASS_POLICY;
    const struct value row[] = {
        {.u32 = one->address.class_id},
        {.u32 = one->address.id},
        {.i32 = one->address.column},
        {.b = one->is_original},
        {.b = one->is_normal},
        {.b = object->is_temporary},
        text_value(c, object->type),
        text_value(c, has_tables_schema ? object->names.items[0] : event_schema(object)),
        text_value(c, one->address.column == 0 ? object->name : NULL),
        text_value(c, object->identity),
        list_value(c, object, object->names),
        list_value(c, object, object->args)};
    give_row(call, result, no, row, ARRAY_SIZE(row));
}

static enum status
give_objects(SET_PARAMETERS, const struct event_objects *objects, bool are_dropped)
{
    if (call->state == NULL) {
        call->state = arena_new(call->call.state_arena, size_t);
    }
    size_t *given = call->state;
    for (*count_out = 0; *count_out < BATCH_ROWS_MAX && *given < objects->count; ++*given) {
        struct event_object one = objects->items[*given];
        if (!are_dropped && one.address.class_id != 0) {
            /* A trigger may have renamed or dropped the object since the command. */
            const struct value address[] = {{.u32 = one.address.class_id},
                                            {.u32 = one.address.id},
                                            {.i32 = one.address.column}};
            TRY(identify(&call->call, address, &one.identity));
            if (one.identity.identity == NULL) {
                continue;
            }
        }
        (are_dropped ? give_dropped : give_command)(call, result, (*count_out)++, &one);
    }
    return STATUS_OK;
}

static enum status
refuse_outside(struct func_call *call, const char *function, const char *event)
{
    return diag_fail(call->diag, STATUS_INVALID, EVENT_TRIGGER_PROTOCOL_VIOLATED,
                     "%s() can only be called in %s trigger function", function, event);
}

enum status
event_trigger_commands(SET_PARAMETERS)
{
    const struct ddl_event *event = call->call.cx->ddl_event;
    return event == NULL
               ? refuse_outside(&call->call, "pg_event_trigger_ddl_commands", "an event")
               : give_objects(call, result, count_out, event->commands, false);
}

enum status
event_trigger_dropped(SET_PARAMETERS)
{
    const struct ddl_event *event = call->call.cx->ddl_event;
    return event == NULL || event->dropped == NULL
               ? refuse_outside(&call->call, "pg_event_trigger_dropped_objects",
                                "a sql_drop event")
               : give_objects(call, result, count_out, event->dropped, true);
}

static enum status
require_rewrite(struct func_call *call, const char *function)
{
    return call->cx->ddl_event != NULL && call->cx->ddl_event->rewritten != 0
               ? STATUS_OK
               : refuse_outside(call, function, "a table_rewrite event");
}

DEFINE_ROWS(rewritten_table, 0)
{
    UNUSED(v);
    TRY(require_rewrite(call, "pg_event_trigger_table_rewrite_oid"));
    out->u32 = call->cx->ddl_event->rewritten;
    return STATUS_OK;
}

DEFINE_ROWS(reason_of_rewrite, 0)
{
    UNUSED(v);
    TRY(require_rewrite(call, "pg_event_trigger_table_rewrite_reason"));
    out->i32 = call->cx->ddl_event->rewrite_reason;
    return STATUS_OK;
}
