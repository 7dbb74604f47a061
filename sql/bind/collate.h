/* collate.h: the collation that an expression has from its columns or from COLLATE.
 *
 * The binder turns upper(), lower() and ILIKE under an ASCII-only collation into calls of
 * translate(), which every release computes alike. Other calls that follow the collation get
 * the flag `is_ascii`. A stored text marks those with COLLATE "C", and no other collation
 * counts in it. So a definition keeps the meaning that it had when it was made.
 * From finalize on, the text also has each COLLATE that was written, with the schema
 * pg_catalog or as the number of a user's collation, so that it can be shown.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/catalog/objects/collation.h"

/* These give the oid of a collation, or 0 for that of the type. */
uint32_t expr_collation(const struct expr *expr);
uint32_t query_column_collation(const struct query *query, unsigned column_no);
uint32_t range_column_collation(const struct range *range, unsigned column_no);

/* Do both have the same COLLATE behind them, or none? Only then may a text show one for the
 * other. */
bool expr_collated_alike(const struct expr *a, const struct expr *b);

/* Has one of the first `count` output columns a collation that knows only ASCII letters? */
MUST_CHECK enum status query_has_ascii_column(struct sql_context *cx, const struct query *query,
                                              unsigned count, bool *has_out);
/* For struct func_call. The LC_CTYPE of the database counts only here, so that it leaves no
 * mark in stored texts. */
bool call_is_ascii(const struct sql_context *cx, const struct expr *call);

/* The COLLATE that the text of `expr` needs at argument *arg_no_out, to be read as the same
 * call again. NULL: none. */
const struct collation *call_written_collation(const struct expr *expr, bool is_stored,
                                               unsigned *arg_no_out);
/* upper() or lower() if the binder makes this call of translate() out of it; else NULL. */
MUST_CHECK enum status call_ascii_case_func(struct sql_context *cx, const struct expr *call,
                                            const struct func **func_out);
