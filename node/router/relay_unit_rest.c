/* relay_unit_rest.c: a unit that goes on behind a COMMIT, on the client's node.
 *
 * The primary announces such a COMMIT, and goes on at once with a new trace. The unit up to the
 * last announced COMMIT is its front, which is done for good. The router notes the front, and
 * from then on treats the rest as the later part of a unit: it is recorded, and is replayed if
 * the primary refuses it. Only a primary that refuses vouches for the rest having committed
 * nothing. So a unit whose link is lost is judged as a whole.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_attempt.h"
#include "node/router/replay_internal.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

/* ---- where the unit runs ---- */

bool
relay_announce_rest(struct client *client)
{
    if (!client->is_relayed) {
        return !relay_in_block(client) && (client->relay == NULL || !client->relay->runs_batch);
    }
    if (client->script != NULL) { /* those of an Execute are told */
        relay__tell_routines(client);
    }
    if (!replay_tell_rest(client)) {
        return false;
    }
    wire_parameter(&client->out, REST_PARAMETER, "on");
    return true;
}

void
relay_record_script(struct client *client, size_t rest_at)
{
    if (replay_is_recording(client)) {
        struct buf rest = BUF_EMPTY;
        relay__make_rest(sql_script_text(client->script), rest_at, &rest);
        replay_record_rest(client, buf_slice(&rest), sql_script_start_us(client->script));
        buf_deinit(&rest);
    }
}

/* ---- in the router ---- */

void
relay__note_front(struct relay *relay, struct attempt *attempt)
{
    struct client *client = relay->client;
    if (!attempt->front.is_announced || replay_runs(client)) {
        return;
    }
    attempt->front = (struct unit_front){.succeeded = attempt->succeeded,
                                         .completed = attempt->completed,
                                         .commit_count = attempt->commit_count,
                                         .out_size = client->out.size,
                                         .sequences_size = relay->sequences.size,
                                         .has_effects = relay->commits_part,
                                         .is_chained = replay_has_heard_opening(client)};
    attempt->last_control = 0;
    relay__adopt_locks(relay);
    UNUSED(replay_begin_rest(client, attempt->front.is_chained));
}

struct part_search {
    unsigned left;
    size_t offset;
};

/* sql_part_fn */
static void
find_offset(void *search_io, const struct sql_part *part)
{
    struct part_search *search = search_io;
    search->offset = search->left-- == 0 ? part->offset : search->offset;
}

/* A unit that is not known here has no rest either. */
static struct slice
find_rest(struct client *client, const struct attempt *attempt, struct buf *query)
{
    if (attempt->unit.data[0] != 'Q') {
        struct unit_reader reader = {attempt->unit};
        struct wire_message message;
        struct slice whole;
        for (unsigned i = 0; i < attempt->front.succeeded; i++) {
            UNUSED(relay__next_message(&reader, &message, &whole));
        }
        return reader.rest;
    }
    struct part_search search = {.left = attempt->front.completed};
    waiter_set_current(NULL); /* as in relay__unit_says() */
    sql_text_each_part(&client->query, find_offset, &search);
    waiter_set_current(&client->waiter);
    if (search.offset > 0) {
        relay__make_rest(client->query.chars, search.offset, query);
    }
    return buf_slice(query);
}

struct front_noting {
    struct client *client;
    const struct attempt *attempt;
    size_t rest_size;
};

/* A refused rest has committed nothing, so all committed settings are those of the front. */
static void
note_front(void *arg)
{
    const struct front_noting *noting = arg;
    struct client *client = noting->client;
    struct relay *relay = client->relay;
    struct attempt whole = *noting->attempt;
    relay__resume_notes(relay, true);
    if (whole.unit.data[0] == 'Q') {
        relay_note_there(client, &client->query, whole.block == SQL_TXN_FAILED, 0,
                         whole.front.completed);
        relay__adopt_routines(relay, whole.front.completed - 1);
    } else {
        whole.unit.size -= noting->rest_size;
        relay__note_done(client, &whole, whole.front.succeeded);
    }
    if (whole.not_primary) {
        relay__adopt_session(relay);
    }
    relay__adopt_first_sequences(relay, whole.front.sequences_size);
}

static void
become_rest(struct relay *relay, struct attempt *attempt, struct slice rest)
{
    const struct unit_front front = attempt->front;
    const bool is_query = rest.data[0] == 'Q';
    attempt->unit = rest;
    attempt->block = front.is_chained ? SQL_TXN_BLOCK : SQL_TXN_IDLE;
    attempt->goes_on = true;
    attempt->is_fresh = false;
    attempt->first_no = is_query ? front.completed : front.succeeded;
    attempt->succeeded -= front.succeeded;
    attempt->completed -= front.completed;
    attempt->committed = attempt->commit_count > front.commit_count;
    attempt->pushed = front.has_pushed_rest;
    attempt->out_size = front.out_size;
    relay->part_status = (char)attempt->block;
    if (is_query && attempt->not_primary) {
        relay->client->has_committed_front |= front.has_effects;
        relay->commits_part = false;
    }
}

/* relay_commit.c answers a refused unit that has done no more than commit and begin. */
void
relay__pass_front(struct client *client, struct attempt *attempt, enum status status,
                  struct buf *query)
{
    if (attempt->front.completed == 0) {
        return;
    }
    const bool is_known =
        attempt->not_primary
            ? status != STATUS_CANCELLED && !attempt->is_stopped &&
                  relay__commit_form(client, attempt->unit) == COMMIT_FORM_OTHER
            : status == STATUS_OK;
    const struct slice rest = is_known ? find_rest(client, attempt, query) : slice_make("", 0);
    if (rest.size == 0) {
        replay_drop_rest(client);
        return;
    }
    sql_trace_aside(client->session, note_front,
                    &(struct front_noting){client, attempt, rest.size});
    sql_mark_currvals(client->session, CURRVALS_OF_UNIT);
    replay_statements__begin(client);
    become_rest(client->relay, attempt, rest);
    int64_t start_us = 0;
    if (query->size > 0) {
        relay__set_text(client, &client->query, (const char *)query->data + 5);
        start_us = clock_wall_us(client->services->env.clock) - EPOCH_2000_US;
    }
    replay_record_rest(client, rest, start_us);
}
