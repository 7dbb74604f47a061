/* plan.h: how a bound query will be run: a tree of operators.
 *
 * Promises: index look-ups for equality and ranges on prefixes of an index, hash joins and
 *           aggregates where they pay, row order from an index where it serves ORDER BY.
 * Owns:     the plan lies in cx->arena, immutable after planning; a prepared statement keeps it
 *           and runs it many times, also at the same time (execution state is exec's).
 * Thread:   planned on one session's thread, read by any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/plan/explain_output.h"
#include "storage/page/pages.h"

struct plan; /* operators.h defines it, for sql/plan and sql/exec */

MUST_CHECK enum status plan_query(struct sql_context *cx, const struct query *query,
                                  struct plan **plan_out);

/* A plan for one run, whose conditions have the values of cx->params. It borrows from
 * `general`, which plan_query() has made of the same query and which must outlive it. */
MUST_CHECK enum status plan_query_for_values(struct sql_context *cx, const struct query *query,
                                             const struct plan *general,
                                             struct plan **plan_out);
/* A general plan for parameters that stand for literals. It scans and locks no partition. If
 * plan_needs_values(), each run needs plan_query_for_class() or plan_query_for_values(). */
MUST_CHECK enum status plan_query_without_partitions(struct sql_context *cx,
                                                     const struct query *query,
                                                     struct plan **plan_out);
bool plan_lacks_partitions(const struct plan *plan);

/* The values that are like those of one run: see premises.h. */
struct plan_class {
    struct premises *premises;
    struct plan *plan; /* with parameters */
    bool is_shared;    /* else each run with such values needs a plan of its own */
};
/* For the values of cx->params, none of which is NULL. `own` is their plan_query_for_values(),
 * and the new plan is shared only if it is as good. `scratch` is needed until it returns. */
MUST_CHECK enum status plan_query_for_class(struct sql_context *cx, const struct query *query,
                                            const struct plan *own, struct arena *scratch,
                                            struct plan_class *class_out);
/* Do they hold for cx->params? Then these get the further values that the plan reads, in
 * cx->arena. */
bool premises_hold(const struct premises *premises, struct sql_context *cx);
/* Do the values of cx->params leave just the partitions of the plan of a class? */
MUST_CHECK enum status plan_has_partitions_of(const struct sql_context *cx,
                                              const struct plan *plan, bool *has_out);
/* Values that leave the same partitions get the same hash. `general` lacks partitions. */
MUST_CHECK enum status plan_hash_partitions(const struct sql_context *cx,
                                            const struct plan *general, uint64_t *hash_out);
/* The estimated cost of what cx->params may improve, in multiples of that of planning. */
double plan_worth_of_values(const struct plan *plan, const struct sql_context *cx);
/* False if its parameters are only stored, or are whole keys of unique indexes. */
bool plan_needs_values(const struct plan *plan);
/* Do they have as many operators, and scan the same indexes? */
bool plans_are_alike(const struct plan *a, const struct plan *b);

/* For a run that may be left before its last row: a plan with the same rows whose volatile
 * calls run only for the rows that are read. It lies in cx->arena, or is `plan` itself. */
const struct plan *plan_paced(struct sql_context *cx, const struct plan *plan);

/* 42501 if the role that it was made for may not run or see it. */
MUST_CHECK enum status plan_check_allowed(const struct plan *plan, struct diag *diag);
/* 42P01 if it changes a table that `names` reach by a former name, as release 0.6.0 did not. */
struct bound_names;
MUST_CHECK enum status plan_check_former_names(struct sql_context *cx,
                                               const struct bound_names *names,
                                               const struct plan *plan);

/* Was a cast between dates and times computed while planning, in the session's time zone? */
bool plan_has_zoned_constant(const struct plan *plan);
/* Does it call a routine or a volatile function for its rows? */
bool plan_runs_routine(const struct plan *plan);
/* Does it call random() in any order, because the session had no seed? */
bool plan_ignores_seed(const struct plan *plan);

/* Does it lock, and so read or change, this table? */
bool plan_locks(const struct plan *plan, struct object_id table);
/* Those objects, from number 0 on; 0 after the last one. */
struct object_id plan_locked_object(const struct plan *plan, unsigned no);
/* Does it change or lock rows of a relation that is not temporary? */
bool plan_claims_permanent(const struct plan *plan);
bool plan_writes(const struct plan *plan, struct object_id table);
bool plan_scans_index(const struct plan *plan, struct object_id index);
/* May a plan of earlier definitions still run under those of `cx`? Names may have changed.
 * `needs` are those of the plan. */
MUST_CHECK enum status plan_fits(struct sql_context *cx, const struct plan *plan,
                                 const struct plan_needs *needs, bool *fits_out);

/* The columns (from 0) of an index that could answer the conditions of a sequential scan: those
 * compared for equality, then at most one with a range. */
#define WANTED_COLUMNS_MAX 4U
struct wanted_index {
    unsigned count, equal_count;
    uint16_t columns[WANTED_COLUMNS_MAX];
};

/* What an operator did in a run. */
struct plan_counts {
    uint64_t loops, rows;       /* times started; rows given out in all of them */
    int64_t start_ns, total_ns; /* until the first batch; in all. With what is below it */
    uint64_t rows_read;         /* by a scan of a table, before its filter */
    uint64_t heap_fetches;      /* of an index-only scan */
    unsigned worker_count;      /* of a sequential scan: the most that ran beside its session */
    struct page_counts pages;   /* with what is below it */
};
struct explain_options {
    bool costs, timing, verbose, buffers;
    bool wal; /* only for a plan that writes nothing, so all its counts are zero */
    const struct plan_counts *counts; /* by operator, of a run; NULL: it was not run */
};
unsigned plan_node_count(const struct plan *plan);
/* Writes the tree of operators into EXPLAIN's document. */
MUST_CHECK enum status plan_explain(struct sql_context *cx, const struct plan *plan,
                                    const struct explain_options *options,
                                    struct explain_output *out);
