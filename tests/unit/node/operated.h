/* operated.h: a simulated cluster in calm weather, which a test operates step by step.
 *
 * Machines are numbered from 0; machine 0 is node "n1". A call that waits fails the test after
 * OPERATED_PATIENCE_NS of simulated time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "tests/lib/unit.h"
#include "tests/world/sim_errand.h"

#define OPERATED_MACHINES 4U
#define OPERATED_S INT64_C(1000000000)
#define OPERATED_PATIENCE_NS (20 * OPERATED_S)

struct operated {
    struct sim_world *world;
    struct sim_member members[OPERATED_MACHINES];
    uint64_t token_count;
};

#define OPERATED_WAIT(cluster, condition)                                                      \
    for (int64_t end_ns = sim_world_now_ns((cluster)->world) + OPERATED_PATIENCE_NS;           \
         !(condition);) {                                                                      \
        if (!sim_world_step((cluster)->world, end_ns)) {                                       \
            fail_msg("waited in vain for %s", #condition);                                     \
        }                                                                                      \
    }

/* Founds a cluster with machine 0 as its primary, and a table t (n int). Never freed. */
struct operated *operated_found(unsigned founder_count);
void operated_run_for(struct operated *cluster, int64_t duration_ns);
/* Cuts or mends the links of that machine to all others. */
void operated_cut(struct operated *cluster, unsigned number, bool is_cut);
/* Stops the node as SIGTERM does, and begins to start it again. */
void operated_restart(struct operated *cluster, unsigned number);
/* The first column of the last row; the statement must succeed within the patience. */
long operated_sql(struct operated *cluster, unsigned number, const char *sql);

enum status operated_errand(struct operated *cluster, unsigned on, struct sim_errand *errand);
/* These ask the primary on machine `on`, and must succeed. */
void operated_change(struct operated *cluster, unsigned on, enum change_kind kind,
                     unsigned number);
void operated_make_primary(struct operated *cluster, unsigned number);
/* Adds the machine in that site ("": the primary's) and starts it; does not wait for it. */
void operated_add(struct operated *cluster, unsigned on, unsigned number, const char *site);

/* The entry of machine `number` in the list of machine `on`; NULL: none. */
const struct member *operated_entry(struct operated *cluster, unsigned on, unsigned number);
/* Does that list name the machine's present directory, with or without a vote? */
bool operated_lists(struct operated *cluster, unsigned on, unsigned number, bool is_voter);
