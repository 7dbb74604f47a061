/* event_commands.c: the rows of pg_event_trigger_ddl_commands(): the object of a command, and
 * those for which PostgreSQL runs commands of its own, such as the sequence of a serial column.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/text/object_identity.h"
#include "sql/session/routine/event_triggers.h"

#include <ctype.h>

struct listing {
    struct sql_context *cx;
    const struct written_object *written;
    size_t written_count;
    struct buf rows; /* struct event_object */
};

static bool
begins_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static bool
ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* The type of the object that a command with this tag is about, as its identity has it. */
static const char *
type_of_tag(struct arena *arena, const char *tag)
{
    static const char *const exceptions[][2] = {{" TABLE AS", "table"},
                                                {"SELECT INTO", "table"},
                                                {" DOMAIN", "type"},
                                                {" WRAPPER", "foreign-data wrapper"}};
    for (size_t i = 0; i < ARRAY_SIZE(exceptions); i++) {
        if (ends_with(tag, exceptions[i][0])) {
            return exceptions[i][1];
        }
    }
    char *type = arena_strdup(arena, strchr(tag, ' ') != NULL ? strchr(tag, ' ') + 1 : "");
    for (char *at = type; *at != '\0'; at++) {
        *at = (char)tolower(*at);
    }
    return type;
}

/* Operators are among the routines wherever an owner is checked. */
static enum status
identify(struct listing *l, struct object_address address, struct event_object *out)
{
    *out = (struct event_object){.address = address};
    TRY(address.class_id == 0 ? STATUS_OK : catalog_identify(l->cx, address, &out->identity));
    if (out->identity.identity == NULL && address.class_id == CLASS_ROUTINE) {
        return identify(l, (struct object_address){CLASS_OPERATOR, address.id, 0}, out);
    }
    return STATUS_OK;
}

static bool
has_type(const struct event_object *object, const char *type)
{
    return object->identity.identity != NULL && strcmp(object->identity.type, type) == 0;
}

static void
add(struct listing *l, struct event_object object, const char *tag)
{
    object.tag = tag;
    buf_append(&l->rows, &object, object.identity.type != NULL ? sizeof(object) : 0);
}

/* The first written object whose type ends with `type`; *out stays as it is without one. */
static enum status
find_written(struct listing *l, const char *type, bool must_be_added, struct event_object *out)
{
    for (size_t i = 0; i < l->written_count; i++) {
        struct event_object one;
        const bool is_part = strcmp(type, "column") == 0 || strcmp(type, "constraint") == 0;
        if ((must_be_added && l->written[i].change != ROW_ADDED) ||
            l->written[i].address.class_id == CLASS_DEFAULT) {
            continue;
        }
        TRY(identify(l, l->written[i].address, &one));
        if (is_part ? one.identity.identity != NULL && ends_with(one.identity.type, type)
                    : has_type(&one, type)) {
            *out = one;
            break;
        }
    }
    return STATUS_OK;
}

/* Adds each new relation of that type, except those of TOAST. */
static enum status
add_new_relations(struct listing *l, const char *type, const char *tag)
{
    for (size_t i = 0; i < l->written_count; i++) {
        struct event_object one;
        if (l->written[i].change == ROW_ADDED &&
            l->written[i].address.class_id == CLASS_RELATION) {
            TRY(identify(l, l->written[i].address, &one));
            if (has_type(&one, type) && !begins_with(one.identity.schema, "pg_toast")) {
                add(l, one, tag);
            }
        }
    }
    return STATUS_OK;
}

static enum status
add_table_command(struct listing *l, struct event_object table, const char *tag)
{
    TRY(add_new_relations(l, "sequence", "CREATE SEQUENCE"));
    add(l, table, tag);
    if (begins_with(tag, "CREATE")) {
        TRY(add_new_relations(l, "index", "CREATE INDEX"));
        for (size_t i = 0; i < l->written_count; i++) {
            if (l->written[i].is_foreign_key && l->written[i].table == table.address.id) {
                add(l, table, "ALTER TABLE");
                break;
            }
        }
    }
    return add_new_relations(l, "sequence", "ALTER SEQUENCE");
}

static enum status
add_extension_members(struct listing *l)
{
    for (size_t i = 0; i < l->written_count; i++) {
        const uint32_t class_id = l->written[i].address.class_id;
        struct event_object one;
        if (class_id == CLASS_TYPE || class_id == CLASS_ROUTINE || class_id == CLASS_OPERATOR) {
            TRY(identify(l, l->written[i].address, &one));
            one.in_extension = true;
            add(l, one,
                class_id == CLASS_TYPE        ? "CREATE TYPE"
                : class_id == CLASS_OPERATOR  ? "CREATE OPERATOR"
                : has_type(&one, "aggregate") ? "CREATE AGGREGATE"
                                              : "CREATE FUNCTION");
        }
    }
    return STATUS_OK;
}

static enum status
find_object(struct listing *l, const struct watched_command *command, struct event_object *out)
{
    const char *type = type_of_tag(l->cx->arena, command->tag);
    const bool creates =
        begins_with(command->tag, "CREATE") || begins_with(command->tag, "SELECT");
    struct object_address target =
        strcmp(command->tag, "COMMENT") == 0 ? command->log.commented : command->log.target;
    target.class_id = command->alters_composite ? CLASS_RELATION : target.class_id;
    /* With IF NOT EXISTS, a command may have checked an owner and then done nothing. */
    TRY(identify(l, creates && l->written_count == 0 ? (struct object_address){0} : target,
                 out));
    if (command->renamed_part != NULL) {
        return find_written(l, command->renamed_part, false, out);
    }
    if (creates) {
        return find_written(l, type, true, out);
    }
    return has_type(out, type) || command->alters_composite ? STATUS_OK
                                                            : find_written(l, type, false, out);
}

static enum status
list_commands(struct listing *l, const struct watched_command *command)
{
    const char *tag = command->tag;
    struct event_object object = {.identity.type = command->granted_kind};
    if (begins_with(tag, "DROP")) {
        return STATUS_OK;
    }
    TRY(command->granted_kind != NULL ? STATUS_OK : find_object(l, command, &object));
    if (strcmp(tag, "CREATE TABLE") == 0 || strcmp(tag, "ALTER TABLE") == 0) {
        return add_table_command(l, object, tag);
    }
    TRY(strcmp(tag, "CREATE EXTENSION") == 0 ? add_extension_members(l) : STATUS_OK);
    add(l, object, tag);
    if (strcmp(tag, "CREATE VIEW") == 0 && object.address.id == command->log.target.id) {
        add(l, object, tag); /* PostgreSQL replaces the columns and the query separately */
    }
    return STATUS_OK;
}

enum status
event_commands__list(struct sql_context *cx, const struct watched_command *command,
                     struct event_objects *out)
{
    struct listing l = {cx, (const void *)command->log.written.data,
                        command->log.written.size / sizeof(struct written_object), BUF_EMPTY};
    const enum status status = list_commands(&l, command);
    out->count = l.rows.size / sizeof(struct event_object);
    out->items = arena_array(cx->arena, struct event_object, out->count + 1);
    if (out->count > 0) {
        memcpy(out->items, l.rows.data, l.rows.size);
    }
    buf_deinit(&l.rows);
    return status;
}
