/* relay_commit.c: the router answers a COMMIT that went through on a lost primary.
 *
 * The unit has no other statement, or it opens the next block, by AND CHAIN or a BEGIN. The
 * session here opens that block. It then moves to the next primary like any block that has only
 * read (relay_move.c). Nothing is sent before the answers, so no later error can make a client
 * repeat what it has committed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

/* The statements of a unit so far. */
struct commit_unit {
    unsigned count;
    bool has_other; /* than a COMMIT, and a BEGIN behind it */
    bool chains;
    bool lacks_answer; /* of a message about another statement */
    struct buf begin;  /* the text of that BEGIN; empty: there is none */
};

/* sql_part_fn */
static void
add_statement(void *arg, const struct sql_part *part)
{
    struct commit_unit *commit = arg;
    if (commit->count == 0 && (part->says & SQL_SAYS_COMMIT) != 0) {
        commit->chains = part->says != SQL_SAYS_COMMIT;
    } else if (commit->count == 1 && !commit->chains && part->says == SQL_SAYS_BEGIN) {
        buf_append(&commit->begin, part->text.data, part->text.size);
        buf_u8(&commit->begin, 0);
    } else {
        commit->has_other = true;
    }
    commit->count++;
}

/* False: the unit may run other statements than those. The caller frees `begin`. */
static bool
read_unit(struct client *client, struct slice unit, struct commit_unit *commit_out)
{
    struct unit_walk walk;
    const char *bound = NULL; /* the portal that the next Execute must name */
    bool is_known = true;
    *commit_out = (struct commit_unit){0};
    waiter_set_current(NULL); /* as in relay__unit_says() */
    for (relay__walk_init(&walk, client->relay, unit); is_known && relay__walk_next(&walk);) {
        const char type = walk.message.type, *portal = relay__portal_named(&walk.message);
        struct sql_text text = {.session = client->session,
                                .chars =
                                    type == 'Q' ? relay__text_in(&walk.message) : walk.text};
        if (portal != NULL && type != 'B' && type != 'C') {
            is_known = bound != NULL && strcmp(portal, bound) == 0;
            bound = type == 'E' ? NULL : bound;
        } else if (type == 'Q' || type == 'B') {
            const unsigned count = commit_out->count;
            if (text.chars != NULL && bound == NULL) {
                sql_text_each_part(&text, add_statement, commit_out);
            }
            is_known = commit_out->count > count;
            bound = portal;
        } else if (type == 'D' || (type == 'P' && commit_out->count > 0)) {
            commit_out->lacks_answer |=
                text.chars == NULL || !relay__only_begins_or_ends(&text);
        } else {
            is_known = strchr("PCSH", type) != NULL;
        }
        sql_text_deinit(&text);
    }
    relay__walk_deinit(&walk);
    waiter_set_current(&client->waiter);
    return is_known && bound == NULL && commit_out->count > 0 && !commit_out->has_other;
}

static bool
opens_block(const struct commit_unit *commit)
{
    return commit->chains || commit->begin.size > 0;
}

enum commit_form
relay__commit_form(struct client *client, struct slice unit)
{
    struct commit_unit commit;
    const enum commit_form form = !read_unit(client, unit, &commit) ? COMMIT_FORM_OTHER
                                  : opens_block(&commit)            ? COMMIT_FORM_OPENING
                                                                    : COMMIT_FORM_LONE;
    buf_deinit(&commit.begin);
    return form;
}

bool
relay__executes_commit(struct client *client, struct slice unit, unsigned message_no)
{
    struct unit_reader reader = {unit};
    struct wire_message message = {0};
    struct slice whole;
    const uint8_t *start = unit.data; /* of the messages of the last statement */
    for (unsigned i = 0; i <= message_no; i++) {
        start = message.type == 'E' ? reader.rest.data : start;
        if (!relay__next_message(&reader, &message, &whole)) {
            return false;
        }
    }
    const struct slice last = slice_make(start, (size_t)(reader.rest.data - start));
    return message.type == 'E' && relay__commit_form(client, last) != COMMIT_FORM_OTHER;
}

struct slice
relay__executed_front(struct slice unit, unsigned count)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    size_t size = 0;
    for (unsigned i = 0; i < count && relay__next_message(&reader, &message, &whole); i++) {
        size = message.type == 'E' ? unit.size - reader.rest.size : size;
    }
    return slice_make(unit.data, size);
}

/* An empty block stands in for the committed one. False: the next block could not move.
 * `result_out` has the tag of its BEGIN. */
static bool
open_next_block(struct client *client, const struct commit_unit *commit,
                struct sql_result *result_out)
{
    struct sql_session *session = client->session;
    struct relay *relay = client->relay;
    waiter_reset_cancel(&client->waiter); /* it has come too late */
    bool is_open =
        sql_enter_empty_block(session, relay->modes.chained) &&
        relay__run_quietly(client, commit->chains ? "ROLLBACK AND CHAIN" : "ROLLBACK");
    if (is_open && !commit->chains) {
        relay__run_for_result(client, (const char *)commit->begin.data, result_out);
    }
    if (!is_open || !sql_block_may_move(session)) {
        sql_leave_block(session);
        return false;
    }
    return true;
}

static void
write_answers(struct buf *out, struct slice unit, const char *begin_tag)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    const char *tag = "COMMIT";
    while (relay__next_message(&reader, &message, &whole)) {
        const char type = message.type;
        if (type == 'P' || type == 'B' || type == 'C') {
            wire_empty(out, type == 'P' ? '1' : type == 'B' ? '2' : '3');
        } else if (type == 'D') {
            if (relay__statement_named(&message) != NULL) {
                wire_parameter_description(out, NULL, 0);
            }
            wire_empty(out, 'n');
        } else if (type == 'Q' || type == 'E') {
            wire_complete(out, tag);
            tag = begin_tag;
        }
        if (type == 'Q' && begin_tag[0] != '\0') {
            wire_complete(out, begin_tag);
        }
    }
}

bool
relay__answer_commit(struct client *client, struct slice unit)
{
    struct commit_unit commit;
    struct sql_result begin = {0};
    const bool is_answered =
        read_unit(client, unit, &commit) && !commit.lacks_answer &&
        (!opens_block(&commit) || open_next_block(client, &commit, &begin));
    const bool is_open = opens_block(&commit), is_part = relay__is_part(unit);
    buf_deinit(&commit.begin);
    if (!is_answered) {
        return false;
    }
    write_answers(&client->out, unit, begin.tag);
    relay_block_ended(client, true);
    replay_note_commit(client, is_open && !is_part);
    if (is_open) {
        relay__release_block(client);
    }
    if (!is_part) {
        client_say_ready(client, is_open ? SQL_TXN_BLOCK : SQL_TXN_IDLE);
    }
    return true;
}
