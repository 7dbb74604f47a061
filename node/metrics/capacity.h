/* capacity.h: a node's sizes and loads, a record for each day (UTC) on which it ran.
 *
 * Promises: the newest CAPACITY_DAYS_MAX days are in data/capacity. A crash loses ten
 *           minutes of today's record at most. Dates follow the clock (calendar.h).
 * Thread:   capacity_save() on the thread of samples_run(); the others on any.
 * See:      docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/metrics/metrics.h"

#define CAPACITY_DAYS_MAX 400U

void capacity_open(struct measurements *measurements);
void capacity_close(struct measurements *measurements); /* fine if it was not opened */
/* Brings today's record up to date, in memory. */
void capacity_note(struct measurements *measurements, const struct metrics *sample);
/* Writes the file if that is due, or with `is_last` if anything has changed. */
MUST_CHECK enum status capacity_save(struct measurements *measurements, bool is_last,
                                     struct diag *diag);
