/* switchover.h: the planned change of the primary.
 *
 * Promises: a node runs one switchover at a time.
 * Thread:   any that may block.
 * See:      switchover.c for the steps.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "cluster/cluster.h"

struct checkpointer;
struct frontend;
struct history;
struct services;
struct switchover;

struct switchover *switchover_new(struct services *services, struct frontend *frontend,
                                  struct history *history, struct checkpointer *checkpointer);

struct switchover_request {
    char from[NODE_NAME_MAX], to[NODE_NAME_MAX]; /* switchover_ask() fills in empty ones */
    double drain_seconds;
    const char *user;   /* who asks; NULL: the node itself */
    const char *reason; /* of the node itself; may be NULL */
    bool dry_run;
    /* It gives up if transactions are running after the drain, or the target lacks an index. */
    bool spares_transactions;
    bool is_urgent;    /* it does not wait for the target's indexes */
    bool allows_older; /* the target may run an older binary than the primary */
};
/* On the primary: hands its role over. `report_out` (of `report_size`) gets a sentence in any
 * case. STATUS_NOT_FOUND: the target is no member. STATUS_AGAIN: it is not fit to lead now. */
MUST_CHECK enum status switchover_run(struct switchover *switchover,
                                      const struct switchover_request *request,
                                      char *report_out, size_t report_size, struct diag *diag);
/* The same on any node. The request goes to the primary as this node knows it, and no further.
 * 08006 if the primary does not answer and the target is not seen to lead, which leaves open
 * whether the roles will change. */
MUST_CHECK enum status switchover_ask(struct switchover *switchover,
                                      const struct switchover_request *request,
                                      struct waiter *waiter, char report_out[DIAG_TEXT_MAX],
                                      struct diag *diag);
/* Hands the role to the member that is best placed, if this node is the primary and there is a
 * member without trouble. It takes a few seconds at most, and logs a failure. */
void switchover_away(struct switchover *switchover, const char *reason);
