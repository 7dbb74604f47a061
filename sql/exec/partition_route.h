/* partition_route.h: the partition in which a new row belongs (sql/exec only).
 *
 * Picture:  a statement has one row writer, for the table that it names. If that is
 *           partitioned, the writer hands each row to the writer of a partition, which checks
 *           and encodes it. If it is a partition, each ancestor must route the row to it.
 *           A row that is updated in a child goes back to the writer of that child.
 * Promises: a partition is read, locked and planned when its first row comes, so that a
 *           statement pays only for the partitions that it writes.
 * Owns:     the writers of the partitions.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* Borrows `writer`, and of `ex` the context and the number of the run. */
struct partition_router *partition_router__new(struct row_writer *writer, struct execution *ex);
void partition_router__delete(struct partition_router *router); /* NULL is fine */

/* Is the writer's row within the bounds of its table and of all ancestors? */
MUST_CHECK enum status partition_router__admits(struct partition_router *router,
                                                bool *admits_out);
/* Finds the writer of the partition for the writer's row. 23514 if there is none. */
MUST_CHECK enum status partition_router__route(struct partition_router *router,
                                               struct row_writer **partition_out);
/* Gives that row, as it is now, to the writer that was found. */
void partition_router__hand_over(struct row_writer *partition);
/* The reverse: the statement's writer takes its columns from that of a table below. */
void partition_router__take_back(struct row_writer *child);
/* Does the writer's row belong in `partition`, which is its table or lies below it? */
MUST_CHECK enum status partition_router__fits(struct partition_router *router,
                                              const struct table_def *partition,
                                              bool *fits_out);
/* The writer takes a stored row of a partition or a child. */
MUST_CHECK enum status partition_router__load(struct partition_router *router,
                                              struct object_id partition, struct slice tuple);
/* The indexes of a partition that stand for the arbiters of ON CONFLICT. */
MUST_CHECK enum status partition_router__arbiters(struct row_writer *partition,
                                                  const struct plan_conflict *conflict,
                                                  const struct object_id **arbiters_out);
/* For the row that was just routed to `partition`: the default partition on its way that has
 * lost its key to a partition attached while the statement ran; else NULL. */
MUST_CHECK enum status partition_router__find_narrowed(struct row_writer *partition,
                                                       const struct table_def **table_out);
