/* restore_statistics.h: pg_restore_relation_stats() and pg_restore_attribute_stats(), which
 * pg_dump 18 writes.
 *
 * Promises: they change what ANALYZE writes, under its lock and with its privileges. A figure
 *           that is wrong or that the planner has no use for gets a warning, and the others are
 *           stored. Figures that are not given stay as they are.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func_session.h"

/* The hook of sql/func/func_session.h. `args` are pairs of a name and a value. */
MUST_CHECK enum status restore_statistics__call(struct func_call *call, bool of_column,
                                                const struct type *const *types,
                                                const struct value *args, bool *is_whole_out);
