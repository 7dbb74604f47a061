/* replay_tell.c: what a primary tells a router about its units, for the record of replay.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_internal.h"
#include "sql/sql_trace.h"

#define OPENING_BYTES 256U /* of a record that has only the opening of its block, at most */

/* The router's record begins anew. */
static bool
tell_opening(struct client *client)
{
    struct buf trace = BUF_EMPTY;
    if (!sql_trace_opening(client->session, &trace)) {
        return false;
    }
    wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_OPENING);
    relay__tell_bytes(client, REPLAY_PARAMETER, buf_slice(&trace));
    buf_deinit(&trace);
    client->replay->is_lost_to_router = false;
    client->replay->router_bytes = OPENING_BYTES;
    sql_trace_set_second_run(client->session, false);
    return true;
}

static void
tell_trace(struct client *client)
{
    struct replay *replay = client->replay;
    struct slice trace;
    const bool is_repeatable = sql_trace_is_repeatable(client->session);
    if (is_repeatable && sql_trace_end(client->session, &trace)) {
        relay__tell_bytes(client, REPLAY_PARAMETER, trace);
        replay->router_bytes += sizeof(struct unit_head) + trace.size;
        replay->is_lost_to_router |= sql_trace_lock_term(trace) != 0;
    } else {
        wire_parameter(&client->out, REPLAY_PARAMETER,
                       is_repeatable ? TOLD_PARTIAL : TOLD_UNREPEATABLE);
        replay->is_lost_to_router = true;
    }
}

void
replay_note_ready(struct client *client, enum sql_txn_status txn_status)
{
    struct replay *replay = client->replay;
    if (replay == NULL) {
        return;
    }
    replay__note_late_commit(client);
    if (!client->is_relayed) {
        replay->ready_status = (char)txn_status;
        return;
    }
    if (txn_status != SQL_TXN_IDLE && replay->limit_bytes > 0 && !tell_opening(client)) {
        tell_trace(client);
    }
    replay->is_lost_to_router =
        txn_status != SQL_TXN_IDLE &&
        (replay->is_lost_to_router || replay->router_bytes > replay->limit_bytes ||
         sql_trace_is_second_run(client->session));
    replay->router_bytes = txn_status == SQL_TXN_IDLE ? 0 : replay->router_bytes;
    sql_trace_set_second_run(client->session, false);
    replay->stage = STAGE_BETWEEN;
}

void
replay_expect_parts(struct client *client)
{
    client->replay->tells_pieces = true;
}

static void
tell_piece(struct client *client)
{
    struct buf piece = BUF_EMPTY;
    const bool is_wanted = client->replay->tells_pieces;
    if (sql_trace_answer(client->session, is_wanted ? &piece : NULL)) {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_PIECE);
        relay__tell_bytes(client, REPLAY_PARAMETER, buf_slice(&piece));
    } else if (is_wanted) {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_PARTIAL);
    }
    if (is_wanted && sql_trace_is_needed(client->session)) {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_NEEDED);
    }
    buf_deinit(&piece);
}

void
replay_note_answer(struct client *client, bool starts_copy)
{
    struct replay *replay = client->replay;
    if (replay == NULL || replay->limit_bytes == 0) {
        return;
    }
    replay->tells_pieces |= starts_copy;
    if (!client->is_relayed) {
        replay->lacks_piece |= !sql_trace_answer(client->session, &replay->piece);
    } else if (sql_trace_is_repeatable(client->session)) {
        tell_piece(client);
    } else {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_UNREPEATABLE);
    }
}

/* A second run stays one unit. The first run may have got beyond a COMMIT that had no effects
 * then, so the rest must neither call setval() nor get a replay of its own. */
bool
replay_takes_rests(const struct client *client)
{
    return client->replay != NULL && !replay_runs(client) &&
           !sql_trace_is_second_run(client->session) &&
           (client->is_relayed ? client->replay->limit_bytes > 0
                               : sessions_may_move(client->services) &&
                                     sql_replay_limit_bytes(client->session) > 0);
}

/* A router that does not begin its record anew must not take the new trace for the old one. */
bool
replay_tell_rest(struct client *client)
{
    struct replay *replay = client->replay;
    wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_UNREPEATABLE);
    if (sql_txn_status(client->session) != SQL_TXN_IDLE && !tell_opening(client)) {
        return false;
    }
    replay->is_lost_to_router = false;
    sql_trace_begin(client->session, replay->limit_bytes, slice_make("", 0));
    return true;
}

bool
replay_has_heard_opening(const struct client *client)
{
    return client->replay->opening.size > 0;
}

bool
replay_tell_refusal(struct client *client)
{
    const bool leaves_nothing = sql_trace_leaves_nothing(client->session);
    if (!leaves_nothing && client->replay != NULL && client->replay->limit_bytes > 0) {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_UNREPEATABLE);
        client->replay->is_lost_to_router = true;
    }
    return leaves_nothing;
}

void
replay_hear_trace(struct client *client, const char *value)
{
    struct replay *replay = client->replay;
    const char announced = replay->announced;
    replay->announced = value[0] != '\0' && value[1] == '\0' ? value[0] : '\0';
    relay__hear_bytes(announced == TOLD_OPENING[0] ? value : "", &replay->opening);
    if (replay->stage != STAGE_RECORDING && replay->stage != STAGE_COMPARING) {
        return;
    }
    replay->is_unrepeatable |=
        strcmp(value, TOLD_OPENING) == 0 || strcmp(value, TOLD_UNREPEATABLE) == 0;
    replay->is_undone |= strcmp(value, TOLD_UNDONE) == 0;
    replay->needs_trace |= strcmp(value, TOLD_NEEDED) == 0;
    replay->lacks_piece |= strcmp(value, TOLD_PARTIAL) == 0;
    relay__hear_bytes(value, &replay->told); /* nothing of a single character */
    if (announced == TOLD_PIECE[0]) {
        sql_trace_extend(&replay->piece, buf_slice(&replay->told));
        buf_clear(&replay->told);
    }
}
