/* bytea_func.c: searching and trimming byte strings.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/implement.h"

DEFINE_ROWS(bytea_position, 2)
{
    UNUSED(call);
    out->i32 = 1;
    if (v[1].bytes.size > 0) {
        const uint8_t *at = func__find(v[0].bytes, v[1].bytes);
        out->i32 = at == NULL ? 0 : (int32_t)(at - v[0].bytes.data) + 1;
    }
    return STATUS_OK;
}

enum { TRIM_LEFT = 1, TRIM_RIGHT = 2 };

static enum status
trim(struct func_call *call, const struct value *v, unsigned sides, struct value *out)
{
    bool is_trimmed[UINT8_MAX + 1] = {false};
    struct slice rest = v[0].bytes;
    for (size_t i = 0; i < v[1].bytes.size; i++) {
        is_trimmed[v[1].bytes.data[i]] = true;
    }
    while ((sides & TRIM_LEFT) != 0 && rest.size > 0 && is_trimmed[rest.data[0]]) {
        rest = slice_make(rest.data + 1, rest.size - 1);
    }
    while ((sides & TRIM_RIGHT) != 0 && rest.size > 0 && is_trimmed[rest.data[rest.size - 1]]) {
        rest.size--;
    }
    out->bytes = rest;
    return func__row_done(call, v[0].bytes.size + v[1].bytes.size);
}
DEFINE_ROWS(bytea_btrim, 2)
{
    return trim(call, v, TRIM_LEFT | TRIM_RIGHT, out);
}
DEFINE_ROWS(bytea_ltrim, 2)
{
    return trim(call, v, TRIM_LEFT, out);
}
DEFINE_ROWS(bytea_rtrim, 2)
{
    return trim(call, v, TRIM_RIGHT, out);
}
