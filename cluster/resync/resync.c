/* resync.c: a checkpoint instead of a log that is gone, or that would take too long.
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
 * The other members keep the log that a reachable member still needs, or will need behind a
 * checkpoint under way, up to a bound.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/resync/resync.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/net.h"
#include "base/release.h"
#include "cluster/resync/giver.h"
#include "cluster/resync/taker.h"
#include "cluster/time_units.h"

#include <inttypes.h>
#include <stdlib.h>

#define LOG_ENTRIES_FEW ((uint64_t)20000)  /* a new directory replays up to so many */
#define LOG_BYTES_FEW ((uint64_t)64 << 20) /* if they take no more than this */
#define RETRY_MS 500
#define RETRY_TIMES_MAX 20 /* of RETRY_MS */
#define TRIES_A_SOURCE 2U
#define TRIES_BEFORE_LOG 4U
#define ORIGIN_TIMEOUT_MS 3000 /* from the start on, for the last source to answer */
#define SURE_TICKS 256U        /* after which a member would know that it needs a checkpoint */
#define REACH_NS ((int64_t)20 * 1000 * NS_PER_MS) /* a member may be opened anew meanwhile */
#define KEEP_FACTOR 4U            /* of keep_bytes: so much log for members that catch up */
#define MATCH_TIMEOUTS INT64_C(3) /* of elections: the leader finds a common entry by then */
#define ANSWERS_NS ((int64_t)250 * NS_PER_MS) /* all members have answered by then */

/* The checkpoint that this member wants. */
struct fetch {
    bool joins;         /* this directory is new and joins with a checkpoint */
    bool log_is_whole;  /* the primary has its log from entry 1, so the log would do, too */
    bool gives_up;      /* the directory has decided to join with the log */
    uint64_t leader_id; /* it is asked only if no other source is as good */
    uint64_t from_id;   /* the source of the last try */
    uint64_t failed_id; /* a source that has failed repeatedly */
    unsigned failure_count;
    unsigned fruitless_count; /* failures in a row that were no mere interruption */
    int64_t next_ns;          /* no try begins before this time */
    bool cleared;             /* nothing of an earlier try is left */
};

struct resync {
    struct resync_options options;
    struct givers *givers; /* these two are NULL if the node has no checkpoints */
    struct taker *taker;
    struct loop_call fetched_call;
    struct fetch fetch;
    int64_t unmatched_ns; /* since when no entry of the leader's log is agreed here; or 0 */
    bool left_behind;     /* the leader lacks the log that this member needs */
    bool arrived;         /* a checkpoint has come, and this member waits to be opened anew */
};

/* ---- sending ---- */

/* Threads of the senders. */
static void
look(void *arg, struct membership *membership_out, uint64_t *term_out)
{
    struct resync *resync = arg;
    mutex_lock(resync->options.mu);
    *membership_out = *roster_membership(resync->options.roster);
    *term_out = resync->options.role->term;
    mutex_unlock(resync->options.mu);
}

void
resync_accept(struct resync *resync, struct stream *stream)
{
    if (resync->givers != NULL && !resync->arrived) {
        givers_accept(resync->givers, stream);
    } else {
        stream_close(stream);
    }
}

unsigned
resync_sending_count(const struct resync *resync)
{
    return resync->givers == NULL ? 0 : givers_busy(resync->givers);
}

uint64_t
resync_needed_index(const struct resync *resync)
{
    uint64_t first = wal_first_index(resync->options.wal);
    uint64_t need = resync->givers == NULL ? UINT64_MAX : givers_need(resync->givers);
    int64_t now_ns = loop_now_ns(resync->options.loop);
    for (unsigned i = 0; i < roster_count(resync->options.roster); i++) {
        const struct contact *contact = roster_contact(resync->options.roster, i);
        bool heard = contact->needs_index != 0 && now_ns - contact->needs_ns < REACH_NS;
        if (heard && log_leads_on(first, contact->needs_index - 1)) {
            need = MIN(need, contact->needs_index);
        }
    }
    return wal_bytes(resync->options.wal) > KEEP_FACTOR * resync->options.keep_bytes
               ? UINT64_MAX
               : need;
}

/* ---- is this member left behind? ---- */

/* Our log may reach into the leader's and still have no entry in common with it: a former
 * primary has entries of its own there. With a common entry we would soon know it as agreed. */
static bool
finds_no_common_entry(struct resync *resync, uint64_t first_index, uint64_t agreed_index)
{
    int64_t now_ns = loop_now_ns(resync->options.loop);
    uint64_t agreed = MAX(agreed_index, apply_index(resync->options.apply));
    if (log_leads_on(first_index, agreed)) {
        resync->unmatched_ns = 0;
        return false;
    }
    resync->unmatched_ns = resync->unmatched_ns == 0 ? now_ns : resync->unmatched_ns;
    return (now_ns - resync->unmatched_ns) / NS_PER_MS >
           MATCH_TIMEOUTS * resync->options.election_timeout_ms;
}

void
resync_watch_leader(struct resync *resync, const struct peer_message *ping,
                    uint64_t agreed_index)
{
    bool behind = finds_no_common_entry(resync, ping->first_index, agreed_index) ||
                  !log_leads_on(ping->first_index, wal_last_index(resync->options.wal));
    if (behind && !resync->left_behind) {
        log_warning(resync->options.env->log, "cluster",
                    "this member is left behind: it has the log up to %llu, the primary keeps "
                    "it from %llu on; it needs a checkpoint",
                    (unsigned long long)wal_last_index(resync->options.wal),
                    (unsigned long long)ping->first_index);
    }
    resync->left_behind = behind;
}

void
resync_forget_leader(struct resync *resync)
{
    resync->left_behind = false;
}

/* ---- fetching ---- */

/* A member refuses to send pages that this binary cannot read. Pages of a newer format that it
 * can read would end this member's way back to an older binary. */
static unsigned
format_penalty(const struct resync *resync, const struct member_state *source)
{
    return source->page_format > release_running()->page_formats->number    ? 64U
           : source->page_format > atomic_load(resync->options.page_format) ? 16U
                                                                            : 0U;
}

/* Returns the cost of fetching from the member in row `i`. A primary has enough to do, and
 * another source than the last one means starting again. */
static unsigned
busyness(const struct resync *resync, unsigned i)
{
    const struct member_state *state = roster_member(resync->options.roster, i);
    const struct contact *contact = roster_contact(resync->options.roster, i);
    bool leads = state->member.id == resync->fetch.leader_id;
    return contact->sending + (leads ? 4U : 0U) +
           (troubles_hampering(state->trouble) != 0 ? 8U : 0U) +
           (contact->told_id != taker_origin(resync->taker) ? 16U : 0U) +
           (contact->told_id == resync->fetch.failed_id ? 32U : 0U) +
           format_penalty(resync, state);
}

/* The checkpoint must reach to *least_io, and to where the primary's log begins. Returns false
 * if no connected member has applied so much. */
static bool
choose_source(struct resync *resync, uint64_t *least_io, struct member *from_out)
{
    unsigned best = CLUSTER_MEMBERS_MAX;
    mutex_lock(resync->options.mu);
    const struct member_state *leader =
        roster_member_of_id(resync->options.roster, resync->fetch.leader_id);
    *least_io = MAX(*least_io, leader == NULL ? 0 : leader->first_index);
    for (unsigned i = 0; i < roster_count(resync->options.roster); i++) {
        const struct member_state *state = roster_member(resync->options.roster, i);
        if (state->self || !state->connected || state->expelled ||
            troubles_have(state->trouble, IS_UNSOUND) ||
            roster_contact(resync->options.roster, i)->diverged ||
            state->applied_index < *least_io) {
            continue;
        }
        if (best == CLUSTER_MEMBERS_MAX || busyness(resync, i) < busyness(resync, best)) {
            best = i;
        }
    }
    if (best < CLUSTER_MEMBERS_MAX) {
        *from_out = roster_contact(resync->options.roster, best)->address;
        from_out->id = roster_contact(resync->options.roster, best)->told_id;
    }
    mutex_unlock(resync->options.mu);
    return best < CLUSTER_MEMBERS_MAX;
}

/* The source of a transfer that was broken off may be the last to answer a member that has just
 * started. With any other source, the pages that have come are lost. */
static bool
awaits_origin(const struct resync *resync, uint64_t source_id, unsigned tick_count)
{
    uint64_t origin_id = taker_origin(resync->taker);
    return origin_id != 0 && origin_id != source_id &&
           tick_count < ORIGIN_TIMEOUT_MS / resync->options.heartbeat_ms;
}

static void
start_taker(struct resync *resync, uint64_t least, unsigned tick_count)
{
    struct member from;
    struct diag diag = {0};
    if (!choose_source(resync, &least, &from) || awaits_origin(resync, from.id, tick_count)) {
        return;
    }
    resync->fetch.from_id = from.id;
    resync->fetch.cleared = false;
    if (taker_start(resync->taker, &from, least, &diag) == STATUS_OK) {
        log_info(resync->options.env->log, "cluster", "asks member=%s for a checkpoint",
                 from.name);
    } else {
        log_warning(resync->options.env->log, "cluster", "cannot fetch a checkpoint: %s",
                    diag.message);
    }
}

void
resync_tick(struct resync *resync, unsigned tick_count, bool has_begun)
{
    int64_t now_ns = loop_now_ns(resync->options.loop);
    bool canary = fault_fires(resync->options.env->faults, FAULT_CANARY_OLD_CHECKPOINT);
    if (resync->taker == NULL || taker_runs(resync->taker) || resync->arrived ||
        now_ns < resync->fetch.next_ns ||
        log_recovery_awaits_witnesses(resync->options.recovery, tick_count)) {
        return;
    }
    if (resync->fetch.joins || resync->left_behind || canary) {
        resync->fetch.next_ns = now_ns + (int64_t)RETRY_MS * NS_PER_MS;
        if (has_begun) {
            resync->fetch.leader_id = core_leader_id(resync->options.core);
        }
        start_taker(resync, canary ? 1 : apply_index(resync->options.apply) + 1, tick_count);
    } else if (!resync->fetch.cleared && has_begun && tick_count > SURE_TICKS &&
               core_leader_id(resync->options.core) != 0) {
        resync->fetch.cleared = taker_clear(resync->taker, NULL) == STATUS_OK;
    }
}

uint64_t
resync_incoming_index(const struct resync *resync)
{
    return resync->taker == NULL ? 0 : taker_index(resync->taker);
}

/* ---- a new directory ---- */

void
resync_note_answer(struct resync *resync, const struct peer_message *answer)
{
    if (answer->granted) {
        resync->fetch.leader_id = answer->number;
        resync->fetch.log_is_whole = answer->first_index == 1;
    }
}

static bool
prefers_checkpoint(struct resync *resync, const struct peer_message *answer)
{
    bool gone = answer->first_index > 1;
    if (resync->taker == NULL || resync->fetch.gives_up) {
        return false;
    }
    return gone || answer->log_index > LOG_ENTRIES_FEW || answer->log_bytes > LOG_BYTES_FEW ||
           fault_fires(resync->options.env->faults, FAULT_LOG_LONG);
}

bool
resync_plan_join(struct resync *resync, const struct peer_message *answer)
{
    resync->fetch.joins = prefers_checkpoint(resync, answer);
    resync->fetch.next_ns = loop_now_ns(resync->options.loop) + ANSWERS_NS;
    return resync->fetch.joins;
}

bool
resync_is_joining(const struct resync *resync)
{
    return resync->fetch.joins;
}

/* ---- when a fetch has ended ---- */

static void
failed(struct resync *resync, enum status status, const struct diag *diag)
{
    struct fetch *fetch = &resync->fetch;
    if (status == STATUS_CANCELLED) {
        return;
    }
    fetch->fruitless_count =
        taker_was_interrupted(resync->taker) ? 0 : fetch->fruitless_count + 1;
    if (fetch->fruitless_count > 0 && fetch->fruitless_count % TRIES_A_SOURCE == 0) {
        fetch->failed_id = fetch->from_id;
    }
    fetch->failure_count++;
    fetch->next_ns = loop_now_ns(resync->options.loop) +
                     (int64_t)MIN(fetch->failure_count, RETRY_TIMES_MAX) * RETRY_MS * NS_PER_MS;
    log_warning(resync->options.env->log, "cluster",
                "the checkpoint did not come, and is tried again: %s", diag->message);
    if (fetch->joins && fetch->log_is_whole && fetch->fruitless_count >= TRIES_BEFORE_LOG) {
        fetch->gives_up = true; /* replaying the log is slower, but works */
        fetch->joins = false;
        resync->options.join(resync->options.arg);
    }
}

/* Rule 11. */
static bool
may_install(struct resync *resync, const struct arrival *arrival)
{
    if (fault_fires(resync->options.env->faults, FAULT_CANARY_OLD_CHECKPOINT)) {
        return true;
    }
    return !roster_has_left(resync->options.roster) &&
           arrival->membership.members.timeline.term ==
               roster_newest(resync->options.roster)->members.timeline.term &&
           arrival->index > apply_index(resync->options.apply) &&
           wal_term_of(resync->options.wal, arrival->index) != arrival->term;
}

static void
fetched(void *arg)
{
    struct resync *resync = arg;
    struct arrival arrival;
    struct diag diag;
    enum status status = STATUS_OK;
    if (!taker_take_result(resync->taker, &status, &arrival, &diag)) {
        return;
    }
    if (status != STATUS_OK) {
        failed(resync, status, &diag);
        return;
    }
    if (!may_install(resync, &arrival)) {
        log_info(resync->options.env->log, "cluster",
                 "the checkpoint of position %" PRIu64 " is not needed any more",
                 arrival.index);
        return;
    }
    resync->arrived = true;
    roster_freeze(resync->options.roster);
    core_halt(resync->options.core);
    log_recovery_note_kept(
        resync->options.recovery,
        taker_end_of_term(resync->taker, wal_last_served(resync->options.wal).term));
    wal_set_aside(resync->options.wal, log_recovery_agreed_index(resync->options.recovery) + 1);
    status = arrival_note(resync->options.env, resync->options.data_dir, &arrival, &diag);
    if (status != STATUS_OK) { /* then the node comes back as it was */
        log_warning(resync->options.env->log, "cluster", "the checkpoint cannot be noted: %s",
                    diag.message);
    }
    resync->options.checkpoint->arrived(resync->options.checkpoint_arg);
}

/* The receiver's thread. */
static void
on_fetched(void *arg)
{
    struct resync *resync = arg;
    loop_post(resync->options.loop, &resync->fetched_call);
}

/* ---- life cycle ---- */

struct resync *
resync_new(const struct resync_options *options)
{
    struct resync *resync = calloc(1, sizeof(*resync));
    ASSERT(resync != NULL);
    resync->options = *options;
    loop_call_init(&resync->fetched_call, fetched, resync);
    if (options->checkpoint == NULL || options->checkpoint->source_open == NULL) {
        return resync;
    }
    struct givers_options givers_options = {.env = options->env,
                                            .loops = options->loops,
                                            .wal = options->wal,
                                            .ops = options->checkpoint,
                                            .ops_arg = options->checkpoint_arg,
                                            .look = look,
                                            .arg = resync};
    resync->givers = givers_new(&givers_options);
    struct taker_options taker_options = {.env = options->env,
                                          .loops = options->loops,
                                          .data_dir = options->data_dir,
                                          .segment_bytes = options->segment_bytes,
                                          .ops = options->checkpoint,
                                          .ops_arg = options->checkpoint_arg,
                                          .self = options->self,
                                          .secret = options->secret,
                                          .ended = on_fetched,
                                          .arg = resync};
    taker_options.self.fetches = true;
    resync->taker = taker_new(&taker_options);
    return resync;
}

void
resync_stop(struct resync *resync)
{
    if (resync->taker != NULL) {
        taker_stop(resync->taker);
        givers_stop(resync->givers);
    }
}

void
resync_delete(struct resync *resync)
{
    if (resync != NULL) {
        taker_delete(resync->taker);
        givers_delete(resync->givers);
        free(resync);
    }
}
