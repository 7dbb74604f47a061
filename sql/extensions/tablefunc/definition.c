/* definition.c: the extension tablefunc: pivot tables, trees and normally distributed numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "sql/extensions/tablefunc/tablefunc.h"
#include "sql/func/func_session.h"

#include <math.h>
#include <stdio.h>

/* Above 0, and at most 1. */
static double
as_share(uint64_t bits)
{
    return ldexp((double)((bits >> 11) + 1), -53);
}

/* By the Box-Muller transform. */
static enum status
draw_normal(struct extension_call *call)
{
    if (call->args[0].i32 < 0) {
        return diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "number of rows cannot be negative");
    }
    for (int32_t i = 0; i < call->args[0].i32; i++) {
        uint64_t bits[2];
        char text[32];
        rng_system_bytes(bits, sizeof(bits));
        func_note_chance(call->cx, bits, sizeof(bits), 1);
        const double normal =
            sqrt(-2 * log(as_share(bits[0]))) * cos(2 * M_PI * as_share(bits[1]));
        snprintf(text, sizeof(text), "%.17g", call->args[1].f64 + normal * call->args[2].f64);
        TRY(call->give_row(call, (const char *[]){text}));
    }
    return STATUS_OK;
}

#define FIELD(field_name)                                                                      \
    {                                                                                          \
        .name = (field_name), .type = TYPE_TEXT                                                \
    }
static const struct type_field fields[] = {FIELD("row_name"), FIELD("category_1"),
                                           FIELD("category_2"), FIELD("category_3"),
                                           FIELD("category_4")};
#define ROW_TYPE(n)                                                                            \
    {                                                                                          \
        .name = "tablefunc_crosstab_" #n, .category = 'C', .fields = fields,                   \
        .field_count = (n) + 1                                                                 \
    }
static const struct type types[] = {ROW_TYPE(2), ROW_TYPE(3), ROW_TYPE(4)};

#define SET(name, symbol, code, kind, ...)                                                     \
    EXTENSION_FUNCTION(name, symbol, NULL, kind, __VA_ARGS__),                                 \
        .rows = (code), .returns_set = true, .is_parallel_unsafe = true
#define CROSSTAB(name, ...) SET(name, "crosstab", tablefunc__crosstab, STABLE, __VA_ARGS__)
#define CONNECT(symbol, code, ...)                                                             \
    SET("connectby", symbol, code, STABLE, TYPE_RECORD, TYPE_TEXT, TYPE_TEXT, TYPE_TEXT,       \
        TYPE_TEXT, __VA_ARGS__)
static const struct extension_function functions[] = {
    {SET("normal_rand", "normal_rand", draw_normal, VOLATILE, TYPE_FLOAT8, TYPE_INT4,
         TYPE_FLOAT8, TYPE_FLOAT8)},
    {CROSSTAB("crosstab", TYPE_RECORD, TYPE_TEXT)},
    {CROSSTAB("crosstab2", &types[0], TYPE_TEXT)},
    {CROSSTAB("crosstab3", &types[1], TYPE_TEXT)},
    {CROSSTAB("crosstab4", &types[2], TYPE_TEXT)},
    {CROSSTAB("crosstab", TYPE_RECORD, TYPE_TEXT, TYPE_INT4)},
    {SET("crosstab", "crosstab_hash", tablefunc__crosstab_by_category, STABLE, TYPE_RECORD,
         TYPE_TEXT, TYPE_TEXT)},
    {CONNECT("connectby_text", tablefunc__connect, TYPE_INT4, TYPE_TEXT)},
    {CONNECT("connectby_text", tablefunc__connect, TYPE_INT4)},
    {CONNECT("connectby_text_serial", tablefunc__connect_in_order, TYPE_TEXT, TYPE_INT4,
             TYPE_TEXT)},
    {CONNECT("connectby_text_serial", tablefunc__connect_in_order, TYPE_TEXT, TYPE_INT4)},
};

const struct extension extension_tablefunc = {
    .name = "tablefunc",
    .version = "1.0",
    .comment = "functions that manipulate whole tables, including crosstab",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .types = types,
    .type_count = ARRAY_SIZE(types),
};
