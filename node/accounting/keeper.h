/* keeper.h: the node's accounting (sql/accounting/) on the disk and between members.
 *
 * Promises: the counts are saved at each checkpoint interval and at a clean stop, and are
 *           exchanged with the other members at the same interval, when a member connects, and
 *           when a view asks.
 * Thread:   two upkeep threads: one saves and asks, the other answers. Two nodes may ask each
 *           other at the same moment, so one thread cannot do both.
 * Fails:    never. A member that does not answer counts with what it said last.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/accounting/accounting.h"

struct node;

void keeper_open(struct node *node); /* after the engine; reads the files */
void keeper_save(struct node *node); /* any thread that may block */
void keeper_close(struct node *node);
void keeper_run(void *node);
void keeper_answer_run(void *node);

/* Asks the connected members for their counts. Fails only if the wait does. */
MUST_CHECK enum status keeper_exchange(struct node *node, enum book book, struct waiter *waiter,
                                       struct diag *diag);
/* The counts of all nodes, as they are now. The caller clears the set if all went well. */
MUST_CHECK enum status keeper_read(struct node *node, enum book book, struct sql_context *cx,
                                   struct tally_set *set_out);
/* sql_host.reset_counts */
MUST_CHECK enum status keeper_reset(void *node, struct waiter *waiter, bool of_statements,
                                    struct diag *diag);
