/* replay.c: see replay.h.
 *
 * The record is what the client has sent and a digest of what it has got, wherever the block
 * runs. A replay puts the units back into the client's input, one at a time, so they are routed
 * and noted like any others. That covers a client of the former primary, and a router whose own
 * node is the next one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/fault.h"
#include "base/memory.h"
#include "node/router/replay_internal.h"
#include "sql/sql_move.h"
#include "sql/sql_notify.h"
#include "sql/sql_trace.h"

#define IDLE_BYTES_MAX ((size_t)16 << 10) /* of each buffer, between two blocks */
#define TERM_WAIT_NS (INT64_C(1000) * 1000 * 1000)
#define NO_TRACE slice_make("", 0)

void
replay_delete(struct replay *replay)
{
    if (replay != NULL) {
        buf_deinit(&replay->messages);
        buf_deinit(&replay->units);
        buf_deinit(&replay->told);
        buf_deinit(&replay->opening);
        buf_deinit(&replay->part_trace);
        buf_deinit(&replay->piece);
        buf_deinit(&replay->currvals);
        buf_deinit(&replay->statements.changes);
        buf_deinit(&replay->statements.told);
        memory_free(replay);
    }
}

/* ---- the record ---- */

static void
empty(struct buf *buf)
{
    buf_clear(buf);
    buf_trim(buf, IDLE_BYTES_MAX);
}

static void
drop_record(struct client *client, enum replay_fate fate)
{
    struct replay *replay = client->replay;
    replay->stage = STAGE_UNRECORDED;
    replay->fate = fate;
    replay->is_due = replay->lacks_first_trace = replay->lacks_rest = false;
    replay->rest_start_us = 0;
    replay->answered_bytes = 0;
    empty(&replay->messages);
    empty(&replay->units);
    empty(&replay->told);
    empty(&replay->part_trace);
    empty(&replay->piece);
    empty(&replay->statements.changes);
    buf_deinit(&replay->statements.told);
    buf_deinit(&replay->currvals);
    sql_trace_begin(client->session, 0, NO_TRACE);
}

static void
begin_unit(struct client *client, struct slice trace_to_follow)
{
    struct replay *replay = client->replay;
    /* Other sessions do not know the secret, so they cannot write rows with the same digest. */
    replay->digest = (struct hash128){.low = client->secret};
    replay->out_at = client->out.size;
    replay->has_sent = replay->is_unrepeatable = replay->has_mishap = replay->has_query = false;
    replay->is_undone = replay->has_call = replay->needs_trace = false;
    replay->lacks_piece = replay->tells_pieces = replay->has_long_answer = false;
    replay->part_bytes = 0;
    buf_clear(&replay->part_trace);
    buf_clear(&replay->piece);
    replay_statements__mark_answered(client);
    buf_clear(&replay->told);
    sql_trace_begin(client->session, replay->limit_bytes, trace_to_follow);
    sql_mark_currvals(client->session, CURRVALS_OF_UNIT);
}

/* A router's session has a trace for each unit, and no record. */
static void
begin_record(struct client *client, bool is_at_rest)
{
    struct replay *replay = client->replay;
    bool is_possible = (client->is_relayed ? client->router_repeats : is_at_rest) &&
                       sessions_may_move(client->services);
    replay->limit_bytes = is_possible ? sql_replay_limit_bytes(client->session) : 0;
    replay->stage =
        client->is_relayed || replay->limit_bytes == 0 ? STAGE_UNRECORDED : STAGE_RECORDING;
    replay->fate = REPLAY_OVER_LIMIT;
    replay->term = role_term(client->services->role);
    replay->series = sql_series(client->session);
    replay->custom_count = sql_custom_setting_count(client->session);
    replay->has_failed = replay->is_local = false;
    replay->lock_term = 0;
    replay_statements__begin(client);
    if (client->is_relayed && is_possible) {
        sql_locks_begin_unit(client->session);
    }
    begin_unit(client, NO_TRACE);
}

bool
replay__make_room(struct client *client, struct buf *buf, size_t size)
{
    const struct replay *replay = client->replay;
    const size_t used =
        replay->messages.size + replay->units.size + replay->statements.changes.size;
    bool has_room = used + size <= replay->limit_bytes && buf_try_reserve(buf, size);
    if (!has_room) {
        drop_record(client, REPLAY_OVER_LIMIT);
    }
    return has_room;
}

static bool
copies_in(const struct client *client)
{
    return client_is(client, CLIENT_COPYING) || relay_copies_in(client);
}

/* A recorded unit has no ReadyForQuery before its end. So it has no Query that an error has
 * skipped, because that error might not come again. */
void
replay_note_message(struct client *client, const struct wire_message *message)
{
    if (client->replay == NULL) {
        client->replay = memory_zalloc_anyway(sizeof(*client->replay));
        begin_record(client, true);
    } else if (client->replay->stage == STAGE_BETWEEN) {
        begin_record(client, client_is_at_rest(client));
    }
    struct replay *replay = client->replay;
    if (replay->is_local && replay->term == 0) {
        replay->term = role_term(client->services->role);
    }
    replay->reads_here = replay->term == 0 && !role_is_primary(client->services->role) &&
                         sql_block_may_stay(client->session);
    if (message->type == 'H') {
        sql_trace_flush(client->session);
    }
    if (replay->stage == STAGE_RECORDING) {
        replay_statements__note_message(client, message);
    }
    if (replay->stage != STAGE_RECORDING) {
        replay->router_bytes += message->body.size + 5;
        return;
    }
    const bool is_of_copy = memchr("dcf", message->type, 3) != NULL;
    const bool follows_query = replay->has_query && !copies_in(client);
    replay->has_query |= message->type == 'Q' || message->type == 'F';
    replay->last_type = message->type;
    if (follows_query || (!is_of_copy && memchr("PBDECHSQF", message->type, 9) == NULL)) {
        drop_record(client, REPLAY_UNREPEATABLE);
    } else if (replay__make_room(client, &replay->messages, message->body.size + 5)) {
        buf_append(&replay->messages, message->body.data - 5, message->body.size + 5);
    }
}

/* What follows a block of the session here in the same unit is routed as a unit of its own, and
 * so it is recorded. Messages that were put back would be missing. */
static bool
begin_behind_block(struct client *client)
{
    if (replay_runs(client) || relay_idles_in_block(client) || client->in_decoded > 0) {
        return false;
    }
    drop_record(client, REPLAY_UNREPEATABLE);
    begin_record(client, true);
    return true;
}

void
replay_note_rest(struct client *client, const struct wire_message *message)
{
    if (client->replay != NULL && begin_behind_block(client)) {
        client->replay->begins_with_rest = true;
        replay_note_message(client, message);
    }
}

bool
replay_is_recording(const struct client *client)
{
    return client->replay != NULL && client->replay->stage == STAGE_RECORDING;
}

uint64_t
replay_lock_term(const struct client *client)
{
    return replay_is_recording(client) ? client->replay->lock_term : 0;
}

bool
replay_runs(const struct client *client)
{
    return client->replay != NULL &&
           (client->replay->stage == STAGE_COMPARING || client->replay->stage == STAGE_UNDOING);
}

bool
replay_compares(const struct client *client)
{
    return client->replay != NULL && client->replay->stage == STAGE_COMPARING;
}

/* Completes the digest of a unit that has ended. REPLAY_CARRIED: it may be run again. */
static enum replay_fate
seal_unit(struct client *client, char txn_status, struct slice *trace_out)
{
    struct replay *replay = client->replay;
    replay__digest_answers(client, replay->stage != STAGE_RECORDING);
    if (txn_status == SQL_TXN_IDLE || replay->is_unrepeatable || replay->has_mishap ||
        !sql_trace_is_repeatable(client->session)) {
        return REPLAY_UNREPEATABLE;
    }
    if (replay->lacks_first_trace &&
        (replay->stage == STAGE_RECORDING ? replay->units.size : replay->unit_at) == 0) {
        *trace_out = NO_TRACE;
        return REPLAY_CARRIED;
    }
    *trace_out = buf_slice(&replay->told);
    bool is_here = sql_txn_status(client->session) != SQL_TXN_IDLE;
    if (is_here ? !sql_trace_end(client->session, trace_out) : replay->told.size == 0) {
        return REPLAY_OVER_LIMIT;
    }
    replay->digest = replay__digest_with(replay->digest, *trace_out);
    return REPLAY_CARRIED;
}

static struct slice
unit_at_hand(const struct replay *replay)
{
    return slice_make(replay->messages.data + replay->answered_bytes,
                      replay->messages.size - replay->answered_bytes);
}

/* The messages at hand become a recorded unit, with the digest at hand. */
static bool
add_unit(struct client *client, struct slice trace)
{
    struct replay *replay = client->replay;
    if (!replay__make_room(client, &replay->units, sizeof(struct unit_head) + trace.size)) {
        return false;
    }
    const struct unit_head head = {replay->messages.size - replay->answered_bytes, trace.size,
                                   replay->digest};
    buf_append(&replay->units, &head, sizeof(head));
    buf_append(&replay->units, trace.data, trace.size);
    replay->answered_bytes = replay->messages.size;
    return true;
}

static void
note_lock_term(struct replay *replay, struct slice trace)
{
    if (replay->lock_term == 0 && sql_trace_lock_term(trace) != 0) {
        replay->lock_term = sql_trace_lock_term(trace);
        replay->start_us = sql_trace_start_us(trace);
    }
}

/* A local block is recorded while it only reads or listens: it may yet need the primary. */
static void
record_unit(struct client *client, char txn_status)
{
    struct replay *replay = client->replay;
    struct slice trace = NO_TRACE;
    const bool reads =
        sql_block_may_stay(client->session) || sql_changes_channels(client->session);
    enum replay_fate fate = replay->is_local && !reads ? REPLAY_UNREPEATABLE
                                                       : seal_unit(client, txn_status, &trace);
    if (fate != REPLAY_CARRIED) {
        drop_record(client, fate);
    } else if (add_unit(client, trace)) {
        replay->has_failed |= txn_status == SQL_TXN_FAILED;
        note_lock_term(replay, trace);
        begin_unit(client, NO_TRACE);
    }
}

/* The unit has ended a transaction and opened a block, so it must not run again. In the record
 * of the new block, a BEGIN stands for it. So it does for all units of a local block that have
 * left nothing in it, whose answers may then differ. Messages that were put back would be
 * missing. */
static bool
record_opening(struct client *client)
{
    struct replay *replay = client->replay;
    const bool reads_here =
        !role_is_primary(client->services->role) && sql_block_may_stay(client->session);
    const bool is_local = reads_here && replay->is_local && replay->term == 0;
    if (sql_txn_status(client->session) != SQL_TXN_IDLE) {
        buf_clear(&replay->opening);
        UNUSED(is_local ? sql_trace_block(client->session, &replay->opening)
                        : !reads_here && sql_trace_opening(client->session, &replay->opening));
    }
    if (replay->opening.size == 0 || client->in_decoded > 0) {
        return false;
    }
    drop_record(client, REPLAY_UNREPEATABLE);
    begin_record(client, true);
    replay->is_local = is_local;
    if (replay->stage == STAGE_RECORDING) {
        struct buf answers = BUF_EMPTY;
        struct wire_message message;
        struct slice whole;
        replay_statements__write_begin(&replay->messages, &answers);
        for (struct unit_reader reader = {buf_slice(&answers)};
             relay__next_message(&reader, &message, &whole);) {
            replay->digest = replay__digest_with(replay->digest, whole);
        }
        buf_deinit(&answers);
        replay->digest = replay__digest_with(replay->digest, buf_slice(&replay->opening));
        if (add_unit(client, buf_slice(&replay->opening))) {
            begin_unit(client, NO_TRACE);
        }
    }
    return true;
}

bool
replay_begin_rest(struct client *client, bool is_chained)
{
    struct replay *replay = client->replay;
    const uint64_t term = replay->term;
    client->in_rewound += client->in_decoded; /* they are recorded again */
    client->in_decoded = 0;
    if (!is_chained || !record_opening(client)) {
        drop_record(client, REPLAY_UNREPEATABLE);
        begin_record(client, !is_chained);
    }
    buf_clear(&replay->opening);
    replay->term = MAX(term, replay->term); /* this may be a former primary by now */
    replay->lacks_rest = client->script != NULL || relay_in_block(client);
    return replay_is_recording(client);
}

void
replay_record_rest(struct client *client, struct slice messages, int64_t start_us)
{
    struct replay *replay = client->replay;
    struct wire_message message;
    struct slice whole;
    replay->lacks_rest = false;
    replay->rest_start_us = start_us;
    for (struct unit_reader reader = {messages};
         relay__next_message(&reader, &message, &whole);) {
        replay_note_message(client, &message);
    }
}

void
replay_drop_rest(struct client *client)
{
    drop_record(client, REPLAY_UNREPEATABLE);
}

/* All messages so far are answered, and the client may wait for that before it ends the
 * unit. */
static bool
is_behind_part(const struct client *client)
{
    const char type = client->replay->last_type;
    if (copies_in(client)) {
        return type != 'd' || client->in_decoded > 0; /* then that data is yet to be sent */
    }
    return client->state == CLIENT_IDLE && !relay_has_batch(client) &&
           !relay__there_is(client->relay, THERE_SKIPPING) &&
           (type == 'H' || type == 'c' || relay__there_is(client->relay, FROM(THERE_PART)));
}

/* Parts whose trace is beyond the limit may run again without one, and draw new values. But a
 * procedure might then commit, if it takes another path. */
static bool
needs_trace(const struct client *client)
{
    const struct replay *replay = client->replay;
    return replay->needs_trace || replay->has_call || sql_trace_is_needed(client->session);
}

static bool
has_new_answers(const struct client *client)
{
    return replay_is_recording(client) && client->out.size > client->replay->out_at;
}

/* A replay compares these answers before it sends what follows, which may commit. */
static void
record_part(struct client *client)
{
    struct replay *replay = client->replay;
    replay__digest_answers(client, false);
    client->answers_sent = true;
    replay->has_long_answer = false;
    sql_trace_extend(&replay->part_trace, buf_slice(&replay->piece));
    buf_clear(&replay->piece);
    if (replay->lacks_piece) {
        buf_clear(&replay->part_trace);
    }
    note_lock_term(replay, buf_slice(&replay->part_trace));
    replay->has_sent = replay->has_mishap || (replay->lacks_piece && needs_trace(client));
    replay->part_bytes = replay->messages.size - replay->answered_bytes - client->in_decoded;
    replay_statements__mark_answered(client);
}

void
replay_note_pause(struct client *client)
{
    if (has_new_answers(client) && client->state == CLIENT_IDLE && !relay_in_block(client)) {
        sql_trace_flush(client->session);
        record_part(client);
    }
}

void
replay_note_commit(struct client *client, bool opens_block)
{
    struct replay *replay = client->replay;
    buf_clear(&replay->opening);
    UNUSED(opens_block && sql_trace_opening(client->session, &replay->opening));
    drop_record(client, REPLAY_UNREPEATABLE);
}

void
replay_note_early_begin(struct client *client)
{
    client->replay->lacks_first_trace = replay_is_recording(client);
}

void
replay_complete_begin(struct client *client)
{
    struct replay *replay = client->replay;
    struct slice trace = buf_slice(&replay->told);
    if (!replay->lacks_first_trace) {
        return;
    }
    if (trace.size == 0) {
        drop_record(client, replay->is_unrepeatable ? REPLAY_UNREPEATABLE : REPLAY_OVER_LIMIT);
    } else if (replay__make_room(client, &replay->units, trace.size)) {
        struct unit_head head;
        memcpy(&head, replay->units.data, sizeof(head));
        head.trace_bytes = trace.size;
        head.digest = replay__digest_with(head.digest, trace);
        memcpy(replay->units.data, &head, sizeof(head));
        buf_append(&replay->units, trace.data, trace.size);
        buf_clear(&replay->told);
        replay->lacks_first_trace = false;
    }
}

/* ---- in a handover ---- */

/* The next process would not know the forfeits that this one has heard. */
bool
replay_may_save(const struct client *client)
{
    const struct replay *replay = client->replay;
    return client->is_relayed
               ? replay != NULL && replay->limit_bytes > 0 && !replay->is_lost_to_router
               : replay_is_recording(client) && replay->lock_term == 0 && !replay->is_local;
}

void
replay_note_second_primary(struct client *client)
{
    client->replay->is_lost_to_router = true;
}

void
replay_note_cancel(struct client *client)
{
    struct sql_session *session = client->session;
    if (client->replay == NULL || client->has_committed_part ||
        !sql_trace_leaves_nothing(session)) {
        return;
    }
    client->replay->is_undone = true;
    if (client->is_relayed) {
        wire_parameter(&client->out, REPLAY_PARAMETER, TOLD_UNDONE);
    }
}

void
replay_describe(const struct client *client, struct buf *out)
{
    const struct replay *replay = client->replay;
    if (!replay_is_recording(client) || replay->lock_term != 0 || replay->is_local ||
        replay->answered_bytes != replay->messages.size) {
        return;
    }
    buf_u64(out, replay->limit_bytes);
    buf_u64(out, replay->series.words[0]);
    buf_u64(out, replay->series.words[1]);
    buf_u8(out, replay->has_failed);
    buf_bytes(out, buf_slice(&replay->messages));
    buf_bytes(out, buf_slice(&replay->units));
    buf_u8(out, replay->lacks_first_trace);
    replay_statements__describe(client, out);
}

void
replay_resume(struct client *client, struct slice description)
{
    if (!relay_in_block(client)) {
        return;
    }
    struct replay *replay = client->replay = memory_zalloc_anyway(sizeof(*replay));
    struct reader in = reader_make(description);
    replay->limit_bytes = read_u64(&in);
    replay->series.words[0] = read_u64(&in);
    replay->series.words[1] = read_u64(&in);
    replay->has_failed = read_u8(&in) != 0;
    struct slice messages = read_bytes(&in), units = read_bytes(&in);
    const bool lacks_first_trace = read_u8(&in) != 0;
    replay_statements__resume(client, &in);
    if (in.failed) {
        drop_record(client, REPLAY_UNREPEATABLE);
        return;
    }
    buf_append(&replay->messages, messages.data, messages.size);
    buf_append(&replay->units, units.data, units.size);
    replay->answered_bytes = messages.size;
    replay->custom_count = sql_custom_setting_count(client->session);
    replay->lacks_first_trace = lacks_first_trace;
    replay->stage = STAGE_RECORDING;
    begin_unit(client, NO_TRACE);
}

/* ---- a loss ---- */

bool
replay__may_take_back(struct client *client, enum replay_loss loss)
{
    const struct replay *replay = client->replay;
    struct sql_session *session = client->session;
    if (loss == LOSS_MIDWAY || loss == LOSS_SUSPECT || replay->has_sent ||
        replay->is_unrepeatable || !sql_trace_leaves_nothing(session)) {
        return false;
    }
    return loss == LOSS_THERE ||
           clock_monotonic_ns(client->services->env.clock) < client_patience_end(client);
}

void
replay_note_loss(struct client *client, enum replay_loss loss)
{
    struct replay *replay = client->replay;
    if (replay->stage == STAGE_COMPARING || replay->stage == STAGE_UNDOING) {
        replay->fate = loss == LOSS_SUSPECT ? REPLAY_CRASHED : REPLAY_LOST_AGAIN;
        return;
    }
    if (loss == LOSS_SUSPECT && !replay->is_unrepeatable) {
        drop_record(client, REPLAY_CRASHED);
    } else if (replay->stage == STAGE_RECORDING && !replay__may_take_back(client, loss)) {
        drop_record(client, replay->has_long_answer ? REPLAY_OVER_LIMIT : REPLAY_UNREPEATABLE);
    }
    replay->is_due = replay->stage == STAGE_RECORDING;
    replay->loss = loss;
    if (!replay->is_due) {
        replay_note_fate(client, replay->fate);
    }
}

void
replay_note_repeat(struct client *client)
{
    drop_record(client, REPLAY_LOST_AGAIN);
}

/* ---- a replay ---- */

static struct unit_head
head_at_hand(const struct replay *replay)
{
    struct unit_head head;
    memcpy(&head, replay->units.data + replay->unit_at, sizeof(head));
    return head;
}

struct slice
replay_trace_to_follow(const struct client *client)
{
    const struct replay *replay = client->replay;
    return replay == NULL || replay->stage != STAGE_COMPARING
               ? NO_TRACE
               : slice_make(replay->units.data + replay->unit_at + sizeof(struct unit_head),
                            head_at_hand(replay).trace_bytes);
}

static bool
runs_part(const struct replay *replay)
{
    return replay->ends_in_part &&
           replay->unit_at + sizeof(struct unit_head) + head_at_hand(replay).trace_bytes ==
               replay->units.size;
}

/* The parts of the unit at hand that are answered become a recorded unit. */
static void
seal_parts(struct client *client, struct hash128 digest)
{
    struct replay *replay = client->replay;
    const struct slice trace = buf_slice(&replay->part_trace);
    const struct unit_head head = {replay->part_bytes, trace.size,
                                   replay__digest_with(digest, trace)};
    replay->ends_in_part = replay->part_bytes > 0;
    if (replay->ends_in_part) {
        buf_append(&replay->units, &head, sizeof(head));
        buf_append(&replay->units, trace.data, trace.size);
    }
    if (replay->ends_in_part && trace.size == 0) {
        sql_trace_set_second_run(client->session, true);
    }
}

/* A cancel request that comes between two units of a replay hits neither. */
static bool
was_cancelled(const struct client *client)
{
    return atomic_load(&client->waiter.request_count) != client->replay->cancel_count;
}

/* Puts the next recorded unit into the input, or behind the last one the unit that was lost. */
static void
run_next_unit(struct client *client)
{
    struct replay *replay = client->replay;
    if (replay->unit_at == replay->units.size) {
        if (was_cancelled(client)) {
            waiter_owe_cancel(&client->waiter, CANCEL_USER);
        }
        client_put_back(client, unit_at_hand(replay));
        client->rest_start_us = replay->answered_bytes == 0 ? replay->rest_start_us : 0;
        replay__note_end(client, REPLAY_CARRIED);
        /* A unit that this node has refused, with nothing before it, only runs anew. */
        const bool is_anew = replay->answered_bytes == 0 && replay->loss == LOSS_HERE;
        drop_record(client, REPLAY_LOST_AGAIN);
        if (is_anew) {
            client->in_rewound += client->in_decoded;
            client->in_decoded = 0;
            replay->stage = STAGE_BETWEEN;
        }
        return;
    }
    if (runs_part(replay)) {
        client_put_back(client, slice_make("H\0\0\0\4", 5)); /* behind the messages */
    }
    client_put_back(client, slice_make(replay->messages.data + replay->message_at,
                                       head_at_hand(replay).message_bytes));
    begin_unit(client, replay_trace_to_follow(client));
}

static bool
is_term_over(const struct client *client)
{
    const struct replay *replay = client->replay;
    return replay->loss == LOSS_HERE
               ? replay->term == 0 || role_term(client->services->role) != replay->term
               : store_applied_term(client->services->store) > client->relay->primary_term;
}

/* The one replay must not be spent on a primary that is about to learn of its end. If the term
 * goes on, only the link has broken. False: the session is to end. */
static bool
await_next_term(struct client *client)
{
    struct diag diag = {0};
    int64_t end_ns = clock_monotonic_ns(client->services->env.clock) + TERM_WAIT_NS;
    enum status status = STATUS_OK;
    client->waiter.limit_ns = WAIT_FOREVER;
    while (status == STATUS_OK && !is_term_over(client)) {
        status = relay_rest(relay_of(client), end_ns, &diag);
    }
    return status != STATUS_CANCELLED;
}

/* A cancel request is for the unit at hand, and must not cost the block its savepoints. */
static bool
await_start(struct client *client)
{
    const struct replay *replay = client->replay;
    const bool deferred = waiter_defer_cancels(&client->waiter, true);
    const bool may_start =
        await_next_term(client) &&
        relay__await_end_of_locks(client, replay->lock_term, replay->start_us);
    UNUSED(waiter_defer_cancels(&client->waiter, deferred));
    return may_start;
}

/* Afterwards the client is outside a block, as before the record's first message. */
static void
take_error_back(struct client *client)
{
    struct replay *replay = client->replay;
    replay->was_unit_over = replay->ready_status != 0;
    replay->was_block_failed = sql_txn_status(client->session) != SQL_TXN_IDLE;
    replay->block_modes = sql_modes_after_loss(client->session);
    replay->ready_status = 0;
    replay__digest_answers(client, true);
    if (relay__there_is(client->relay, FROM(THERE_PART_LOST))) {
        relay__move_there(client->relay, THERE_ON_SYNC);
    }
    client_move(client, CLIENT_ON_SYNC);
    sql_leave_block(client->session);
    relay_unit_ended(client, true);
    relay_block_ended(client, false);
    relay__note_unnamed(client);
    replay_statements__rewind_block(client);
    sql_untell_sequences(client->session); /* so that all of them are described */
    UNUSED(sql_describe_sequences(client->session, &replay->currvals));
    sql_restore_currvals(client->session, CURRVALS_OF_UNIT);
    sql_untell_sequences(client->session);
    sql_set_series(client->session, replay->series);
    /* Those that the present session on the primary has been told stay in both. */
    sql_forget_custom_settings(client->session,
                               MAX(replay->custom_count, relay_of(client)->customs_told));
    client->at_unit_end = true;
    client->kept_stage = KEPT_NOT;
}

static void
drop_rest_of_unit(struct client *client)
{
    client->in_used += client->in_decoded;
    client->in_decoded = 0;
}

/* The messages that were put back into the input, if any, are the last ones of the record. */
static bool
has_rest_of_unit(const struct client *client)
{
    const struct slice unit = unit_at_hand(client->replay);
    const size_t size = client->in_decoded;
    return size == 0 || (size <= unit.size && memcmp(client->in.data + client->in_used,
                                                     unit.data + unit.size - size, size) == 0);
}

/* Messages that the router has at hand would run twice. */
static void
begin_replay(struct client *client)
{
    struct replay *replay = client->replay;
    bool is_settled =
        client_is(client, CLIENT_BETWEEN_MESSAGES) && has_rest_of_unit(client) &&
        (!relay_in_block(client) || relay__there_is(client->relay, FROM(THERE_PART_LOST)));
    replay->is_due = false;
    replay->cancel_count = atomic_load(&client->waiter.request_count);
    relay__note_routines(client); /* for which the record may have no room */
    replay->answered_bytes += replay->part_bytes;
    if (!is_settled || replay->has_sent || !replay_is_recording(client) ||
        !await_start(client)) {
        replay_note_fate(client, REPLAY_UNREPEATABLE);
        drop_record(client, REPLAY_UNREPEATABLE);
        return;
    }
    replay->leaves_replica = replay->is_local && replay->term == 0;
    replay->is_local = false;
    drop_rest_of_unit(client);
    seal_parts(client, replay->digest);
    take_error_back(client);
    replay->stage = STAGE_COMPARING;
    replay->fate = REPLAY_DIFFERED;
    replay->unit_at = replay->message_at = 0;
    run_next_unit(client);
}

/* The Query also drops the unnamed statement, which may not be the client's newest. A COPY is
 * ended by end_unit_anyway(). */
static void
undo_replay(struct client *client)
{
    if (!copies_in(client)) {
        struct buf query = BUF_EMPTY;
        size_t start = wire_begin(&query, 'Q');
        wire_cstring(&query, "ROLLBACK");
        wire_end(&query, start);
        client_put_back(client, buf_slice(&query));
        buf_deinit(&query);
    }
    client->replay->stage = STAGE_UNDOING;
    begin_unit(client, NO_TRACE);
}

/* `is_repeatable`: the unit that has run again is, and its digest is complete. */
static void
compare(struct client *client, bool is_repeatable)
{
    struct replay *replay = client->replay;
    const struct unit_head head = head_at_hand(replay);
    drop_rest_of_unit(client); /* which a COPY that fails leaves in the input */
    if (!is_repeatable ||
        !(hash128_equal(replay->digest, head.digest) ||
          fault_fires(client->services->env.faults, FAULT_CANARY_BLIND_REPLAY))) {
        undo_replay(client);
        return;
    }
    replay->unit_at += sizeof(head) + head.trace_bytes;
    replay->message_at += head.message_bytes;
    run_next_unit(client);
}

static void
compare_unit(struct client *client, char txn_status)
{
    struct slice trace;
    compare(client, seal_unit(client, txn_status, &trace) == REPLAY_CARRIED &&
                        !runs_part(client->replay));
}

static void
compare_part(struct client *client)
{
    struct replay *replay = client->replay;
    const bool has_trace = head_at_hand(replay).trace_bytes > 0;
    replay__digest_answers(client, true);
    replay->digest =
        replay__digest_with(replay->digest, has_trace ? buf_slice(&replay->piece) : NO_TRACE);
    compare(client, !replay->is_unrepeatable && (has_trace || !needs_trace(client)) &&
                        sql_trace_is_repeatable(client->session));
}

/* The client is left as by the error that was taken back. */
static void
report_failure(struct client *client)
{
    struct replay *replay = client->replay;
    struct diag diag = {0};
    replay_statements__restore(client);
    if (replay->currvals.size > 0) { /* the replay may have ended before the newest values */
        sql_adopt_sequences(client->session, (const char *)replay->currvals.data);
        sql_untell_sequences(client->session);
    }
    drop_record(client, replay->fate);
    if (replay->was_block_failed) {
        sql_enter_failed_block(client->session, replay->block_modes);
    }
    if (was_cancelled(client)) {
        UNUSED(diag_fail(&diag, STATUS_CANCELLED, SQLSTATE_QUERY_CANCELED,
                         "canceling statement due to user request"));
        diag_detail(&diag, "The primary has changed, and the whole transaction is lost.");
    } else {
        replay__describe_failure(client, &diag);
    }
    client_fail(client, "ERROR", &diag);
    if (replay->was_unit_over) {
        client_say_ready(client, sql_txn_status(client->session));
    } else {
        client_move(client, CLIENT_ON_ERROR);
        client->at_unit_end = false;
    }
}

/* A block on the primary is given up with its link, which must carry nothing else. */
static bool
may_rewind(struct client *client, char txn_status)
{
    struct replay *replay = client->replay;
    const struct relay *relay = relay_of(client);
    return !replay->has_sent && replay->part_bytes == 0 && !replay->has_failed &&
           !replay->is_local && client->in_decoded == 0 &&
           (txn_status != SQL_TXN_IDLE || replay->answered_bytes == 0) &&
           (relay->txn_status == SQL_TXN_IDLE ||
            (!relay->keeps && relay->lock_stamp_there == 0));
}

/* Afterwards the client is as before the unit at hand, which is its next input. */
static void
rewind_unit(struct client *client)
{
    struct replay *replay = client->replay;
    struct relay *relay = client->relay;
    const struct slice unit = unit_at_hand(replay);
    replay__digest_answers(client, true);
    relay_give_up_block(client);
    if (relay->txn_status != SQL_TXN_IDLE) {
        const int64_t idle_timeout_ns = relay->idle_timeout_ns;
        relay_hang_up(relay);
        buf_clear(&relay->block);
        relay->txn_status = replay->answered_bytes == 0 ? SQL_TXN_IDLE : SQL_TXN_BLOCK;
        relay->idle_timeout_ns = idle_timeout_ns;
    }
    relay__note_unnamed(client);
    replay_statements__rewind_unit(client);
    sql_restore_currvals(client->session, CURRVALS_OF_UNIT);
    client_put_back(client, unit);
    client->in_decoded = 0;
    client->in_rewound += unit.size;
    client->at_unit_end = !relay_in_block(client);
    replay->messages.size = replay->answered_bytes;
    if (replay->answered_bytes > 0) {
        begin_unit(client, NO_TRACE);
        return;
    }
    sql_set_series(client->session, replay->series);
    client->rest_start_us = replay->rest_start_us;
    drop_record(client, REPLAY_UNREPEATABLE);
    replay->stage = STAGE_BETWEEN;
}

static void
end_unit(struct client *client, char txn_status)
{
    struct replay *replay = client->replay;
    const bool is_rewound = UNLIKELY(replay->is_undone) && replay->stage == STAGE_RECORDING &&
                            atomic_load(&client->interruption) == INTERRUPTION_CANCELLED &&
                            may_rewind(client, txn_status);
    if (!replay_runs(client)) {
        replay_count_fate(client);
        client->has_committed_front &= is_rewound;
    }
    if (replay->stage != STAGE_COMPARING) {
        sql_trace_set_second_run(client->session, false);
    }
    replay->is_local |= replay->stage == STAGE_RECORDING && replay->units.size == 0 &&
                        replay->term == 0 && sql_txn_status(client->session) != SQL_TXN_IDLE &&
                        !role_is_primary(client->services->role);
    if (replay->stage == STAGE_COMPARING) {
        compare_unit(client, txn_status);
    } else if (replay->stage == STAGE_UNDOING) {
        replay__digest_answers(client, true);
        if (txn_status == SQL_TXN_IDLE) {
            report_failure(client);
        } else {
            undo_replay(client); /* a cancel request has hit it */
        }
    } else if (is_rewound) {
        rewind_unit(client);
    } else if (txn_status == SQL_TXN_IDLE) {
        drop_record(client, REPLAY_UNREPEATABLE);
        replay->stage = STAGE_BETWEEN;
    } else if (!(txn_status == SQL_TXN_BLOCK && record_opening(client)) &&
               replay->stage == STAGE_RECORDING) {
        record_unit(client, txn_status);
    }
    buf_clear(&replay->opening);
    replay->announced = '\0';
}

/* What the client sends next is no part of a replayed unit. But that may wait for data, as a
 * COPY that had failed before. And an error skips the Query with which JDBC ends extended
 * messages. */
static void
end_unit_anyway(struct client *client)
{
    if (copies_in(client)) {
        client_put_back(client, slice_make("f\0\0\0\5", 6));
    } else if (client->state == CLIENT_SKIPPING ||
               relay__there_is(client->relay, THERE_SKIPPING)) {
        client_put_back(client, slice_make("S\0\0\0\4", 5));
    }
}

void
replay_after_step(struct client *client)
{
    struct replay *replay = client->replay;
    if (replay == NULL || client_is(client, CLIENT_CLOSING)) {
        return;
    }
    if (UNLIKELY(replay->lacks_rest) && client->script == NULL) {
        drop_record(client, REPLAY_UNREPEATABLE);
    }
    if (UNLIKELY(replay->begins_with_rest)) {
        replay->begins_with_rest = false;
        replay_statements__begin(client);
    }
    if (UNLIKELY(replay->is_due)) {
        begin_replay(client);
    }
    while (replay->ready_status != 0) {
        char txn_status = replay->ready_status;
        replay->ready_status = 0;
        end_unit(client, txn_status);
    }
    if (replay->is_local && replay->stage != STAGE_BETWEEN && !relay_idles_in_block(client)) {
        replay->is_local = false;
        drop_record(client, REPLAY_UNREPEATABLE);
        UNUSED(client->state == CLIENT_IDLE && begin_behind_block(client));
    }
    if (has_new_answers(client) && is_behind_part(client)) {
        record_part(client);
    } else if (replay->has_sent) { /* a long answer has left, and may be complete by now */
        replay_note_pause(client);
    }
    if (UNLIKELY(replay->stage == STAGE_COMPARING) && runs_part(replay) &&
        client->in_decoded == 0 &&
        client_is(client, CLIENT_BETWEEN_MESSAGES | CLIENT_COPYING)) {
        compare_part(client);
    }
    if (UNLIKELY(replay_runs(client)) && client->in_decoded == 0) {
        end_unit_anyway(client);
    }
}
