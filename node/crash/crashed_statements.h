/* crashed_statements.h: the statements that have crashed a node, which all nodes refuse.
 *
 * Promises: a statement is known by its login role and its text without literals. It is refused
 *           from the crashed node's next start on, and on the others as soon as that node
 *           reaches them. That needs no primary and no quorum. The refusal ends when it is
 *           lifted on any node, and it does not hold for another build of the server.
 * Owns:     the node's list, and its file "crashed-statements".
 * Thread:   as each function says.
 * See:      crash_report.h, docs/ops/crashes.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

struct crashed_statements;
struct services;
struct waiter;

struct crashed_statements *crashed_statements_new(struct services *services);
void crashed_statements_delete(struct crashed_statements *list);
/* Before the node serves clients or peers. It takes over the note of the last crash. */
void crashed_statements_open(struct crashed_statements *list);
unsigned
crashed_statements_count(struct crashed_statements *list); /* that are refused; any thread */

/* sql_host.check_statement and sql_host.allow_statement. */
MUST_CHECK enum status crashed_statements_check(struct crashed_statements *list,
                                                const char *role, struct slice statement,
                                                struct diag *diag);
MUST_CHECK enum status crashed_statements_allow(struct crashed_statements *list,
                                                struct waiter *waiter, int64_t id,
                                                bool *was_refused_out, struct diag *diag);
