/* show.h: a bound expression or query as SQL text, as PostgreSQL's pg_get_expr() and
 * pg_get_viewdef() write it.
 *
 * Promises: bound again, the text means the same. Literals carry their type where it is not
 *           plain; implicit conversions at the top are left out.
 * Does not: know every construct: it says so, and what it cannot show is not stored.
 * Thread:   the session's; names of relations need a transaction in cx->txn.
 * See:      stored.h, which keeps such texts.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/catalog/rows/change.h"

struct ast_statement;

enum expr_text {
    EXPR_TEXT_PLAIN,  /* pg_get_expr(e, t): each operator in parentheses */
    EXPR_TEXT_PRETTY, /* pg_get_expr(e, t, true): only the parentheses that are needed */
    EXPR_TEXT_LINE,   /* as PLAIN, in one line: for EXPLAIN */
    EXPR_TEXT_STORED, /* as PLAIN, with numbers for columns ($2), relations and users' types;
                       * '0000000001000000'::"$"."16412" is a label of an enum */
};

/* Appends to `out`. Columns are those of `table`; NULL: there are none. *shown_out false: the
 * expression has something that is not shown here. */
MUST_CHECK enum status expr_show(struct sql_context *cx, const struct expr *expr,
                                 enum expr_text form, const struct table_def *table,
                                 struct buf *out, bool *shown_out);
/* A constant without its type, as in the bound of a partition. */
MUST_CHECK enum status constant_show_bare(struct sql_context *cx, const struct expr *constant,
                                          struct buf *out);
/* A SELECT. `names`: of its columns, where they are not its targets' own (those of a view);
 * NULL: its own. In EXPR_TEXT_STORED a relation is "$"."16390", and a column "$0.1.3": of the
 * query (0: the one that names it, 1: the next outwards), its range, the column (both from 0),
 * and what it needs is appended to `needs` (NULL: nobody asks), some of it several times. */
MUST_CHECK enum status query_show(struct sql_context *cx, const struct query *query,
                                  enum expr_text form, const char *const *names,
                                  struct buf *needs, struct buf *out, bool *shown_out);
/* EXPR_TEXT_STORED after finalize, when a view needs only the columns that it reads. */
MUST_CHECK enum status query_show_finalized(struct sql_context *cx, const struct query *query,
                                            struct buf *needs, struct buf *out);
/* A statement of a body with RETURN or BEGIN ATOMIC. */
struct body_statement {
    const struct user_function *routine;
    const struct ast_statement *ast;
    struct query *query;              /* `ast`, bound */
    const struct written_note *notes; /* of that binding */
};
/* EXPR_TEXT_STORED is for the written statement, and the other forms are for the stored one.
 * EXPR_TEXT_LINE shows it as RETURN. 0A000 if it cannot be shown. */
MUST_CHECK enum status body_statement_show(struct sql_context *cx,
                                           const struct body_statement *statement,
                                           enum expr_text form, struct buf *needs,
                                           struct buf *out);
/* Only the WHERE of a query. Columns have no prefix if it is over one table. */
MUST_CHECK enum status query_show_condition(struct sql_context *cx, const struct query *query,
                                            enum expr_text form, struct buf *out);
