/* exec.h: a plan being run: rows in batches, able to stop after any batch.
 *
 * Promises: each call of execution_next() gives one batch, or none at the end; changes are made
 *           by the time the first batch of RETURNING (or the end) is reported.
 * Owns:     its state, pins and scans, in `arena` and `holds`; execution_close() gives all
 *           back.  Borrows: plan, cx (cx->txn with a snapshot taken).
 * Thread:   the session's.
 * Fails:    SQL errors in cx->diag; afterwards only close is allowed. 57014 between batches.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"
#include "sql/plan/plan.h"
#include "sql/plan/scalar.h"

struct execution;

MUST_CHECK enum status execution_open(struct sql_context *cx, const struct plan *plan,
                                      struct execution **execution_out);
/* *batch_out NULL at the end. Borrowed until the next call. Holds result columns only. */
MUST_CHECK enum status execution_next(struct execution *execution, struct batch **batch_out);
/* If it has waited for the NO INHERIT of a child, gives the list for sql_context.listed. */
MUST_CHECK enum status execution_list_if_child_left(struct execution *execution,
                                                    const struct listed_table **list_out);
/* Rows changed (INSERT, UPDATE, DELETE) so far. */
uint64_t execution_changed_count(const struct execution *execution);
/* After a failure: the constancy of the scalar that has failed. NULL is fine. */
enum constancy execution_failed_constancy(const struct execution *execution);
/* Will a query in WITH change more rows? It is too early to check foreign keys then. */
bool execution_has_changes_left(const struct execution *execution);
/* From now on what each operator does is added to counts[number of the operator]. */
void execution_measure(struct execution *execution, struct clock *clock,
                       struct plan_counts *counts);
void execution_close(struct execution *execution); /* takes execution; NULL is fine */
/* Gives pins and scans back before the end was reached, keeping memory for execution_restart():
 * for one that is kept beyond its transaction. The end of the rows does the same. */
void execution_stop(struct execution *execution);
struct working_set;
/* What the next run of a stopped execution will read first. */
void execution_add_working_set(const struct execution *ex, struct working_set *set);
/* false: it may hold temporary files or many rows, which execution_close() gives back. */
bool execution_is_worth_keeping(const struct execution *execution);
/* Does a stopped execution hold no definition besides those of its plan? Then it can be
 * restarted under newer definitions for as long as the plan stands. */
bool execution_needs_only_its_plan(const struct execution *execution);
uint64_t execution_bytes(const struct execution *execution); /* that it holds */
/* Makes the execution of a closed-off run ready again: same plan, new parameters in cx. For
 * prepared statements: no allocation in the common case. */
MUST_CHECK enum status execution_restart(struct execution *execution, struct sql_context *cx);

/* Is it one row of immutable built-in functions, so that it needs no snapshot and no lock? */
bool plan_is_direct(const struct plan *plan);
/* That row, by an execution that has ended. Its values may borrow from cx->params, cx->arena
 * and the execution. */
MUST_CHECK enum status execution_compute_directly(struct execution *execution,
                                                  struct sql_context *cx,
                                                  struct value *values_out);

/* 42501 unless the role may call all functions of a scalar without columns. Runs none. */
MUST_CHECK enum status expr_require_calls(struct sql_context *cx, const struct expr *expr);
/* A scalar without columns (defaults, LIMIT, EXECUTE arguments). */
MUST_CHECK enum status expr_evaluate(struct sql_context *cx, const struct expr *expr,
                                     struct value *value_out);
/* Rows into a table with their defaults, checks and conversions: COPY. Values by column_no;
 * `given[i]` false: the default. They are inserted together: a row may be refused by a later
 * call. What table_insert() reports; 23502, 23505 with detail. `where` (NULL: none) and the
 * triggers say which rows are taken. An inserter must be closed after a failure, too. */
struct row_inserter;
MUST_CHECK enum status row_inserter_open(struct sql_context *cx, const struct table_def *table,
                                         const bool *given, struct expr *where,
                                         struct row_inserter **inserter_out);
MUST_CHECK enum status row_inserter_insert(struct row_inserter *inserter,
                                           const struct value *values, bool *taken_out);
MUST_CHECK enum status row_inserter_flush(struct row_inserter *inserter);
/* After the last flush: adds the AFTER STATEMENT triggers to the statement's queue. */
MUST_CHECK enum status row_inserter_finish(struct row_inserter *inserter);
/* After a failure: the number of the row that it is about, from 0. */
uint64_t row_inserter_refused(const struct row_inserter *inserter);
void row_inserter_close(struct row_inserter *inserter);

/* Calls the BEFORE or the AFTER TRUNCATE triggers of the table. */
MUST_CHECK enum status triggers_fire_truncate(struct sql_context *cx,
                                              const struct table_def *table, bool is_before);

struct triggers;
/* For trigger_call.loader: completes these fields of both rows. The list ends with NULL. If it
 * is NULL itself, or has a name that is no column, the rows are completed as a whole. */
MUST_CHECK enum status triggers_load_fields(struct triggers *triggers, struct sql_context *cx,
                                            const char *const *names);

/* Do all rows that a partition stores, the newest ones too, lie within its bounds and those of
 * its ancestors? The caller keeps writers out. */
MUST_CHECK enum status partition_rows_fit(struct sql_context *cx,
                                          const struct table_def *partition, bool *all_fit_out);
