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

#define MEMBER_ADDRESS_MAX 192

struct members {
    struct member list[CLUSTER_MEMBERS_MAX]; /* no two with one id, name or address */
    unsigned count;
};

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
void members_give_vote(struct members *members, uint64_t id);           /* keeps the order */
unsigned members_voter_count(const struct members *members);
/* How many voters have a lower id. */
unsigned members_voter_rank(const struct members *members, uint64_t id);

/* The text that the consensus core keeps for a member: "name host port". */
void member_address_format(const struct member *member, char text[MEMBER_ADDRESS_MAX]);
MUST_CHECK enum status member_address_parse(const char *text, struct member *member,
                                            struct diag *diag);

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
uint64_t membership_cluster_id(const struct members *founders);               /* never 0 */
void membership_encode(const struct membership *membership, struct buf *out); /* appends */
MUST_CHECK enum status membership_decode(struct slice bytes, struct membership *membership_out,
                                         struct diag *diag);
MUST_CHECK enum status membership_write(struct vfs *vfs, const char *dir,
                                        const struct membership *membership, struct diag *diag);
/* STATUS_NOT_FOUND when there is none. */
MUST_CHECK enum status membership_read(struct vfs *vfs, const char *dir,
                                       struct membership *membership_out, struct diag *diag);
