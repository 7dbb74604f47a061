/* sim_member.h: a whole server (struct node) as a machine of the simulated world.
 *
 * Promises: what runs is the product: storage, SQL, consensus, router, lanes; only REST is left
 *           out. A power loss freezes it where it stands; a start opens what its disk kept.
 * Owns:     the node; its disk is the world's.
 * Thread:   the world's, unless said. Starts and stops take simulated time: `state` tells.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/fault.h"
#include "base/hash.h"
#include "base/release.h"
#include "cluster/membership/members.h"
#include "node/node.h"
#include "tests/lib/sim_world.h"

#define SIM_SQL_PORT 5432
#define SIM_PEER_PORT 7432 /* until a member is moved */

enum sim_member_state {
    SIM_DOWN,    /* no power, or stopped */
    SIM_OPENING, /* node_open_in() runs */
    SIM_UP,
    SIM_CLOSING, /* node_stop() or node_free() runs */
    SIM_REFUSED, /* it did not start: `diag` */
};

struct sim_member_options {
    unsigned member_count; /* founders: members 0 to member_count - 1 */
    unsigned pool_pages, checkpoint_ms, lane_count;
    unsigned mark_sync_interval_ms, read_lease_ms;
    uint64_t segment_bytes, keep_bytes;
    bool verbose;
};

struct sim_member {
    struct sim_world *world;
    unsigned number;
    struct sim_member_options options;
    enum sim_member_state state;
    struct node *node;    /* while it is up, and while it stops */
    bool busy;            /* the test's threads are in the node: it may not be stopped */
    bool disk_lost;       /* and not yet empty */
    struct members seeds; /* for the configuration at its next start; none: it stays */
    const struct release *release; /* for its next start */
    struct env env;
    struct faults faults;
    struct diag diag;
};

/* Writes the configuration to the member's disk. It is down. */
void sim_member_init(struct sim_member *member, struct sim_world *world, unsigned number,
                     const struct sim_member_options *options);
void sim_member_start(struct sim_member *member);
/* Members 0 to count - 1 of a new world, with small files and a network of 50 to 500 us,
 * start to found a cluster. */
void sim_members_found(struct sim_member *members, unsigned count, struct sim_world *world);
/* Like SIGTERM. Only while it is up. */
void sim_member_stop(struct sim_member *member);
void sim_member_power_off(struct sim_member *member);
/* It is down: its next start finds an empty data directory. */
void sim_member_lose_disk(struct sim_member *member);
/* It is up: its power goes, and its disk loses the last blocks of the log, though they were
 * synced. */
void sim_member_lose_log_end(struct sim_member *member, unsigned block_count);
/* From its next start on it has these seeds, and listens where they say. */
void sim_member_configure(struct sim_member *member, const struct members *seeds);
/* Runs a function on a thread of the member; not when it goes down first. */
void sim_member_run(struct sim_member *member, loop_fn run, void *arg);

bool sim_member_is_primary(const struct sim_member *member);
/* These three need a node. The list is the newest agreed one that it knows. */
const struct membership *sim_member_list(const struct sim_member *member);
uint64_t sim_member_id(const struct sim_member *member);
bool sim_member_has_open_change(const struct sim_member *member); /* logged, not agreed */
/* It has heard of its removal, and asks to be stopped. */
bool sim_member_is_dismissed(const struct sim_member *member);
/* It holds what a forced recovery gave up; it is renewed, too. */
bool sim_member_must_rewind(const struct sim_member *member);
bool sim_member_is_damaged(const struct sim_member *member);
bool sim_member_log_is_short(const struct sim_member *member); /* needs a node */
/* It has agreed to a step of an upgrade: it is to be stopped and started. */
bool sim_member_changes_release(const struct sim_member *member);
uint32_t sim_member_cluster_version(const struct sim_member *member); /* 0 while it is down */
/* A checkpoint of another member has come: it is to be stopped and started. */
bool sim_member_is_renewed(const struct sim_member *member);
uint64_t sim_member_applied_index(const struct sim_member *member);
uint64_t sim_member_applied_term(const struct sim_member *member);
/* Of the newest durable root. */
uint64_t sim_member_root_index(const struct sim_member *member);
/* Of its log. */
uint64_t sim_member_durable_index(const struct sim_member *member);
/* The newest position with a known state hash; 0: none. */
uint64_t sim_member_hashed_index(const struct sim_member *member);
/* False when the member does not remember that position. */
bool sim_member_hash_at(const struct sim_member *member, uint64_t index,
                        struct hash128 *hash_out);
/* On a thread of the member: all its structures; XX001 or XX002 in diag. */
bool sim_member_verify(struct sim_member *member, struct diag *diag);
