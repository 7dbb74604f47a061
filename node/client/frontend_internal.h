/* frontend_internal.h: the insides of struct frontend. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/client/clients.h"
#include "node/client/frontend.h"
#include "node/client/handover.h"
#include "node/client/hold.h"
#include "node/client/lane.h"
#include "node/client/receipts.h"
#include "node/services/services.h"

/* The members that were silent in the last round of relayed_watch(). */
struct silent_members {
    uint64_t ids[CLUSTER_MEMBERS_MAX];
    unsigned count;
};
bool silent_members_have(const struct silent_members *members, uint64_t id);

struct frontend {
    struct services *services;
    struct logins *logins;
    struct integrity *integrity;
    struct jobs *jobs;

    bool is_open;
    struct clients clients;
    unsigned max_connections; /* the setting, or what the limit of open files allows */
    unsigned sessions_max;    /* of clients and routers together */
    struct memory_budget client_memory; /* of all clients together */
    struct side_calls *side_calls;      /* NULL in a simulation */
    struct lane *lanes;
    unsigned lane_count, next_lane;
    struct drivers drivers;
    struct hold hold;
    struct handover handover;
    struct receipts receipts;
    _Atomic(uint64_t) replay_counts[REPLAY_FATES];
    /* The members that have announced a restart which keeps their clients; 0: a free place. */
    _Atomic(uint64_t) restarting_ids[CLUSTER_MEMBERS_MAX];
    uint64_t lock_offer_count; /* of the one switchover that may run */

    /* the watch task's */
    struct silent_members silent;
    int64_t listens_since_ns;     /* its first round; no silence is older */
    uint64_t kept_resident_bytes; /* after the last trim, less what clients have freed since */
    uint64_t seen_client_bytes;   /* that clients held in the last round */
};

/* descriptors.c: the most connections that leave enough open files for the node itself. */
unsigned descriptors_for_clients(const struct settings *settings);
/* `[server] lanes`, or one for each usable processor. */
unsigned lanes_wanted(const struct settings *settings);
/* Asks the other members to keep the locks and temporary tables of this node's clients while it
 * restarts. */
void relayed_announce_restart(struct frontend *frontend);
void lock_moves_lane_init(struct lane *lane);
/* The watch task: frees the locks that are reserved for clients which have left, or whose nodes
 * are `gone`. It also makes this node's idle clients claim theirs. */
void lock_moves_watch(struct frontend *frontend, const struct cluster_state *state,
                      const struct silent_members *gone);
