/* overrides.h: ALTER SYSTEM for keys of rustydb.toml, on all nodes.
 *
 *   session on the primary --- check ---> every node: would it start with the new value?
 *                          --- write ---> every node: conf/rustydb.auto.toml, then its settings
 *
 * Promises: if a node refuses the value, no node changes. A file is replaced atomically.
 * Does not: tell a node that cannot be reached, then or later; the outcome says so.
 * Thread:   see each function.
 * See:      docs/ops/alter-system.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/rpc/peer_calls.h"
#include "sql/host.h"

struct overrides;
struct services;

struct overrides *overrides_new(struct services *services);
/* sql_host.alter_node_key; a session's thread. */
MUST_CHECK enum status overrides_alter(struct overrides *overrides, struct waiter *waiter,
                                       const struct node_key_change *change, struct diag *diag);
