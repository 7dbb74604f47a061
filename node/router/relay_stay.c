/* relay_stay.c: a block that has only read, and cannot move, stays on a former primary.
 *
 * Its snapshot, savepoints, settings and cursors are there, so it reads on as on a replica. A
 * session that serves a router says so as rustydb.stays, and the router then keeps its link
 * although another node leads. The first write or row lock is refused like any other on a
 * replica, which is a loss of the block: replay.c runs it again on the primary.
 *
 * A pipeline that has only read and waits behind a Flush stays in the same way, until its Sync.
 *
 * The session sends its temporary objects and held cursors only when the block has ended or is
 * lost, or when its node waits for it no longer (relay_image.c).
 *
 * The former primary runs nothing behind the end of the block, and a unit cannot run again once
 * it has committed. So the router splits a unit that begins with that end, and routes its rest
 * anew. It does so at all times, because it cannot know whether the primary is about to change.
 * It marks any other unit that goes on behind that end, which is refused as a whole.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

/* ---- on the primary ---- */

void
relay__tell_stays(struct client *client, bool stays)
{
    if (stays != client->stays_told) {
        client->stays_told = stays;
        wire_parameter(&client->out, STAYS_PARAMETER, stays ? "on" : "off");
    }
}

void
relay_tell_stay(struct client *client)
{
    if (client->router_repeats) {
        relay__tell_stays(client, sql_block_stays(client->session) &&
                                      sessions_may_move(client->services));
    }
}

/* Nothing moves in the middle of a unit, so any transaction that has only read stays. This is
 * told only at the end of a part, because the router must look at what follows. */
void
relay__tell_stay_in_unit(struct client *client)
{
    struct sql_session *session = client->session;
    const bool stays = sql_has_read(session) || sql_has_used_held_cursor(session)
                           ? sql_may_read_on(session)
                           : sql_block_stays(session);
    relay__tell_stays(client, stays && sessions_may_move(client->services));
}

/* Within a unit the block may have become one that could move, but its router does not know. */
bool
relay__serves_stay(struct client *client)
{
    return client->stays_told && !client->has_refused && sql_may_read_on(client->session);
}

bool
relay_block_stays(struct client *client)
{
    return (!client->is_relayed || client->stays_told) && sql_block_stays(client->session);
}

/* A replay is as good if the client has seen no rows. A Parse may not even have begun a
 * transaction. */
bool
relay_part_stays(struct client *client)
{
    if (relay_in_block(client)) { /* the unit began while this node was a replica */
        const struct relay *relay = client->relay;
        return relay->batch.size == 0 &&
               (relay->here == HERE_READ ? client->at_flush : relay->there == THERE_PART);
    }
    return client->at_flush && !client->is_behind_commit &&
           (sql_may_read_on(client->session) || sql_has_ended_transaction(client->session)) &&
           (!client->is_relayed || client->stays_told || !sql_has_read(client->session));
}

/* ---- on the client's node ---- */

struct block_end {
    bool is_seen, has_work_behind;
};

/* sql_part_fn */
static void
look_behind_end(void *end_io, const struct sql_part *part)
{
    struct block_end *end = end_io;
    end->has_work_behind |= end->is_seen && part->says != SQL_SAYS_BEGIN;
    end->is_seen |= (part->says & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0;
}

static bool
query_outlasts_block(struct client *client)
{
    struct block_end end = {0};
    struct part_expansion expansion = {client->relay, .each = look_behind_end, .arg = &end};
    waiter_set_current(NULL); /* as in relay__unit_says() */
    sql_text_each_part(&client->query, relay__expand_part, &expansion);
    waiter_set_current(&client->waiter);
    return end.has_work_behind;
}

/* relay_commit.c answers a BEGIN that is refused behind a lone COMMIT. */
static bool
messages_outlast_block(struct client *client, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    size_t executed = 0, followed = 0; /* the end of an Execute; of one that work follows */
    while (relay__next_message(&reader, &message, &whole)) {
        followed = memchr("PBE", message.type, 3) != NULL ? executed : followed;
        executed = message.type == 'E' ? unit.size - reader.rest.size : executed;
    }
    return followed > 0 &&
           (relay__unit_says(client, slice_make(unit.data, followed)) &
            (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0 &&
           relay__commit_form(client, unit) != COMMIT_FORM_OPENING;
}

static bool
outlasts_stay(struct relay *relay, struct slice unit)
{
    struct client *client = relay->client;
    return relay->stays && (unit.data[0] != 'Q' ? messages_outlast_block(client, unit)
                                                : client->query.chars != NULL &&
                                                      relay__may_have_several(relay, unit) &&
                                                      query_outlasts_block(client));
}

bool
relay__write_leave(struct relay *relay, struct slice unit, struct buf *out)
{
    const bool leaves = outlasts_stay(relay, unit);
    if (leaves) {
        relay__write_record(out, slice_make(&(uint8_t){RECORD_LEAVE}, 1));
    }
    return leaves;
}

/* ---- a unit that begins with the end of such a block ---- */

static bool
ends_block(unsigned said)
{
    return (said & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0;
}

struct first_parts {
    unsigned count, first_says;
    size_t second_at;
};

/* sql_part_fn */
static void
note_first_parts(void *parts_io, const struct sql_part *part)
{
    struct first_parts *parts = parts_io;
    parts->count++;
    parts->first_says = parts->count == 1 ? part->says : parts->first_says;
    parts->second_at = parts->count == 2 ? part->offset : parts->second_at;
}

static void
split_query(struct client *client, struct buf *end_out, struct buf *rest_out)
{
    struct first_parts parts = {0};
    sql_text_each_part(&client->query, note_first_parts, &parts);
    if (parts.count > 1 && ends_block(parts.first_says)) {
        const size_t start = wire_begin(end_out, 'Q');
        buf_append(end_out, client->query.chars, parts.second_at);
        buf_u8(end_out, 0);
        wire_end(end_out, start);
        relay__make_rest(client->query.chars, parts.second_at, rest_out);
    }
}

static void
split_messages(struct client *client, struct slice unit, struct buf *end_out,
               struct buf *rest_out)
{
    struct unit_reader reader = {unit};
    struct wire_message message = {0};
    struct slice whole;
    const char *bound = NULL;
    unsigned bind_count = 0;
    while (message.type != 'E' && relay__next_message(&reader, &message, &whole)) {
        bind_count += message.type == 'B';
        bound = message.type == 'B' ? relay__portal_named(&message) : bound;
    }
    const char *executed = message.type == 'E' ? relay__portal_named(&message) : NULL;
    const struct slice end = slice_make(unit.data, unit.size - reader.rest.size);
    if (reader.rest.size > 0 && reader.rest.data[0] != 'S' && !relay__is_part(unit) &&
        bind_count == 1 && bound != NULL && executed != NULL && strcmp(bound, executed) == 0 &&
        ends_block(relay__unit_says(client, end))) {
        buf_append(end_out, end.data, end.size);
        wire_empty(end_out, 'S');
        buf_append(rest_out, reader.rest.data, reader.rest.size);
    }
}

/* The record of the block ends with it, so the rest is recorded again. */
static bool
run_end_alone(struct client *client, struct slice end, struct slice rest)
{
    const bool is_query = end.data[0] == 'Q';
    const char *text = client->query.chars;
    const int64_t start_us = clock_wall_us(client->services->env.clock) - EPOCH_2000_US;
    relay__set_text(client, &client->query, is_query ? (const char *)end.data + 5 : NULL);
    client->relay->has_told_error = false;
    const bool is_answered = relay__run_there(client, end);
    relay__set_text(client, &client->query, text);
    if (is_answered && !client->relay->has_told_error &&
        (client_take_back_ready(client, SQL_TXN_IDLE) ||
         client_take_back_ready(client, SQL_TXN_BLOCK))) {
        client_put_back(client, rest);
        client->in_decoded = 0;
        client->in_rewound += rest.size;
        client->rest_start_us = is_query ? start_us : 0;
    }
    return is_answered;
}

bool
relay__run_or_end_stay(struct client *client, struct slice unit)
{
    struct relay *relay = client->relay;
    struct buf end = BUF_EMPTY, rest = BUF_EMPTY;
    if (relay->there == THERE_NOTHING && client->in_decoded == 0 && !replay_runs(client) &&
        outlasts_stay(relay, unit)) {
        if (unit.data[0] == 'Q') {
            split_query(client, &end, &rest);
        } else {
            split_messages(client, unit, &end, &rest);
        }
    }
    const bool is_answered = end.size == 0
                                 ? relay__run_there(client, unit)
                                 : run_end_alone(client, buf_slice(&end), buf_slice(&rest));
    buf_deinit(&end);
    buf_deinit(&rest);
    return is_answered;
}
