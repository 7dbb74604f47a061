/* lead.c: who should lead: the member that can serve. Elections look at the log alone,
 * so a member may win that has much to apply yet, or cannot apply at all. It serves nobody
 * until its TERM_START is applied: if that takes long and another voter is nearer to it, that
 * one is asked to take over.
 *
 * A member whose rows cannot be trusted (IS_UNSOUND) may win, too: it may have the only
 * log that can. It never serves, and hands over as soon as another voter has that log.
 *
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <stdatomic.h>

#define PATIENCE_TIMEOUTS                                                                      \
    1 /* of election: a leader that does not serve is let be for so long */

/* ---- trouble ---- */

void
cluster_note_trouble(struct cluster *cluster, enum member_trouble trouble, bool is_there)
{
    if (is_there) {
        atomic_fetch_or(&cluster->trouble, (unsigned)trouble);
    } else {
        atomic_fetch_and(&cluster->trouble, ~(unsigned)trouble);
    }
}

unsigned
cluster__trouble(const struct cluster *cluster)
{
    bool waits = apply_waits(cluster->apply);
    return atomic_load(&cluster->trouble) | (waits ? TROUBLE_APPLY : 0U) |
           (wal_is_short(cluster->wal, NULL) ? TROUBLE_SHORT_LOG : 0U);
}

/* ---- a better one ---- */

/* The voter within reach that has applied most, and of equal ones has most of the log, without
 * trouble if there is one; NULL: none. mu held. */
static const struct member_state *
most_applied(struct cluster *cluster, bool with_trouble)
{
    const struct member_state *best = NULL;
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        const struct member_state *state = roster_member(cluster->roster, i);
        if (state->self || !state->member.voter || !state->connected || state->expelled ||
            (with_trouble ? troubles_have(state->trouble, IS_UNSOUND) : state->trouble != 0)) {
            continue;
        }
        if (best == NULL || state->applied_index > best->applied_index ||
            (state->applied_index == best->applied_index &&
             state->log_index > best->log_index)) {
            best = state;
        }
    }
    return best;
}

static uint64_t
most_applied_id(struct cluster *cluster, bool with_trouble)
{
    mutex_lock(&cluster->mu);
    const struct member_state *best = most_applied(cluster, with_trouble);
    uint64_t id = best == NULL ? 0 : best->member.id;
    mutex_unlock(&cluster->mu);
    return id;
}

uint64_t
cluster__untroubled_successor(struct cluster *cluster)
{
    return most_applied_id(cluster, false);
}

uint64_t
cluster__successor(struct cluster *cluster)
{
    uint64_t id = cluster__untroubled_successor(cluster);
    return id != 0 ? id : most_applied_id(cluster, true);
}

/* One that has at most half as much to apply as this member. 0: none. */
static uint64_t
nearer_member(struct cluster *cluster)
{
    uint64_t id = 0, applied = apply_index(cluster->apply);
    mutex_lock(&cluster->mu);
    uint64_t agreed = cluster->role.commit_index;
    const struct member_state *best = most_applied(cluster, false);
    if (best != NULL && applied < agreed && best->applied_index > applied &&
        agreed - MIN(best->applied_index, agreed) <= (agreed - applied) / 2) {
        id = best->member.id;
    }
    mutex_unlock(&cluster->mu);
    return id;
}

bool
cluster__note_bar(struct cluster *cluster)
{
    if (cluster->barred_term != cluster->role.led_term &&
        troubles_have(atomic_load(&cluster->trouble), IS_UNSOUND)) {
        cluster->barred_term = cluster->role.led_term;
        apply_lost(cluster->apply);
    }
    return cluster->barred_term == cluster->role.led_term;
}

void
cluster__ask_to_take_over(struct cluster *cluster, uint64_t id, const char *reason)
{
    struct diag diag = {0};
    if (id != 0 && core_transfer(cluster->core, id, &diag) == STATUS_OK) {
        const struct member *member = members_find(core_members(cluster->core), id);
        log_info(cluster->env->log, "cluster", "member=%s is asked to take over: %s",
                 member == NULL ? "?" : member->name, reason);
    }
}

void
cluster__watch_lead(struct cluster *cluster)
{
    if (cluster->role.led_term != 0 && cluster__note_bar(cluster)) {
        if (core_transferee(cluster->core) == 0) {
            cluster__ask_to_take_over(cluster, cluster__successor(cluster),
                                      "this one must not lead");
        }
        return;
    }
    int64_t now_ns = loop_now_ns(cluster->loop);
    bool serves = apply_leading_term(cluster->apply) == cluster->role.led_term;
    if (cluster->role.led_term == 0 || serves || cluster->role.is_transferring ||
        cluster->watched_term != cluster->role.led_term) {
        cluster->watched_term = cluster->role.led_term;
        cluster->watched_ns = now_ns;
        return;
    }
    int64_t patience_ns = PATIENCE_TIMEOUTS * cluster->options.election_timeout_ms * NS_PER_MS;
    if (now_ns - cluster->watched_ns < patience_ns) {
        return;
    }
    cluster->watched_ns = now_ns; /* and again after as long */
    cluster__ask_to_take_over(cluster, nearer_member(cluster),
                              "it has less to apply than this one");
}
