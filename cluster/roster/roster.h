/* roster.h: the members of the cluster as this node knows them.
 *
 * The roster keeps the agreed lists of members, and one row for each node of the newest list.
 * A row has the member's state as last told, and a contact that describes the connection. On
 * the primary, the roster also changes the list. A member has a *key*, which follows from its
 * name, and a Raft *id*, which stands for its data directory (membership/members.h).
 *
 * Promises: rows and connections follow the newest agreed list, never one that is only logged.
 *           A change of members adds or takes one vote at most (rule 13). Members of different
 *           timelines exchange nothing but hellos (rule 14).
 * Does not: found or join a cluster (cluster/founding.c), or judge a member's log (recovery/).
 * Owns:     the lists, the rows and data/raft/members.  Borrows: all options and parts.
 * Thread:   the cluster loop, or the thread that opens the cluster, unless said. The loop
 *           changes rows under `mu`, and reads them without it. "mu held" means that the caller
 *           has locked it.
 * See:      cluster/roster/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "cluster/changes.h"
#include "cluster/consensus/core.h"
#include "cluster/member_role.h"
#include "cluster/membership/members.h"
#include "cluster/transport/transport.h"

struct roster;
struct change_job;

/* The node behind a row, whichever data directory it has. Only the cluster loop reads it. */
struct contact {
    struct member address; /* its id is the node's key */
    int64_t listed_ns;     /* when this node learnt of it; a new join token makes a new row */
    uint64_t told_id;      /* the Raft id in its last hello; 0: it has sent none */
    uint64_t cluster_id;   /* in that hello; 0: its directory belongs to no cluster yet */
    bool linked;           /* its connection to this node is up */
    int64_t linked_ns;     /* when `linked` was last set */
    bool compared;         /* its agreed log was compared with ours since its last hello */
    bool diverged;         /* the two logs differ */

    /* Directory known_id has had the log up to known_index, durable and agreed. */
    uint64_t known_id, known_index;

    /* The primary has waited since goal_since_ns for directory goal_id to apply goal_index. */
    uint64_t goal_id, goal_index;
    int64_t goal_since_ns;
    int64_t waits_ns; /* when it last said that its directory is new and takes no log yet */

    uint64_t needs_index; /* it needs the log from this entry on, as told at needs_ns */
    int64_t needs_ns;
    unsigned sending; /* how many checkpoints it sends, as told */

    /* For links.c; all times are monotonic. */
    int64_t answered_ns;                 /* of its last pong */
    int64_t cut_ns[CLUSTER_MEMBERS_MAX]; /* since when its link to each seat seems cut; or 0 */
    int64_t copy_first_ns, copy_last_ns; /* of a run of calls by a copy of it */
    int64_t copy_told_ns;                /* when the row's copy_address was last confirmed */
};

struct roster_ops {
    /* Has directory `id` the last copy of agreed entries? mu held. */
    bool (*has_last_copy)(void *arg, uint64_t id);
    /* A hello has told of a later timeline. Returns false if this member has left instead of
     * entering it. */
    bool (*enter_timeline)(void *arg, const struct membership *membership);
    /* The newest list is of another timeline, so positions that others have told are void. */
    void (*forked)(void *arg);
    /* roster_leave() has ended this member's part in the cluster. */
    void (*left)(void *arg);
    /* As cluster_state(). Any thread. */
    void (*observe)(void *arg, struct cluster_state *state_out);
    /* Has the cluster loop call roster_run_change(), or calls roster_refuse_change() if the
     * loop stops first. Any thread. */
    void (*post_change)(void *arg, struct change_job *job);
};

struct roster_options {
    struct env *env;
    const char *raft_dir, *cluster_name, *node_name;
    uint64_t id; /* of this data directory */
    int64_t election_timeout_ms;
    struct mutex *mu; /* LOCK_RANK_CLUSTER */
    const struct member_role *role;
    const struct member_ops *member_ops; /* may be NULL */
    void *member_ops_arg;
    const struct roster_ops *ops;
    void *arg;
};

/* These modules are made after the roster, because they need its lists. */
struct roster_parts {
    struct loop *loop;
    struct wal *wal;
    struct core *core;
    struct transport *transport;
};

/* ---- life cycle, in the order of the calls ---- */
struct roster *roster_new(const struct roster_options *options);
/* Fails if the founders are no valid list, or this node is not among them. */
MUST_CHECK enum status roster_set_founders(struct roster *roster, const struct member *founders,
                                           unsigned count, struct diag *diag);
/* Reads the agreed list. A new directory has none, and gets rows for the founders. */
MUST_CHECK enum status roster_load(struct roster *roster, struct diag *diag);
/* Replaces the loaded list with one that the caller has made durable. */
void roster_reload(struct roster *roster, const struct membership *membership);
void roster_attach(struct roster *roster, const struct roster_parts *parts);
/* Keeps a connection to each member from now on. */
void roster_connect(struct roster *roster);
void roster_delete(struct roster *roster); /* takes roster; NULL is fine */

/* ---- lists ---- */
const struct members *roster_founders(const struct roster *roster); /* as configured */
/* Returns the list in data/raft/members; its index is 0 if there is none. The pointer stays
 * valid, and other threads read through it with mu held. */
const struct membership *roster_membership(const struct roster *roster);
/* Returns the newest agreed list, which may come from a hello and be ahead of the log. */
const struct membership *roster_newest(const struct roster *roster);
/* Returns the term in which the timeline of roster_membership() began. Any thread. */
uint64_t roster_timeline_term(const struct roster *roster);
/* Returns the id that a cluster gets if it is founded with these members. */
uint64_t roster_new_cluster_id(const struct roster *roster, const struct members *founders);
/* Makes `members` the first list of a new cluster, durably. */
MUST_CHECK enum status roster_found(struct roster *roster, const struct members *members,
                                    struct diag *diag);
/* Takes over the list of a later timeline, which the caller has made durable. */
void roster_adopt(struct roster *roster, const struct membership *membership);
/* As core_ops.members_agreed. */
MUST_CHECK enum status roster_members_agreed(struct roster *roster, uint64_t index,
                                             struct diag *diag);
/* Learns from the list in a hello. Returns a reason to turn its sender away, or NULL. */
const char *roster_introduce(struct roster *roster, const struct peer_hello *hello);

/* ---- the end of this member's part ---- */
/* Halts consensus and closes all connections: this member was removed or must be rewound. */
void roster_leave(struct roster *roster);
bool roster_has_left(const struct roster *roster);
/* Ignores the lists in hellos from now on, because this member is about to be opened anew. */
void roster_freeze(struct roster *roster);
/* Returns true if this member has not left, and the roster is not frozen. */
bool roster_is_active(const struct roster *roster);

/* ---- rows; a row's number and pointers are valid until the newest list changes ---- */
unsigned roster_count(const struct roster *roster);
const struct member_state *roster_member(const struct roster *roster, unsigned row);
const struct contact *roster_contact(const struct roster *roster, unsigned row);
/* Returns roster_count() if no member has this key. */
unsigned roster_row_of_key(const struct roster *roster, uint64_t key);
/* These return NULL if there is no such member. */
const struct member_state *roster_member_of_id(const struct roster *roster, uint64_t id);
const struct contact *roster_contact_of_key(const struct roster *roster, uint64_t key);
/* Makes the cluster id of roster_membership() visible to roster_copy_state(). mu held. */
void roster_publish_cluster_id(struct roster *roster);
/* Fills in the members, cluster_id, members_index and timeline. Any thread; mu held. */
void roster_copy_state(const struct roster *roster, struct cluster_state *state);

/* ---- news of members ---- */
/* A member has said hello, or its connection has broken (hello is NULL). Returns the member's
 * contact, or NULL if no member has this key. */
const struct contact *roster_note_hello(struct roster *roster, uint64_t key,
                                        const struct peer_hello *hello);
/* Directory `id` is heard, although no message of it is whole yet. */
void roster_note_bytes(struct roster *roster, uint64_t id);
/* Notes the state that directory `id` has told in a ping, a pong or a PEER_FOUNDING. */
void roster_note_state(struct roster *roster, uint64_t id, const struct peer_message *message);
/* Notes the PEER_PROMISE of a member whose directory is new. */
void roster_note_waiting(struct roster *roster, uint64_t key,
                         const struct peer_message *message);
/* Sends PEER_FORGOT if a ping or pong tells of less log than its sender once had. */
void roster_check_memory(struct roster *roster, uint64_t key,
                         const struct peer_message *message);
/* These two update the row of directory `id`, which must have one. mu held. */
void roster_note_applied(struct roster *roster, uint64_t id, uint64_t applied_index);
void roster_note_trouble(struct roster *roster, uint64_t id, unsigned trouble);
/* Directory `id` needs log that this leader has no more. */
void roster_note_left_behind(struct roster *roster, uint64_t id);
/* These three set the flag of that name in the row. */
void roster_note_compared(struct roster *roster, unsigned row);
void roster_note_diverged(struct roster *roster, unsigned row);
void roster_note_last_copy(struct roster *roster, unsigned row);

/* ---- links among the members ---- */
/* Updates the seats and the copy_address of all rows. Each tick. */
void roster_review_links(struct roster *roster);
/* As transport_ops.copied. */
void roster_note_copy(struct roster *roster, uint64_t key, const char *address);
/* Adds this member's links to a ping or pong, which borrows from the rows. */
void roster_describe_links(const struct roster *roster, struct peer_message *state);

/* ---- sending ---- */
/* Drops the message if no member has directory `to_id` any more. */
void roster_send(struct roster *roster, uint64_t to_id, const struct peer_message *message);
/* Sends to all other members, whichever directories they have. */
void roster_broadcast(struct roster *roster, const struct peer_message *message);
bool roster_can_send(const struct roster *roster, uint64_t to_id);   /* is a connection up? */
bool roster_is_crowded(const struct roster *roster, uint64_t to_id); /* transport_crowded() */

/* ---- changes, on the primary ---- */
/* Logs the next step of a member that joins or has caught up, if one is due. Each tick. */
void roster_admit(struct roster *roster);
/* As cluster_change_members(): it blocks, so any thread but the cluster loop calls it. */
MUST_CHECK enum status roster_change_members(struct roster *roster,
                                             const struct member_change *change,
                                             struct change_outcome *result_out,
                                             struct diag *diag);
/* See roster_ops.post_change. Any thread may refuse. */
void roster_run_change(struct roster *roster, struct change_job *job);
void roster_refuse_change(const struct roster *roster, struct change_job *job);
/* Ends the change under way, if any, with STATUS_OUTCOME_UNKNOWN. */
void roster_abandon_change(struct roster *roster);
