/* preference.h: where the operator wants the primary.
 *
 * `preferred_primaries` lists nodes and sites, the most wanted first. It is a row of the
 * catalog and of no file, so that no two nodes can hand the role to each other for ever.
 *
 * Promises: the primary hands over to a voter of a better rank that has been healthy for
 *           `[clustering] failback_interval`. That switchover ends no transaction: if one runs
 *           on, the primary stays, and tries again after the same interval.
 * Does not: influence an election, or give a learner a vote.
 * Thread:   any that may block.
 * See:      docs/ops/cluster.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/operate/switchover.h"
#include "sql/host.h"

/* sql_host.alter_node_key for this one name, and for RESET ALL. STATUS_NOT_FOUND, without a
 * message, for another name. */
MUST_CHECK enum status preference_alter(struct switchover *switchover, struct waiter *waiter,
                                        const struct node_key_change *change,
                                        struct diag *diag);
