/* relay_begin.c: a BEGIN through a replica costs no round trip.
 *
 * The router sends a Query that is only BEGIN, and answers it at once. The primary's answers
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
    const char *tag = unit.data[0] == 'Q' && client->query.chars != NULL
                          ? tag_of_begin(&client->query)
                          : NULL;
    if (tag == NULL || !may_answer_early(client)) {
        return false;
    }
    relay__send_unit(relay, unit);
    relay__note_message(relay, &(struct wire_message){.type = 'Q'}, true, true);
    wire_cstring(&relay->early_begin, client->query.chars);
    relay->gtid[0] = '\0';
    relay->txn_status = SQL_TXN_BLOCK;
    relay->idle_timeout_ns = sql_idle_in_transaction_timeout_ns(client->session);
    replay_note_early_begin(client);
    wire_complete(&client->out, tag);
    client_say_ready(client, SQL_TXN_BLOCK);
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
    struct sql_session *session = relay->client->session;
    if (relay->early_begin.size == 0) {
        return;
    }
    buf_clear(&relay->block);
    if (relay__run_quietly(relay->client, (const char *)relay->early_begin.data)) {
        UNUSED(sql_describe_block(session, &relay->block));
    }
    sql_leave_block(session);
    buf_deinit(&relay->early_begin);
}
