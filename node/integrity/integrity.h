/* integrity.h: page repair, the scrubber, and the comparison of state hashes.
 *
 * Thread: any, unless a function says otherwise.
 * See:    node/integrity/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "cluster/cluster.h"

struct checkpointer;
struct history;
struct integrity;
struct services;
struct state_hashes;

struct held_files;

/* ---- on the thread that opens and closes the node ---- */
struct integrity *integrity_new(struct services *services, struct checkpointer *checkpointer,
                                struct history *history, struct state_hashes *state_hashes,
                                struct held_files *held_files);
void integrity_delete(struct integrity *integrity);
/* Reads what earlier runs have noted. Before the store is opened. */
MUST_CHECK enum status integrity_load(struct integrity *integrity, struct diag *diag);
/* Keeps the node from leading if that is due. Before the cluster is started. */
void integrity_announce(struct integrity *integrity);
/* Gives up the rows that it keeps for another member. After the dispatcher has stopped. */
void integrity_stop(struct integrity *integrity);

/* ---- repair ---- */
/* Has an earlier run asked for a repair? Then this run serves no clients. */
bool repair_is_pending(const struct integrity *integrity);
/* Does this run carry that repair out? It may first give its rows to other members. */
bool repair_runs(const struct integrity *integrity);
/* Makes the next run of this node a repair, durably. False: this run repairs, there were too
 * many lately, or the note cannot be written. It may be called under latches. */
bool repair_request(struct integrity *integrity, const char *reason);
bool repair_is_requested(const struct integrity *integrity);
/* Where the store of a repair cannot be opened: the node is marked as damaged for good. */
void repair_give_up(struct integrity *integrity, struct diag *diag);
/* Apply thread: store_apply() while repair_runs(). */
MUST_CHECK enum status repair_apply(struct integrity *integrity, uint64_t index, uint64_t term,
                                    struct slice bytes, struct diag *diag);

/* ---- the scrubber ---- */
/* Starts a pass on this node. A pass that runs already goes on. */
void scrub_request(struct integrity *integrity);
/* Starts one when a page was overwritten, while memory may still have a good copy. */
void scrub_watch(struct integrity *integrity);
/* Starts a pass on the member `name`, or with NULL on all. *started_out has a bit for each
 * member of `state` that has answered. It may block. */
MUST_CHECK enum status scrub_start(struct integrity *integrity,
                                   const struct cluster_state *state, const char *name,
                                   struct waiter *waiter, unsigned *started_out,
                                   struct diag *diag);

/* ---- state hashes ---- */
/* sql_host.check_rows: 57P03 while this node's state hash differs from that of the others. */
MUST_CHECK enum status hash_watch_check_rows(struct integrity *integrity, struct diag *diag);
