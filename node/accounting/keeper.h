/* keeper.h: the node's accounting (sql/accounting/) on the disk and between members.
 *
 * Promises: the counts are saved at each checkpoint interval and at a clean stop, and are
 *           exchanged with the other members at the same interval, when a member connects, and
 *           when a view asks.
 * Thread:   a background task saves and asks. The dispatcher's thread answers, because two
 * nodes
 *           may ask each other at the same moment.
 * Fails:    never. A member that does not answer counts with what it said last.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/accounting/accounting.h"
#include "sql/host.h"

struct keeper;
struct services;

struct keeper *keeper_new(struct services *services);
void keeper_delete(struct keeper *keeper);
void keeper_open(struct keeper *keeper); /* after the engine; reads the files */
void keeper_save(struct keeper *keeper); /* any thread that may block */

/* Asks the connected members for their counts. Fails only if the wait does. */
MUST_CHECK enum status keeper_exchange(struct keeper *keeper, enum book book,
                                       struct waiter *waiter, struct diag *diag);
/* The counts of all nodes, as they are now. The caller clears the set if all went well. */
MUST_CHECK enum status keeper_read(struct keeper *keeper, enum book book,
                                   struct sql_context *cx, struct tally_set *set_out);
/* sql_host.reset_counts */
MUST_CHECK enum status keeper_reset(struct keeper *keeper, struct sql_context *cx,
                                    enum counts_reset what);
