/* calendar.h: the time of day for the records that a node keeps, and the steps of that time.
 *
 * It is the node's wall clock, unless most members agree on a time that is more than
 * CLOCK_SKEW_MAX_US away from it. Then it is their time.
 *
 * Promises: the steps outlive restarts in data/clock-steps. A step while no node ran is seen at
 *           the start.
 * Thread:   calendar_look() on any, and it never blocks; calendar_watch() on the watch task;
 *           calendar_mark_log() on the checkpoint task; calendar_save() on one thread.
 * See:      clock_steps.h, docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "node/services/clock_steps.h"

struct calendar;
struct services;

struct calendar *calendar_new(struct services *services);
void calendar_delete(struct calendar *calendar);
void calendar_open(struct calendar *calendar); /* reads the file; before the first look */
void calendar_watch(struct calendar *calendar);
/* If the last commit is dated in the future, the primary makes an empty one. It tells a restore
 * when the clock was put right, and dates the backups that follow. */
void calendar_mark_log(struct calendar *calendar);
/* Writes the file if that is due, and always with `is_last`. */
MUST_CHECK enum status calendar_save(struct calendar *calendar, bool is_last,
                                     struct diag *diag);

/* The result has the time and the era of this moment. */
struct clock_steps calendar_look(struct calendar *calendar);
/* How far that time is ahead of the node's wall clock; usually 0. */
int64_t calendar_offset_us(struct calendar *calendar);

/* Is the member's clock known, and do at most half of the known clocks agree with it? */
bool member_clock_differs(const struct cluster_state *cluster,
                          const struct member_state *member, int64_t now_ns);
