/* relay_answers.c: the primary's answers to a unit go to the client, but for the router's own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "node/router/relay_attempt.h"
#include "node/router/replay.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#define PUSH_BYTES ((size_t)256 << 10) /* of answers, before they go on to the client */
/* A lost primary is noticed within this time: by pings, or by relay__is_given_up(). */
#define NOTICE_NS (STREAM_PING_NS + INT64_C(1000) * 1000 * 1000)
#define COMMIT_AT_STOP_NS (INT64_C(5000) * 1000 * 1000)
#define COMMIT_POLL_US 1000

static bool
message_is(const struct buf *message, const char *name)
{
    return strcmp((const char *)message->data + 5, name) == 0;
}

/* ParameterStatus. The client hears of settings only before a ReadyForQuery, because earlier
 * answers of a unit may be taken back. */
static void
take_parameter(struct relay *relay, const struct buf *message, bool answers_own)
{
    const char *value = strchr((const char *)message->data + 5, '\0') + 1;
    if (message_is(message, "rustydb.position")) {
        log_waits_note_seen(relay->client->services->log_waits, strtoull(value, NULL, 10));
    } else if (message_is(message, "rustydb.gtid")) {
        snprintf(relay->gtid, sizeof(relay->gtid), "%s", value);
    } else if (message_is(message, REPLAY_PARAMETER)) {
        replay_hear_trace(relay->client, value);
    } else if (message_is(message, FATE_PARAMETER)) {
        replay_hear_fate(relay->client, value);
    } else if (message_is(message, "rustydb.commits_part")) {
        relay->commits_part = strcmp(value, "on") == 0;
    } else if (message_is(message, "rustydb.signature") && !answers_own) {
        wire_cstring(&relay->signatures, value);
    } else if (message_is(message, "rustydb.prepared")) {
        wire_cstring(&relay->prepared, value);
    } else if (message_is(message, "rustydb.changed")) {
        sql_hear_changed_objects(relay->client->session, value);
    } else if (message_is(message, "rustydb.literals")) {
        wire_cstring(&relay->literals, value);
    } else if (message_is(message, "rustydb.roles")) {
        snprintf(relay->roles, sizeof(relay->roles), "%s", value);
        relay->has_new_roles = true;
    } else if (message_is(message, "rustydb.random")) {
        relay__adopt_series(relay->client, value);
    } else if (message_is(message, "rustydb.channels")) {
        relay__hear_channels(relay, value);
    } else if (message_is(message, "rustydb.changes_session")) {
        relay->changes_session = true;
    } else if (message_is(message, "rustydb.modes")) {
        const unsigned long both = strtoul(value, NULL, 10);
        relay->heard_modes = (struct block_modes){(uint8_t)both, (uint8_t)(both >> 8)};
        relay->modes.after_loss |= (uint8_t)both; /* the unit may be lost before its end */
    } else if (message_is(message, "rustydb.locks")) {
        relay__hear_locks(relay, value);
    } else if (message_is(message, "rustydb.sequences")) {
        wire_cstring(&relay->sequences, value);
    } else if (message_is(message, "rustydb.keeps")) {
        relay->keeps = relay->lacks_role || strcmp(value, "on") == 0;
    } else if (message_is(message, "rustydb.configured")) {
        relay__note_configured(relay->client, value);
    } else if (message_is(message, "rustydb.idle_timeout_ns")) {
        relay->idle_timeout_ns = strtoll(value, NULL, 10);
    } else {
        relay__note_parameter(relay, slice_make(message->data + 5, message->size - 5));
    }
}

static bool
has_sqlstate(const struct buf *message, const char *sqlstate)
{
    struct slice body = slice_make(message->data + 5, message->size - 5);
    return strcmp(wire_report_field(body, 'C'), sqlstate) == 0;
}

/* Each message of a part has one last answer. An error answers all that are left. */
static void
count_answer(struct relay *relay, char type, struct attempt *attempt)
{
    if (type == 'E') {
        relay__move_there(relay, THERE_ON_PART_ERROR);
        attempt->due = 0;
    } else if (strchr(LAST_ANSWERS, type) != NULL) {
        attempt->due--;
    }
    attempt->ended = attempt->due == 0;
}

void
relay__send_empty(struct relay *relay, char type)
{
    const uint8_t message[] = {(uint8_t)type, 0, 0, 0, 4};
    relay_send(relay, slice_make(message, sizeof(message)));
}

/* What of an answer is the router's own. True: it goes no further. */
static bool
keep_answer(struct relay *relay, const struct buf *message, struct attempt *attempt)
{
    char type = (char)message->data[0];
    bool is_own = attempt->own.size > 0 && attempt->own.data[0] != 0;
    if (type == 'S' && attempt->not_primary &&
        (message_is(message, "rustydb.random") || message_is(message, "rustydb.block"))) {
        return true; /* a unit that is repeated draws the same numbers, in the same block */
    }
    if (type == 'S' && message_is(message, "rustydb.routine")) {
        relay__hear_routine(
            relay, relay->there == THERE_QUERY ? attempt->front.completed : attempt->succeeded,
            strchr((const char *)message->data + 5, '\0') + 1);
        return true;
    }
    if (type == 'S' && message_is(message, REST_PARAMETER)) {
        attempt->front.is_announced = !attempt->ends_copy && !attempt->checks_copy;
        return true;
    }
    if (type == 'S') {
        take_parameter(relay, message, is_own);
        return true;
    }
    if (attempt->own.size > 0 && strchr(LAST_ANSWERS, type) != NULL) {
        attempt->own = slice_make(attempt->own.data + 1, attempt->own.size - 1);
        attempt->succeeded += !is_own;
        return is_own;
    }
    if (type == 'D' && is_own) {
        return true;
    }
    bool skips_query = type == 'E' && is_own && relay->there == THERE_QUERY;
    if (type == 'E' && (has_sqlstate(message, SQLSTATE_NOT_PRIMARY) ||
                        has_sqlstate(message, SQLSTATE_ADMIN_SHUTDOWN))) {
        attempt->is_stopped |=
            !attempt->not_primary && has_sqlstate(message, SQLSTATE_ADMIN_SHUTDOWN);
        attempt->not_primary = true;
        attempt->ended = skips_query || attempt->due > 0; /* no ReadyForQuery will come */
        return true;
    }
    if (skips_query) { /* the error of the router's Parse becomes that of the Query */
        attempt->own.size = 0;
        relay__send_empty(relay, 'S');
    }
    return false;
}

static void
settle_modes(struct relay *relay, char type, const struct attempt *attempt)
{
    if (type == 'Z' && !attempt->not_primary) {
        relay->modes = relay->heard_modes;
    }
    if (type == 'Z' || type == 'C' || type == 'E') {
        relay->heard_modes = (struct block_modes){0};
    }
}

/* These come before the answers of the unit, which has not run if the BEGIN has failed. */
static void
take_begin_answer(struct relay *relay, const struct buf *message, struct attempt *attempt)
{
    char type = (char)message->data[0];
    if (type == 'S') {
        take_parameter(relay, message, true);
    } else if (type == 'Z' && message->data[5] == SQL_TXN_BLOCK) {
        buf_deinit(&relay->early_begin);
        replay_complete_begin(relay->client);
    } else if (type == 'Z' || type == 'E') {
        attempt->not_primary = attempt->ended = true;
    }
    settle_modes(relay, type, attempt);
}

/* A primary that runs the rest of a Query does not know that its front has committed. */
static void
pass_answer(struct client *client, const struct buf *message, const struct attempt *attempt)
{
    if (message->data[0] == 'E' && attempt->has_heard_fate && client->has_committed_front) {
        struct diag part = {0};
        client_describe_part(true, &part);
        client_say_error(client, "ERROR", &part);
    } else {
        buf_append(&client->out, message->data, message->size);
    }
}

void
relay__take_answer(struct relay *relay, const struct buf *message, struct attempt *attempt)
{
    char type = (char)message->data[0];
    attempt->has_heard = true;
    attempt->has_run |= !relay->has_heard_image;
    if (type == 'S' && message_is(message, "rustydb.gtid")) {
        attempt->has_heard_gtid = true;
        attempt->has_tag_behind_gtid = false;
    }
    attempt->has_heard_fate |= type == 'S' && message_is(message, FATE_PARAMETER);
    attempt->keeps_changes |= type == 'S' && message_is(message, "rustydb.changes_session");
    if (keep_answer(relay, message, attempt)) {
        return;
    }
    settle_modes(relay, type, attempt);
    attempt->failed |= type == 'E';
    attempt->ends_with_commit = type == 'C' && message_is(message, "COMMIT");
    if (type == 'C') {
        attempt->completed++;
        attempt->has_tag_behind_gtid = true;
        attempt->committed |= attempt->ends_with_commit;
        attempt->commit_count += attempt->ends_with_commit;
        relay->changes_session &= !attempt->ends_with_commit; /* the changes were reported */
        attempt->rolled_back = message_is(message, "ROLLBACK");
        /* ROLLBACK TO has the same tag, and the primary has told if it leaves a change. */
        relay->changes_session &= !attempt->rolled_back || attempt->keeps_changes;
        attempt->keeps_changes = false;
        if (message_is(message, "BEGIN") || message_is(message, "START TRANSACTION")) {
            attempt->last_control = 'B';
        } else if (message_is(message, "COMMIT") || attempt->rolled_back) {
            attempt->last_control = (char)message->data[5];
        }
    }
    if (attempt->due > 0) {
        count_answer(relay, type, attempt);
    }
    if (type == 'Z') {
        relay->txn_status = (char)message->data[5];
        relay__move_there(relay, THERE_ON_READY);
        attempt->ended = true;
        if (attempt->not_primary) {
            return;
        }
        client_report_parameters(relay->client, &relay->parameters);
        replay_note_ready(relay->client, (enum sql_txn_status)relay->txn_status);
    }
    if (type == 'G') {
        relay__move_there(relay, THERE_ON_COPY);
        attempt->ended = true;
        if (attempt->checks_copy) {
            return;
        }
    }
    pass_answer(relay->client, message, attempt);
    if (type == 'E' && relay->commits_part) {
        interrupt_note_part(relay->client);
    }
    if (type == 'C') {
        relay__note_front(relay, attempt);
    }
}

/* The client's cancel request goes to the primary, whose answer then ends the unit as usual:
 * the block and its savepoints stay. Any other cancel, or one that cannot be delivered, costs
 * the link. */
static enum status
pass_cancel(struct relay *relay, struct attempt *attempt, struct diag *diag)
{
    struct waiter *waiter = &relay->client->waiter;
    diag_clear(diag);
    const enum cancel_reason reason = waiter_requested_cancel(waiter);
    if (reason != CANCEL_NONE) {
        waiter_reset_cancel(waiter);
        if (relay_send_cancel(relay, reason)) {
            attempt->is_cancelled |= reason == CANCEL_USER;
            return STATUS_OK;
        }
        waiter_cancel_for(waiter, reason);
    }
    return waiter_report_cancel(waiter, diag);
}

/* A node that stops still waits for the answer to a commit, from the first call until
 * *end_ns_io. It polls, because its waiter stays cancelled. True: the caller looks again. */
static bool
outwaits_stop(struct relay *relay, const struct attempt *attempt, int64_t *end_ns_io)
{
    struct client *client = relay->client;
    int64_t now_ns = clock_monotonic_ns(client->services->env.clock);
    if (!atomic_load(&client->lane->stopping)) {
        return false;
    }
    if (*end_ns_io == 0) {
        bool commits = attempt->block == SQL_TXN_IDLE
                           ? relay->gtid[0] != '\0'
                           : (relay__unit_says(client, attempt->unit) & SQL_SAYS_COMMIT) != 0;
        *end_ns_io = commits ? now_ns + COMMIT_AT_STOP_NS : now_ns;
    }
    struct diag ignored = {0};
    if (now_ns >= *end_ns_io || waiter_leave_lane(&client->waiter, &ignored) != STATUS_OK) {
        return false;
    }
    thread_sleep_us(COMMIT_POLL_US);
    return true;
}

static enum status
push_answers(struct client *client, struct attempt *attempt)
{
    attempt->pushed |= client->out.size > attempt->out_size;
    attempt->front.has_pushed_rest |= client->out.size > attempt->front.out_size;
    attempt->out_size = attempt->front.out_size = 0;
    return client_push(client);
}

enum status
relay__pass_answers(struct relay *relay, struct attempt *attempt, struct diag *diag)
{
    struct buf message = BUF_EMPTY;
    struct clock *clock = relay->client->services->env.clock;
    int64_t sent_ns = clock_monotonic_ns(clock), stop_end_ns = 0;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && !attempt->ended) {
        status = relay_receive(relay, RELAY_WAIT_ANSWER, &message, diag);
        if (status == STATUS_OK && relay->early_begin.size > 0) {
            take_begin_answer(relay, &message, attempt);
        } else if (status == STATUS_OK) {
            relay__take_answer(relay, &message, attempt);
            /* A refusal follows the word that the unit cannot be replayed. It may run anew. */
            if (relay->client->out.size > PUSH_BYTES && !attempt->ended &&
                message.data[0] != 'S' && !attempt->not_primary &&
                !replay_keeps_answers(relay->client)) {
                status = push_answers(relay->client, attempt);
            }
        }
        if (status == STATUS_CANCELLED && outwaits_stop(relay, attempt, &stop_end_ns)) {
            diag_clear(diag);
            status = STATUS_OK;
        } else if (status == STATUS_CANCELLED ||
                   (status == STATUS_OK && !attempt->ended &&
                    waiter_requested_cancel(&relay->client->waiter) != CANCEL_NONE)) {
            status = pass_cancel(relay, attempt, diag);
        }
    }
    buf_deinit(&message);
    /* If the primary is lost, the client's 10 s began when it may have gone. */
    relay->patience_end_ns =
        MAX(sent_ns, clock_monotonic_ns(clock) - NOTICE_NS) + PRIMARY_TIMEOUT_NS;
    return status;
}
