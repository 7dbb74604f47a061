/* checkpoint_timer.c: see checkpoint_timer.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/background/checkpoint_timer.h"
#include "base/macros.h"

#define RETRY_MS 900
#define LOW_DISK_INTERVAL_MS 2000
#define PRESSING_NEED 2

static enum checkpoint_reason
own_reason(struct checkpoint_facts facts, int64_t age_ms)
{
    if (facts.has_failed) {
        return age_ms >= RETRY_MS ? REASON_PRESSING : REASON_NONE;
    }
    if (facts.log_need >= 1 || facts.pages_need >= 1) {
        return REASON_WRITES;
    }
    if (facts.has_new_snapshot) {
        return REASON_SNAPSHOT;
    }
    bool is_time =
        age_ms >= facts.interval_ms || (facts.disk_is_low && age_ms >= LOW_DISK_INTERVAL_MS);
    return facts.has_changes && is_time ? REASON_INTERVAL : REASON_NONE;
}

struct checkpoint_plan
checkpoint_timer_look(struct checkpoint_timer *timer, struct checkpoint_facts facts)
{
    enum checkpoint_reason reason = own_reason(facts, facts.now_ms - timer->last_ms);
    if (!timer->is_wanted) {
        timer->wanted_ms = facts.now_ms;
    }
    timer->is_wanted = reason != REASON_NONE;
    timer->pages_need = facts.pages_need;
    timer->own_need = MIN(timer->own_need, facts.pages_need); /* others take checkpoints, too */
    bool has_room = facts.log_need < PRESSING_NEED &&
                    facts.pages_need < PRESSING_NEED + timer->own_need && !facts.disk_is_low;
    bool wants_turn = timer->is_wanted && reason != REASON_PRESSING;
    bool gives_way =
        wants_turn && has_room && facts.now_ms - timer->wanted_ms < facts.turn_timeout_ms;
    if (facts.is_asked) {
        bool may_be_cancelled = reason == REASON_NONE || gives_way;
        return (struct checkpoint_plan){.reason =
                                            may_be_cancelled ? REASON_ASKED : REASON_PRESSING,
                                        .rests = may_be_cancelled};
    }
    bool rests = reason == REASON_SNAPSHOT || (reason == REASON_INTERVAL && gives_way);
    return (struct checkpoint_plan){
        .reason = reason, .wants_turn = wants_turn, .gives_way = gives_way, .rests = rests};
}

void
checkpoint_timer_note_end(struct checkpoint_timer *timer, int64_t now_ms)
{
    *timer = (struct checkpoint_timer){.last_ms = now_ms};
}

void
checkpoint_timer_note_stop(struct checkpoint_timer *timer, double pages_need)
{
    if (pages_need > timer->pages_need) {
        timer->own_need += pages_need - timer->pages_need;
    }
}
