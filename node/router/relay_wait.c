/* relay_wait.c: what ends a wait for the primary, and what does not.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/archive.h"
#include "node/router/relay_internal.h"

#define MS ((int64_t)1000 * 1000)
/* A member that is up says something every heartbeat. */
#define SILENCE_NS_MAX (500 * MS)
#define DEPOSED_NS_MAX (5000 * MS) /* of waiting for what a former primary may say */

static int64_t
now(const struct relay *relay)
{
    return clock_monotonic_ns(relay->client->services->env.clock);
}

bool
relay__primary_moved(const struct relay *relay)
{
    uint64_t leader_id = cluster_leader_id(relay->client->services->cluster);
    return leader_id != 0 && leader_id != relay->primary_id;
}

int64_t
relay__primary_heard_ns(const struct relay *relay)
{
    struct services *services = relay->client->services;
    struct cluster_state state;
    cluster_state(services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].member.id == relay->primary_id) {
            return state.members[i].heard_ns;
        }
    }
    return 0;
}

bool
relay__stays_behind(const struct relay *relay)
{
    return relay->stays && relay__primary_moved(relay) &&
           now(relay) - relay__primary_heard_ns(relay) < SILENCE_NS_MAX;
}

/* It has applied an entry of a later primary, so it will answer each unit by itself. */
static bool
former_primary_follows(const struct relay *relay)
{
    struct cluster *cluster = relay->client->services->cluster;
    struct cluster_state state;
    cluster_state(cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].member.id == relay->primary_id) {
            return relay__primary_moved(relay) &&
                   cluster_term_of(cluster, MIN(state.members[i].applied_index,
                                                state.durable_index)) == state.term;
        }
    }
    return false;
}

void
relay__extend_attempt(struct relay *relay, int64_t duration_ns)
{
    const int64_t end_ns = now(relay) + duration_ns;
    relay->attempt_end_ns = MAX(relay->attempt_end_ns, end_ns);
}

/* For a runner that has taken all whole messages. */
static bool
has_half_message(struct relay *relay)
{
    mutex_lock(&relay->mu);
    const bool has = relay->in.size > relay->in_used || relay->ends_in_record;
    mutex_unlock(&relay->mu);
    return has;
}

/* While a link is made nothing is lost by trying another node. A former primary that is alive
 * says soon what became of a unit: one waits until it is silent, for it hangs or is cut off;
 * but not for long unless it follows the new one, for it may be heard and hear nothing.
 * One that is silent in the middle of a message gets that time, too. It may have crashed, which
 * only the end of its link shows (relay__suspects_crash()). */
bool
relay__is_given_up(struct relay *relay, enum relay_wait wait)
{
    if (wait == RELAY_WAIT_LINK) { /* a cancel request is as patient as its unit */
        struct relay *own = relay->client->relay;
        return (relay == own ? relay__primary_moved(relay) && !relay__stays_behind(relay)
                             : relay__is_given_up(own, RELAY_WAIT_ANSWER)) ||
               now(relay) >= relay->attempt_end_ns;
    }
    if (wait == RELAY_WAIT_IMAGE && now(relay) >= relay->attempt_end_ns) {
        return true;
    }
    if (cluster_leader_id(relay->client->services->cluster) == relay->primary_id) {
        relay->deposed_ns = 0;
        return false;
    }
    relay->deposed_ns = relay->deposed_ns == 0 ? now(relay) : relay->deposed_ns;
    return (now(relay) - relay->deposed_ns >= DEPOSED_NS_MAX &&
            !former_primary_follows(relay)) ||
           (relay__primary_moved(relay) &&
            now(relay) - relay__primary_heard_ns(relay) >= SILENCE_NS_MAX &&
            !has_half_message(relay));
}

/* An exchange of the router's own that is broken off costs the link, and all that the session
 * there has. A session that is left while it unpacks an image keeps the next one from taking
 * it. So a cancel request waits for the client's unit, or joins the one that is sent. */
static bool
defers_cancels(const struct relay *relay, enum relay_wait wait)
{
    bool is_own = wait != RELAY_WAIT_ANSWER || relay->there == THERE_NOTHING;
    bool has_much = relay != relay->client->relay || relay->keeps || relay->image.size > 0 ||
                    relay->lock_stamp_there != 0;
    return is_own && has_much;
}

enum status
relay__wait(struct relay *relay, enum relay_wait wait, int64_t until_ns)
{
    struct waiter *waiter = &relay->client->waiter;
    if (!defers_cancels(relay, wait)) {
        return waiter_wait(waiter, until_ns);
    }
    const bool deferred = waiter_defer_cancels(waiter, true);
    const enum status status = waiter_wait(waiter, until_ns);
    UNUSED(waiter_defer_cancels(waiter, deferred));
    return status;
}
