/* kept_statistics.h: the cumulative statistics that a transaction has read, which
 * stats_fetch_consistency keeps from changing.
 *
 * Promises: a view lists the objects of now under their names of now. An object that the view
 *           has listed before keeps its figures.
 * Owns:     session->transaction.statistics.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct table_def;

/* Takes the new rows of any host view. It puts the kept figures into them, and keeps those of
 * the other rows. With `snapshot`, the first call reads all views of such statistics. */
MUST_CHECK enum status kept_statistics_merge(struct sql_context *cx,
                                             const struct table_def *view,
                                             struct value *values_io, unsigned row_count);
/* pg_stat_clear_snapshot(), and the end of a transaction. */
void kept_statistics_clear(struct sql_session *session);
/* pg_stat_get_snapshot_timestamp(). False: no snapshot is kept. */
bool kept_statistics_time(const struct sql_session *session, int64_t *at_us_out);
