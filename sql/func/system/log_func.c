/* log_func.c: pg_lsn: distances between places of a log. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/numeric.h"

static __int128
place_of(const struct value *v)
{
    return (__int128)((uint64_t)v->i64 ^ UNSIGNED_SIGN);
}

/* A place lies as its distance from the middle of the range. */
static enum status
move_place(struct func_call *call, const struct value *place, struct slice distance, bool back,
           struct value *out)
{
    struct numeric bytes, from, moved, middle, stored;
    numeric_decode(distance, call->arena, &bytes);
    if (bytes.flags == NUMERIC_NAN) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         back ? "cannot subtract NaN from pg_lsn" : "cannot add NaN to pg_lsn");
    }
    numeric_from_int128(place_of(place), call->arena, &from);
    if (back) {
        numeric_subtract(&from, &bytes, call->arena, &moved);
    } else {
        numeric_add(&from, &bytes, call->arena, &moved);
    }
    if (numeric_is_special(&moved)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot convert infinity to pg_lsn");
    }
    numeric_round(&moved, 0, call->arena);
    numeric_from_int128(UNSIGNED_SIGN, call->arena, &middle);
    numeric_subtract(&moved, &middle, call->arena, &stored);
    return numeric_to_int64(&stored, &out->i64) ? STATUS_OK
                                                : func__invalid(call, "pg_lsn out of range");
}
DEFINE_ROWS(lsn_add, 2)
{
    return move_place(call, &v[0], v[1].bytes, false, out);
}
DEFINE_ROWS(lsn_add_to, 2)
{
    return move_place(call, &v[1], v[0].bytes, false, out);
}
DEFINE_ROWS(lsn_subtract, 2)
{
    return move_place(call, &v[0], v[1].bytes, true, out);
}
DEFINE_ROWS(lsn_distance, 2)
{
    struct numeric n;
    numeric_from_int128(place_of(&v[0]) - place_of(&v[1]), call->arena, &n);
    return func__numeric_result(call, &n, out);
}
DEFINE_ROWS(cast_wide_xid, 1)
{
    UNUSED(call);
    out->u32 = (uint32_t)((uint64_t)v[0].i64 ^ UNSIGNED_SIGN);
    return STATUS_OK;
}
