/* core_internal.h: the insides of struct core, for this folder only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/rng.h"
#include "cluster/consensus/core.h"
#include "cluster/consensus/sender.h"
#include "cluster/time_units.h"

#include <raft.h>

#define MESSAGE_ENTRIES_MAX 256U

/* How far the leader has sent its log to a member since that member's last refusal. */
struct sent_log {
    uint64_t to_id, term, index;
};

enum timer_state {
    TIMER_IDLE,
    TIMER_SET,
    TIMER_DEFERRED, /* it came late, and lets waiting messages go first */
};

struct core {
    struct core_options options;
    struct raft raft;
    bool initialized, started, halted;
    struct loop_timer *timer, *tell_timer;
    struct sender *sender;
    struct members members;
    struct sent_log sent[CLUSTER_MEMBERS_MAX]; /* by the place in `members` */
    uint64_t demoted_id; /* who loses the vote by this member's last core_change(), or 0 */
    struct rng rng;
    enum core_role role;
    uint64_t term, leader_id, commit_index; /* as last told */
    int64_t last_ms;
    enum timer_state timer_state;
    int64_t due_ms;          /* when `timer` should run */
    int64_t promise_end_ms;  /* see core_promise(); 0: it has made none */
    int64_t answered_ms;     /* when this member last answered an append */
    raft_time excused_start; /* the start of the election timer that core_was_held_up() set */
    unsigned
        orphan_tries; /* to elect since the leader's process or our own ended; 0: one leads */
    unsigned late_votes; /* elections since the last leader that ended before the votes came */
    size_t usual_bytes;  /* of an entry: a moving average */
    /* While a step runs: where the entries of its update come from. */
    struct wal_item **submitted;
    unsigned submitted_count;
};

/* ---- core.c ---- */
MUST_CHECK enum status core__members_of(const struct raft_configuration *conf,
                                        struct members *out, struct diag *diag);
int64_t core__now_ms(struct core *core);
void core__stagger_timer(struct core *core);
uint64_t core__term_step(struct core *core); /* beyond the next term, to one of our own */
void core__reread_members(struct core *core);
void core__act(struct core *core, const struct raft_update *update);
/* libraft's answer, 0 for well; the update has been carried out then. */
int core__step(struct core *core, struct raft_event *event);
/* The change in force is taken for agreed if it lies at or before `agreed_index`. */
void core__confirm_change(struct core *core, uint64_t agreed_index);
void core__fail(struct core *core, const struct diag *diag);
/* A leader silent for nearly an election timeout does not keep us from voting. */
void core__forget_silent_leader(struct core *core);

/* ---- core_send.c ---- */
void core__send(struct core *core, const struct raft_message *raft);
/* That member has refused an append: entries that were sent to it may be sent again. */
void core__note_refusal(struct core *core, uint64_t from_id);

/* ---- core_timeline.c ---- */
/* This member must not lead: its log is short, or has not reached a timeline that the member
 * knows of (rule 14). */
bool core__abstains(const struct core *core);
bool core__is_sole_voter(const struct core *core);
void core__follow_in(struct core *core, uint64_t term); /* a higher one */
/* core_promise() from now on. A member that starts may have made one in its last run. */
void core__begin_promise(struct core *core);
bool core__has_promised(struct core *core);
