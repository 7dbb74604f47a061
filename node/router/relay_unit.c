/* relay_unit.c: reads the messages of a unit without running them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "node/router/relay_internal.h"

bool
relay__next_message(struct unit_reader *reader, struct wire_message *message,
                    struct slice *whole)
{
    size_t size = 0;
    if (wire_read(reader->rest, false, message, &size, NULL) != STATUS_OK) {
        return false;
    }
    *whole = slice_make(reader->rest.data, size);
    reader->rest = slice_make(reader->rest.data + size, reader->rest.size - size);
    return true;
}

const char *
relay__statement_named(const struct wire_message *message)
{
    struct reader body = reader_make(message->body);
    if (message->type == 'P') {
        return read_cstring(&body);
    }
    if (message->type == 'B') {
        const char *portal = read_cstring(&body);
        return portal == NULL ? NULL : read_cstring(&body);
    }
    if (message->type == 'D' || message->type == 'C') {
        return read_u8(&body) == 'S' ? read_cstring(&body) : NULL;
    }
    return NULL;
}

const char *
relay__portal_named(const struct wire_message *message)
{
    struct reader body = reader_make(message->body);
    char type = message->type;
    bool names_one =
        type == 'B' || type == 'E' || ((type == 'D' || type == 'C') && read_u8(&body) == 'P');
    return names_one ? read_cstring(&body) : NULL;
}

bool
relay__is_part(struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message = {0};
    struct slice whole;
    while (relay__next_message(&reader, &message, &whole)) {
    }
    return message.type == 'H';
}

const char *
relay__text_in(const struct wire_message *message)
{
    struct reader body = reader_make(message->body);
    bool has_text =
        message->type == 'Q' || (message->type == 'P' && read_cstring(&body) != NULL);
    return has_text ? read_cstring(&body) : NULL;
}

/* The newest Parse or Close of a name in the unit. */
struct change {
    struct named named;
    struct list link;
    const char *text; /* in the unit; NULL: closed */
};

void
relay__walk_init(struct unit_walk *walk, struct relay *relay, struct slice unit)
{
    *walk = (struct unit_walk){.relay = relay, .reader = {unit}};
    names_init(&walk->changes_by_name);
    list_init(&walk->changes);
}

void
relay__walk_deinit(struct unit_walk *walk)
{
    LIST_EACH(link, &walk->changes)
    {
        struct change *change = LIST_ITEM(link, struct change, link);
        names_remove(&walk->changes_by_name, &change->named);
        memory_free(change);
    }
    names_deinit(&walk->changes_by_name);
}

static struct change *
add_change(struct unit_walk *walk)
{
    struct change *change = memory_zalloc_anyway(sizeof(*change));
    change->named.name = walk->name;
    names_add(&walk->changes_by_name, &change->named);
    list_init(&change->link);
    list_push_back(&walk->changes, &change->link);
    return change;
}

bool
relay__walk_next(struct unit_walk *walk)
{
    if (!relay__next_message(&walk->reader, &walk->message, &walk->whole)) {
        return false;
    }
    const char *name = walk->name = relay__statement_named(&walk->message);
    struct named *named = name == NULL ? NULL : names_find(&walk->changes_by_name, name);
    struct change *change = named == NULL ? NULL : CONTAINER_OF(named, struct change, named);
    walk->is_changed = change != NULL;
    walk->earlier = walk->is_changed ? NULL : relay__find_statement(walk->relay, name);
    if (name != NULL && (walk->message.type == 'P' || walk->message.type == 'C')) {
        change = change != NULL ? change : add_change(walk);
        change->text = relay__text_in(&walk->message);
    }
    walk->text = change != NULL          ? change->text
                 : walk->earlier != NULL ? walk->earlier->text
                                         : NULL;
    return true;
}

struct relay_statement *
relay__walk_earlier(struct unit_walk *walk, const char *name)
{
    return names_find(&walk->changes_by_name, name) != NULL
               ? NULL
               : relay__find_statement(walk->relay, name);
}

static const char *
executed_text(const struct part_expansion *expansion, const char *name)
{
    struct named *changed =
        expansion->walk == NULL ? NULL : names_find(&expansion->walk->changes_by_name, name);
    if (changed != NULL) {
        return CONTAINER_OF(changed, struct change, named)->text;
    }
    const struct relay_statement *statement = relay__find_statement(expansion->relay, name);
    return statement == NULL ? NULL : statement->text;
}

void
relay__expand_part(void *arg, const struct sql_part *part)
{
    struct part_expansion inner = *(struct part_expansion *)arg;
    inner.each(inner.arg, part);
    if (part->executed == NULL || inner.relay == NULL ||
        inner.depth++ == SQL_EXECUTE_DEPTH_MAX) {
        return;
    }
    struct sql_text text = {.session = inner.relay->client->session,
                            .chars = executed_text(&inner, part->executed)};
    if (text.chars != NULL) {
        sql_text_each_part(&text, relay__expand_part, &inner);
    }
    sql_text_deinit(&text);
}

unsigned
relay__answers_due(struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    unsigned count = 0;
    while (relay__next_message(&reader, &message, &whole)) {
        count += message.type != 'H';
    }
    return count;
}
