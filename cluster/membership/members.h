/* members.h: lists of members: who belongs to a cluster, and where each one listens.
 *
 * A member has two numbers. Its *Raft id* stands for one data directory: it is drawn at random
 * when the directory is made, and gone with it, for what that directory acknowledged is gone,
 * too. Its *key* follows from cluster and node name: connections are kept by it, whatever
 * directory the node has.
 *
 * Thread:   pure functions, but for the file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"
#include "base/vfs.h"
#include "cluster/cluster.h"

#define MEMBER_ADDRESS_MAX 448

/* Which branch of the log a list belongs to. All is zero until the first forced recovery. */
struct timeline {
    uint64_t count;                 /* of forced recoveries */
    uint64_t term;                  /* in which it began; it names the timeline */
    uint64_t parent_term;           /* names the timeline before it */
    uint64_t fork_index, fork_term; /* the last entry that it took over */
    uint64_t agreed_index;          /* up to here those entries were known to be agreed */
};

struct members {
    struct member list[CLUSTER_MEMBERS_MAX]; /* no two with one id, name or address */
    unsigned count;
    struct timeline timeline;
};

/* A vacant member has no data directory: it was invited, or has lost its own. Its id is one
 * that no directory draws. */
#define MEMBER_VACANT ((uint64_t)1 << 63)
static inline bool
member_is_vacant(const struct member *member)
{
    return (member->id & MEMBER_VACANT) != 0;
}

static inline void
member_vacate(struct member *member)
{
    member->id = MEMBER_VACANT | member->seat;
    member->voter = false;
}

uint64_t member_key(const char *cluster_name, const char *node_name); /* never 0 */
/* Founders by name, with the ids given (0: not known yet). Names and addresses must be there
 * and differ. */
MUST_CHECK enum status members_from_founders(const struct member *founders,
                                             unsigned founder_count,
                                             struct members *members_out, struct diag *diag);
const struct member *members_find(const struct members *members, uint64_t id); /* or NULL */
const struct member *members_find_name(const struct members *members, const char *name);
void members_remove(struct members *members, uint64_t id); /* fine if there is none */
void members_add(struct members *members, const struct member *member); /* there is room */
struct member *members_edit(struct members *members, const char *name); /* or NULL */
unsigned members_voter_count(const struct members *members);
/* How many voters have a lower id. */
unsigned members_voter_rank(const struct members *members, uint64_t id);

/* The text that the consensus core keeps for member `i`: "name host port", and what differs
 * from a founder as " key=value". The first member's text also has the timeline. */
void member_address_format(const struct members *members, unsigned i,
                           char text[MEMBER_ADDRESS_MAX]);
MUST_CHECK enum status member_address_parse(const char *text, struct members *members,
                                            unsigned i, struct diag *diag);

void members_encode(const struct members *members, struct buf *out); /* appends */
MUST_CHECK enum status members_decode(struct slice bytes, struct members *members_out,
                                      struct diag *diag);

/* What a data directory knows of its cluster: data/raft/members. */
struct membership {
    uint64_t cluster_id; /* drawn from the founders' ids; the same on all members, for ever */
    uint64_t index;      /* of the log entry with the newest agreed list */
    struct members members;
};
/* Operators and certificates name a cluster by the upper half of its id. The lower half tells
 * apart clusters that were founded with the same certificates. */
static inline uint32_t
membership_public_id(const struct membership *membership)
{
    return (uint32_t)(membership->cluster_id >> 32);
}
/* Is a list that stands in log entry `index` later than this one? */
bool membership_precedes(const struct membership *membership, const struct members *members,
                         uint64_t index);
uint64_t membership_cluster_id(const struct members *founders);               /* never 0 */
void membership_encode(const struct membership *membership, struct buf *out); /* appends */
MUST_CHECK enum status membership_decode(struct slice bytes, struct membership *membership_out,
                                         struct diag *diag);
MUST_CHECK enum status membership_write(struct vfs *vfs, const char *dir,
                                        const struct membership *membership, struct diag *diag);
/* STATUS_NOT_FOUND when there is none. */
MUST_CHECK enum status membership_read(struct vfs *vfs, const char *dir,
                                       struct membership *membership_out, struct diag *diag);
