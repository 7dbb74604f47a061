/* output.h: the rows of a result on standard output: psql's table, CSV or JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <libpq-fe.h>
#include <stdbool.h>

enum output_format { OUTPUT_TABLE, OUTPUT_CSV, OUTPUT_JSON };

struct output_style {
    enum output_format format;
    bool tuples_only; /* no header and no count */
    bool is_expanded; /* a table has one line for each column of each row */
};

/* False, after a message, if no format has that name. */
bool output_format_by_name(const char *name, enum output_format *format_out);
/* A table needs an LC_CTYPE of UTF-8 for the widths of its characters. */
void output_rows(const PGresult *result, const struct output_style *style);

/* ---- table.c ---- */
void output_table(const PGresult *result, const struct output_style *style);
