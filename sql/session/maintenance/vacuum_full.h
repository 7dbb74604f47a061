/* vacuum_full.h: the work of VACUUM FULL on one table, and the lock that goes with it.
 *
 * Promises: the table is locked while the session's own node compacts it, and no longer.
 * Thread:   the session's.
 * See:      docs/adr/0080-one-node-at-a-time.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/maintenance/maintenance.h"

/* Adds the table's work for maintenance_on_each_node(). The lock goes when the next piece of
 * work begins, so the caller adds one more after the last table. */
MUST_CHECK enum status vacuum_full_add(struct maintenance *m, struct object_id table);
