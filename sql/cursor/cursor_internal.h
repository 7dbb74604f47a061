/* cursor_internal.h: the position of a cursor, and the rows that it keeps.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/cursor/cursor.h"
#include "sql/session/portal.h"
#include "sql/session/routine/postponed.h"
#include "sql/session/statements.h"

/* All kept chunks but for the last one are whole. */
struct cursor_chunk {
    uint64_t first_no; /* of its first row, from 1 */
    struct arena arena;
    struct batch batch;
};

struct cursor_rows {
    struct run *run;     /* reads them from its execution, or else from its spool */
    bool keeps;          /* those that were read */
    size_t limit_bytes;  /* of them */
    bool stops_at_limit; /* 53200; else it keeps them no more */
    struct batch *lent;  /* of the execution, until more is read; not kept */
    uint64_t lent_first_no;
    uint64_t read_count;
    bool ended; /* read_count is all */
    unsigned count, capacity;
    struct cursor_chunk **chunks;
    size_t bytes;
};

struct cursor {
    bool scrolls;    /* SCROLL, or neither is said and it may */
    bool has_scroll; /* SCROLL was said */
    bool with_hold, is_binary;
    bool is_held;      /* its transaction has committed */
    bool is_entered;   /* the running fetch has the snapshot of its query: run_enter() */
    bool is_behind;    /* the last row; `position` is that row's */
    uint64_t position; /* 0: before the first row */
    struct cursor_rows rows;
    struct postponed *postponed; /* NULL: it reads a SELECT in steps */
    bool is_due;                 /* that statement has not run yet */
    /* Borrowed from the portal's run, or from its arena if it has come from another node. */
    const char *text;
    const struct sql_column *columns;
    unsigned column_count;
};

/* ---- cursor_move.c ---- */
/* Where it stands, as one number. Only a held cursor can be put anywhere. */
uint64_t cursor__place(const struct cursor *cursor);
void cursor__go_to(struct cursor *cursor, uint64_t place);
/* `sink` NULL: MOVE. *count_out: rows passed, as the tag says. */
MUST_CHECK enum status cursor__fetch(struct cursor *cursor, enum ast_fetch_direction direction,
                                     int64_t count, struct sql_sink *sink, uint64_t *count_out);

/* ---- cursor_rows.c ---- */
/* Row `no` from 1: in which batch, and where in it. *batch_out NULL: there are fewer rows.
 * Lent until the next call. 55000 when it was not kept. */
MUST_CHECK enum status cursor_rows__find(struct cursor_rows *rows, uint64_t no,
                                         const struct batch **batch_out, unsigned *row_out);
/* Reads all that is left, and keeps it from row `from_no` on. */
MUST_CHECK enum status cursor_rows__keep_rest(struct cursor_rows *rows, uint64_t from_no);
/* Keeps a copy of the rows of a batch from `from` on. */
void cursor_rows__add(struct cursor_rows *rows, const struct batch *batch, unsigned from,
                      uint64_t first_no);
void cursor_rows__deinit(struct cursor_rows *rows);
enum status cursor__fail_backward(struct diag *diag);
