/* carried.c: see carried.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/carried.h"
#include "node/services/services.h"

#include <inttypes.h>
#include <stdio.h>

static const char *const failures[REPLAY_FATES] = {
    [REPLAY_DIFFERED] = "other answers",
    [REPLAY_UNREPEATABLE] = "not repeatable",
    [REPLAY_OVER_LIMIT] = "beyond rustydb.replay_limit",
    [REPLAY_CRASHED] = "may have crashed the primary",
    [REPLAY_LOST_AGAIN] = "lost a second primary",
    [REPLAY_NO_PRIMARY] = "found no primary",
    [REPLAY_SESSION_ENDED] = "lost their session"};

static void
note_event(const struct carried *carried, const char *node_name, struct history *history)
{
    const uint64_t count = carried->told[REPLAY_CARRIED] - carried->before[REPLAY_CARRIED];
    struct buf cost = BUF_EMPTY;
    char what[64];
    snprintf(what, sizeof(what), "carried over %" PRIu64 " transaction%s", count,
             count == 1 ? "" : "s");
    for (unsigned fate = REPLAY_CARRIED + 1; fate < REPLAY_FATES; fate++) {
        if (carried->told[fate] > carried->before[fate]) {
            buf_printf(&cost, "%s%" PRIu64 " %s", cost.size == 0 ? "failed: " : ", ",
                       carried->told[fate] - carried->before[fate], failures[fate]);
        }
    }
    buf_u8(&cost, 0);
    history_note(history,
                 &(struct history_event){.kind = "transactions",
                                         .subject = node_name,
                                         .term = carried->term,
                                         .position = carried->position,
                                         .weight = carried->weight,
                                         .what = what,
                                         .reason = "their primary was lost or changed",
                                         .cost = cost.size > 1 ? (const char *)cost.data : NULL,
                                         .pause_ms = -1});
    buf_deinit(&cost);
}

void
carried_watch(struct carried *carried, struct services *services, struct frontend *frontend,
              struct history *history, const struct cluster_state *state)
{
    const struct frontend_usage usage = frontend_usage(frontend);
    const uint64_t term = state->term + (state->leader_id == 0); /* that ends the pause */
    if (memcmp(usage.replays, carried->told, sizeof(carried->told)) == 0) {
        return;
    }
    if (carried->term != term || carried->weight == UINT8_MAX) {
        memcpy(carried->before, carried->told, sizeof(carried->before));
        carried->term = term;
        /* An earlier run of this node may have an event in this term. */
        carried->position = (uint64_t)clock_wall_us(services->env.clock);
        carried->weight = 0;
    }
    carried->weight++;
    memcpy(carried->told, usage.replays, sizeof(carried->told));
    note_event(carried, services->settings.instance_name, history);
}
