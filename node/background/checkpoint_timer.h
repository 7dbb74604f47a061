/* checkpoint_timer.h: when the node's next checkpoint is due, and how long it waits for a turn.
 *
 * Promises: a checkpoint that is due waits for a turn until twice as much has been written as
 *           makes one due, and for turn_timeout at most, also if it is stopped and repeated
 *           meanwhile. The pages that it wrote before a stop do not count. No checkpoint waits
 *           on a disk that is nearly full, because it returns the space of what was dropped.
 *           There the interval is two seconds at most.
 * Does not: read a clock or the node; checkpointer.c does.
 * Thread:   the checkpoint thread.
 * See:      docs/adr/0088-routines-give-way.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum checkpoint_reason {
    REASON_NONE,
    REASON_SNAPSHOT, /* this one and the next two take a turn */
    REASON_INTERVAL,
    REASON_WRITES,   /* much log, or many pages that lie on disk twice */
    REASON_ASKED,    /* a statement has its turn already; its cancel stops the checkpoint */
    REASON_PRESSING, /* the node cannot wait, and nothing stops the checkpoint */
};

struct checkpoint_facts {
    int64_t now_ms, interval_ms, turn_timeout_ms; /* the clock is monotonic */
    double log_need, pages_need; /* by what was written since the last one: it is due at 1 */
    bool has_failed;             /* the last checkpoint */
    bool has_new_snapshot;
    bool has_changes;
    bool is_asked; /* by a statement or a backup */
    bool disk_is_low;
};

struct checkpoint_plan {
    enum checkpoint_reason reason;
    bool wants_turn;
    bool gives_way; /* it waits if it gets no turn, and stops when the primary begins */
    bool rests;     /* while transactions commit, so that their syncs do not wait behind it */
};

struct checkpoint_timer {
    int64_t last_ms;   /* when the last checkpoint ended, or the node started */
    bool is_wanted;    /* the node needs the next one for itself */
    int64_t wanted_ms; /* since when */
    double pages_need; /* at the last look */
    double own_need;   /* of that, what stopped checkpoints have added */
};

/* What to do now. The first call that finds a checkpoint due begins its wait. */
struct checkpoint_plan checkpoint_timer_look(struct checkpoint_timer *timer,
                                             struct checkpoint_facts facts);
/* The checkpoint of the last look has succeeded or failed. */
void checkpoint_timer_note_end(struct checkpoint_timer *timer, int64_t now_ms);
/* It was stopped, and has left this need. */
void checkpoint_timer_note_stop(struct checkpoint_timer *timer, double pages_need);
