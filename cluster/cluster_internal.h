/* cluster_internal.h: the insides of struct cluster, for cluster/ *.c only.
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
#include "cluster/reads/freshness.h"
#include "cluster/reads/reads.h"
#include "cluster/resync/giver.h"
#include "cluster/resync/taker.h"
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

/* A checkpoint that this member wants: fetch.c. */
struct fetch {
    bool joins;        /* this directory is new and joins with a checkpoint */
    bool log_is_whole; /* or could do without */
    bool gives_up;     /* and will */
    uint64_t leader_id, from_id, failed_id;
    unsigned failure_count;
    unsigned fruitless_count; /* failures in a row that were no mere interruption */
    int64_t next_ns;
    bool cleared; /* nothing of an earlier try is left */
};

/* This member's request for a read index: read_index.c. */
struct read_question {
    struct read_list waiting, asked; /* for the next question; for the one under way */
    uint64_t leader_id;              /* who was asked; 0: no question is under way */
    uint64_t term, number;
    int64_t asked_ns;
};

/* This member as a witness, and its own witnesses: recovery/witness.c. */
struct witness {
    uint64_t since_term; /* the first that it has led or caught up with in this run; 0: none */
    struct wal_end goal; /* of catching up */
    uint64_t unheard_ids[CLUSTER_MEMBERS_MAX]; /* of the voters at the start; 0: no such one */
    unsigned lacking_count;                    /* for a majority */
};

/* Dropped commits that may have been acknowledged: recovery/dropped.c. */
struct doubt {
    _Atomic(uint64_t) number; /* of the newest list of this run; 0: none */
    uint64_t seen_number;     /* at the last review; the cluster loop's */
    atomic_bool is_unlisted;  /* a list could not be written */
    atomic_bool is_refuted;   /* by witnesses */
    atomic_bool has_alarm;
    _Atomic(uint64_t) kept_index; /* a checkpoint has come with the entries up to here; or 0 */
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
    struct watchdog *watchdog;
    struct loop_timer *tick;
    bool started;
    struct member_role role;

    /* cluster loop */
    bool begun;                 /* this directory belongs to a cluster, consensus runs */
    struct formation formation; /* until then */
    bool is_restored;           /* it was opened with the mark of a restore */
    struct buf last_copies;     /* the content of data/raft/last-copies */
    uint64_t told_agreed_index; /* the most that another member has called agreed */
    struct reads reads;
    struct read_question question;
    struct asks asks;
    struct transfer transfer;
    struct list tail_readings; /* threads of recovery/lost_commits.c, the oldest first */
    atomic_uint listing_count; /* of those that list; no append is taken meanwhile */
    unsigned tick_count;
    struct witness witness;
    int64_t
        unmatched_ns; /* since when no entry of the leader's log is agreed here; 0: one is */
    bool left_behind; /* warned of: the leader has not the log that this member needs */
    struct givers *givers; /* these two NULL: without checkpoints */
    struct taker *taker;
    struct fetch fetch;
    bool arrived; /* a checkpoint: this member waits to be opened anew */
    struct loop_call durable_call, submit_call, task_call, damage_call, fetched_call;

    struct mutex batch_mu; /* LOCK_RANK_BATCH */
    struct list units;     /* guarded by batch_mu */
    struct list tasks;     /* guarded by batch_mu */
    bool stopping;         /* guarded by batch_mu: refuse at once */

    struct mutex mu; /* LOCK_RANK_CLUSTER */
    /* guarded by mu; written by the cluster loop */
    struct {
        bool damaged;
        struct last_primary last_primary;
    } shown;
    struct freshness freshness;

    /* For cluster_read_index_now(): the index is stored before anybody can be told of what it
     * covers. */
    _Atomic(bool) sole_leader;
    _Atomic(uint64_t) agreed_index;

    _Atomic(int64_t) commit_time_us;
    _Atomic(uint32_t) cluster_version, page_format;
    struct doubt doubt;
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

/* ---- recovery/dropped.c ---- */
/* Log writer. */
void cluster__on_dropped(void *cluster, struct wal_item *const *items, size_t count);
void cluster__recall_dropped(struct cluster *cluster); /* at open: is there an alarm? */
void cluster__review_dropped(struct cluster *cluster); /* now and then: raises or ends it */

/* ---- recovery/witness.c ---- */
void cluster__call_witnesses(struct cluster *cluster); /* once consensus has begun */
/* A checkpoint should wait, for the run that follows it cannot hear them any more. */
bool cluster__awaits_witnesses(struct cluster *cluster);
/* For each ping and pong that is sent, and that comes. */
void cluster__testify(struct cluster *cluster, struct peer_message *state);
void cluster__hear_witness(struct cluster *cluster, uint64_t from_id,
                           const struct peer_message *state);

/* ---- recovery/lost_commits.c ---- */
/* Counts the commits of an entry, and gives each a line unless `lines` is NULL. */
uint64_t cluster__commits_of(const struct wal_item *item, struct buf *lines);
/* Writes lost-commits.TIMELINE: the commits behind entry `shared`, as far as the log still has
 * them. 0 stands for a fork that is unknown, and lists none. Not on the cluster loop. */
MUST_CHECK enum status cluster__list_lost_commits(struct cluster *cluster, uint64_t timeline,
                                                  uint64_t shared, struct diag *diag);
void cluster__start_listing(struct cluster *cluster, uint64_t timeline, uint64_t shared);
/* Completes a copy of `survey` by its uncertain_count. */
void cluster__count_uncertain(struct cluster *cluster, const struct log_survey *survey,
                              log_survey_fn done, void *arg);
/* Frees the readings that have ended. If it `waits`, those are all. */
void cluster__end_readings(struct cluster *cluster, bool waits);

/* ---- recovery/forced.c ---- */
/* This member has logged a forced list, which is not agreed yet. */
bool cluster__is_forcing(const struct cluster *cluster);
/* False: this member has left, to be rewound or because a write failed. */
bool cluster__enter_timeline(struct cluster *cluster, const struct membership *membership);
/* The log is open, and the store is at an older root: completes a rewind if one is due. */
MUST_CHECK enum status cluster__rewind_log(struct cluster *cluster, struct diag *diag);

/* ---- fetch.c ---- */
void cluster__fetch(struct cluster *cluster); /* each tick */
/* Is the log of its cluster, as a member describes it, too much for a new directory? */
bool cluster__prefers_checkpoint(struct cluster *cluster, const struct peer_message *answer);
uint64_t cluster__needed_index(struct cluster *cluster); /* of the log; UINT64_MAX: none */
void cluster__on_fetched(void *cluster);                 /* taker's thread */
void cluster__fetched(void *cluster);                    /* loop call */
void cluster__fetcher(void *cluster, struct stream *stream);
void cluster__look(void *cluster, struct membership *membership_out,
                   uint64_t *term_out); /* givers' threads */

/* ---- recovery/diverged.c ---- */
uint64_t cluster__agreed_index(struct cluster *cluster);
void cluster__tell_agreed(struct cluster *cluster, struct peer_message *state);
/* Of a ping or pong: does its sender count as a member? */
bool cluster__compare_logs(struct cluster *cluster, uint64_t key,
                           const struct peer_message *message);
void cluster__handle_parted(struct cluster *cluster, uint64_t key,
                            const struct peer_message *message);
/* The primary lacks entry `index`, which this member knows as agreed: tells all members. */
void cluster__tell_last_copy(void *cluster, uint64_t index);
void cluster__recall_last_copies(struct cluster *cluster); /* at open */
bool cluster__has_last_copy(const struct cluster *cluster, uint64_t id);
/* May consensus hear that directory, and be heard by it? */
bool cluster__shares_log(const struct cluster *cluster, uint64_t id);

/* ---- batch.c ---- */
void cluster__submit_units(void *cluster); /* loop call */
void cluster__refuse_units(struct cluster *cluster, enum status status);
void cluster__submit_term_start(struct cluster *cluster);

/* ---- tasks.c ---- */
void cluster__post_change(void *cluster, struct change_job *job); /* any thread */
void cluster__run_tasks(void *cluster);                           /* loop call */
void cluster__cancel_tasks(struct cluster *cluster);
void cluster__watch_transfer(struct cluster *cluster);
void cluster__pump_reads(struct cluster *cluster);
void cluster__end_transfer(struct cluster *cluster, enum status status, const char *why);
void cluster__handle_request(struct cluster *cluster, uint64_t from_id, uint64_t number,
                             struct slice bytes);

/* ---- read_index.c ---- */
void cluster__handle_read(struct cluster *cluster, uint64_t from_id, uint64_t number);
void cluster__handle_read_index(struct cluster *cluster, uint64_t from_id,
                                const struct peer_message *answer);
void cluster__ask_for_waiting(struct cluster *cluster);
void cluster__fail_question(struct cluster *cluster, enum status status);
void cluster__keep_fresh(struct cluster *cluster); /* at each tick */

/* ---- events.c ---- */
extern const struct core_ops cluster__core_ops;
extern const struct transport_ops cluster__transport_ops;
extern const struct roster_ops cluster__roster_ops;
void cluster__on_durable(void *cluster);                         /* log writer */
void cluster__durable(void *cluster);                            /* loop call */
void cluster__on_damage(void *cluster, const struct diag *diag); /* log writer, apply */
void cluster__damaged(void *cluster);                            /* loop call */
void cluster__tick(void *cluster);
void cluster__ping_for_reads(struct cluster *cluster);
struct peer_message cluster__my_state(struct cluster *cluster, enum peer_kind kind,
                                      uint64_t number);
void cluster__note_state(struct cluster *cluster, uint64_t from_id,
                         const struct peer_message *message);

/* ---- recovery/restore.c; only the third is for restored directories alone ---- */
/* Writes term and members of the cluster to be founded. */
MUST_CHECK enum status cluster__prepare_restored(struct cluster *cluster, struct diag *diag);
MUST_CHECK enum status cluster__begin_restored_log(struct cluster *cluster, struct diag *diag);
/* Are the directories of all other founders new? Logs now and then which one is not. */
bool cluster__restored_may_begin(struct cluster *cluster);
MUST_CHECK enum status cluster__found_restored(struct cluster *cluster, struct diag *diag);
