/* query_steps_internal.h: what the files query_steps*.c share.
 *
 * Each clause takes a loop over rows and gives another one. A clause that needs all rows fills
 * a buffer in the first loop, and appends a loop over that buffer behind it. After a refusal
 * the translation goes on with columns that are NULL, so only its entry points check a status.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/query_steps.h"

/* It marks the rows of a query that is more than a select list. No step leaves it. */
#define STEP_FROM_LABEL ((unsigned)INT32_MAX)

/* Variable `no` counts its rows, and the `width` variables behind it hold one row. */
struct step_buffer {
    unsigned no, width;
};

/* An expression of the query that an earlier clause has computed. */
struct known_value {
    const struct known_value *next;
    const struct expr *expr;
    struct expr *value;
};

/* A query that is being translated. The outermost scope has no query. */
struct step_scope {
    struct step_builder *b;
    enum status *status; /* the first failure of all scopes */
    struct step_scope *outer;
    const struct query *query;
    struct expr *setup;     /* the list that runs each time before the query */
    struct expr *list;      /* the list that has its loops */
    struct expr ***columns; /* by range */
    const struct known_value *known;
    bool *feeds_set_call; /* by range: the arguments of a set-returning call have read it */
    bool is_in_set_call;
    unsigned read_at; /* b->operation_count when one of its rows was last read */
    struct { /* of a recursive UNION: the variables that bound the rows of the last round */
        struct step_buffer buffer;
        unsigned first, last;
    } working;
};

/* ---- query_steps.c ---- */
void steps__refuse(struct step_scope *s, const char *what);
void steps__require_order(struct step_scope *s, const struct step_rows *rows);
/* False: the translation has failed. */
bool steps__proceed(struct step_scope *s);
struct expr *steps__value(struct step_scope *s, const struct expr *expr);
void steps__know(struct step_scope *s, const struct expr *expr, struct expr *value);

/* ---- query_steps_buffer.c ---- */
/* Returns `rows` with room for `width` other columns. */
struct step_rows steps__with_width(struct step_scope *s, struct step_rows rows, unsigned width);
/* Makes a buffer for such rows, which is emptied at the end that `list` has now. */
struct step_buffer steps__buffer(struct step_scope *s, struct expr *list,
                                 const struct step_rows *like);
struct expr *steps__column(struct step_scope *s, struct step_buffer buffer, unsigned no);
void steps__append(struct step_scope *s, struct step_buffer buffer,
                   const struct step_rows *rows);
/* Appends only the rows that are new. Returns the number that each row has in the buffer. */
struct expr *steps__find(struct step_scope *s, struct step_buffer buffer,
                         const struct step_rows *rows);
void steps__fetch(struct step_scope *s, struct expr *list, struct step_buffer buffer,
                  unsigned position);
void steps__add_sort_key(struct step_scope *s, struct expr *sort, struct arg_order key);
struct step_rows steps__scan_part(struct step_scope *s, struct expr *list,
                                  struct step_buffer buffer, struct expr *first,
                                  struct expr *last);
struct step_rows steps__scan(struct step_scope *s, struct expr *list,
                             struct step_buffer buffer);

/* ---- query_steps_select.c ---- */
struct step_rows steps__query(struct step_scope *outer, struct expr *list,
                              const struct query *query);

/* ---- query_steps_from.c ---- */
/* FROM and WHERE. The columns are in s->columns. */
struct step_rows steps__from(struct step_scope *s);
/* Repeats each row for the rows of the set-returning calls in these expressions. */
void steps__expand(struct step_scope *s, const struct expr *const *exprs, unsigned count,
                   struct step_rows *rows_io);

/* ---- query_steps_group.c ---- */
/* GROUP BY and aggregates, which are known values afterwards. */
struct step_rows steps__group(struct step_scope *s, struct step_rows input);
/* Returns the array of the first column, which can be evaluated at the end of s->list. */
struct expr *steps__array(struct step_scope *s, const struct step_rows *rows,
                          const struct type *type);
