/* cluster_internal.h: the insides of struct cluster. No sub-folder includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/durable_file.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/loop.h"
#include "cluster/apply/apply.h"
#include "cluster/changes.h"
#include "cluster/consensus/core.h"
#include "cluster/control/asks.h"
#include "cluster/health/watchdog.h"
#include "cluster/log/wal.h"
#include "cluster/membership/formation.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/members.h"
#include "cluster/reads/read_index.h"
#include "cluster/recovery/log_recovery.h"
#include "cluster/resync/resync.h"
#include "cluster/roster/roster.h"
#include "cluster/time_units.h"
#include "cluster/transport/transport.h"

/* Something for the cluster loop to do; made by any thread. */
struct task {
    struct list link;
    void (*run)(struct cluster *cluster, struct task *task);    /* does not free */
    void (*cancel)(struct cluster *cluster, struct task *task); /* the loop will not run */
    uint64_t id, number;
    int64_t timeout_ms;
    char name[NODE_NAME_MAX];
    bool any;
    struct buf bytes;
    union {
        read_index_fn read;
        transfer_fn transfer;
        peer_reply_fn reply;
    } done;
    void *arg;
};

struct unit_waiter {
    refused_fn fn;
    void *arg;
};

/* What becomes one log entry. */
struct unit {
    struct list link;
    uint64_t term;
    enum entry_kind kind;
    struct buf payload;
    struct unit_waiter *waiters; /* of cluster_submit_txn() */
    size_t waiter_count, waiter_capacity;
    proposal_fn logged; /* of cluster_submit(); NULL: records of cluster_submit_txn() */
    void *arg;
};

/* The hand-over that cluster_transfer() has begun; valid while role.is_transferring. */
struct transfer {
    uint64_t target, term;
    int64_t deadline_ns;
    bool tried;
    transfer_fn done;
    void *arg;
};

struct cluster {
    struct cluster_options options; /* strings are ours */
    struct env *env;
    struct loops *loops;
    struct cluster_identity identity;
    char raft_dir[CLUSTER_PATH_MAX];
    struct loop *loop;
    struct loop_driver *driver;
    struct wal *wal;
    struct core *core;
    struct apply *apply;
    struct transport *transport;
    struct roster *roster;
    struct log_recovery *recovery;
    struct watchdog *watchdog;
    struct resync *resync;
    struct read_index *read_index;
    struct loop_timer *tick;
    bool started;
    struct member_role role;

    /* cluster loop */
    bool begun;                 /* this directory belongs to a cluster, consensus runs */
    struct formation formation; /* until then */
    struct asks asks;
    struct transfer transfer;
    unsigned tick_count;
    struct loop_call durable_call, submit_call, task_call, damage_call;

    struct mutex batch_mu; /* LOCK_RANK_BATCH */
    struct list units;     /* guarded by batch_mu */
    struct list tasks;     /* guarded by batch_mu */
    bool stopping;         /* guarded by batch_mu: refuse at once */

    struct mutex mu; /* LOCK_RANK_CLUSTER */
    /* guarded by mu; written by the cluster loop */
    struct {
        bool damaged;
        struct last_primary last_primary, former_primary;
    } shown;

    /* For cluster_read_index_now(): the index is stored before anybody can be told of what it
     * covers. */
    _Atomic(bool) sole_leader;
    _Atomic(uint64_t) agreed_index;

    _Atomic(int64_t) commit_time_us;
    _Atomic(uint32_t) cluster_version, page_format;
    peer_request_fn on_request;
    void *request_arg;
};

/* ---- founding.c ---- */
/* Writes the first term and the first log entry of a cluster whose list is durable. */
MUST_CHECK enum status cluster__complete_founding(struct cluster *cluster, struct diag *diag);
/* Begins consensus or, in a new directory, the search for the other members. */
MUST_CHECK enum status cluster__begin_or_form(struct cluster *cluster, struct diag *diag);
void cluster__form(struct cluster *cluster); /* at each tick until consensus has begun */
void cluster__handle_promise(struct cluster *cluster, uint64_t key,
                             const struct peer_message *message);
void cluster__handle_founding(struct cluster *cluster, uint64_t from_id,
                              const struct peer_message *message);
/* Begins consensus in a new directory, which then gets the log from the primary. */
void cluster__join(struct cluster *cluster);

/* ---- batch.c ---- */
void cluster__submit_units(void *cluster); /* loop call */
void cluster__refuse_units(struct cluster *cluster, enum status status);
void cluster__submit_term_start(struct cluster *cluster);

/* ---- tasks.c ---- */
void cluster__post_change(void *cluster, struct change_job *job); /* any thread */
void cluster__run_tasks(void *cluster);                           /* loop call */
void cluster__cancel_tasks(struct cluster *cluster);
void cluster__watch_transfer(struct cluster *cluster);
void cluster__end_transfer(struct cluster *cluster, enum status status, const char *why);
void cluster__handle_request(struct cluster *cluster, uint64_t from_id, uint64_t number,
                             struct slice bytes);

/* ---- events.c ---- */
extern const struct core_ops cluster__core_ops;
extern const struct transport_ops cluster__transport_ops;
extern const struct roster_ops cluster__roster_ops;
/* Log writer. */
void cluster__on_dropped(void *cluster, struct wal_item *const *items, size_t count);
void cluster__on_durable(void *cluster);                         /* log writer */
void cluster__durable(void *cluster);                            /* loop call */
void cluster__on_damage(void *cluster, const struct diag *diag); /* log writer, apply */
void cluster__damaged(void *cluster);                            /* loop call */
void cluster__tick(void *cluster);
struct peer_message cluster__my_state(struct cluster *cluster, enum peer_kind kind,
                                      uint64_t number);
void cluster__note_state(struct cluster *cluster, uint64_t from_id,
                         const struct peer_message *message);
