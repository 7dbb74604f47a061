/* changes.h: what operators change in a cluster: its members, and by force its quorum.
 *
 * Promises: a change of members is one log entry, adds or takes one vote at most, and begins
 *           when the one before it is agreed (rule 13). A refusal changes nothing, and its hint
 *           names a command that would work. A forced recovery begins a new timeline (rule 14).
 * See:      docs/ops/membership.md, docs/ops/disaster-recovery.md, ADRs 0055 and 0056.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

/* ---- members ---- */
enum change_kind {
    CHANGE_ADD,     /* reserves a seat for the holder of a join token */
    CHANGE_REPLACE, /* the same with a member's seat; its old node is turned away */
    CHANGE_REDEEM,  /* uses the token up; the node may connect from then on */
    CHANGE_REMOVE,
    CHANGE_PROMOTE,
    CHANGE_DEMOTE,
    CHANGE_MOVE, /* to another address or site */
};

struct member_change {
    enum change_kind kind;
    /* Name; host, port and site unless they stay; for the first three kinds the invitation. */
    struct member member;
    const char *reason; /* for the history */
    bool dry_run;
};

struct change_outcome {
    struct member member; /* as the change leaves it */
    unsigned voter_count; /* once all that are to vote have caught up */
    bool needs_hand_over; /* nothing was done: the primary cannot give its own vote up */
};

/* On the primary; blocks until the change is agreed, so not on the cluster loop.
 * STATUS_OUTCOME_UNKNOWN: this node stopped leading meanwhile. */
MUST_CHECK enum status cluster_change_members(struct cluster *cluster,
                                              const struct member_change *change,
                                              struct change_outcome *result_out,
                                              struct diag *diag);

struct members_news {
    uint64_t term, index;
    const char *name, *what, *reason; /* "n4", "is a voter", "it has caught up" */
    unsigned voters_before, voters_after;
};

/* What the node is told; cluster loop. */
struct member_ops {
    void (*changed)(void *arg, const struct members_news *news); /* on the primary alone */
    void (*seated)(void *arg, unsigned seat);
    void (*forked)(
        void *arg); /* positions beyond this node's log have another meaning from now on */
    /* This node was removed or replaced, and takes no part any more. */
    void (*removed)(void *arg);
    /* It has applied what a forced recovery gave up: it must be closed, rewound and opened. */
    void (*must_rewind)(void *arg);
};

/* ---- forced recovery; cluster loop ---- */
struct log_survey {
    uint64_t leader_id; /* 0: none is known */
    uint64_t timeline, last_term,
        last_index; /* of the log, in the order in which logs are compared */
    uint64_t agreed_index;
    uint64_t uncertain_count;  /* commits in the log behind agreed_index */
    uint64_t told_index;       /* the most that another member has called agreed */
    uint64_t primary_heard_us; /* wall clock; 0: not since this node started */
};
/* `done` is called once: at once, or later by a thread that has read the log. */
typedef void (*log_survey_fn)(void *arg, const struct log_survey *survey);
void cluster_survey(struct cluster *cluster, log_survey_fn done, void *arg);
/* Makes this member the only voter, with all of its log. Others get a vote when they have
 * caught up: those of `site`, or with "" those that were to vote before. Refused if a primary
 * is known or the log does not end at `last_index` any more. */
MUST_CHECK enum status cluster_recover(struct cluster *cluster, const char *site,
                                       uint64_t last_index, struct diag *diag);

/* ---- rewinding; before the store is opened ---- */
struct rewind_range {
    uint64_t first,
        last; /* the store must go back to a root that needs no log outside of these */
};
/* STATUS_NOT_FOUND, without a word in diag: no rewind is due. cluster_open() completes it. */
MUST_CHECK enum status cluster_rewind_range(struct env *env, const char *data_dir,
                                            struct rewind_range *range_out, struct diag *diag);
