/* client_anew.c: a statement outside a block that this node has refused because it did not lead
 * any more. If nothing of it was done or said, the primary runs it anew. That may be this node
 * again, in a later term.
 *
 * A Query has its text in its script. Of the extended protocol, one Bind with its Describe,
 * Execute and Sync is kept. What precedes the Bind stays done, as the router knows of it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "node/router/relay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#define KEPT_BYTES_MAX ((size_t)1 << 20) /* as much as a router keeps of a unit */
#define KEPT_IDLE_BYTES ((size_t)16 << 10)

void
client_note_wait(struct client *client)
{
    if (client->waits_since_ns == 0) {
        client->waits_since_ns = clock_monotonic_ns(client->services->env.clock);
    }
}

int64_t
client_patience_end(const struct client *client)
{
    int64_t since_ns = client->waits_since_ns != 0
                           ? client->waits_since_ns
                           : clock_monotonic_ns(client->services->env.clock);
    return since_ns + PRIMARY_TIMEOUT_NS;
}

void
client_put_back(struct client *client, struct slice bytes)
{
    struct buf in = BUF_EMPTY;
    buf_append(&in, bytes.data, bytes.size);
    buf_append(&in, client->in.data + client->in_used, client->in.size - client->in_used);
    buf_deinit(&client->in);
    client->in = in;
    client->in_used = 0;
    client->in_decoded += bytes.size;
}

void
client_mark_start(struct client *client)
{
    /* The statement cannot run anew without what its transaction has written, read or set. */
    struct sql_session *session = client->session;
    client->answers_sent =
        sql_txn_status(session) == SQL_TXN_IDLE &&
        (sql_has_written_in_pipeline(session) || sql_has_snapshot_in_pipeline(session) ||
         sql_setting_changes(session) > 0);
    client->script_out = client->out.size;
    client->query_series = sql_series(client->session);
    client->query_custom_count = sql_custom_setting_count(client->session);
    sql_mark_currvals(client->session, CURRVALS_OF_STATEMENT);
    sql_mark_prepared(client->session);
    client->query_lock_stamp = sql_lock_stamp(client->session);
}

static enum kept_stage
next_stage(enum kept_stage stage, char type)
{
    switch (stage) {
    case KEPT_BEGUN:
        return type == 'B'                                 ? KEPT_BOUND
               : type == 'P' || type == 'D' || type == 'C' ? KEPT_BEGUN
                                                           : KEPT_NOT;
    case KEPT_BOUND:
        return type == 'E' ? KEPT_EXECUTED : type == 'D' ? KEPT_BOUND : KEPT_NOT;
    case KEPT_EXECUTED:
        return type == 'S' ? KEPT_EXECUTED : KEPT_NOT;
    default:
        return KEPT_NOT;
    }
}

void
client_keep_message(struct client *client, const struct wire_message *message)
{
    if (client->is_relayed || client->comes_again) {
        return;
    }
    if (client->at_unit_end) {
        buf_clear(&client->kept);
        buf_trim(&client->kept, KEPT_IDLE_BYTES);
        client->kept_stage = client_is_at_rest(client) ? KEPT_BEGUN : KEPT_NOT;
    }
    client->kept_stage = client->kept.size + message->body.size > KEPT_BYTES_MAX
                             ? KEPT_NOT
                             : next_stage(client->kept_stage, message->type);
    if (client->kept_stage < KEPT_BOUND) {
        return;
    }
    if (message->type == 'B') {
        client_mark_start(client);
    }
    size_t start = wire_begin(&client->kept, message->type);
    buf_append(&client->kept, message->body.data, message->body.size);
    wire_end(&client->kept, start);
}

/* A ROLLBACK at its start needs nothing of the block that it has ended. */
static bool
is_script_repeatable(const struct client *client)
{
    const unsigned said = sql_script_says(client->script);
    return said == SQL_SAYS_OTHER || (said == (SQL_SAYS_ROLLBACK | SQL_SAYS_OTHER) &&
                                      relay_script_begins_with_rollback(client->script));
}

/* False also when it has been refused for as long as one waits for a primary. */
bool
client_may_run_anew(struct client *client, const struct diag *diag)
{
    if (diag->status != STATUS_NOT_LEADER || client->is_relayed || client->answers_sent ||
        client->has_committed_part || sql_trace_sets_sequences(client->session) ||
        sql_has_used_held_cursor(client->session) ||
        sql_lock_stamp(client->session) != client->query_lock_stamp ||
        sql_txn_status(client->session) != SQL_TXN_IDLE ||
        (client->script != NULL ? !is_script_repeatable(client)
                                : client->kept_stage < KEPT_BOUND)) {
        return false;
    }
    client_note_wait(client);
    if (clock_monotonic_ns(client->services->env.clock) >= client_patience_end(client)) {
        return false;
    }
    client->kept_stage = client->script == NULL ? KEPT_REFUSED : KEPT_NOT;
    return true;
}

void
client_take_unit_back(struct client *client)
{
    struct diag diag = {0};
    client->kept_stage = KEPT_NOT;
    sql_sync(client->session, true, &client->sink, &client->result);
    client->out.size = client->script_out;
    client->waiter.limit_ns = WAIT_FOREVER;
    client_put_back(client, buf_slice(&client->kept));
    const enum status status = relay_before_anew(client, &diag);
    relay_unit_ended(client, true);
    if (status == STATUS_OK) {
        client->at_unit_end = true;
    } else {
        client_fail_extended(client, &diag); /* and the messages are skipped */
    }
}
