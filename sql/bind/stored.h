/* stored.h: expressions and queries that definitions keep: defaults of columns, CHECK
 * constraints, views.
 *
 * Promises: what is kept goes on to mean the same, whatever its columns and relations are
 *           called later and whatever a session has set. It is SQL text (EXPR_TEXT_STORED,
 *           show.h) in which $2 is the table's column 2, a relation is its number
 *           ('16390'::regclass) and literals carry their types: a rename changes no stored
 *           text.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's; needs a transaction in cx->txn.
 * See:      docs/format/catalog.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

struct stored_expr {
    const char *text;
    unsigned column_count; /* of the table, each once, in the order of mention */
    uint16_t *attributes;  /* their attribute numbers */
    unsigned relation_count;
    const struct object_id *relations; /* named by constants: they must stay */
};

/* `table` NULL: the expression has no columns. */
MUST_CHECK enum status stored_make(struct sql_context *cx, struct expr *expr,
                                   const struct table_def *table, struct stored_expr *out);
/* Fills only `column_count` and `attributes`. */
void stored_find_columns(struct arena *arena, const struct expr *expr,
                         const struct table_def *table, struct stored_expr *out);
/* Columns are those of range 0. */
MUST_CHECK enum status stored_bind(struct sql_context *cx, const char *text,
                                   const struct table_def *table, struct expr **expr_out);
/* What the column gets where nothing else is given for it: column_has_default(). */
MUST_CHECK enum status stored_bind_default(struct sql_context *cx,
                                           const struct column_def *column,
                                           struct expr **expr_out);
/* Several, with commas between: of an index. */
MUST_CHECK enum status stored_bind_list(struct sql_context *cx, const char *text,
                                        const struct table_def *table, struct expr ***exprs_out,
                                        unsigned *count_out);
/* The same with the casts that have no effect, for expr_show(). */
MUST_CHECK enum status stored_bind_shown(struct sql_context *cx, const char *text,
                                         const struct table_def *table,
                                         struct expr ***exprs_out, unsigned *count_out);
/* As pg_get_expr() gives it; appends to `out`. */
MUST_CHECK enum status stored_show(struct sql_context *cx, const struct table_def *table,
                                   const char *text, bool pretty, struct buf *out);
/* A CHECK or a default as it is compared: see sql_context_of_compared_text(). */
MUST_CHECK enum status stored_plain_text(struct sql_context *cx, const struct table_def *table,
                                         const char *text, const char **text_out);
/* The query of a view as it is kept (`needs`: struct column_need, appended), and as
 * pg_get_viewdef() gives it. 0A000 if it has what cannot be kept. */
MUST_CHECK enum status stored_make_query(struct sql_context *cx, const struct query *query,
                                         const char **text_out, struct buf *needs);
/* Was the query written by a user after finalize? Release 0.6.0 stored ONLY for partitioned
 * tables alone. The text itself tells, so that all its copies do. */
bool stored_keeps_only(const char *text);
/* stored_make_query() for a stored condition. It does not change stored_keeps_only(). */
MUST_CHECK enum status stored_remake_condition(struct sql_context *cx, const char **text_io,
                                               struct buf *needs);
/* The query must not run, because a view that reads itself stands there as a row of NULLs. */
MUST_CHECK enum status stored_bind_view(struct sql_context *cx, const struct table_def *view,
                                        struct query **query_out);
/* Would the view not depend on the column (from 0) if it were made after finalize? Until then,
 * a whole row depends on its first column, and a function in FROM on all of its fields. */
bool stored_view_could_spare(struct sql_context *cx, const struct table_def *view,
                             const struct table_def *table, unsigned column_no);
/* The stored query whose WHERE is the condition of a policy or a trigger. */
MUST_CHECK enum status stored_bind_condition(struct sql_context *cx, const char *text,
                                             struct query **query_out);
MUST_CHECK enum status stored_show_view(struct sql_context *cx, const struct table_def *view,
                                        bool pretty, struct buf *out);
/* Values that do not come by the binder (COPY) may be none of their domains: appends what looks
 * at them, as if the columns were generated. There is room for all columns. */
MUST_CHECK enum status stored_bind_domains(struct sql_context *cx,
                                           const struct table_def *table, const bool *given,
                                           struct row_check *checks, unsigned *count_io);
/* Is there something to do where nothing is given? A domain may have a default, or refuse NULL.
 */
static inline bool
column_has_default(const struct column_def *column)
{
    return column->default_sql != NULL || column->type->base != NULL;
}
/* What a new row needs: values of generated columns, then the table's CHECK constraints, in the
 * order in which they are asked: by name. Last comes stored_index_trial() for each index whose
 * program does not compute today's functions. */
MUST_CHECK enum status stored_bind_checks(struct sql_context *cx, const struct table_def *table,
                                          struct row_check **checks_out, unsigned *count_out);

/* The WHERE of `query` is the condition of a policy. Makes tableoid of the row that it judges
 * a constant. 0A000 if it reads ctid or xmin of that row, or a tableoid that can vary. */
MUST_CHECK enum status stored_prepare_row_condition(struct sql_context *cx,
                                                    struct query *query);
