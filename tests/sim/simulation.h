/* simulation.h: a cluster in a simulated world, its clients, faults and checkers.
 *
 * Checks while it runs (a broken one is reported and ends the run):
 *   - equal state: all members, in all lives, have one hash at one position of a timeline;
 *   - the bank: in every snapshot on every node the accounts hold the same sum;
 *   - a session reads its own acknowledged transfer, on whatever node it is;
 *   - a strong read sees the newest acknowledged transfer of any session;
 *   - a named snapshot shows the same on every node that has it, and at the end, too;
 *   - no two clients that were told of no error have held one advisory lock at the same time;
 *   - no snapshot shows write skew between SERIALIZABLE transactions;
 *   - switchovers alone cost holders of advisory locks and callers of routines no error;
 *   - a strong read in a routine is not stale, also if it ends on a former primary;
 *   - statements fail only for reasons that the weather explains;
 *   - no member takes itself for damaged, and none stops unless it was removed or replaced;
 *   - no member refuses to start, unless it has no root from before a forced recovery
 *     (a member whose disk fails a sync, is full or has lost log is excused from these two);
 *   - the cluster version rises only by a finalize at which all members ran that version;
 *   - a member that is older than such a version may stop or refuse to start, if it names it;
 *   - each refused change of members has a hint;
 *   - no member has a root that is ahead of its durable log (rule 10);
 * and at the end, when all is healed:
 *   - every member on the list comes up and has the vote that it is to have;
 *   - a transfer gets through on each, all reach one state;
 *   - of each transfer in doubt whose gtid is known, rustydb_transaction_status() tells the
 * end;
 *   - an acknowledged transfer is in the history once, a refused one not at all, one in doubt
 *     at most once and as rustydb_transaction_status() says;
 *   - a forced recovery has lost only transfers behind the position that it reported, and has
 *     kept no more refused ones than it reported as uncertain;
 *   - no part of a routine is there twice, and none is missing that was acknowledged;
 *   - what a SERIALIZABLE reader has counted in a closed batch is still true;
 *   - balances are what the history makes them; storage's own checkers find nothing.
 * Thread: simulation_run() once in a process, for what lost its power keeps its memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define SIM_COMMITS_LEAST 100 /* of a run of 10 seconds or more */

enum canary {
    CANARY_NONE,
    CANARY_EARLY_ACK,      /* members acknowledge entries before their sync */
    CANARY_APPLY_SKIPS,    /* apply loses an effect now and then */
    CANARY_EARLY_ROOT,     /* a checkpoint's root does not wait for its pages */
    CANARY_ROOT_AHEAD,     /* nor for the log up to its index */
    CANARY_OLD_ID,         /* a new data directory votes for what the old one knew */
    CANARY_OLD_CHECKPOINT, /* a member takes a checkpoint whatever it has itself (rule 11) */
    CANARY_WRONG_MAJORITY, /* a primary takes several votes in one change (rule 13) */
    CANARY_NO_REWIND,      /* a member keeps what a forced recovery gave up (rule 14) */
    CANARY_EARLY_ENTRY_FORMAT, /* a release writes its new entries before finalize */
    CANARY_EARLY_PAGE_FORMAT,  /* or its new pages */
    CANARY_CACHE_TRUSTED,      /* a start takes the page cache for the log on disk */
    CANARY_SHORT_LOG_VOTES, /* a member whose disk has lost log votes as if it never had it */
    CANARY_BLIND_REPLAY,    /* a replay does not compare its answers (rule 16) */
    CANARY_BLIND_RETAKE,    /* a lock is taken again though another session has had it */
    CANARY_NO_BARRIER,   /* a router does not wait for the commits of a lost link (rule 15) */
    CANARY_WRITE_SKEW,   /* clerks get only snapshot isolation */
    CANARY_EARLY_REPORT, /* so do auditors */
};

/* What the operator does; the weather is the same in all plans. */
enum plan {
    PLAN_FIXED,    /* nothing */
    PLAN_MEMBERS,  /* adds, removes, replaces, moves, promotes and demotes; forces a quorum */
    PLAN_SITES,    /* builds a standby site, and changes sites by plan and by force */
    PLAN_UPGRADES, /* upgrades, rolls back and finalizes, among changes of members */
    PLAN_SWITCHOVERS, /* only changes the primary, often, beside clients that aim at that */
    PLAN_COUNT,
};

static inline bool
plan_changes_members(enum plan plan)
{
    return plan != PLAN_FIXED && plan != PLAN_SWITCHOVERS;
}

struct simulation_options {
    uint64_t seed;
    unsigned member_count; /* founders; an operator has two more machines */
    enum plan plan;
    bool has_administrator; /* who keeps snapshots and moves tables between tablespaces */
    int64_t seconds;
    enum canary canary;
    bool verbose;
};

struct simulation_result {
    bool violated;
    char what[400];
    uint64_t trace, event_count;
    uint64_t commit_count, doubt_count, refused_count, read_count;
    uint64_t crash_count, disk_loss_count, renewal_count, partition_count, leader_count,
        switchover_count;
    uint64_t calm_switchover_count; /* that clients were not allowed to notice */
    /* Statements and blocks that have succeeded across a change of the primary. */
    uint64_t moved_unlock_count, moved_routine_count, staying_routine_count,
        staying_holder_count, staying_auditor_count;
    uint64_t failed_sync_count, full_disk_count, lost_write_count;
    uint64_t snapshot_read_count, move_count;
    uint64_t change_count, dismissal_count, site_switch_count, recovery_count;
    uint64_t upgrade_count, rollback_count, too_old_count; /* of single nodes */
    uint32_t cluster_version;                              /* the highest that a member had */
    uint64_t rewind_count, resync_count; /* told to go back; found no root to go back to */
    uint64_t lost_count;                 /* acknowledged transfers that recoveries gave up */
};

void simulation_run(const struct simulation_options *options,
                    struct simulation_result *result_out);
