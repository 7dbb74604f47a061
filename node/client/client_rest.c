/* client_rest.c: a unit that goes on behind a COMMIT, where it runs.
 *
 * What has committed never runs again. So the rest of such a unit counts as a unit of its own
 * for a drain and for a replay, although its text and its answers stay those of the whole.
 * node/router/relay_unit_rest.c is the router's side.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

/* A router has no text at hand behind the data of a COPY. And it doubts a whole pipeline in
 * which a procedure has committed. */
static bool
has_rests(const struct client *client)
{
    return replay_takes_rests(client) && !client->rest.has_copied &&
           (client->script != NULL || !client->has_committed_part);
}

static bool
has_written(struct sql_session *session)
{
    return sql_txn_status(session) == SQL_TXN_BLOCK ? !sql_block_may_read_on(session)
                                                    : sql_has_written_in_pipeline(session);
}

void
client_note_place(struct client *client, bool is_unit_whole)
{
    const bool follows_commit =
        atomic_load_explicit(&client->is_behind_commit, memory_order_relaxed);
    const bool has_several = client->script != NULL && sql_script_count(client->script) > 1;
    client->rest.follows_writes = has_several && has_written(client->session);
    sql_note_place(client->session, (struct sql_place){follows_commit, is_unit_whole,
                                                       has_several && has_rests(client)});
}

static bool
unit_goes_on(const struct client *client)
{
    return client->script != NULL ? client->script_left > 0 : client_next_type(client) != 'S';
}

/* sql_part_fn */
static void
take_offset(void *offset_out, const struct sql_part *part)
{
    *(size_t *)offset_out = part->offset;
}

/* False: the rest is not recorded. */
static bool
begin_rest(struct client *client)
{
    if (client->script != NULL) {
        const unsigned begun_count = sql_script_begun_count(client->script);
        if (!client->is_relayed) {
            relay_note_script(client, begun_count);
            client->has_committed_front |= client->has_committed_part;
        }
        client->rest.first_no = begun_count;
        client->rest.commit_count = sql_commit_count(client->session);
    }
    client->has_bound = false;
    sql_end_unit(client->session);
    return client->is_relayed ||
           replay_begin_rest(client, sql_txn_status(client->session) != SQL_TXN_IDLE);
}

void
client_complete_statement(struct client *client)
{
    const bool is_commit = strcmp(client->result.tag, "COMMIT") == 0;
    if (is_commit) {
        relay_tell_drawn(client);
    }
    /* Temporary tables outlast a switchover, so a retry would write their rows twice. */
    if (is_commit && client->rest.follows_writes && unit_goes_on(client) &&
        sql_session_keeps(client->session)) {
        client_note_unlogged_part(client);
    }
    const bool has_rest =
        is_commit && unit_goes_on(client) && has_rests(client) && relay_announce_rest(client);
    wire_complete(&client->out, client->result.tag);
    client->rolled_back = strcmp(client->result.tag, "ROLLBACK") == 0;
    client->rest.is_at_start = has_rest && begin_rest(client);
    if (is_commit || (!client->rolled_back && sql_has_ended_transaction(client->session))) {
        atomic_store_explicit(&client->is_behind_commit, !client->rest.is_at_start,
                              memory_order_relaxed);
    }
}

/* The record would get the data before the text, which is added only at the script's end. */
void
client_note_copy(struct client *client)
{
    client->rest.has_copied = client->script != NULL;
    if (client->rest.first_no > 0) {
        atomic_store_explicit(&client->is_behind_commit, true, memory_order_relaxed);
        replay_drop_rest(client);
    }
}

void
client_note_script(struct client *client, unsigned done_count)
{
    const unsigned first_no = client->rest.first_no;
    if (first_no > 0 && !client->is_relayed) {
        size_t offset = 0;
        sql_script_some_parts(client->script, first_no, first_no + 1, take_offset, &offset);
        relay_record_script(client, offset);
    }
    relay_note_script(client, done_count);
}

bool
client_rest_is_uncommitted(const struct client *client)
{
    return client->rest.first_no > 0 &&
           sql_commit_count(client->session) == client->rest.commit_count;
}
