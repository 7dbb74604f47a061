/* replay_statements.c: see replay_statements.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_statements.h"
#include "node/router/relay_internal.h"

/* A name that the block has used. */
struct use {
    struct named named;
    size_t parse_no; /* of its Parse among the messages; SIZE_MAX: an earlier one */
};

/* A statement that the block has made exists, unless the block has closed it, too. */
static bool
plan_named(struct names *uses, struct arena *arena, const char *name, char type,
           struct buf *skips)
{
    struct named *named = names_find(uses, name);
    size_t message_no = skips->size - 1;
    if (named == NULL && type == 'C') {
        skips->data[message_no] = 1;
        return true;
    }
    if (named == NULL) {
        struct use *first = arena_new(arena, struct use);
        *first =
            (struct use){.named.name = name, .parse_no = type == 'P' ? message_no : SIZE_MAX};
        names_add(uses, &first->named);
        skips->data[message_no] = type == 'P';
        return true;
    }
    struct use *use = CONTAINER_OF(named, struct use, named);
    if (type == 'C' && use->parse_no != SIZE_MAX) {
        skips->data[use->parse_no] = 0;
    }
    return type != 'P' && (type != 'C' || use->parse_no != SIZE_MAX);
}

/* False: the messages use an unnamed statement from before them, and then replace it. After
 * an error, only a Parse in the same unit is sure to have run. */
static bool
keeps_unnamed(struct slice messages, bool has_failed)
{
    struct unit_reader reader = {messages};
    struct wire_message message;
    struct slice whole;
    bool uses_earlier = false, is_replaced = false;
    while (relay__next_message(&reader, &message, &whole)) {
        is_replaced = is_replaced && !(has_failed && message.type == 'S');
        bool is_query = message.type == 'Q' || message.type == 'F';
        const char *name = is_query ? "" : relay__statement_named(&message);
        if (name == NULL || name[0] != '\0') {
            continue;
        }
        if (message.type == 'B' || message.type == 'D') {
            uses_earlier |= !is_replaced;
        } else if (uses_earlier) {
            return false;
        } else {
            is_replaced = true;
        }
    }
    return true;
}

bool
replay_statements__plan(struct slice messages, size_t answered_bytes, bool has_failed,
                        struct buf *skips_out)
{
    struct unit_reader reader = {slice_make(messages.data, answered_bytes)};
    struct wire_message message;
    struct slice whole;
    struct names uses;
    struct arena arena;
    bool is_possible = keeps_unnamed(messages, has_failed);
    names_init(&uses);
    arena_init(&arena);
    while (is_possible && relay__next_message(&reader, &message, &whole)) {
        const char *name = relay__statement_named(&message);
        buf_u8(skips_out, 0);
        if (name != NULL && name[0] != '\0') {
            is_possible = plan_named(&uses, &arena, name, message.type, skips_out);
        }
    }
    for (struct named *next = names_next(&uses, NULL), *named; (named = next) != NULL;) {
        next = names_next(&uses, named);
        names_remove(&uses, named);
    }
    names_deinit(&uses);
    arena_deinit(&arena);
    return is_possible;
}

void
replay_statements__close(struct client *client, struct slice messages, char type,
                         struct slice skips)
{
    struct unit_reader reader = {messages};
    struct wire_message message;
    struct slice whole;
    struct buf close = BUF_EMPTY;
    for (size_t i = 0; relay__next_message(&reader, &message, &whole); i++) {
        const char *name = message.type == type ? relay__statement_named(&message) : NULL;
        if (name == NULL || name[0] == '\0' || (i < skips.size && skips.data[i] != 0)) {
            continue;
        }
        buf_clear(&close);
        relay__write_close(&close, name, NULL);
        sql_prepared_close(client->session, name);
        relay_note_message(
            client, &(struct wire_message){'C', slice_make(close.data + 5, close.size - 5)});
    }
    buf_deinit(&close);
}
