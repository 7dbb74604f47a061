/* tablespaces.h: this node follows the catalog's tablespaces, and tells sessions how far it is.
 *
 *   CREATE TABLESPACE --- check location ---> every node, before the commit
 *   the log ---> catalogs and definitions ---> each node's task: folders; in its turn the moves
 *   the session's job, after the commit ---> one node after the other: tablespaces_await()
 *
 * Promises: apply never waits for a tablespace and never fails for one. A node that cannot make
 *           a folder keeps the pages in its data directory, says so, and tries again each turn.
 * Thread:   see each function.
 * See:      storage/page/tablespaces.h, docs/adr/0071-tablespaces.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "node/rpc/peer_calls.h"
#include "sql/host.h"
#include "storage/page/tablespaces.h"

struct checkpointer;
struct jobs;
struct services;
struct tablespaces;

struct tablespaces *tablespaces_new(struct services *services, struct jobs *jobs,
                                    struct checkpointer *checkpointer);
void tablespaces_delete(struct tablespaces *tablespaces);
/* False: the tablespace has no problem here. Any thread. */
bool tablespaces_problem(struct tablespaces *tablespaces, uint32_t tablespace,
                         char text_out[DIAG_TEXT_MAX]);
/* Waits until this node has made the folders and moved the pages that the applied log asks for.
 * Fails with a sentence that has no subject if `tablespace` is not as the catalog says. */
MUST_CHECK enum status tablespaces_await(struct tablespaces *tablespaces, uint32_t tablespace,
                                         struct waiter *waiter, struct diag *diag);

/* ---- tablespace_calls.c ---- */
/* sql_host.check_location; a session's thread. */
MUST_CHECK enum status tablespaces_check_location(struct services *services,
                                                  struct waiter *waiter, const char *location,
                                                  struct diag *diag);
