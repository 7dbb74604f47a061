/* show_internal.h: what show.c (expressions), show_aggregate.c (aggregates, windows) and
 * show_query.c (queries) share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/thread.h"
#include "sql/bind/show.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/user_function.h"
#include "sql/func/value_text.h"

#define QUERY_INDENT 8

/* A query being shown. An EXPR_COLUMN of level n is about the n-th frame outwards. */
struct show_frame {
    const struct show_frame *outer;
    const struct query *query;
    const char **names; /* of its ranges: no two of the frames around it are the same */
    const char *const *result_names; /* NULL: those of its targets */
    bool is_of_row; /* it is around a row that is compared with a query, and not written */
    const char **row_names; /* by target: see show__name_joined_rows(); NULL: none has one */
};

struct shower {
    struct sql_context *cx;
    struct buf *out;
    enum expr_text form;
    const struct table_def *table;       /* whose columns an expression names */
    const struct show_frame *frames;     /* of a query; innermost first */
    struct buf *needs;                   /* struct column_need; NULL: nobody asks */
    const struct user_function *routine; /* whose parameters it may name; else NULL */
    const struct written_note *notes;    /* of a statement of that routine */
    const struct merged_column *merged;  /* by the joins that it has shown with USING */
    unsigned indent;
    bool takes_params;
    bool is_unqualified;   /* columns get no prefix */
    bool assumes_finalize; /* it writes the stored text of a finalized cluster */
    bool shown;
};

/* May a stored text have what release 0.6.0 would not read in the same way? */
bool show__is_finalized(const struct shower *s);
bool show__is_of_plan(const struct shower *s); /* for EXPLAIN */
/* An identifier. */
void show__name(const struct shower *s, const char *name);
/* `implicit_too`: also conversions that nobody wrote. */
MUST_CHECK enum status show__expr(struct shower *s, const struct expr *expr, bool implicit_too);
/* With its type in any case: a plain number in GROUP BY would be a position. */
MUST_CHECK enum status show__typed_constant(struct shower *s, const struct expr *expr);
const struct expr *show__without_implicit_casts(const struct expr *expr);
/* `operand` is the first of `form`: a CASE, NULLIF or IS DISTINCT FROM. Their syntax cannot
 * name a schema. So if the text is parsed again and their "=" is an extension's, the operand
 * gets the mark OPERATOR("$".=). *is_marked_out false: it needs none, and nothing was shown. */
MUST_CHECK enum status show__compared(struct shower *s, const struct expr *form,
                                      const struct expr *operand, bool *is_marked_out);
/* The same for the right operand, whose mark names a user's operator. `own` may be NULL. */
MUST_CHECK enum status show__compared_with(struct shower *s, const struct user_function *own,
                                           const struct expr *operand, bool *is_marked_out);
/* The form that a call behind syntax was written as, such as NULLIF; else `expr` itself. */
const struct expr *show__as_form(struct shower *s, const struct expr *expr);
MUST_CHECK enum status show__nullif(struct shower *s, const struct expr *expr);
/* The value after WHEN, from its comparison with the operand of CASE. */
MUST_CHECK enum status show__case_value(struct shower *s, const struct expr *condition);
/* A comma between them. */
MUST_CHECK enum status show__list(struct shower *s, struct expr *const *args, unsigned count);
MUST_CHECK enum status show__collated(struct shower *s, const struct expr *expr,
                                      const struct collation *collation);
/* " COLLATE " and the name. */
MUST_CHECK enum status show__collate_clause(struct shower *s,
                                            const struct collation *collation);
/* Returns the column that a call of shown_column() stands for, or else the expression. */
const struct expr *show__as_written(const struct shower *s, const struct expr *expr);
/* An expression in ORDER BY, PARTITION BY and their like; then which way. */
MUST_CHECK enum status show__key(struct shower *s, const struct expr *expr);
void show__direction(struct shower *s, bool descending, bool nulls_first);
MUST_CHECK enum status show__aggregate(struct shower *s, const struct expr *expr);
/* A call with OVER: its window is one of the innermost query. */
MUST_CHECK enum status show__window_call(struct shower *s, const struct expr *expr);
/* "name AS (..)", of WINDOW. */
MUST_CHECK enum status show__named_window(struct shower *s, const struct window *window);
/* In the place of an expression: "( SELECT ..)". */
MUST_CHECK enum status show__subquery(struct shower *s, const struct query *query);
/* The name that finds a column which a FULL JOIN merges. NULL: `expr` is no such column, or has
 * to be written out. */
const char *show__merged_name(const struct shower *s, const struct expr *expr);
/* ON or USING, after both sides have been shown. */
MUST_CHECK enum status show__join_condition(struct shower *s, const struct from_item *join);
const char *show__column_name(const struct shower *s, const struct range *range, unsigned no);
/* The system column for a CASE that stands for tableoid, so that a view still gives it when the
 * table gets children, and a dump has no number. NULL: the CASE is shown as it is. */
const struct expr *show__tableoid_column(const struct shower *s, const struct expr *choice);
/* May the text name that column of a range of the frame? */
bool show__keeps_tableoid(const struct shower *s, const struct show_frame *frame);
/* The frame of the query that has the column; NULL: there is none. */
const struct show_frame *show__frame_of(const struct shower *s, const struct expr *column);
/* A column of a range of s->frames. */
MUST_CHECK enum status show__range_column(struct shower *s, const struct expr *expr);

MUST_CHECK enum status show__type(struct shower *s, const struct type *type, int32_t typmod);
/* show_row.c */
/* An item of a select list, of VALUES or of ROW(), where a bare t.* would be expanded. */
MUST_CHECK enum status show__item(struct shower *s, const struct expr *expr, bool implicit_too);
MUST_CHECK enum status show__row(struct shower *s, const struct expr *row);
bool show__casts_to_parent(const struct shower *s, const struct expr *expr);
MUST_CHECK enum status show__row_for_parent(struct shower *s, const struct expr *cast);
/* PostgreSQL finds no fields in a record that a scalar sub-query gives. So the row of a join
 * that is a column of a sub-query in FROM or WITH comes from a LATERAL item of its own.
 * The first function names these items, and the second shows them at the end of FROM. */
void show__name_joined_rows(struct shower *s, struct show_frame *frame);
MUST_CHECK enum status show__joined_rows(struct shower *s);
MUST_CHECK enum status show__field(struct shower *s, const struct expr *field);
/* Functions in FROM, with their alias. *has_columns_out: the names of the columns are written,
 * too. */
MUST_CHECK enum status show__functions(struct shower *s, const struct range *range,
                                       const char *alias, bool *has_columns_out);
/* Of a CASE that orders_rows. */
MUST_CHECK enum status show__row_order(struct shower *s, const struct expr *order);
/* The name of a user's function or aggregate; `call` may be NULL. */
MUST_CHECK enum status show__routine(struct shower *s, uint32_t oid,
                                     const struct user_call *call);

/* ---- show_query.c, for show_body.c ---- */
/* A clause begins `offset` columns to the right of its query. */
void show__new_line(struct shower *s, unsigned offset, const char *word);
/* Does one of the frame's first `count` ranges have the name, or a range around it? */
bool show__is_name_used(const struct show_frame *frame, unsigned count, const char *name);
void show__name_ranges(struct shower *s, struct show_frame *frame);
void show__note_need(struct shower *s, struct object_id relation, unsigned attribute_no);
MUST_CHECK enum status show__table(struct shower *s, const struct range *range);
MUST_CHECK enum status show__from_item(struct shower *s, const struct from_item *item,
                                       bool is_right);
MUST_CHECK enum status show__with(struct shower *s, const struct query *query);
/* RETURNING. `names_matter`: somebody can ask for its columns. */
MUST_CHECK enum status show__returning(struct shower *s, const struct query *change,
                                       bool names_matter);
MUST_CHECK enum status show__named_query(struct shower *s, const struct query *query);
/* For columns whose names nobody can ask for. */
MUST_CHECK enum status show__query(struct shower *s, const struct query *query);

/* ---- show_sql_form.c, and what it needs of show.c ---- */
MUST_CHECK enum status show__sql_form(struct shower *s, const struct expr *expr);
void show__literal(const struct shower *s, struct slice text);
MUST_CHECK enum status show__inside(struct shower *s, const struct expr *expr,
                                    bool implicit_too, const struct expr *parent);

/* ---- show_operator.c, and what it needs of show.c ---- */
/* NULL: the expression is not written with the operator of a user. */
const struct user_function *show__user_operator_of(const struct expr *expr);
MUST_CHECK enum status show__qualify_sign(struct shower *s, const struct expr *expr,
                                          const char **sign_io);
MUST_CHECK enum status show__operator(struct shower *s, const struct expr *expr,
                                      const char *bare);
MUST_CHECK enum status show__any_array(struct shower *s, const struct expr *expr);
MUST_CHECK enum status show__find_rival(struct shower *s, struct function_search search,
                                        const struct func *func, struct expr *const *args,
                                        bool *has_rival_out);
/* The parentheses around a form, which a pretty text lacks. */
void show__open(struct shower *s);
void show__close(struct shower *s);

/* ---- show_sublink.c ---- */
/* Are comparisons with a query shown as they were written, and not in the binder's form? */
bool show__is_as_written(const struct shower *s);
MUST_CHECK enum status show__sublink(struct shower *s, const struct expr *expr);
/* A CASE that was written as ROW(..) < ROW(..). *is_shown_out false: it is another one. */
MUST_CHECK enum status show__ordered_rows(struct shower *s, const struct expr *expr,
                                          bool *is_shown_out);
/* Of an EXPR_ANY_ARRAY. NULL: it was written with an array. */
const struct query *show__quantified_query(const struct expr *expr);
/* An EXPR_ANY_ARRAY, with its query or its array. */
MUST_CHECK enum status show__quantified(struct shower *s, const struct expr *expr);

/* ---- show_body.c ---- */
MUST_CHECK enum status show__statement(struct shower *s, const struct ast_statement *ast,
                                       const struct query *query);
/* The INSERT, UPDATE or DELETE of a WITH query. */
MUST_CHECK enum status show__with_change(struct shower *s, const struct with_query *with);
void show__parameter(struct shower *s, const struct expr *expr);

/* ---- show_operands.c ---- */
MUST_CHECK enum status show__user_cast(struct shower *s, const struct expr *expr,
                                       bool implicit_too);
/* `label`: the type that it is marked with, where its text does not tell; TYPE_INVALID:
 * none. */
MUST_CHECK enum status show__constant(struct shower *s, const struct expr *expr,
                                      const struct type *label);
MUST_CHECK enum status show__arguments(struct shower *s, const struct expr *call);
/* With its schema if it has a rival. */
MUST_CHECK enum status show__builtin_name(struct shower *s, const struct func *func,
                                          struct expr *const *args, unsigned count);
/* The name, and the arguments as they were written. */
MUST_CHECK enum status show__builtin_call(struct shower *s, const struct func *func,
                                          const struct expr *call);
MUST_CHECK enum status show__subscript(struct shower *s, const struct expr *expr,
                                       bool is_slice);
