/* watchdog.h: this member's troubles, and the hand-over of a primary that cannot serve.
 *
 * Raft's timeouts notice only a member that is silent. The watchdog notices one that still
 * answers but does no work. At each tick it probes three things that can hang: the cluster
 * loop, the log writer and the calls on pages. It joins its findings with the troubles that the
 * node reports (troubles.def), and asks another voter to take over when that helps.
 *
 * Promises: a member with unsound rows never serves as the primary. A pause of the whole
 *           process is not blamed on a disk.
 * Does not: tell other members of troubles; pings carry watchdog_trouble().
 * Owns:     the trouble bits and the state of the probes.  Borrows: all options, and the core.
 * Thread:   the cluster loop unless said.
 * See:      cluster/health/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/apply/apply.h"
#include "cluster/consensus/core.h"
#include "cluster/health/troubles.h"
#include "cluster/member_role.h"
#include "cluster/roster/roster.h"

struct watchdog;

struct watchdog_options {
    struct env *env;
    struct loop *loop;
    struct wal *wal;
    struct apply *apply;
    const struct roster *roster;
    struct mutex *mu; /* guards the roster's rows and `role` */
    const struct member_role *role;
    int64_t heartbeat_ms, election_timeout_ms;
    /* Returns the age of the oldest call on a page or a log file. May be NULL. */
    int64_t (*page_call_ns)(void *arg);
    void *arg;
};

struct watchdog *watchdog_new(const struct watchdog_options *options);
/* Comes before the first tick. The functions for any thread work without the core. */
void watchdog_attach(struct watchdog *watchdog, struct core *core);
void watchdog_delete(struct watchdog *watchdog); /* takes watchdog; NULL is fine */

/* ---- at each tick, in this order; the last two only while consensus runs ---- */
/* Notes that the loop runs, and logs a tick that is late. */
void watchdog_probe_loop(struct watchdog *watchdog);
/* Probes the log writer and the pages. A primary whose disk hangs begins to hand over. */
void watchdog_probe_disks(struct watchdog *watchdog);
/* A leader that must not serve, or has too much to apply, begins to hand over. */
void watchdog_check_leader(struct watchdog *watchdog);
/* Replaces the three above once this member has left: its loop then never counts as hung. */
void watchdog_disarm(struct watchdog *watchdog);

/* ---- who should lead ---- */
/* Bars this leader from serving for the rest of its term if its rows are unsound. Returns true
 * if the leader is barred, by this call or an earlier one. */
bool watchdog_bar_if_unsound(struct watchdog *watchdog);
/* Returns the connected voter that has applied most, or 0. A voter without trouble comes first,
 * and one with unsound rows is never chosen. */
uint64_t watchdog_successor(const struct watchdog *watchdog);

/* ---- any thread ---- */
void watchdog_note_trouble(struct watchdog *watchdog, enum member_trouble trouble,
                           bool is_there);
/* Returns this member's troubles, joined. A hung loop is not among them. */
unsigned watchdog_trouble(const struct watchdog *watchdog);
/* Is the last tick so old that the other members have gone on without this one? */
bool watchdog_loop_hangs(const struct watchdog *watchdog);
bool watchdog_pages_hang(const struct watchdog *watchdog);
/* Were the voters that are reached and write their logs no majority at the last probe? */
bool watchdog_is_stalled(const struct watchdog *watchdog);
