/* overrides.h: ALTER SYSTEM for keys of rustydb.toml, on all nodes.
 *
 *   session on the primary --- check ---> every node: would it start with the new value?
 *                          --- commit --> the catalog, and so the log
 *                          --- follow --> every node: conf/rustydb.auto.toml, then its settings
 *
 * A node that was away or joins later follows by itself. Until finalize nothing is committed:
 * the nodes that answer are told the value, and write it.
 *
 * Promises: if a node that answers refuses the value, nothing changes. A file is replaced
 *           atomically. A key that the catalog does not name stays as the node has it, and so
 *           does a number that was edited in the file after the node took it. The archive
 *           command counts only in the cluster that has set it, not in a restored one.
 * Thread:   any that may block.
 * See:      docs/ops/alter-system.md, ADR 0091.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"
#include "node/rpc/peer_calls.h"
#include "sql/host.h"

struct archiver;
struct logins;
struct overrides;
struct services;

struct overrides *overrides_new(struct services *services, struct logins *logins,
                                struct archiver *archiver);
void overrides_delete(struct overrides *overrides);
/* Tells the archiver what the catalog has. The engine is open, and no task runs yet.
 * `max_connections` is how many the node really admits. */
void overrides_open(struct overrides *overrides, unsigned max_connections, bool is_repairing);

/* sql_host.alter_node_key; a session's thread. */
MUST_CHECK enum status overrides_alter(struct overrides *overrides, struct waiter *waiter,
                                       const struct node_key_change *change, struct diag *diag);

/* A reload lies between these two, so that one thread at a time changes the settings. */
void overrides_begin_reload(struct overrides *overrides);
void overrides_end_reload(struct overrides *overrides);

/* The node's settings, with the rules, archive command and limit of connections in force. */
struct settings overrides_in_force(struct overrides *overrides, struct arena *arena);
/* Returns rustydb.auto.toml for a new member, or NULL if the cluster has set no key. In
 * `own_out` those keys have the values that RESET would bring back on this node. */
const char *overrides_for_new_member(struct overrides *overrides, struct arena *arena,
                                     struct settings *own_out);
/* Returns what the archive loses if that member is replaced or removed, or NULL. */
const char *overrides_warn_of_leaving(struct overrides *overrides, const char *name,
                                      struct arena *arena);
