/* prune.h: which partitions may hold rows that meet the conditions of a scan.
 *
 * Promises: a partition that is left out has no such row. The planner asks with the values that
 *           are constants, and the executor again with all of them, at each start of the scan.
 * Owns:     steps lie in the plan's arena.
 * Thread:   read by any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/partition/partition.h"
#include "sql/plan/operators.h"

/* What conditions say about the key of one partitioned table. A NULL step says nothing. */
struct prune_step {
    enum { PRUNE_AND, PRUNE_OR, PRUNE_COMPARE, PRUNE_ANY, PRUNE_NULL, PRUNE_NOT_NULL } kind;
    bool varies;    /* a value in it is only known to the executor */
    bool is_late;   /* and it is more than a parameter of the client */
    unsigned count; /* of `steps` or `values` */
    struct prune_step **steps;
    struct px **values; /* as in struct key_condition; ANY: the last one is an array */
    char sign;
    bool inclusive;
};

/* A partitioned table below an APPEND whose step varies. */
struct prune_level {
    const struct prune_level *next;
    const struct partitioning *partitioning;
    const struct prune_step *step;
    struct key_basis basis;
    unsigned *first_scans; /* by partition, and one more: its scans end where the next begin */
};

struct plan_append {
    unsigned count;
    struct plan_node **scans; /* each gives the columns of the APPEND */
    bool backward;            /* the last scan runs first */
    const struct prune_level *levels;
    struct px **guards; /* ID_UNION: a scan is left out unless its guard is true; NULL: none */
};

struct pruner {
    const struct partitioning *partitioning;
    struct key_basis basis; /* of the key in queries; a partition of another one is kept */
    struct arena *arena;    /* for the result */
    struct diag *diag;
    const struct zone *zone;
    /* Computes a value. NULL while planning. */
    enum status (*evaluate)(void *arg, const struct px *px, struct value *value_out);
    void *arg;
};
/* *kept_out has a flag for each partition. */
MUST_CHECK enum status prune_partitions(const struct pruner *pruner,
                                        const struct prune_step *step, bool **kept_out);

struct planner;
/* prune_partitions() while planning, as plan.partitions says. *step_io becomes NULL if nothing
 * is left to the executor. */
MUST_CHECK enum status prune_guards__choose(struct planner *pl, const struct pruner *pruner,
                                            struct prune_step **step_io, bool **kept_out);
