/* handover.c: a leader that cannot serve asks another voter to take over.
 *
 * Its disk hangs. A primary whose log writer hangs commits through the other voters, but keeps
 * all that it cannot write in memory, so it hands over if the stall lasts. One whose pages hang
 * hands over to a member without trouble. It does not drain first, because the statements that
 * wait for the volume never end.
 *
 * Its rows cannot be trusted (IS_UNSOUND). Such a member may win an election, because it may
 * have the only log that can. It never serves, and hands over as soon as another voter has that
 * log.
 *
 * It has much to apply. Elections look at the log alone, and the winner serves nobody until its
 * TERM_START is applied. If that takes long and another voter is nearer to it, that voter is
 * asked to take over.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/health/watchdog_internal.h"

#define SERVE_TIMEOUTS 1      /* of elections: a new leader has so long to begin serving */
#define HAND_OVER_TIMEOUTS 10 /* a disk that was only busy must not move the primary */

/* ---- choosing a successor ---- */

/* Returns the connected voter that has applied most, or NULL. Of equal voters it is the one
 * with the longest log. A voter with trouble counts only if `with_trouble` is set and its rows
 * are sound. mu held. */
static const struct member_state *
most_applied(const struct watchdog *watchdog, bool with_trouble)
{
    const struct member_state *best = NULL;
    for (unsigned i = 0; i < roster_count(watchdog->options.roster); i++) {
        const struct member_state *state = roster_member(watchdog->options.roster, i);
        if (state->self || !state->member.voter || !state->connected || state->expelled ||
            (with_trouble ? troubles_have(state->trouble, IS_UNSOUND)
                          : troubles_hampering(state->trouble) != 0)) {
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
most_applied_id(const struct watchdog *watchdog, bool with_trouble)
{
    mutex_lock(watchdog->options.mu);
    const struct member_state *best = most_applied(watchdog, with_trouble);
    uint64_t id = best == NULL ? 0 : best->member.id;
    mutex_unlock(watchdog->options.mu);
    return id;
}

uint64_t
watchdog_successor(const struct watchdog *watchdog)
{
    uint64_t id = most_applied_id(watchdog, false);
    return id != 0 ? id : most_applied_id(watchdog, true);
}

/* Returns a voter that has at most half as much to apply as this member, or 0. */
static uint64_t
nearer_member(const struct watchdog *watchdog)
{
    uint64_t id = 0, applied = apply_index(watchdog->options.apply);
    mutex_lock(watchdog->options.mu);
    uint64_t agreed = watchdog->options.role->commit_index;
    const struct member_state *best = most_applied(watchdog, false);
    if (best != NULL && applied < agreed && best->applied_index > applied &&
        agreed - MIN(best->applied_index, agreed) <= (agreed - applied) / 2) {
        id = best->member.id;
    }
    mutex_unlock(watchdog->options.mu);
    return id;
}

/* ---- handing over ---- */

/* Does nothing if `id` is 0 or a transfer is under way. `reason` is for the log. */
static void
ask_to_take_over(struct watchdog *watchdog, uint64_t id, const char *reason)
{
    struct diag diag = {0};
    if (id != 0 && core_transfer(watchdog->core, id, &diag) == STATUS_OK) {
        const struct member *member = members_find(core_members(watchdog->core), id);
        log_info(watchdog->options.env->log, "cluster", "member=%s is asked to take over: %s",
                 member == NULL ? "?" : member->name, reason);
    }
}

void
watchdog__leave_hung_disk(struct watchdog *watchdog, int64_t writer_waited_ns, bool pages_hang)
{
    if (watchdog->options.role->led_term == 0 || watchdog_is_stalled(watchdog)) {
        return;
    }
    uint64_t successor = writer_waited_ns > watchdog__timeouts_ns(watchdog, HAND_OVER_TIMEOUTS)
                             ? watchdog_successor(watchdog)
                         : pages_hang ? most_applied_id(watchdog, false)
                                      : 0;
    ask_to_take_over(watchdog, successor, "the disk of this one hangs");
}

bool
watchdog_bar_if_unsound(struct watchdog *watchdog)
{
    if (watchdog->barred_term != watchdog->options.role->led_term &&
        troubles_have(atomic_load(&watchdog->trouble), IS_UNSOUND)) {
        watchdog->barred_term = watchdog->options.role->led_term;
        apply_lost(watchdog->options.apply);
    }
    return watchdog->barred_term == watchdog->options.role->led_term;
}

void
watchdog_check_leader(struct watchdog *watchdog)
{
    if (watchdog->options.role->led_term != 0 && watchdog_bar_if_unsound(watchdog)) {
        if (core_transferee(watchdog->core) == 0) {
            ask_to_take_over(watchdog, watchdog_successor(watchdog), "this one must not lead");
        }
        return;
    }
    int64_t now_ns = loop_now_ns(watchdog->options.loop);
    bool serves =
        apply_leading_term(watchdog->options.apply) == watchdog->options.role->led_term;
    if (watchdog->options.role->led_term == 0 || serves ||
        watchdog->options.role->is_transferring ||
        watchdog->watched_term != watchdog->options.role->led_term) {
        watchdog->watched_term = watchdog->options.role->led_term;
        watchdog->watched_ns = now_ns;
        return;
    }
    if (now_ns - watchdog->watched_ns < watchdog__timeouts_ns(watchdog, SERVE_TIMEOUTS)) {
        return;
    }
    watchdog->watched_ns = now_ns; /* the next try comes after the same time */
    ask_to_take_over(watchdog, nearer_member(watchdog), "it has less to apply than this one");
}
