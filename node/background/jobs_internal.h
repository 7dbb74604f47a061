/* jobs_internal.h: what the files of this folder share.
 *
 *   QUEUED --runner--> RUNNING --> COMPLETED | FAILED | CANCELLED
 *
 * The status of a job is that of its first part, which is this node's. The parts of other nodes
 * are QUEUED until their turn comes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/progress.h"
#include "base/rate_limiter.h"
#include "base/tally.h"
#include "node/background/jobs.h"
#include "node/background/turn_protocol.h"
#include "node/background/turns.h"
#include "node/background/work_kinds.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"

#define JOB_TEXT_BYTES 256
#define WORKERS_MAX 14
#define JOB_SECOND_NS ((int64_t)1000 * 1000 * 1000)

enum job_status { JOB_QUEUED, JOB_RUNNING, JOB_COMPLETED, JOB_FAILED, JOB_CANCELLED };

enum job_origin {
    JOB_OF_USER,  /* a statement or a REST call */
    JOB_OF_NODE,  /* it began by itself; kept only if it took a second */
    JOB_OF_TURN,  /* the same after turn_try(); kept also if it is completed */
    JOB_OF_OTHER, /* a piece of another node's or thread's job; never listed */
};

enum job_claim { CLAIM_NONE, CLAIM_WANTS, CLAIM_HOLDS }; /* to this node's turn */

struct job_part {
    char node[NODE_NAME_MAX];
    enum job_status status;
    int64_t started_us, ended_us; /* wall clock; 0: not yet */
    double share;                 /* of its work that is done: 0 to 1, never falling */
    char message[JOB_TEXT_BYTES];
};

/* The nth of so many things is under way. */
struct job_step {
    size_t begun, count;
};

struct job {
    struct progress progress; /* the waiter's, while the job runs */
    struct jobs *jobs;
    enum job_origin origin;
    /* guarded by jobs.mu */
    struct list link;
    uint64_t id, session_no;
    char operation[32], target[JOB_TEXT_BYTES];
    struct waiter *waiter; /* NULL unless it runs */
    bool cancel_wanted;
    bool is_vacuum_full; /* its present statement */
    bool only_waits;     /* its statement is committed, and the nodes need it no more */
    bool may_be_left; /* by a drain: a client's statement, on a tour, with nothing to commit */
    struct work work; /* in hand on this node */
    bool is_light;    /* that work, when it began */
    enum job_claim claim;
    struct job_step statement, stage, piece;
    unsigned part_count;
    struct job_part parts[CLUSTER_MEMBERS_MAX];
    /* of a job for the runner; set before it is queued */
    char user[DIAG_NAME_MAX];     /* "": the node itself */
    char database[DIAG_NAME_MAX]; /* "": `postgres` */
    struct buf statements;
    /* its own thread */
    struct turn *turn;          /* that it holds; NULL: none */
    struct turn routine_turn;   /* see turn__stop_for_primary() */
    bool keeps_up;              /* with the writers, so it never rests */
    int64_t rested_ns, busy_ns; /* see rest_if_busy() */
    struct rate_limiter limiter;
    uint64_t seen_index;
    uint64_t yield_count; /* see work__keep_room() */
};

/* What a piece of work has done. */
struct work_result {
    uint64_t versions, entries; /* that a vacuum has removed */
    uint64_t moved;             /* rows, by a compaction */
    uint64_t position;          /* of a checkpoint */
    bool keeps_space;           /* older snapshots still need what was dropped */
    bool is_skipped;            /* the pages of the work have been dropped */
};

enum work_state { WORK_UNKNOWN, WORK_RUNS, WORK_DONE, WORK_FAILED }; /* sent as numbers */

/* A piece of work for another node. */
struct work_order {
    uint64_t job_id, piece_no; /* together they name it */
    uint64_t position;         /* of the log: to be applied first */
    struct work work;
};

struct work_report {
    enum work_state state;
    double share;
    struct work_result result;
    char message[JOB_TEXT_BYTES]; /* the failure; or for whom the work waits, if it does */
};

struct job_worker {
    struct jobs *jobs;
    struct thread thread;
    struct waiter waiter;
    /* guarded by jobs.mu */
    bool is_started;
    bool may_wait_long; /* with the work that runs */
    struct work_order order;
    struct work_report report;
    struct job *job;           /* while the work runs */
    struct peer_caller caller; /* waits for the end */
    int64_t asked_ns;
};

struct routine_state {
    bool runs;
    enum job_claim claim;         /* other nodes are told only of CLAIM_HOLDS */
    int64_t last_us;              /* wall clock, when it last ended; 0: never */
    char failure[JOB_TEXT_BYTES]; /* of that run */
};

/* What a task shows the other nodes: see turns.c. */
struct turn_state {
    bool has_looked;          /* its thread runs */
    uint64_t looked_position; /* the log up to here has left it no work that it can do */
};

/* The runner's; see changed_tables.c. */
struct changed_tables {
    struct tally_set counts; /* of the relations, for the round under way; else empty */
    unsigned next_no;
    struct tally_set before, notes;  /* of the last round, and of this one */
    int64_t next_round_ns, round_ns; /* when the next round is due, and the last one began */
    uint64_t applied_index;          /* at the start of the last round */
    unsigned percent;                /* of that round */
    bool is_settled;                 /* that round has had no news, and has put nothing off */
};

struct jobs {
    struct services *services;
    struct checkpointer *checkpointer;
    struct tablespaces *tablespaces;
    struct mutex mu; /* MAILBOX */
    struct cond has_order;
    int64_t opened_ns;
    /* guarded by mu */
    bool stopping;
    struct list all;  /* struct job, oldest first */
    uint64_t last_ms; /* in the newest id */
    struct job_worker workers[WORKERS_MAX];
    struct routine_state routines[ROUTINE_COUNT];
    struct turn_state turns[TURN_TASKS];
    struct turn_protocol protocol;
    int64_t analyze_from_us;     /* wall clock: the interval of auto-analyze counts from here */
    bool schedule_is_stored;     /* the runner's */
    struct buf due_tables;       /* the vacuum thread's; see auto_vacuum.c */
    struct buf computed_indexes; /* the runner's; see stale_indexes.c */
    uint64_t listed_at;          /* what had changed in the store by then */
    struct changed_tables changed_tables;
    char index_trouble[JOB_TEXT_BYTES]; /* guarded by mu; see jobs_index_trouble() */
};

/* ---- jobs.c ---- */
/* Lists a new job as RUNNING. Under jobs.mu. */
struct job *job__add(struct jobs *jobs, enum job_origin origin, const char *operation,
                     const char *target);
/* The calling thread runs the job from here on, until job__finish(). */
void job__start(struct job *job, struct waiter *waiter);
/* job__add() and job__start() for a single piece of work. */
struct job *job__start_work(struct jobs *jobs, enum job_origin origin, const char *operation,
                            const char *target, struct waiter *waiter, struct work work);
void job__begin_stage(struct job *job, size_t work_count);
void job__begin_work(struct job *job, struct work work);
void job__finish(struct job *job, const struct diag *failure); /* takes job */
void job__delete(struct job *job);                             /* under jobs.mu */
/* Under jobs.mu. Some work is only a wait for a task of the node, which runs as another job:
 * returns that one, or else `job`. */
const struct job *job__doer(const struct job *job);
/* Under jobs.mu: how much of the work in hand is done, and of this node's part. */
double job__work_share(const struct job *job);
double job__own_share(struct job *job);
void job__end_part(const struct job *job, struct job_part *part, enum job_status status,
                   const char *message);
/* Cuts a long text, and keeps it valid UTF-8. */
void job__copy_text(char copy[JOB_TEXT_BYTES], const char *text);

/* ---- turns.c; on the job's thread ---- */
/* Waits until this node has the turn for the job's work in hand. Only a cancel fails it. Call
 * turn__give_back() afterwards in any case, and keep *turn_out in place until then. */
MUST_CHECK enum status turn__take(struct job *job, struct turn *turn_out, struct diag *diag);
void turn__give_back(struct turn *turn);
/* Pauses the holder of a turn for as long as the primary works, or until it is cancelled. */
void turn__give_way(struct turn *turn);
/* For the job of a routine: where another job would pause, its waiter is cancelled. */
void turn__stop_for_primary(struct job *job);
/* Under jobs.mu; any thread. */
bool turn__is_held_by(struct jobs *jobs, enum turn_kind task);

/* ---- work.c ---- */
/* Light work takes no turn, and no other node pauses for it. Not under jobs.mu. */
bool work__is_light(struct store *store, struct work work);
/* Whenever the job's work may rest. It waits for a checkpoint if the disk is getting full. */
void work__keep_room(struct job *job);
/* On the job's thread. An object that has been dropped is no failure. */
MUST_CHECK enum status work__run(struct job *job, struct work work,
                                 struct work_result *result_out, struct diag *diag);

/* ---- tour.c ---- */
MUST_CHECK enum status tour__run(struct job *job, const struct job_tour *tour,
                                 struct diag *diag);

/* ---- workers.c ---- */
/* Has the member do the work, and waits for its end. `watch` is given its reports meanwhile.
 * A failure there is in *report_out; this call fails only when the waiter does. */
struct work_watcher {
    struct waiter *waiter;
    void (*watch)(void *arg, const struct work_report *report);
    void *arg;
};
MUST_CHECK enum status workers__ask(struct jobs *jobs, uint64_t member_id,
                                    const struct work_order *order,
                                    const struct work_watcher *watcher,
                                    struct work_report *report_out, struct diag *diag);
void workers__stop(struct jobs *jobs);

/* ---- runner.c ---- */
/* Runs a queued job on the runner's thread. Takes job. `sink` gets the statements' notices. */
MUST_CHECK enum status runner__run(struct job *job, struct sql_sink *sink, struct diag *diag);
/* Chooses the database of its statements, which its target then names. Under jobs.mu. */
void runner__set_database(struct job *job, const char *database);

/* ---- stale_indexes.c ---- */
/* On the runner's thread: rebuilds one index, if one needs that. False: none was tried. */
bool stale__rebuild_next(struct jobs *jobs);

/* ---- changed_tables.c ---- */
/* On the runner's thread: analyzes one table, if one needs that. False: none was tried. */
bool changed__analyze_next(struct jobs *jobs);
void changed__deinit(struct changed_tables *state);

/* ---- schedule.c ---- */
/* A sink for the notices of ANALYZE (SKIP_LOCKED). */
struct skip_watch {
    struct sql_sink sink;
    char warning[JOB_TEXT_BYTES]; /* about the last table that was skipped; "": none was */
};
struct skip_watch schedule__watch_skips(void);
/* For v$scheduled_jobs. `ran` false: nothing was done after all. */
void schedule__note_begin(struct jobs *jobs, enum routine routine);
void schedule__note_end(struct jobs *jobs, enum routine routine, bool ran, const char *failure);
/* job__finish() for a routine, which is repeated if it was stopped. Takes job. */
void schedule__finish_job(struct job *job, const struct diag *failure);
void schedule__load(struct jobs *jobs);
void schedule__analyze_if_due(struct jobs *jobs); /* the runner's thread */
