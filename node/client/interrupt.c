/* interrupt.c: see interrupt.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/interrupt.h"
#include "base/errors.h"
#include "node/client/client.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_trace.h"

/* The Describe of this portal fails the unit, on whichever node it runs. */
#define NO_PORTAL "rustydb.interrupted"

void
interrupt_unit(struct client *client)
{
    enum interruption none = INTERRUPTION_NONE;
    UNUSED(
        atomic_compare_exchange_strong(&client->interruption, &none, INTERRUPTION_CANCELLED));
    if (client->busy) {
        waiter_cancel(&client->waiter);
    } else {
        lane_make_ready(client->lane, client);
    }
}

/* A former primary ends the sessions that still hold advisory locks. Their 57P01 would not tell
 * a router that the rest behind a COMMIT has committed nothing. */
static bool
ends_with_term(const struct client *client, const struct diag *error)
{
    return strcmp(error->sqlstate, SQLSTATE_ADMIN_SHUTDOWN) == 0 &&
           store_writer_term(client->services->store) == 0 &&
           sql_trace_leaves_nothing(client->session);
}

const struct diag *
interrupt_as_refusal(const struct client *client, const struct diag *error, struct diag *room)
{
    if (!client->is_relayed || error->status != STATUS_CANCELLED ||
        (atomic_load(&client->interruption) == INTERRUPTION_NONE &&
         !ends_with_term(client, error))) {
        return error;
    }
    diag_clear(room);
    UNUSED(diag_fail(room, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not finish the statement: the node that ran it stops"));
    return room;
}

void
interrupt_note_part(struct client *client)
{
    client->has_committed_front |=
        !client->is_relayed && atomic_load(&client->interruption) != INTERRUPTION_NONE;
}

static void
write_text(struct buf *out, char type, const char *text)
{
    size_t start = wire_begin(out, type);
    wire_cstring(out, text);
    wire_end(out, start);
}

/* Takes `messages`. They are recorded like the client's own. */
static void
put_into_input(struct client *client, struct buf *messages)
{
    client_put_back(client, buf_slice(messages));
    client->in_decoded -= messages->size;
    buf_deinit(messages);
}

bool
interrupt_completes_unit(struct client *client)
{
    if (atomic_load(&client->interruption) != INTERRUPTION_CANCELLED ||
        atomic_load(&client->unit_state) != UNIT_UNDER_WAY) {
        return false;
    }
    struct buf messages = BUF_EMPTY;
    bool copies = client_is(client, CLIENT_COPYING) || relay_copies_in(client);
    if (copies) {
        write_text(&messages, 'f', "");
    } else if (relay_has_batch(client)) {
        wire_empty(&messages, 'H'); /* so no later error answers a message of the client */
    } else {
        write_text(&messages, 'D', "P" NO_PORTAL);
        wire_empty(&messages, 'S');
        atomic_store(&client->interruption, INTERRUPTION_SYNCS);
    }
    waiter_reset_cancel(&client->waiter);
    put_into_input(client, &messages);
    return true;
}

static size_t
size_at(const struct buf *out, size_t at)
{
    return 1 + (size_t)get_be32(out->data + at + 1);
}

/* Where the last such message begins; SIZE_MAX: there is none behind `from`. */
static size_t
find_answer(const struct buf *out, size_t from, char type)
{
    size_t found = SIZE_MAX;
    for (size_t at = from; at < out->size; at += size_at(out, at)) {
        found = out->data[at] == (uint8_t)type ? at : found;
    }
    return found;
}

static void
replace(struct buf *out, size_t at, struct slice by)
{
    struct buf rest = BUF_EMPTY;
    const size_t end = at + size_at(out, at);
    buf_append(&rest, out->data + end, out->size - end);
    out->size = at;
    buf_append(out, by.data, by.size);
    buf_append(out, rest.data, rest.size);
    buf_deinit(&rest);
}

static void
write_error(struct buf *out)
{
    struct diag diag = {0};
    UNUSED(diag_fail(&diag, STATUS_CANCELLED, SQLSTATE_QUERY_CANCELED,
                     "canceling statement because the node restarts for an upgrade"));
    diag_hint(&diag, "The connection stays. `rusty-db-cluster upgrade --drain-timeout` sets "
                     "how long a node waits for statements.");
    wire_report(out, 'E', "ERROR", &diag);
}

/* A 57014 would let the client believe that nothing of the unit is left. */
static void
write_error_of_part(struct buf *out)
{
    struct diag diag = {0};
    client_describe_part(true, &diag);
    diag_detail(&diag, "The node restarts for an upgrade. The connection stays.");
    wire_report(out, 'E', "ERROR", &diag);
}

/* An error that answers no message of the client waits for one. libpq would take it
 * for a notice, and the ReadyForQuery behind the client's Sync for a commit. */
static void
explain_error(struct client *client, size_t at, bool syncs)
{
    struct buf *out = &client->out;
    const char *code =
        wire_report_field(slice_make(out->data + at + 5, size_at(out, at) - 5), 'C');
    if (strcmp(code, SQLSTATE_QUERY_CANCELED) != 0 &&
        !(syncs && strcmp(code, SQLSTATE_INVALID_CURSOR_NAME) == 0)) {
        return;
    }
    struct buf error = BUF_EMPTY;
    if (syncs && !client->was_interrupted) {
        client->owes_error = true;
        client->owes_part = client->has_committed_front;
    } else if (client->has_committed_front) {
        write_error_of_part(&error);
    } else {
        write_error(&error);
    }
    replace(out, at, buf_slice(&error));
    buf_deinit(&error);
    client->was_interrupted = true;
}

/* The client gets no ReadyForQuery for a Sync that it has not sent. */
void
interrupt_explain(struct client *client)
{
    const bool syncs = atomic_load(&client->interruption) == INTERRUPTION_SYNCS;
    const size_t from = replay_answers_at(client);
    size_t at = find_answer(&client->out, from, 'E');
    if (at != SIZE_MAX) {
        explain_error(client, at, syncs);
    }
    if (syncs && client->state == CLIENT_IDLE && relay_is_between_units(client)) {
        at = find_answer(&client->out, from, 'Z');
        if (at != SIZE_MAX) {
            replay_digest_answers(client); /* a replay will answer that Sync, too */
            replace(&client->out, at, slice_make("", 0));
            replay_pass_answers(client);
        }
        client->skips_to_sync = true;
        atomic_store(&client->interruption, INTERRUPTION_NONE);
    }
}

/* The node's own Sync has ended the unit, so the client's goes to no session. There it might
 * find the failed block lost with the restart, and get a second error. */
static void
say_ready(struct client *client)
{
    wire_ready(&client->out, relay_client_txn_status(client));
    replay_pass_answers(client);
    client_notify_before_ready(client);
    client->skips_to_sync = client->holds_answers = false;
}

/* A Flush has no answer, so the error waits on. A Query or a FunctionCall that gets the error
 * ends the unit, and its client sends no Sync. */
bool
interrupt_skips(struct client *client, char type, size_t size)
{
    const bool pays = client->owes_error && memchr("Hdcf", type, 4) == NULL;
    if (pays) {
        (client->owes_part ? write_error_of_part : write_error)(&client->out);
        client->owes_error = client->owes_part = client->holds_answers = false;
    }
    if (type == 'X') {
        return false;
    }
    client->in_used += size;
    if (type == 'S' || (pays && (type == 'Q' || type == 'F'))) {
        say_ready(client);
    }
    return true;
}
