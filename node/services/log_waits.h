/* log_waits.h: waiting for the log: until a position is applied here, until a read is fresh
 * enough, or until an entry that the node proposes is committed.
 *
 * Thread: any that may block, unless a function says otherwise.
 * Fails:  57014 after a cancel, 57P03 at the deadline, 40001 if the node has lost its role.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/wait.h"
#include "cluster/cluster.h"

/* How long a statement waits for a primary, so that its client has an answer within 10 s. */
#define PRIMARY_TIMEOUT_NS ((int64_t)9500 * 1000 * 1000)

struct log_waits;
struct services;

struct log_waits *log_waits_new(struct services *services);
void log_waits_delete(struct log_waits *waits);

/* A wait without a thread. */
struct applied_wait {
    struct list link;
    uint64_t index;
    void (*reached)(void *arg); /* the wait is out of the list by then */
    void *arg;
};
/* Never blocks. `reached` runs on the apply thread, or at once if the position is applied. */
void log_waits_add(struct log_waits *waits, struct applied_wait *wait);
/* Apply thread: the log is applied up to `index`. */
void log_waits_wake(struct log_waits *waits, uint64_t index);

/* Waits until `index` is applied here, and its notifications are published. */
MUST_CHECK enum status log_waits_await(struct log_waits *waits, uint64_t index,
                                       struct waiter *waiter, int64_t deadline_ns,
                                       struct diag *diag);
/* Is everything applied here that the cluster had agreed when this node came up? Before that,
 * the node would show its own past. Never blocks. */
bool log_waits_has_caught_up(struct log_waits *waits);

/* ---- reads ---- */
/* STATUS_NOT_LEADER unless this node has led `term` at a time after the call. */
MUST_CHECK enum status log_waits_confirm_term(struct log_waits *waits, struct waiter *waiter,
                                              uint64_t term, struct diag *diag);
/* On the primary, waits until a linearizable read may begin (ReadIndex). */
MUST_CHECK enum status log_waits_read_barrier(struct log_waits *waits, struct waiter *waiter,
                                              struct diag *diag);
/* The functions of these names in sql/host.h. */
bool log_waits_reads_at_once(struct log_waits *waits);
bool log_waits_is_lately_confirmed(struct log_waits *waits);
MUST_CHECK enum status log_waits_await_read(struct log_waits *waits, struct waiter *waiter,
                                            int64_t max_staleness_ns, struct diag *diag);
bool log_waits_catch_up(struct log_waits *waits, struct waiter *waiter);

/* The highest position that a client of this node has seen on the primary. Every read here
 * waits for it. These three never block. */
uint64_t log_waits_seen_index(const struct log_waits *waits);
void log_waits_note_seen(struct log_waits *waits, uint64_t index);
/* After a forced recovery, which may have given that position up. */
void log_waits_forget_seen(struct log_waits *waits);

/* ---- entries ---- */
/* Without a waiter it returns at once. */
enum status log_waits_propose(struct log_waits *waits, enum entry_kind kind,
                              struct slice payload, struct waiter *waiter, struct diag *diag);
/* Commits an empty entry of `term`. After that, no other primary has taken writes before it. */
MUST_CHECK enum status log_waits_commit_barrier(struct log_waits *waits, uint64_t term,
                                                struct diag *diag);

/* Before a statement blocks on the disk for long: its lane goes to a spare thread. 53200 if
 * there is none. */
MUST_CHECK enum status waiter_leave_lane(struct waiter *waiter, struct diag *diag);
