/* switchover_relay.h: a switchover that is asked of any node, and carried out by the primary.
 *
 * Promises: the request goes to one node, the primary as this node knows it, and no further.
 * Fails:    as switchover_run() does there; 08006 if the primary does not answer and the target
 *           is not seen to lead, which leaves open whether the roles will change.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/peer_calls.h"

#include <stdatomic.h>

struct switchover_request;

struct switchover_relay {
    /* The cluster loop fills the other fields while this is false, and upkeep reads them while
     * it is true. */
    atomic_bool has_request;
    struct peer_caller caller;
    char from[NODE_NAME_MAX], to[NODE_NAME_MAX], user[DIAG_NAME_MAX];
    uint32_t drain_ms;
    bool dry_run, allows_older;
};

/* As switchover_run(), on any node. Blocks. */
MUST_CHECK enum status switchover_ask(struct node *node,
                                      const struct switchover_request *request,
                                      struct waiter *waiter, char report_out[DIAG_TEXT_MAX],
                                      struct diag *diag);
/* The thread of UPKEEP_SWITCHOVER; arg is the node. */
void switchover_serve_run(void *arg);
