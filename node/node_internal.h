/* node_internal.h: the insides of struct node, for this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/cluster.h"
#include "node/audit.h"
#include "node/auth/login.h"
#include "node/checkpoint_wait.h"
#include "node/client/clients.h"
#include "node/hold.h"
#include "node/integrity/integrity.h"
#include "node/lane.h"
#include "node/link_locks.h"
#include "node/log_files.h"
#include "node/metrics/metrics.h"
#include "node/node.h"
#include "node/overrides.h"
#include "node/settings.h"
#include "node/state_hashes.h"
#include "node/switchover_relay.h"
#include "node/tablespaces.h"
#include "sql/sql.h"
#include "storage/page/pins.h"

struct rest;

/* Who waits until the log is applied up to an index. */
struct applied_waits {
    struct mutex mu;
    struct list waiting; /* guarded by mu: struct applied_wait */
};

enum upkeep_duty {
    UPKEEP_WATCH,
    UPKEEP_CHECKPOINT,
    UPKEEP_VACUUM,
    UPKEEP_FILL,
    UPKEEP_SAMPLES,
    UPKEEP_JOBS,
    UPKEEP_TABLESPACES,
    UPKEEP_LOCATIONS,
    UPKEEP_SCRUB,
    UPKEEP_HASHES,
    UPKEEP_ROWS,
    UPKEEP_COUNTS,
    UPKEEP_COUNTS_OUT,
    UPKEEP_REPAIR,
    UPKEEP_SWITCHOVER,
    UPKEEP_DUTIES
};

struct upkeep {
    struct mutex mu; /* LEAF */
    bool stopping;   /* guarded by mu */
    struct upkeep_worker {
        struct thread thread;
        bool started;
        struct cond changed;
        bool called;          /* guarded by mu: its next turn is due at once */
        struct waiter waiter; /* cancelled when the node stops */
    } workers[UPKEEP_DUTIES];
    atomic_bool bootstrap_wanted;
    atomic_bool checkpoint_failed; /* the newest one did */
    struct mutex checkpoint_mu;  /* one checkpoint at a time; NODE rank is not held below it */
    _Atomic(uint64_t) log_bytes; /* of entries applied */
    _Atomic(uint64_t) log_bytes_in_root; /* of those that the newest checkpoint has */
    struct checkpoint_waits checkpoint_waits;
};

struct node {
    struct arena arena; /* settings and texts that live as long as the node */
    struct settings settings;
    const struct node_world *world; /* while it is opened; NULL: the machine's */
    struct env env;
    struct logger log;
    struct log_files logs;
    struct audit *audit;        /* NULL: off */
    struct vfs_file *data_lock; /* the data directory */
    struct link_locks link_locks;
    struct cluster_identity identity;
    struct keeper *keeper; /* node/accounting/keeper.h */
    struct cluster *cluster;
    struct store *store;
    struct sql_engine *engine;
    struct sql_host host;
    const char *server_version; /* as SHOW has it */
    struct clients clients;
    struct logins logins;
    struct slice secret;                /* of the cluster; may be empty */
    struct memory_budget client_memory; /* theirs, together */
    struct side_calls *side_calls;      /* NULL in a simulation */
    struct lane *lanes;
    unsigned lane_count, next_lane;
    struct drivers drivers;
    struct hold hold;
    struct applied_waits applied_waits;
    struct state_hashes state_hashes;
    struct integrity integrity;
    struct upkeep upkeep;
    struct measurements measurements;
    struct overrides overrides;
    struct switchover_relay switchover_relay;
    struct tablespaces tablespaces;
    struct rest *rest;
    struct history *history;
    struct jobs *jobs;
    struct crashed_statements *crashed_statements;
    struct backup_records *backup_records;
    struct backup_sources *backup_sources;
    struct archiver *archiver;                    /* NULL: the log is not archived */
    bool clients_made, upkeep_runs, cluster_runs; /* how far node_open() came */
    _Atomic(bool) switching;                      /* a switchover is under way: one at a time */
    _Atomic(bool) reloading;                      /* one reload at a time */
    _Atomic(bool) upgrading;                      /* a step of an upgrade is under way here */
    _Atomic(bool) restarts;                       /* as another version; set under stop_mu */
    _Atomic(bool) disk_is_low;                    /* written by the upkeep thread */
    int64_t away_ns;         /* upkeep thread: when it last tried to hand the role over */
    int64_t expiry_warned_s; /* upkeep thread: when it last warned of the certificate */
    int64_t started_ns;      /* monotonic */
    int64_t started_us;      /* wall clock */
    struct mutex lead_mu; /* the next two and the store's admission of writers move together */
    _Atomic(bool) primary;
    _Atomic(uint64_t) seen_index;  /* of the log, by sessions here: relay.h */
    _Atomic(uint64_t) start_index; /* what was agreed when this node came up; 0: not known */
    _Atomic(bool) caught_up;       /* and is applied here */
    _Atomic(uint64_t) leader_term; /* of the term this node leads; 0 */

    struct mutex stop_mu;
    struct cond stop_cond;
    /* guarded by stop_mu */
    bool stop_requested, damaged, renewed; /* renewed: to be opened anew, with other data */
    struct diag fault;                     /* set once, with `damaged` */
};

/* ---- node.c ---- */
/* Asks that the node be closed, without a checkpoint, and opened again. Any thread. */
void node_request_renewal(struct node *node, const char *reason);
/* Asks that the node be closed, so that the binary of HOME/current takes its place. */
void node_request_restart(struct node *node);

/* ---- node_host.c: sql's and cluster's tables of functions ---- */
void node_host_init(struct node *node);
/* Before a statement blocks on the disk for long: its lane goes to a spare thread. */
MUST_CHECK enum status node_leave_lane(struct waiter *waiter, struct diag *diag);
void node_tell_versions(struct node *node); /* of the store, to the cluster */
extern const struct apply_ops node_apply_ops;
void node_store_damaged(void *node, const struct diag *diag); /* store_options.on_damage */
enum status node_propose(void *arg, enum entry_kind kind, struct slice payload,
                         struct waiter *waiter, struct diag *diag);
/* An entry of `term`, applied here: no other primary has taken writes before it. */
MUST_CHECK enum status node_commit_barrier(struct node *node, uint64_t term, struct diag *diag);

/* ---- copies.c: checkpoints for other members, and from them ---- */
extern const struct checkpoint_ops node_checkpoint_ops;

/* ---- node_wait.c: waiting for the log ---- */
void applied_waits_init(struct applied_waits *waits);
void applied_waits_deinit(struct applied_waits *waits);
/* Apply thread: position `index` is reached. */
void applied_waits_wake(struct applied_waits *waits, uint64_t index);
/* Waits until `index` is applied here. 57014, or 57P03 style STATUS_TIMEOUT at the deadline. */
MUST_CHECK enum status node_wait_applied(struct node *node, uint64_t index,
                                         struct waiter *waiter, int64_t deadline_ns,
                                         struct diag *diag);
/* A linearizable read of this node's state may begin: ReadIndex, then wait. Blocks. */
MUST_CHECK enum status node_read_barrier(struct node *node, struct waiter *waiter,
                                         struct diag *diag);
/* The same without waiting; false: it must be asked for. */
bool node_reads_at_once(void *host_arg);
bool node_is_lately_confirmed(void *host_arg);
/* Asks for it: client_read_answered() will be called, on any thread. */
void node_ask_read(struct node *node, struct client *client);
/* sql_host.await_read */
MUST_CHECK enum status node_await_read(void *host_arg, struct waiter *waiter,
                                       int64_t max_staleness_ns, struct diag *diag);
/* All is applied here that the cluster had agreed when this node came up: before that it would
 * show its own past. Any thread. */
bool node_has_caught_up(struct node *node);

/* ---- views/ ---- */
const struct host_view *node_views(void *host_arg, unsigned *count_out);
/* "healthy", "degraded" or "unhealthy", as v$cluster_nodes shows this node. */
const char *node_own_health(struct node *node);
/* Of the standby that is furthest behind, as far as this node knows; 0 without standbys. */
void node_worst_lag(struct node *node, const struct cluster_state *cluster, double *seconds_out,
                    double *bytes_out);
const char *node_member_health(struct node *node, const struct cluster_state *cluster,
                               unsigned member_no);

/* ---- upkeep.c: checkpoints, vacuum, bootstrap of the catalogs ---- */
MUST_CHECK enum status upkeep_start(struct node *node, struct diag *diag);
void upkeep_stop(struct node *node);
/* A duty's thread waits until it is called, for `wait_ns` at most. False: the node stops. */
bool upkeep_next_turn(struct node *node, enum upkeep_duty duty, int64_t wait_ns);
void upkeep_call(struct node *node, enum upkeep_duty duty); /* its next turn is due at once */
void upkeep_want_bootstrap(struct node *node);
void upkeep_want_watch(struct node *node); /* overrides_serve() has work */
void upkeep_want_fill(struct node *node);  /* the log brought an index of a large table */
/* On this thread, and to its end. A statement uses checkpoint_wait(). */
MUST_CHECK enum status upkeep_checkpoint(struct node *node, struct diag *diag);
/* Pins the newest checkpoint, for this process. *needs_out: the oldest log entry that it needs
 * besides those behind it; 0: none. */
MUST_CHECK enum status upkeep_pin_checkpoint(struct node *node, const char *name,
                                             struct pin_info *pin_out, uint64_t *needs_out,
                                             struct diag *diag);

/* ---- relayed.c ---- */
struct silent_members {
    uint64_t ids[CLUSTER_MEMBERS_MAX];
    unsigned count;
};
/* Upkeep, each turn: ends sessions of nodes that have been silent for long. `last` is its
 * memory from turn to turn, zero at first. */
void relayed_look(struct node *node, struct silent_members *last);
/* sql_host.terminate_relayed */
void relayed_terminate(void *host_arg, uint64_t router_id, uint64_t session_no);

/* ---- switchover.c ---- */
struct switchover_request {
    char from[NODE_NAME_MAX], to[NODE_NAME_MAX];
    double drain_seconds;
    const char *user;   /* who asks; NULL: the node itself */
    const char *reason; /* of the node itself; may be NULL */
    bool dry_run;
    bool allows_older; /* the target may run an older binary than the primary */
};
/* Hands the primary role over; blocks. `report_out` (of `report_size`) gets a sentence in any
 * case. STATUS_NOT_FOUND: the target is no member. STATUS_AGAIN: it is not fit to lead now. */
MUST_CHECK enum status switchover_run(struct node *node,
                                      const struct switchover_request *request,
                                      char *report_out, size_t report_size, struct diag *diag);
/* Hands it to the member that is best placed, if this node is the primary and there is one
 * without trouble of its own. A few seconds at most; what fails is logged. */
void switchover_away(struct node *node, const char *reason);

/* ---- slow_log.c ---- */
void slow_log_write(void *host_arg, const struct slow_statement *slow);

/* ---- descriptors.c ---- */
/* The most connections that leave room for the files of the node itself. */
unsigned descriptors_for_clients(const struct settings *settings);

/* ---- disk.c ---- */
/* Of the node's file system that has the least room. False: it cannot be known. */
bool disk_space(const struct node *node, struct vfs_space *space_out);
/* Upkeep: admits or refuses growth by what is left; when to look again. */
int64_t disk_look(struct node *node);
/* May more of a fetched checkpoint be written? Half the reserve stays, for log and votes. */
bool disk_takes_checkpoint(const struct node *node);
/* What a move of pages into the data directory leaves free: it must not stop writers. */
uint64_t disk_reserve_for_move(const struct node *node);
/* Work that rewrites pages asks after each step of so many whether their second copies are
 * about to stop writers. */
uint64_t disk_step_pages(const struct node *node);
bool disk_wants_checkpoint(const struct node *node);
/* Bytes that must be freed so that a last checkpoint fits besides the reserve; 0: it fits. */
uint64_t disk_lacks_for_restart(const struct node *node);
