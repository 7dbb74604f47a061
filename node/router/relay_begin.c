/* relay_begin.c: a BEGIN through a replica costs no round trip.
 *
 * The router sends a unit that is only BEGIN, and answers it at once. The primary's answers
 * are read before those of the next unit. That unit follows a record which fails outside a
 * block, so it cannot commit alone if the BEGIN was refused. If the BEGIN is never answered,
 * nobody has seen its now(), and a block begun here moves to the next primary in its place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

#include <strings.h>

/* sql_part_fn */
static void
count_part(void *count, const struct sql_part *part)
{
    UNUSED(part);
    ++*(unsigned *)count;
}

/* The command tag of a text that is only BEGIN or START TRANSACTION; else NULL. */
static const char *
tag_of_begin(struct sql_text *text)
{
    const char *word = text->chars + strspn(text->chars, " \n\t\r");
    const char *tag = strncasecmp(word, "begin", 5) == 0   ? "BEGIN"
                      : strncasecmp(word, "start", 5) == 0 ? "START TRANSACTION"
                                                           : NULL;
    unsigned count = 0;
    if (tag != NULL && sql_text_says(text) == SQL_SAYS_BEGIN) {
        sql_text_each_part(text, count_part, &count);
    }
    return count == 1 ? tag : NULL;
}

/* The text that the unit runs, if it has a form of the extended protocol whose answers the
 * router knows: Parse of the unnamed statement or none, Bind without parameters, Describe of
 * the portal or none, Execute, Sync. Else NULL. */
static const char *
text_of_extended(struct relay *relay, struct slice unit)
{
    struct unit_walk walk;
    char types[8] = "";
    const char *text = NULL;
    bool is_plain = true;
    relay__walk_init(&walk, relay, unit);
    for (size_t count = 0; is_plain && relay__walk_next(&walk); count++) {
        const char *portal = relay__portal_named(&walk.message);
        struct reader body = reader_make(walk.message.body);
        types[count] = walk.message.type;
        is_plain = count + 2 < sizeof(types) && (portal == NULL || portal[0] == '\0');
        if (walk.message.type == 'P') {
            const char *name = read_cstring(&body);
            is_plain &= name != NULL && name[0] == '\0' && read_cstring(&body) != NULL &&
                        read_be16(&body) == 0 && reader_done(&body);
        } else if (walk.message.type == 'B') {
            text = walk.text;
            is_plain &= read_cstring(&body) != NULL && read_cstring(&body) != NULL;
            UNUSED(read_slice(&body, (size_t)2 * read_be16(&body))); /* their formats */
            is_plain &= read_be16(&body) == 0 && !body.failed;
            is_plain &= count == 0 || (walk.name != NULL && walk.name[0] == '\0');
        } else if (walk.message.type != 'S') {
            is_plain &= portal != NULL;
        }
    }
    relay__walk_deinit(&walk);
    const char *rest = types + (types[0] == 'P');
    return is_plain && (strcmp(rest, "BES") == 0 || strcmp(rest, "BDES") == 0) ? text : NULL;
}

/* Notes each message as having run there, and gives the client its answer. */
static void
answer(struct client *client, struct slice unit, const char *tag)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    while (relay__next_message(&reader, &message, &whole)) {
        relay__note_message(client->relay, &message, true, true);
        if (message.type == 'Q' || message.type == 'E') {
            wire_complete(&client->out, tag);
        } else if (message.type != 'S') {
            wire_empty(&client->out, message.type == 'P'   ? '1'
                                     : message.type == 'B' ? '2'
                                                           : 'n');
        }
    }
    client_say_ready(client, SQL_TXN_BLOCK);
}

/* A refusal costs the link, so the session there must have nothing that would go with it. */
static bool
may_answer_early(struct client *client)
{
    const struct relay *relay = client->relay;
    return relay->txn_status == SQL_TXN_IDLE && relay->there == THERE_NOTHING &&
           list_empty(&relay->steps) && !relay->keeps && sql_lock_stamp(client->session) == 0 &&
           !replay_runs(client) && sessions_may_move(client->services) &&
           cluster_leader_id(client->services->cluster) == relay->primary_id;
}

bool
relay__begins_early(struct client *client, struct slice unit)
{
    struct relay *relay = client->relay;
    if (!may_answer_early(client)) {
        return false;
    }
    const bool is_query = unit.data[0] == 'Q';
    struct sql_text *text =
        is_query ? &client->query
                 : relay__set_text(client, &relay->bound, text_of_extended(relay, unit));
    const char *tag = text->chars != NULL ? tag_of_begin(text) : NULL;
    if (tag == NULL) {
        return false;
    }
    relay->modes.after_loss = sql_text_isolation(text);
    relay__send_unit(relay, unit, false);
    wire_cstring(&relay->early_begin, text->chars);
    relay->gtid[0] = '\0';
    relay->txn_status = SQL_TXN_BLOCK;
    relay->idle_timeout_ns = sql_idle_in_transaction_timeout_ns(client->session);
    replay_note_early_begin(client);
    answer(client, unit, tag);
    return true;
}

bool
relay__write_block_check(struct relay *relay, struct buf *out)
{
    if (relay->early_begin.size > 0) {
        relay__write_record(out, slice_make(&(uint8_t){RECORD_BLOCK_CHECK}, 1));
    }
    return relay->early_begin.size > 0;
}

void
relay__replace_early_begin(struct relay *relay)
{
    if (relay->early_begin.size == 0) {
        return;
    }
    const uint8_t named_level = relay->modes.after_loss;
    UNUSED(relay__run_quietly(relay->client, (const char *)relay->early_begin.data));
    relay__leave_block(relay);
    relay->modes.after_loss |= named_level; /* a replica may have refused it */
    buf_deinit(&relay->early_begin);
}
