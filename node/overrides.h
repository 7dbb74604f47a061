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

#include "node/peer_calls.h"
#include "sql/host.h"

#include <stdatomic.h>

struct override_request {
    bool writes;   /* else it is only checked */
    bool resets;   /* else it sets `value` */
    int64_t value; /* 0 or 1 for a Boolean */
    int key_no;    /* a row of settings.def; -1 with `resets`: all keys */
};

struct overrides {
    atomic_bool is_asking; /* a session of this node runs the statement */
    /* The cluster loop fills the next two while this is false; upkeep reads them while true. */
    atomic_bool has_request;
    struct peer_caller caller;
    struct override_request request;
};

/* sql_host.alter_node_key; a session's thread. */
MUST_CHECK enum status overrides_alter(void *host_arg, struct waiter *waiter,
                                       const struct node_key_change *change, struct diag *diag);
/* Answers the request that waits, if there is one. Upkeep. */
void overrides_serve(struct node *node);
