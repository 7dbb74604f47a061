/* aggregate.h: what groups by hash and groups of ordered rows share (sql/exec only).
 * Thread: that of the execution.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* What one aggregate takes from a batch. */
struct operands {
    struct vector *args;
    uint16_t *rows; /* those that its FILTER leaves */
    unsigned count;
};
MUST_CHECK enum status aggregate__operands(struct execution *ex,
                                           const struct plan_aggregate *one,
                                           const struct batch *in, struct arena *arena,
                                           struct operands *out);
/* A call of one of the aggregate's functions. What states keep goes into `state_arena`. */
struct func_call aggregate__call(struct execution *ex, const struct plan_aggregate *one,
                                 struct arena *arena, struct arena *state_arena);
/* The states of a new group. */
uint8_t *aggregate__new_states(const struct plan_node *plan, struct arena *arena);
/* GROUPING(a, b): a bit for each that the set does not have; the last argument's is 1. */
int32_t aggregate__grouping(const struct plan_aggregate *one, uint64_t set);
/* 53200 if states of this size do not fit beside the other memory of the query. */
MUST_CHECK enum status aggregate__check_memory(struct execution *ex, size_t state_bytes);

extern const struct node_ops exec__rollup_ops;
