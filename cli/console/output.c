/* output.c: see output.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/console/output.h"
#include "base/macros.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    OID_BOOL = 16,
    OID_INT8 = 20,
    OID_INT2 = 21,
    OID_INT4 = 23,
    OID_FLOAT4 = 700,
    OID_FLOAT8 = 701
};

bool
output_format_by_name(const char *name, enum output_format *format_out)
{
    static const char *const names[] = {
        [OUTPUT_TABLE] = "table", [OUTPUT_CSV] = "csv", [OUTPUT_JSON] = "json"};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcmp(name, names[i]) == 0) {
            *format_out = (enum output_format)i;
            return true;
        }
    }
    fprintf(stderr, "rusty-db-cli: the format is csv, table or json, not \"%s\"\n", name);
    return false;
}

/* As COPY writes it: NULL is nothing, and an empty text is "". */
static void
print_csv_field(const char *text)
{
    if (text[0] != '\0' && strpbrk(text, ",\"\r\n") == NULL && strcmp(text, "\\.") != 0) {
        fputs(text, stdout);
        return;
    }
    putchar('"');
    for (; *text != '\0'; text++) {
        if (*text == '"') {
            putchar('"');
        }
        putchar(*text);
    }
    putchar('"');
}

/* Row -1 is the header. */
static void
print_csv(const PGresult *result, bool tuples_only)
{
    for (int row = tuples_only ? 0 : -1; row < PQntuples(result); row++) {
        for (int column = 0; column < PQnfields(result); column++) {
            if (column > 0) {
                putchar(',');
            }
            if (row < 0) {
                print_csv_field(PQfname(result, column));
            } else if (!PQgetisnull(result, row, column)) {
                print_csv_field(PQgetvalue(result, row, column));
            }
        }
        putchar('\n');
    }
}

static json_t *
json_cell(const PGresult *result, int row, int column)
{
    const char *text = PQgetvalue(result, row, column);
    if (PQgetisnull(result, row, column)) {
        return json_null();
    }
    switch (PQftype(result, column)) {
    case OID_BOOL:
        return json_boolean(text[0] == 't');
    case OID_INT2:
    case OID_INT4:
    case OID_INT8:
        return json_integer(strtoll(text, NULL, 10));
    case OID_FLOAT4:
    case OID_FLOAT8: {
        json_t *number = json_real(strtod(text, NULL));
        return number == NULL ? json_string(text) : number; /* NaN and Infinity */
    }
    default:
        return json_string(text);
    }
}

/* An object has a name once: the second column of a name is NAME_2, and so on. */
static void
add_cell(json_t *object, const char *name, json_t *cell)
{
    char other[256];
    const char *free_name = name;
    for (unsigned no = 2; json_object_get(object, free_name) != NULL; no++) {
        snprintf(other, sizeof(other), "%s_%u", name, no);
        free_name = other;
    }
    json_object_set_new(object, free_name, cell);
}

static void
print_json(const PGresult *result)
{
    json_t *rows = json_array();
    for (int row = 0; row < PQntuples(result); row++) {
        json_t *object = json_object();
        for (int column = 0; column < PQnfields(result); column++) {
            add_cell(object, PQfname(result, column), json_cell(result, row, column));
        }
        json_array_append_new(rows, object);
    }
    json_dumpf(rows, stdout, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    putchar('\n');
    json_decref(rows);
}

void
output_rows(const PGresult *result, const struct output_style *style)
{
    switch (style->format) {
    case OUTPUT_TABLE:
        output_table(result, style);
        break;
    case OUTPUT_CSV:
        print_csv(result, style->tuples_only);
        break;
    case OUTPUT_JSON:
        print_json(result);
        break;
    }
}
