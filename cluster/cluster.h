/* cluster.h: one member of a Raft group: agrees on a log of bytes and applies it in order.
 *
 * Promises: an entry reported committed is durable on a majority; every member applies the same
 *           entries in the same order, each once after the position it started from. A
 *           linearizable read waits for cluster_read_index().
 * Does not: know what an entry says (node hands it the apply table), nor SQL, nor pages.
 * Owns:     data/wal/ (log segments), data/raft/ (term, vote, identity); its threads: the
 *           cluster loop, the log writer, apply.  Borrows: env, tables of functions.
 * Thread:   calls from any thread unless said; callbacks on the thread named at their type.
 * Fails:    a failed log sync latches damage: the member stops acknowledging and steps down.
 * See:      cluster/README.md, docs/rules.md, docs/ARCHITECTURE.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/slice.h"
#include "base/status.h"
#include "base/wait.h"
#include "cluster/health/troubles.h"
#include "proto/entry.h"

#define CLUSTER_MEMBERS_MAX 16
#define NODE_NAME_MAX 64
#define SITE_NAME_MAX 32
#define COPY_ADDRESS_SIZE 56 /* "[IPv6 address]:port" */
#define FOUNDERS_SITE "main"
#define INVITATION_TEXT_SIZE 33 /* 128 bits in hexadecimal, and a zero */

struct cluster;

/* How a node came in that is no founder (docs/adr/0055-membership-at-run-time.md). */
struct invitation {
    char key[INVITATION_TEXT_SIZE];    /* random; tells a node from the one that it replaced */
    char digest[INVITATION_TEXT_SIZE]; /* of the join token's secret */
    int64_t expires_s;                 /* wall clock; 0: the token is redeemed */
    int64_t issued_s;                  /* wall clock; 0: not known, or the token is redeemed */
};

struct member {
    uint64_t id; /* Raft id: of the node's data directory; 0: not known yet */
    char name[NODE_NAME_MAX];
    char host[64];
    uint16_t peer_port, sql_port,
        api_port;             /* sql and api as the member announced them; 0 unknown */
    bool voter;               /* else learner */
    bool stays_learner;       /* else it gets a vote whenever it has caught up */
    uint8_t seat;             /* below CLUSTER_MEMBERS_MAX; no other member has the same */
    char site[SITE_NAME_MAX]; /* "": FOUNDERS_SITE */
    struct invitation invitation;
};

static inline const char *
member_site(const struct member *member)
{
    return member->site[0] != '\0' ? member->site : FOUNDERS_SITE;
}

/* For sets of members. */
static inline uint32_t
member_seat_bit(const struct member *member)
{
    return 1U << member->seat;
}

static inline bool
member_is_invited(const struct member *member)
{
    return member->invitation.expires_s != 0;
}

/* What the node does with committed entries; apply thread. */
struct apply_ops {
    /* Entry `index`; `bytes` empty for the core's own. Borrowed for the call. */
    enum status (*apply)(void *arg, uint64_t index, uint64_t term, struct slice bytes,
                         struct diag *diag);
    /* These entries come next, and this member does not lead. Returns how many of them it has
     * prepared for, at least one; it is called again after those. May be NULL. */
    unsigned (*prefetch)(void *arg, const struct slice *entries, unsigned count);
    /* After a run of entries, before the thread sleeps: good for wake-ups in bulk. */
    void (*applied)(void *arg, uint64_t index);
    /* Leadership, in log order: won and TERM_START applied (leader true), or lost. */
    void (*leadership)(void *arg, uint64_t term, bool leader);
    /* Before `damaged`, for bad bytes or a failed read, write or sync. True: the next run
     * repairs it, so the data directory is not marked. May be NULL. Any thread. */
    bool (*will_repair)(void *arg, const struct diag *diag);
    /* The log or disk is damaged: stop serving. Any thread. */
    void (*damaged)(void *arg, const struct diag *diag);
    /* May the commit of an own transaction take long now? Then it is not applied on the cluster
     * loop, which asks this. NULL: never. */
    bool (*is_slow)(void *arg);
};

struct checkpoint_position {
    uint64_t index, term;    /* of the last entry that the checkpoint contains */
    uint64_t log_from;       /* it needs the log from this entry on; at most `index` */
    uint32_t reader_version; /* it is sent to no older binary (base/release.h) */
};

/* Where checkpoints come from and go to. What the sink of one node asks, the source of another
 * answers; the cluster carries the bytes. Threads of resync/, unless said. */
struct checkpoint_ops {
    /* The log up to here may go. Cluster loop. */
    uint64_t (*durable_index)(void *arg);
    /* Takes a new checkpoint, and keeps it until it is closed. `head_out`: what a sink begins
     * with. */
    enum status (*source_open)(void *arg, void **source_out,
                               struct checkpoint_position *position_out, struct buf *head_out,
                               struct diag *diag);
    enum status (*source_answer)(void *source, struct slice question, struct buf *answer_out,
                                 struct diag *diag);
    void (*source_close)(void *source);
    /* Bytes a second for all that is sent, as of now. */
    uint64_t (*rate)(void *arg);
    /* Into `dir`; goes on with what an earlier try has left there. */
    enum status (*sink_open)(void *arg, const char *dir, struct slice head, void **sink_out,
                             struct diag *diag);
    /* An empty question: all is there. */
    enum status (*sink_ask)(void *sink, struct buf *question_out, struct diag *diag);
    enum status (*sink_take)(void *sink, struct slice answer, struct diag *diag);
    enum status (*sink_finish)(void *sink, struct diag *diag); /* all is durable */
    void (*sink_close)(void *sink);
    /* A checkpoint is to replace what this node has (cluster_install()): it must be closed and
     * opened anew. It takes no part in the cluster any more. Any thread. */
    void (*arrived)(void *arg);
};

struct cluster_options {
    struct env *env;
    const char *data_dir;
    const char *cluster_name;
    const char *node_name;
    const char *version; /* "0.6.0", told to the others */
    struct slice secret; /* that members prove to each other; empty: none. Borrowed */
    const char *listen_host;
    uint16_t peer_port, sql_port, api_port;
    uint32_t page_size; /* of the node's storage: members with another one are turned away */
    /* The founding members, this one among them, the same on all; ids are not looked at. They
     * tell a new data directory with whom to found a cluster, or where to find its own. */
    const struct member *founders;
    unsigned founder_count;
    uint64_t segment_bytes, keep_bytes;
    int64_t mark_sync_interval_ms; /* see cluster/log/wal.h */
    int64_t heartbeat_ms, election_timeout_ms;
    int64_t read_lease_ms;                /* that this member promises its leader; 0: none */
    uint64_t applied_index, applied_term; /* of the store as opened: replay starts behind it */
    const struct apply_ops *apply;
    const struct checkpoint_ops *checkpoint;
    const struct member_ops *members; /* cluster/changes.h; may be NULL */
    /* The age of the oldest call on a page or a log file. Cluster loop; may be NULL. */
    int64_t (*page_call_ns)(void *arg);
    void *arg;                          /* for `apply` and `page_call_ns` */
    void *checkpoint_arg, *members_arg; /* for those tables */
};

/* Reads the identity of this data directory, or draws it for a new one: Raft id and a boot
 * incarnation that is new and durable. Before cluster_open(), for the store needs them. */
struct cluster_identity {
    uint64_t id, incarnation;
};
MUST_CHECK enum status cluster_identity(struct env *env, const char *data_dir,
                                        const char *cluster_name, const char *node_name,
                                        struct cluster_identity *identity_out,
                                        struct diag *diag);

/* Puts the checkpoint of another member in its place, if one has arrived whole. Behind
 * cluster_identity(), before the store is opened. */
MUST_CHECK enum status cluster_install(struct env *env, const char *data_dir,
                                       struct diag *diag);

/* Opens the log (so that read_entry and log_durable work) without joining yet. */
MUST_CHECK enum status cluster_open(const struct cluster_options *options,
                                    struct cluster **cluster_out, struct diag *diag);
/* Starts threads, listens, joins: from here entries are applied. */
MUST_CHECK enum status cluster_start(struct cluster *cluster, struct diag *diag);
/* Stops taking part; returns when no callback runs any more. */
void cluster_stop(struct cluster *cluster);
void cluster_close(struct cluster *cluster); /* takes cluster, stopped */

/* ---- writing ---- */
struct proposal;
/* status OK: it was logged and reached `index` on this leader; its fate is told by apply.
 * Other: refused and certain never to be applied. Cluster loop; do not block. */
typedef void (*proposal_fn)(void *arg, enum status status, uint64_t index);
/* Queues a transaction record for the batch that is filling (ENTRY_TXNS). Copies `record`. The
 * batch holds one term (rule 1): a record of another term than the leader's is refused.
 * `refused` is called (cluster loop) only when it is refused. Never blocks. */
typedef void (*refused_fn)(void *arg);
void cluster_submit_txn(struct cluster *cluster, uint64_t term, struct slice record,
                        refused_fn refused, void *arg);
/* An entry of its own: parts, sequences, ... `logged` is called in any case. */
void cluster_submit(struct cluster *cluster, uint64_t term, enum entry_kind kind,
                    struct slice payload, proposal_fn logged, void *arg);

/* ---- reading ---- */
/* `index`: apply must have reached it before the read. STATUS_NOT_LEADER when this is not the
 * leader any more. Cluster loop. One round serves all that asked before it was sent. */
typedef void (*read_index_fn)(void *arg, enum status status, uint64_t index);
void cluster_read_index(struct cluster *cluster, read_index_fn done, void *arg);
/* The same without waiting, where no other voter need be asked: the sole voter that leads,
 * or a leader with a lease. False: ask cluster_read_index(). Any thread. */
bool cluster_read_index_now(struct cluster *cluster, uint64_t *index_out);
/* As cluster_read_index(), on any member: it asks whoever leads. STATUS_NOT_LEADER, at the next
 * heartbeat or later: no leader has answered, and the caller may ask again. */
void cluster_ask_read_index(struct cluster *cluster, read_index_fn done, void *arg);
/* Gives an index that covers all commits acknowledged up to `since_ns` of this member's
 * monotonic clock, from earlier answers. False: ask cluster_ask_read_index(). */
bool cluster_index_since(struct cluster *cluster, int64_t since_ns, uint64_t *index_out);
/* Every commit that was acknowledged more than so long ago is applied here. It is an upper
 * bound, which grows while this member is cut off. False: no bound is known yet. */
bool cluster_staleness_ns(struct cluster *cluster, int64_t *staleness_ns_out);
MUST_CHECK enum status cluster_read_entry(struct cluster *cluster, uint64_t index,
                                          struct buf *bytes_out, struct diag *diag);
/* About how many bytes of this node's log follow entry `index`. */
uint64_t cluster_log_bytes_after(struct cluster *cluster, uint64_t index);
/* Waits until the local log is durable through `index` (rule 10). */
MUST_CHECK enum status cluster_log_durable(struct cluster *cluster, uint64_t index,
                                           struct diag *diag);

/* What this member applied to is damaged: as damage to its log, a lasting latch; it stops. Any
 * thread. */
void cluster_report_damage(struct cluster *cluster, const struct diag *diag);

/* The mark alone, in `raft_dir`: for damage that is found before the cluster is open. */
void cluster_mark_damaged(struct env *env, const char *raft_dir, const struct diag *diag);

/* ---- control ---- */
typedef void (*transfer_fn)(void *arg, enum status status, const struct diag *diag);
/* Hands leadership to the voter `name` (NULL: the one without trouble that has applied most).
 * Cluster loop callback. */
void cluster_transfer(struct cluster *cluster, const char *name, int64_t timeout_ms,
                      transfer_fn done, void *arg);

/* ---- requests between nodes: the node's own, in protobuf or any bytes; at most 1 MiB ---- */
typedef void (*peer_reply_fn)(void *arg, enum status status, struct slice reply);
/* Cluster loop: answers by cluster_reply(), now or later. */
typedef void (*peer_request_fn)(void *arg, uint64_t from_id, uint64_t request_no,
                                struct slice request);
void cluster_on_request(struct cluster *cluster, peer_request_fn on_request, void *arg);
void cluster_reply(struct cluster *cluster, uint64_t to_id, uint64_t request_no,
                   struct slice reply);
/* STATUS_TIMEOUT when no answer came in time. */
void cluster_ask(struct cluster *cluster, uint64_t to_id, struct slice request,
                 int64_t timeout_ms, peer_reply_fn done, void *arg);

/* ---- observers ---- */
struct member_state {
    struct member member;
    bool self, leader, connected;
    bool expelled;    /* needs log that the leader has no more: waits for a checkpoint */
    char version[32]; /* of its binary */
    uint32_t cluster_version, page_format;          /* as last told; 0: not yet */
    uint64_t first_index, log_index, applied_index; /* as last told; of self: now */
    int64_t last_heard_us; /* wall clock of this node; self: now; 0: never */
    int64_t heard_ns;      /* the same on the monotonic clock, for how long ago */
    int64_t absent_ns;     /* monotonic: when it was last heard on a former timeline; or 0 */
    int64_t connected_ns;  /* monotonic: when it last said hello */
    bool has_answered;     /* a ping since that hello: our messages reach it */
    int64_t applied_commit_time_us; /* as last told: commit time of its newest applied txn */
    unsigned trouble;               /* as last told: enum member_trouble, joined */
    bool dropped_commits;           /* as last told: they may have been acknowledged */
    bool has_last_copy;             /* of agreed entries, which the primary lacks */
    uint64_t due_index;             /* see member_behind_ns() */
    int64_t due_ns;
    /* As last told: the members that it hears, and those that answer it; or 0. */
    uint32_t heard_seats, answered_seats;
    uint32_t cut_seats; /* the running members that its messages have not reached for seconds */
    char copy_address[COPY_ADDRESS_SIZE]; /* of a copy of it that is turned away; "": none */
    bool tells_time;
    int64_t clock_ahead_us; /* its wall clock less that of this node */
};

/* The last primary that this member has heard of, before it became primary itself. */
struct last_primary {
    char name[NODE_NAME_MAX]; /* "": none since this node started */
    int64_t heard_us;         /* wall clock */
    int64_t served_us; /* the same; of this member itself, when it last heard a majority */
    uint64_t term;
    bool handed_over, has_ended;
    bool met_later_term; /* this member itself: that made it step down, and no silence */
};

struct cluster_state {
    uint64_t id, term, leader_id; /* leader_id 0: unknown */
    uint32_t cluster_id;          /* as certificates name it */
    bool leader;                  /* this node, and its TERM_START is applied */
    bool damaged;
    uint64_t last_index, durable_index, commit_index, applied_index, first_index;
    uint64_t members_index; /* of the entry with the newest agreed list that is known here */
    uint64_t timeline;      /* how many forced recoveries the cluster has had */
    uint64_t lost_count;    /* commits that this run gave up for the last of those */
    struct last_primary last_primary;
    struct last_primary former_primary; /* the one of an earlier term that it has replaced */
    unsigned member_count;
    struct member_state members[CLUSTER_MEMBERS_MAX];
};
void cluster_state(struct cluster *cluster, struct cluster_state *state_out);
/* For how long the member has not applied what was agreed; 0: it has it all. Very long when it
 * has not caught up yet since its start (due_ns 0). `now_ns` of the monotonic clock. */
int64_t member_behind_ns(const struct cluster_state *cluster, const struct member_state *member,
                         int64_t now_ns);
const struct member_state *cluster_find(const struct cluster_state *cluster,
                                        const char *name); /* or NULL */
/* Is it this member, or connected and heard of lately? */
bool member_is_reached(const struct member_state *member, int64_t now_ns);
/* Are the voters that are reached and have no TROUBLE_LOG fewer than a majority? */
bool cluster_is_stalled(struct cluster *cluster);
/* Has this member TROUBLE_PAGES? */
bool cluster_pages_hang(struct cluster *cluster);
/* Has the cluster loop stood still for so long that the other voters have gone on without this
 * member? Then no request to the loop is answered, and the member's role is out of date. This
 * is also true for an instant after a pause of the whole process. */
bool cluster_has_dropped_out(struct cluster *cluster);
/* The `leader_id` of cluster_state() alone. */
uint64_t cluster_leader_id(struct cluster *cluster);
/* The present term if this node knows that member as its leader; else 0. */
uint64_t cluster_term_led_by(struct cluster *cluster, uint64_t id);
/* A node tells its applied commit time along with its heartbeats. */
void cluster_note_commit_time(struct cluster *cluster, int64_t commit_time_us);
/* The same for the cluster version that it has applied, which also decides the format of new
 * entries, and for its page format. A member that hears of a cluster version above its binary's
 * stops (apply_ops.damaged with STATUS_UNSUPPORTED). */
void cluster_note_versions(struct cluster *cluster, uint32_t cluster_version,
                           uint16_t page_format);
/* It tells the others of trouble, too (TROUBLE_APPLY is seen by itself). */
void cluster_note_trouble(struct cluster *cluster, enum member_trouble trouble, bool is_there);
