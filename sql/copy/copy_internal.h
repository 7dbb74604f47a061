/* copy_internal.h: what COPY FROM and COPY TO share: options and columns.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/copy/copy.h"
#include "sql/exec/foreign_rows.h"
#include "sql/func/value_text.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/run.h"
#include "sql/session/statements.h"
#include "sql/types/encoding_map.h"

enum copy_format { COPY_TEXT, COPY_CSV, COPY_BINARY };
/* FORCE_QUOTE and its like. */
struct copy_columns {
    bool all;
    struct ast_name_list names;
};
struct copy_options {
    enum copy_format format;
    char delimiter;
    char quote, escape; /* CSV */
    struct slice null_text;
    bool header, header_match, freeze;
    const struct encoding_map *map; /* of ENCODING or client_encoding; NULL: none is needed */
    struct copy_columns force_quote, force_not_null, force_null; /* CSV */
};

/* ---- rows that come: copy_in.c ---- */
enum line_end { LINE_END_UNKNOWN, LINE_END_LF, LINE_END_CRLF, LINE_END_CR };

struct copy_in {
    struct sql_context *cx;    /* the session's */
    struct activity *activity; /* the session's, which shows the progress */
    struct catalog *catalog;   /* a reference to the one that has `table` */
    const struct table_def *table;
    struct held_tables held;
    struct copy_options options;
    unsigned column_count;
    const unsigned *columns;
    /* By column_no: how values are read, with the newest labels of enums, and with those that
     * the first line found. */
    const struct type **types, **first_types;
    uint64_t types_csn;              /* the newest have the definitions up to this CSN */
    bool *not_null, *null_if_quoted; /* by place: FORCE_NOT_NULL, FORCE_NULL */
    struct row_inserter *inserter;
    struct foreign_taker *taker; /* takes the rows in place of `inserter`; or NULL */
    struct value *values;        /* by column_no */
    struct buf pending, field;
    struct buf converted; /* the piece of input at hand, in UTF8 */
    struct buf cut;       /* the start of a character that the last piece ended within */
    struct arena line_arena;
    struct copy_report progress;
    uint64_t line_no;
    const struct slice *inserted_line; /* while its row is inserted; else NULL */
    uint64_t first_line;               /* of the first row */
    unsigned batch_rows;               /* not yet inserted */
    size_t batch_input_bytes;          /* their lines */
    bool skip_header, ended;           /* ended: \. was seen, or the trailer */
    enum line_end line_end;            /* of the first line; all are to end like it */
    bool quoted, escaped; /* where the input stands: CSV, and the first line of text */
    bool after_return;    /* the first line has come up to a CR, and an LF may follow */
    unsigned inner_lines; /* CSV: line ends within quotes, of the line at hand */
};

/* Returns the last byte of a line. */
static inline uint8_t
copy__terminator(const struct copy_in *copy)
{
    return copy->line_end == LINE_END_CR ? '\r' : '\n';
}

/* Opens the table, puts the new state into run->copy_in, and asks the client for data. */
MUST_CHECK enum status copy__start_in(struct sql_session *session, struct run *run,
                                      const struct ast_copy *statement, struct sql_sink *sink);
/* Prepares a zeroed `copy` for the input of these columns. It borrows from cx->arena. */
void copy__init(struct copy_in *copy, struct sql_context *cx, const struct table_def *table,
                const struct copy_options *options, const unsigned *columns, unsigned count);
void copy__deinit(struct copy_in *copy);
/* Reads the complete rows of `data`, and keeps the rest for the next call. */
MUST_CHECK enum status copy__parse(struct copy_in *copy, struct slice data);
/* Reads what is left at the end of the input. */
MUST_CHECK enum status copy__parse_end(struct copy_in *copy);
/* Appends the beginning of a row to copy->pending. As in PostgreSQL, a row has at most 1 GB. */
MUST_CHECK enum status copy__keep_part(struct copy_in *copy, const uint8_t *at, size_t size);
/* 22P04 with the line as context. */
MUST_CHECK enum status copy__fail_line(struct copy_in *copy, struct slice line,
                                       const char *message);
/* The same without the line's text. */
MUST_CHECK enum status copy__fail_input(const struct copy_in *copy, const char *message,
                                        const char *hint);
/* 22P04 for a CR or LF that is neither data nor the end of its line. */
MUST_CHECK enum status copy__fail_break(const struct copy_in *copy, uint8_t byte);
/* `whole`: it had its newline. */
MUST_CHECK enum status copy__take_line(struct copy_in *copy, struct slice line, bool whole);
/* copy->values is a row, read from `size` bytes of input. */
MUST_CHECK enum status copy__take_row(struct copy_in *copy, struct slice line, size_t size);

/* ---- copy_csv.c ---- */
MUST_CHECK enum status copy_csv__take(struct copy_in *copy, struct slice data);
/* Returns the first unquoted CR or LF of the next piece of input, or NULL. */
const uint8_t *copy_csv__find_break(struct copy_in *copy, struct slice data);
/* Looks for an unquoted CR or LF within the line, and for \. */
MUST_CHECK enum status copy_csv__check_line(struct copy_in *copy, const struct slice *line);
/* The field that begins at *at, without quotes; *at then stands on the delimiter or the end. */
struct slice copy_csv__field(struct copy_in *copy, const uint8_t **at, const uint8_t *end,
                             bool *is_null_out);
void copy_csv__append(struct buf *line, struct slice text, const struct copy_options *options,
                      bool quote, bool is_only);

/* ---- copy_binary.c ---- */
MUST_CHECK enum status copy_binary__take(struct copy_in *copy, struct slice data);
MUST_CHECK enum status copy_binary__finish(struct copy_in *copy);
void copy_binary__header(struct buf *out);
void copy_binary__trailer(struct buf *out);
MUST_CHECK enum status copy_binary__row(struct sql_context *cx, const struct encoding_map *map,
                                        const struct batch *batch, unsigned row,
                                        struct buf *field, struct buf *out);

MUST_CHECK enum status copy__read_options(struct sql_context *cx,
                                          const struct ast_copy *statement,
                                          struct copy_options *options_out);
/* 42P10 for a column that is not copied, 42703 for one that is not there. */
MUST_CHECK enum status copy__check_forced(struct sql_context *cx, const struct table_def *table,
                                          const unsigned *numbers, unsigned count,
                                          const struct copy_columns *forced,
                                          const char *option);
/* Numbers (from 0) of the columns copied, in their order, in cx->arena. */
MUST_CHECK enum status copy__columns(struct sql_context *cx, const struct table_def *table,
                                     const struct ast_name_list *names, unsigned **numbers_out,
                                     unsigned *count_out);
/* Has a value of column `no` failed by a label that `first_types` may have? If so, the error
 * is cleared. PostgreSQL, too, keeps taking a label that it has looked up before a rename. */
bool copy__retry_with_first(struct copy_in *copy, unsigned no, enum status status);
