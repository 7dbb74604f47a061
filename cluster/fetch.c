/* fetch.c: a checkpoint instead of a log that is gone, or that would take too long.
 *
 *   left behind: our log has no entry of the primary's ------------.
 *   a new directory, whose cluster has much log, before it joins --+--> fetch (resync/taker.h)
 *
 *   it came whole --> rule 11 --> noted (resync/arrival.h) --> the node is opened anew
 *   it did not    --> again, elsewhere if the source failed; a new directory may take the log
 *
 * Rule 11. The checkpoint comes in only if it holds more than this member has applied and its
 * log does not lead there. What this member acknowledged lies below the checkpoint then: it is
 * in it, or was never agreed. Between that decision and the end of this run nothing is
 * acknowledged any more, for the core is halted in the same turn of the loop.
 *
 * Others keep the log that a member within reach still needs, and the one that it will need
 * behind a checkpoint under way; not without bound.
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/fault.h"
#include "base/net.h"
#include "base/release.h"
#include "cluster/cluster_internal.h"

#include <inttypes.h>

#define LOG_ENTRIES_FEW ((uint64_t)20000)  /* a new directory replays so many rather */
#define LOG_BYTES_FEW ((uint64_t)64 << 20) /* if they take no more than this */
#define RETRY_MS 500
#define RETRY_TIMES_MAX 20 /* of RETRY_MS */
#define TRIES_A_SOURCE 2U
#define TRIES_BEFORE_LOG 4U
#define ORIGIN_PATIENCE_MS 3000 /* from the start on, for the last source to answer */
#define SURE_TICKS 256U         /* after which a member would know that it needs a checkpoint */
#define REACH_NS ((int64_t)20 * 1000 * NS_PER_MS) /* a member may be opened anew meanwhile */
#define KEEP_FACTOR 4U /* of keep_bytes: so much log for members that catch up */

/* ---- sending ---- */

void
cluster__look(void *arg, struct membership *membership_out, uint64_t *term_out)
{
    struct cluster *cluster = arg;
    mutex_lock(&cluster->mu);
    *membership_out = *roster_membership(cluster->roster);
    *term_out = cluster->role.term;
    mutex_unlock(&cluster->mu);
}

void
cluster__fetcher(void *arg, struct stream *stream)
{
    struct cluster *cluster = arg;
    if (cluster->givers != NULL && cluster->begun && !cluster->arrived) {
        givers_accept(cluster->givers, stream);
    } else {
        stream_close(stream);
    }
}

/* ---- what others need ---- */

uint64_t
cluster__needed_index(struct cluster *cluster)
{
    uint64_t first = wal_first_index(cluster->wal);
    uint64_t need = cluster->givers == NULL ? UINT64_MAX : givers_need(cluster->givers);
    int64_t now_ns = loop_now_ns(cluster->loop);
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        const struct contact *contact = roster_contact(cluster->roster, i);
        bool heard = contact->needs_index != 0 && now_ns - contact->needs_ns < REACH_NS;
        if (heard && log_leads_on(first, contact->needs_index - 1)) {
            need = MIN(need, contact->needs_index);
        }
    }
    return wal_bytes(cluster->wal) > KEEP_FACTOR * cluster->options.keep_bytes ? UINT64_MAX
                                                                               : need;
}

/* ---- fetching ---- */

/* A member refuses to send pages that this binary cannot read. Pages of a newer format that it
 * can read would end this member's way back to an older binary. */
static unsigned
format_penalty(const struct cluster *cluster, const struct member_state *source)
{
    return source->page_format > release_running()->page_formats->number ? 64U
           : source->page_format > atomic_load(&cluster->page_format)    ? 16U
                                                                         : 0U;
}

/* The less, the better; a primary has enough to do, and another source than the last one means
 * starting again. */
static unsigned
busyness(const struct cluster *cluster, unsigned i)
{
    const struct member_state *state = roster_member(cluster->roster, i);
    const struct contact *contact = roster_contact(cluster->roster, i);
    bool leads = state->member.id == cluster->fetch.leader_id;
    return contact->sending + (leads ? 4U : 0U) + (state->trouble != 0 ? 8U : 0U) +
           (contact->told_id != taker_origin(cluster->taker) ? 16U : 0U) +
           (contact->told_id == cluster->fetch.failed_id ? 32U : 0U) +
           format_penalty(cluster, state);
}

/* The checkpoint must reach to *least_io, and to where the primary's log begins. False: nobody
 * is there who has so much. */
static bool
choose_source(struct cluster *cluster, uint64_t *least_io, struct member *from_out)
{
    unsigned best = CLUSTER_MEMBERS_MAX;
    mutex_lock(&cluster->mu);
    const struct member_state *leader =
        roster_member_of_id(cluster->roster, cluster->fetch.leader_id);
    *least_io = MAX(*least_io, leader == NULL ? 0 : leader->first_index);
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        const struct member_state *state = roster_member(cluster->roster, i);
        if (state->self || !state->connected || state->expelled ||
            troubles_have(state->trouble, IS_UNSOUND) ||
            roster_contact(cluster->roster, i)->diverged || state->applied_index < *least_io) {
            continue;
        }
        if (best == CLUSTER_MEMBERS_MAX || busyness(cluster, i) < busyness(cluster, best)) {
            best = i;
        }
    }
    if (best < CLUSTER_MEMBERS_MAX) {
        *from_out = roster_contact(cluster->roster, best)->address;
        from_out->id = roster_contact(cluster->roster, best)->told_id;
    }
    mutex_unlock(&cluster->mu);
    return best < CLUSTER_MEMBERS_MAX;
}

/* The source of a transfer that was broken off may be the last to answer a member that has just
 * started. With any other source, the pages that have come are lost. */
static bool
awaits_origin(const struct cluster *cluster, uint64_t source_id)
{
    uint64_t origin_id = taker_origin(cluster->taker);
    return origin_id != 0 && origin_id != source_id &&
           cluster->tick_count < ORIGIN_PATIENCE_MS / cluster->options.heartbeat_ms;
}

static void
start_taker(struct cluster *cluster, uint64_t least)
{
    struct member from;
    struct diag diag = {0};
    if (cluster->begun) {
        cluster->fetch.leader_id = core_leader_id(cluster->core);
    }
    if (!choose_source(cluster, &least, &from) || awaits_origin(cluster, from.id)) {
        return;
    }
    cluster->fetch.from_id = from.id;
    cluster->fetch.cleared = false;
    if (taker_start(cluster->taker, &from, least, &diag) == STATUS_OK) {
        log_info(cluster->env->log, "cluster", "asks member=%s for a checkpoint", from.name);
    } else {
        log_warning(cluster->env->log, "cluster", "cannot fetch a checkpoint: %s",
                    diag.message);
    }
}

void
cluster__fetch(struct cluster *cluster)
{
    int64_t now_ns = loop_now_ns(cluster->loop);
    bool canary = fault_fires(cluster->env->faults, FAULT_CANARY_OLD_CHECKPOINT);
    if (cluster->taker == NULL || taker_runs(cluster->taker) || cluster->arrived ||
        now_ns < cluster->fetch.next_ns ||
        log_recovery_awaits_witnesses(cluster->recovery, cluster->tick_count)) {
        return;
    }
    if (cluster->fetch.joins || cluster->left_behind || canary) {
        cluster->fetch.next_ns = now_ns + (int64_t)RETRY_MS * NS_PER_MS;
        start_taker(cluster, canary ? 1 : apply_index(cluster->apply) + 1);
    } else if (!cluster->fetch.cleared && cluster->begun && cluster->tick_count > SURE_TICKS &&
               core_leader_id(cluster->core) != 0) {
        cluster->fetch.cleared = taker_clear(cluster->taker, NULL) == STATUS_OK;
    }
}

bool
cluster__prefers_checkpoint(struct cluster *cluster, const struct peer_message *answer)
{
    bool gone = answer->first_index > 1;
    if (cluster->taker == NULL || cluster->fetch.gives_up) {
        return false;
    }
    return gone || answer->log_index > LOG_ENTRIES_FEW || answer->log_bytes > LOG_BYTES_FEW ||
           fault_fires(cluster->env->faults, FAULT_LOG_LONG);
}

/* ---- when it has ended ---- */

static void
failed(struct cluster *cluster, enum status status, const struct diag *diag)
{
    struct fetch *fetch = &cluster->fetch;
    if (status == STATUS_CANCELLED) {
        return;
    }
    fetch->fruitless_count =
        taker_was_interrupted(cluster->taker) ? 0 : fetch->fruitless_count + 1;
    if (fetch->fruitless_count > 0 && fetch->fruitless_count % TRIES_A_SOURCE == 0) {
        fetch->failed_id = fetch->from_id;
    }
    fetch->failure_count++;
    fetch->next_ns = loop_now_ns(cluster->loop) +
                     (int64_t)MIN(fetch->failure_count, RETRY_TIMES_MAX) * RETRY_MS * NS_PER_MS;
    log_warning(cluster->env->log, "cluster",
                "the checkpoint did not come, and is tried again: %s", diag->message);
    if (fetch->joins && fetch->log_is_whole && fetch->fruitless_count >= TRIES_BEFORE_LOG) {
        fetch->gives_up = true; /* the log takes longer, but does, too */
        cluster__join(cluster);
    }
}

/* Rule 11. */
static bool
may_install(struct cluster *cluster, const struct arrival *arrival)
{
    if (fault_fires(cluster->env->faults, FAULT_CANARY_OLD_CHECKPOINT)) {
        return true;
    }
    return !roster_has_left(cluster->roster) &&
           arrival->membership.members.timeline.term ==
               roster_newest(cluster->roster)->members.timeline.term &&
           arrival->index > apply_index(cluster->apply) &&
           wal_term_of(cluster->wal, arrival->index) != arrival->term;
}

void
cluster__fetched(void *arg)
{
    struct cluster *cluster = arg;
    struct arrival arrival;
    struct diag diag;
    enum status status = STATUS_OK;
    if (!taker_take_result(cluster->taker, &status, &arrival, &diag)) {
        return;
    }
    if (status != STATUS_OK) {
        failed(cluster, status, &diag);
        return;
    }
    if (!may_install(cluster, &arrival)) {
        log_info(cluster->env->log, "cluster",
                 "the checkpoint of position %" PRIu64 " is not needed any more",
                 arrival.index);
        return;
    }
    cluster->arrived = true;
    roster_freeze(cluster->roster);
    core_halt(cluster->core);
    log_recovery_note_kept(
        cluster->recovery,
        taker_end_of_term(cluster->taker, wal_last_served(cluster->wal).term));
    wal_set_aside(cluster->wal, log_recovery_agreed_index(cluster->recovery) + 1);
    status = arrival_note(cluster->env, cluster->options.data_dir, &arrival, &diag);
    if (status != STATUS_OK) { /* then the node comes back as it was */
        log_warning(cluster->env->log, "cluster", "the checkpoint cannot be noted: %s",
                    diag.message);
    }
    cluster->options.checkpoint->arrived(cluster->options.checkpoint_arg);
}

void
cluster__on_fetched(void *arg)
{
    struct cluster *cluster = arg;
    loop_post(cluster->loop, &cluster->fetched_call);
}

enum status
cluster_install(struct env *env, const char *data_dir, struct diag *diag)
{
    return arrival_install(env, data_dir, diag);
}
