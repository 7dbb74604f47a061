/* table.c: rows in aligned columns, or expanded, as psql prints them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cli/console/output.h"

#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#define TAB_COLUMNS 8

enum alignment { ALIGN_LEFT, ALIGN_CENTER, ALIGN_RIGHT };

struct cell {
    int width;
    enum alignment alignment;
    const char *rest; /* the lines that are still to be printed; NULL: none */
};

/* Returns the width of the text's first line, and prints the line unless `to` is NULL. Control
 * characters are spelled out, so that a value cannot give orders to the terminal. */
static int
put_line(const char *text, FILE *to)
{
    int width = 0;
    for (int size; *text != '\0' && *text != '\n'; text += size) {
        wchar_t wide = (unsigned char)*text;
        size = wide < 0x80 ? 1 : mbtowc(&wide, text, 4);
        char spelled[16] = "";
        if (wide == '\t') {
            snprintf(spelled, sizeof(spelled), "%*s", TAB_COLUMNS - width % TAB_COLUMNS, "");
        } else if (wide == '\r') {
            snprintf(spelled, sizeof(spelled), "\\r");
        } else if (size < 0 || wide < ' ' || (wide >= 0x7F && wide < 0xA0)) {
            snprintf(spelled, sizeof(spelled), size > 1 ? "\\u%04X" : "\\x%02X",
                     (unsigned)wide);
        }
        size = MAX(size, 1);
        width += spelled[0] != '\0' ? (int)strlen(spelled) : abs(wcwidth(wide));
        if (to != NULL && spelled[0] != '\0') {
            fputs(spelled, to);
        } else if (to != NULL) {
            fwrite(text, 1, (size_t)size, to);
        }
    }
    return width;
}

static const char *
next_line(const char *text)
{
    const char *end = text == NULL ? NULL : strchr(text, '\n');
    return end == NULL ? NULL : end + 1;
}

static void
widen(struct cell *cell, const char *text)
{
    for (; text != NULL; text = next_line(text)) {
        int width = put_line(text, NULL);
        cell->width = MAX(cell->width, width);
    }
}

/* Prints the cell's next line, and a + if another line follows. */
static void
put_cell(struct cell *cell, bool is_last)
{
    const char *text = cell->rest == NULL ? "" : cell->rest;
    int room = cell->width - put_line(text, NULL);
    int before = cell->rest == NULL                ? 0
                 : cell->alignment == ALIGN_RIGHT  ? room
                 : cell->alignment == ALIGN_CENTER ? room / 2
                                                   : 0;
    printf("%*s", before, "");
    put_line(text, stdout);
    cell->rest = next_line(cell->rest);
    if (!is_last || cell->rest != NULL || cell->alignment == ALIGN_CENTER) {
        printf("%*s%c", room - before, "", cell->rest != NULL ? '+' : ' ');
    }
}

static void
put_row(struct cell *cells, int count, const char *margin)
{
    for (bool has_more = count > 0; has_more; putchar('\n')) {
        has_more = false;
        for (int i = 0; i < count; i++) {
            fputs(i == 0 ? margin : "| ", stdout);
            put_cell(&cells[i], i == count - 1);
            has_more = has_more || cells[i].rest != NULL;
        }
    }
}

/* A line of dashes, with a + between the cells and `label` laid over its start. */
static void
put_rule(const struct cell *cells, int count, int margin, const char *label)
{
    int at = 0, covered = printf("%s", label);
    for (int i = 0; i < count; i++) {
        int end = at + cells[i].width + (i == 0 ? margin : 2) + (i == count - 1 ? margin : 1);
        for (int begin = at; at < end; at++) {
            if (at >= covered) {
                putchar(i > 0 && at == begin ? '+' : '-');
            }
        }
    }
    putchar('\n');
}

static bool
is_number(Oid type)
{
    /* int8, int2, int4, oid, xid, cid, float4, float8, money, numeric */
    static const Oid numbers[] = {20, 21, 23, 26, 28, 29, 700, 701, 790, 1700};
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        if (numbers[i] == type) {
            return true;
        }
    }
    return false;
}

static void
put_aligned(const PGresult *result, bool tuples_only)
{
    int count = PQnfields(result);
    struct cell *cells = calloc((size_t)count + 1, sizeof(*cells));
    ASSERT(cells != NULL);
    for (int i = 0; i < count; i++) {
        cells[i] = (struct cell){.alignment = ALIGN_CENTER, .rest = PQfname(result, i)};
        widen(&cells[i], cells[i].rest);
        for (int row = 0; row < PQntuples(result); row++) {
            widen(&cells[i], PQgetvalue(result, row, i));
        }
    }
    if (!tuples_only) {
        put_row(cells, count, " ");
        put_rule(cells, count, 1, count == 0 ? "--" : "");
    }
    for (int row = 0; row < PQntuples(result); row++) {
        for (int i = 0; i < count; i++) {
            cells[i].alignment = is_number(PQftype(result, i)) ? ALIGN_RIGHT : ALIGN_LEFT;
            cells[i].rest = PQgetvalue(result, row, i);
        }
        put_row(cells, count, " ");
    }
    free(cells);
}

static void
put_expanded(const PGresult *result, bool tuples_only)
{
    struct cell cells[2] = {0}; /* the column's name, and its value */
    for (int i = 0; i < PQnfields(result); i++) {
        widen(&cells[0], PQfname(result, i));
        for (int row = 0; row < PQntuples(result); row++) {
            widen(&cells[1], PQgetvalue(result, row, i));
        }
    }
    for (int row = 0; row < PQntuples(result); row++) {
        char label[32];
        snprintf(label, sizeof(label), "-[ RECORD %d ]", row + 1);
        if (!tuples_only || row > 0) {
            put_rule(cells, 2, 0, tuples_only ? "" : label);
        }
        for (int i = 0; i < PQnfields(result); i++) {
            cells[0].rest = PQfname(result, i);
            cells[1].rest = PQgetvalue(result, row, i);
            put_row(cells, 2, "");
        }
    }
}

void
output_table(const PGresult *result, const struct output_style *style)
{
    int rows = PQntuples(result);
    if (style->is_expanded) {
        put_expanded(result, style->tuples_only);
    } else {
        put_aligned(result, style->tuples_only);
    }
    if (!style->tuples_only && (!style->is_expanded || rows == 0)) {
        printf("(%d %s)\n", rows, rows == 1 ? "row" : "rows");
    }
    putchar('\n');
}
