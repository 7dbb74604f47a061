/* relay_doubt.c: a commit was under way on a primary that is lost: what became of it?
 *
 * The primary tells the gtid of a block once that has written. Any other unit that may commit
 * is named here before it is sent (rule 15). This node applies the same log: there the commit
 * comes, or an entry of a newer term, after which it cannot come any more (rule 4). A
 * replacement for a primary that ended takes a fraction of a second. A primary that goes on is
 * asked to end the session there, and then to log a barrier, behind which no commit of it
 * comes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/crash_context.h"
#include "base/errors.h"
#include "node/client/frontend.h"
#include "node/router/relay_attempt.h"
#include "proto/ids.h"
#include "sql/sql_move.h"

/* A primary that is heard this long after the loss of a link has outlived it. */
#define OUTLIVES_NS (INT64_C(100) * 1000 * 1000)

/* ---- a primary that outlives the link ---- */

struct fence {
    int64_t lost_ns;
    uint64_t index; /* no commit of the lost session lies behind it; 0: not known */
};

static struct fence
fence_make(const struct relay *relay)
{
    return (struct fence){.lost_ns = clock_monotonic_ns(relay->client->services->env.clock)};
}

/* True: this node has applied all that the session on the lost link will ever commit. */
static bool
is_fenced(struct relay *relay, struct fence *fence)
{
    struct services *services = relay->client->services;
    if (fence->index == 0 && sessions_may_move(services) &&
        cluster_leader_id(services->cluster) == relay->primary_id &&
        relay__primary_heard_ns(relay) > fence->lost_ns + OUTLIVES_NS) {
        fence->index = relayed_ask_fence(
            services, relay->primary_id,
            slice_make(relay->cancel_key, sizeof(relay->cancel_key)), &relay->client->waiter);
    }
    return fence->index != 0 && store_applied_index(services->store) >= fence->index;
}

/* The primary may have won another term since the link was made, of which this node has applied
 * nothing yet. It would refuse a unit of an earlier term, and that costs the session its locks.
 * The term of another node is no use to a block that stays, because it need never end. */
uint64_t
relay__term_there(const struct relay *relay)
{
    const struct services *services = relay->client->services;
    uint64_t term = cluster_term_led_by(services->cluster, relay->primary_id);
    if (term == 0 && !relay__primary_moved(relay)) {
        term = store_applied_term(services->store);
    }
    return MAX(relay->primary_term, term);
}

/* ---- a unit with a name ---- */

void
relay__name_unit(struct relay *relay)
{
    struct services *services = relay->client->services;
    if (sessions_may_move(services)) {
        relay->named_term = relay__term_there(relay);
        receipts_await(relay->client, &relay->awaited);
    }
}

void
relay__forget_name(struct relay *relay)
{
    if (relay->named_term != 0) {
        relay->named_term = 0;
        receipts_forget(relay->client, &relay->awaited);
    }
}

enum txn_outcome
relay__await_receipt(struct relay *relay, struct receipt *receipt_out)
{
    struct diag diag = {0};
    struct fence fence = fence_make(relay);
    do {
        /* The term is read first: receipts are heard before a later term is applied. */
        bool is_over = store_applied_term(relay->client->services->store) > relay->named_term ||
                       is_fenced(relay, &fence);
        *receipt_out = receipts_heard(relay->client, &relay->awaited);
        if (receipt_out->ends_unit) {
            return OUTCOME_COMMITTED;
        }
        if (is_over) {
            return receipt_out->commit_count == 0 ? OUTCOME_ABORTED : OUTCOME_UNKNOWN;
        }
    } while (relay_rest(relay, relay->patience_end_ns, &diag) == STATUS_OK);
    return OUTCOME_UNKNOWN;
}

/* The gtid is the primary's last word before a commit, so all earlier answers came with it. But
 * a Flush in a block brings one, too, so the answers to extended messages are counted. */
bool
relay__rebuild_answers(const struct attempt *attempt, const struct receipt *receipt,
                       struct buf *out)
{
    const bool lacks_tag = receipt->tag[0] != '\0' && !attempt->has_tag_behind_gtid;
    const bool is_extended =
        attempt->unit.size > 0 && attempt->unit.data[0] != 'Q' && attempt->unit.data[0] != 'F';
    const bool has_earlier =
        attempt->has_heard_gtid && (!is_extended || attempt->succeeded + lacks_tag + 1 ==
                                                        relay__answers_due(attempt->unit));
    if (!receipt->ends_unit || receipt->commit_count > 1 || receipt->changes_session ||
        (!has_earlier && (attempt->has_heard || receipt->answers_size == 0))) {
        return false;
    }
    if (!has_earlier) {
        buf_append(out, receipt->answers, receipt->answers_size);
    }
    if (lacks_tag) {
        wire_complete(out, receipt->tag);
    }
    wire_ready(out, SQL_TXN_IDLE);
    return true;
}

static bool
binds_values(const struct wire_message *bind)
{
    struct reader body = reader_make(bind->body);
    UNUSED(read_cstring(&body));
    UNUSED(read_cstring(&body));
    UNUSED(read_slice(&body, read_be16(&body) * (size_t)2));
    return body.failed || read_be16(&body) != 0;
}

bool
relay__is_plain(struct slice unit, unsigned said)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    bool plain = (said & SQL_SAYS_OTHER) == 0;
    while (plain && relay__next_message(&reader, &message, &whole)) {
        plain = message.type != 'B' || !binds_values(&message);
    }
    return plain;
}

/* See node/crash/crash_warning.h. A node that is killed may leave a part of any message. So may
 * one that has crashed and could not deliver its warning, but only after it has waited for
 * that. A node that hangs does not end its link. */
bool
relay__suspects_crash(struct relay *relay)
{
    struct wire_message message;
    struct slice whole;
    const int64_t age_ms =
        (clock_monotonic_ns(relay->client->services->env.clock) - relay->sent_ns) / 1000000;
    mutex_lock(&relay->mu);
    const bool may_have_given_up =
        relay->link_state == RELAY_BROKEN && age_ms >= CRASH_WARNING_PATIENCE_MS;
    struct unit_reader unread = {
        slice_make(relay->in.data + relay->in_used, relay->in.size - relay->in_used)};
    while (unread.rest.size > 0 && relay__next_message(&unread, &message, &whole)) {
    }
    const bool is_warned =
        (unread.rest.size > 0 && unread.rest.data[0] == CRASH_WARNING_TYPE) ||
        relay->tls_failure != NULL;
    const bool is_cut = unread.rest.size > 0 || relay->ends_in_record;
    mutex_unlock(&relay->mu);
    return is_warned || (is_cut && may_have_given_up);
}

/* ---- a transaction with a gtid ---- */

/* A commit is visible a moment before its messages are heard. */
static void
await_messages(struct relay *relay, int64_t deadline_ns)
{
    struct services *services = relay->client->services;
    const uint64_t index = store_applied_index(services->store);
    struct cluster_state state;
    struct diag diag = {0};
    do {
        cluster_state(services->cluster, &state);
    } while (state.applied_index < index && relay_rest(relay, deadline_ns, &diag) == STATUS_OK);
}

enum txn_outcome
relay__outcome(struct relay *relay, enum sql_txn_status block)
{
    struct services *services = relay->client->services;
    struct gtid gtid;
    struct diag diag = {0};
    if (relay->gtid[0] == '\0') { /* a block that has written nothing has nothing to lose */
        return block == SQL_TXN_BLOCK ? OUTCOME_COMMITTED : OUTCOME_UNKNOWN;
    }
    if (strcmp(relay->gtid, GTID_UNCHECKED) == 0) {
        return OUTCOME_ABORTED;
    }
    if (!gtid_parse(relay->gtid, &gtid)) {
        return OUTCOME_UNKNOWN;
    }
    struct fence fence = fence_make(relay);
    do {
        const bool is_over = is_fenced(relay, &fence);
        const enum txn_outcome outcome = store_txn_outcome(services->store, gtid);
        if (outcome != OUTCOME_IN_PROGRESS || is_over) {
            await_messages(relay, relay->patience_end_ns);
            return outcome == OUTCOME_IN_PROGRESS ? OUTCOME_ABORTED : outcome;
        }
    } while (relay_rest(relay, relay->patience_end_ns, &diag) == STATUS_OK);
    return OUTCOME_IN_PROGRESS;
}

/* A commit of another primary is applied, behind which none of the lost link comes. */
static bool
is_succeeded(const struct relay *relay)
{
    struct cluster_state state;
    cluster_state(relay->client->services->cluster, &state);
    return state.leader_id != 0 && state.leader_id != relay->primary_id &&
           state.term > relay->primary_term &&
           store_applied_term(relay->client->services->store) >= state.term;
}

enum status
relay__end_doubt(struct relay *relay, int64_t deadline_ns, struct diag *diag)
{
    if (!relay->is_in_doubt) {
        return STATUS_OK;
    }
    struct fence fence = fence_make(relay);
    while (!is_succeeded(relay) && !is_fenced(relay, &fence)) {
        TRY(relay_rest(relay, deadline_ns, diag));
    }
    await_messages(relay, deadline_ns);
    relay->is_in_doubt = false;
    relay->lost_kept |= sql_locks_were_missed(relay->client->session);
    return relay->lost_kept ? STATUS_CONFLICT : STATUS_OK;
}

/* ---- what the client is told ---- */

void
relay__describe_change(const struct client *client, struct diag *diag)
{
    if (client->has_committed_front) {
        client_describe_part(true, diag);
        return;
    }
    UNUSED(diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not finish the transaction: %s",
                     client->restart_took_block ? "the node has restarted for an upgrade"
                                                : "the primary has changed"));
    diag_hint(diag, "Retry the transaction.");
}

void
relay__describe_loss(const struct relay *relay, bool in_doubt, bool alone, struct diag *diag)
{
    const bool is_certain = relay->has_committed_part || relay->client->has_committed_front;
    if (relay->commits_part || is_certain) {
        client_describe_part(is_certain, diag);
        return;
    }
    if (!in_doubt && alone) {
        UNUSED(diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                         "the connection to the primary was lost while it ran the statement"));
        diag_detail(diag, "It has changed nothing, and was not sent to another node.");
        return;
    }
    if (!in_doubt) {
        relay__describe_change(relay->client, diag);
        return;
    }
    const bool has_waited =
        clock_monotonic_ns(relay->client->services->env.clock) >= relay->patience_end_ns;
    UNUSED(diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                     "the connection to the primary was lost%s: the statement may have been "
                     "committed",
                     has_waited ? ", and no majority has answered" : ""));
    if (relay->gtid[0] != '\0' && strcmp(relay->gtid, GTID_UNCHECKED) != 0) {
        diag_detail(diag, "Transaction %s was submitted; it may be committed later.",
                    relay->gtid);
        diag_hint(diag, "Ask rustydb_transaction_status('%s') on any node.", relay->gtid);
    }
}

void
relay__describe_lost_answer(struct diag *diag)
{
    diag_clear(diag);
    UNUSED(diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                     "the statement was committed, but its result was lost with the primary"));
    diag_hint(diag, "Do not run it again.");
}
