/* relay_says.c: what the statements of a unit do to transactions, as far as their texts tell.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"

/* The text that a message runs: Query's own, Bind's `bound`; NULL: not known here, or none.
 * It is lent until the next call. */
static struct sql_text *
text_of(struct client *client, const struct wire_message *message, const char *bound)
{
    if (message->type == 'Q') {
        return client->query.chars == NULL ? NULL : &client->query;
    }
    return message->type != 'B' || bound == NULL
               ? NULL
               : relay__set_text(client, &client->relay->bound, bound);
}

/* A FunctionCall runs one, too, which is not known here. */
static bool
runs_text(char type)
{
    return type == 'Q' || type == 'B' || type == 'F';
}

/* sql_part_fn */
static void
add_block_end(void *said_io, const struct sql_part *part)
{
    const unsigned ends = SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK;
    unsigned *said = said_io;
    if ((part->says & ends) != 0) {
        const bool chains = (part->says & SQL_SAYS_OTHER) != 0;
        *said = (*said & ~SAYS_REOPENS) | (part->says & ends) | (chains ? SAYS_REOPENS : 0);
    } else if (part->says == SQL_SAYS_BEGIN && (*said & ends) != 0) {
        *said |= SAYS_REOPENS;
    }
}

/* A cancel must not interrupt the parser here, or a
 * COMMIT whose answer is lost would pass for a statement that commits nothing. */
unsigned
relay__unit_says(struct client *client, struct slice unit)
{
    struct unit_walk walk;
    struct relay *relay = client->relay;
    unsigned said = relay__executed_says(relay);
    const char *bound_last = NULL; /* the portal of the unit's latest Bind */
    waiter_set_current(NULL);
    for (relay__walk_init(&walk, relay, unit); relay__walk_next(&walk);) {
        char type = walk.message.type;
        struct sql_text *text = text_of(client, &walk.message, walk.text);
        const char *portal = relay__portal_named(&walk.message);
        if (runs_text(type)) {
            said |= text == NULL ? (unsigned)SQL_SAYS_OTHER : sql_text_says(text);
            bound_last = portal;
        } else if (type == 'E' && portal != NULL &&
                   (bound_last == NULL || strcmp(portal, bound_last) != 0)) {
            const char *bound = relay__bound_text(relay, portal); /* by an earlier unit */
            said |= SQL_SAYS_OTHER;
            text = bound == NULL ? NULL : relay__set_text(client, &relay->bound, bound);
        }
        struct part_expansion expansion = {relay, &walk, .each = add_block_end, .arg = &said};
        if (text != NULL) {
            sql_text_each_part(text, relay__expand_part, &expansion);
        }
    }
    relay__walk_deinit(&walk);
    waiter_set_current(&client->waiter);
    return said;
}

uint8_t
relay__unit_isolation(struct client *client, struct slice unit)
{
    struct unit_walk walk;
    uint8_t modes = 0;
    waiter_set_current(NULL); /* as in relay__unit_says() */
    for (relay__walk_init(&walk, client->relay, unit); relay__walk_next(&walk);) {
        struct sql_text *text = text_of(client, &walk.message, walk.text);
        modes |= text == NULL ? 0 : sql_text_isolation(text);
    }
    relay__walk_deinit(&walk);
    waiter_set_current(&client->waiter);
    return modes;
}

bool
relay__holds_for_all_texts(struct client *client, struct slice unit,
                           bool (*holds)(struct sql_text *))
{
    struct unit_walk walk;
    bool all = true;
    for (relay__walk_init(&walk, client->relay, unit); relay__walk_next(&walk);) {
        if (runs_text(walk.message.type)) {
            struct sql_text *text = text_of(client, &walk.message, walk.text);
            all = all && text != NULL && holds(text);
        }
    }
    relay__walk_deinit(&walk);
    return all;
}

/* sql_part_fn */
static void
find_work(void *found, const struct sql_part *part)
{
    *(bool *)found |= part->says == SQL_SAYS_OTHER;
}

bool
relay__only_begins_or_ends(struct sql_text *text)
{
    bool has_work = false;
    sql_text_each_part(text, find_work, &has_work);
    return !has_work && sql_text_says(text) != SQL_SAYS_OTHER;
}

struct first_part {
    bool is_seen, is_rollback;
};

/* sql_part_fn */
static void
look_at_first(void *first_io, const struct sql_part *part)
{
    struct first_part *first = first_io;
    first->is_rollback |= !first->is_seen && part->says == SQL_SAYS_ROLLBACK;
    first->is_seen = true;
}

bool
relay__begins_with_rollback(struct sql_text *text)
{
    struct first_part first = {0};
    sql_text_each_part(text, look_at_first, &first);
    return first.is_rollback;
}

bool
relay_script_begins_with_rollback(const struct sql_script *script)
{
    struct first_part first = {0};
    sql_script_each_part(script, look_at_first, &first);
    return first.is_rollback;
}

/* sql_part_fn */
static void
find_call(void *found, const struct sql_part *part)
{
    *(bool *)found |= part->is_call;
}

bool
relay__unit_binds_call(struct client *client, struct slice unit)
{
    struct unit_walk walk;
    bool found = false;
    waiter_set_current(NULL); /* as in relay__unit_says() */
    for (relay__walk_init(&walk, client->relay, unit); relay__walk_next(&walk);) {
        const char *chars = walk.message.type == 'B' ? walk.text : NULL;
        if (chars != NULL) {
            sql_text_each_part(text_of(client, &walk.message, chars), find_call, &found);
        }
    }
    relay__walk_deinit(&walk);
    waiter_set_current(&client->waiter);
    return found;
}

bool
relay__may_have_several(struct relay *relay, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    unsigned count = 0;
    bool has_bound = false;
    while (relay__next_message(&reader, &message, &whole)) {
        has_bound |= message.type == 'B';
        count += message.type == 'E' && !has_bound; /* its text is not in the unit */
        const struct relay_statement *bound =
            message.type == 'B' ? relay__find_statement(relay, relay__statement_named(&message))
                                : NULL;
        const char *text = bound != NULL ? bound->text : relay__text_in(&message);
        const char *end = text == NULL || message.type != 'Q' ? NULL : strchr(text, ';');
        count += text != NULL && strcasestr(text, "chain") != NULL;
        count += message.type == 'E' || message.type == 'Q';
        count += end != NULL && end[strspn(end, "; \t\r\n")] != '\0';
    }
    return count > 1;
}

bool
relay__ends_with_only_commit(struct client *client, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    size_t last_at = 0, end = 0; /* of the messages of the last statement */
    while (relay__next_message(&reader, &message, &whole)) {
        if (message.type == 'E') {
            last_at = end;
            end = unit.size - reader.rest.size;
        }
    }
    const unsigned ends = SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK;
    return end > 0 && (relay__unit_says(client, unit) & ends) == SQL_SAYS_COMMIT &&
           (relay__unit_says(client, slice_make(unit.data, last_at)) & ends) == 0 &&
           relay__unit_says(client, slice_make(unit.data + last_at, end - last_at)) ==
               SQL_SAYS_COMMIT;
}
