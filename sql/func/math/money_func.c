/* money_func.c: money: arithmetic, and conversions to and from numbers.
 *
 * A result beyond its range is 22003, where PostgreSQL 15 gives an amount that is wrong.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/numeric.h"

#include <math.h>

#define HUNDREDTHS 100
#define FRACTION_DIGITS 2

static enum status
report_money(struct func_call *call, bool zero)
{
    UNUSED(zero);
    return func__out_of_range(call, "money");
}

#define ADD_FAILS(x, y, r) __builtin_add_overflow(x, y, r)
#define SUBTRACT_FAILS(x, y, r) __builtin_sub_overflow(x, y, r)
DEFINE_CHECKED_BINARY(money_add, int64_t, int64_t, int64_t, ADD_FAILS, report_money)
DEFINE_CHECKED_BINARY(money_subtract, int64_t, int64_t, int64_t, SUBTRACT_FAILS, report_money)

static enum status
round_to_money(struct func_call *call, double amount, struct value *out)
{
    double rounded = rint(amount);
    if (!(rounded >= -0x1p63 && rounded < 0x1p63)) { /* nor NaN */
        return func__out_of_range(call, "money");
    }
    out->i64 = (int64_t)rounded;
    return STATUS_OK;
}

static double
number_of(const struct type *type, const struct value *v)
{
    return type->physical == PHYSICAL_F32 ? (double)v->f32 : v->f64;
}

/* The money may stand on either side. */
DEFINE_ROWS_OF(money_multiply, 2)
{
    bool second = types[1] == TYPE_MONEY;
    const struct type *type = types[!second];
    int64_t money = v[second].i64;
    if (!type_is_integer(type)) {
        return round_to_money(call, (double)money * number_of(type, &v[!second]), out);
    }
    return __builtin_mul_overflow(money, value_integer(type, &v[!second]), &out->i64)
               ? func__out_of_range(call, "money")
               : STATUS_OK;
}

DEFINE_ROWS_OF(money_divide, 2)
{
    int64_t money = v[0].i64;
    if (type_is_integer(types[1])) {
        int64_t divisor = value_integer(types[1], &v[1]);
        if (divisor == 0 || (divisor == -1 && money == INT64_MIN)) {
            return divisor == 0 ? func__division_by_zero(call)
                                : func__out_of_range(call, "money");
        }
        out->i64 = money / divisor;
        return STATUS_OK;
    }
    double divisor = number_of(types[1], &v[1]);
    return divisor == 0 ? func__division_by_zero(call)
                        : round_to_money(call, (double)money / divisor, out);
}

DEFINE_ROWS(money_ratio, 2)
{
    if (v[1].i64 == 0) {
        return func__division_by_zero(call);
    }
    out->f64 = (double)v[0].i64 / (double)v[1].i64;
    return STATUS_OK;
}

/* ---- casts ---- */

DEFINE_ROWS_OF(cast_integer_money, 1)
{
    return __builtin_mul_overflow(value_integer(types[0], v), HUNDREDTHS, &out->i64)
               ? func__out_of_range(call, "bigint")
               : STATUS_OK;
}

DEFINE_ROWS(cast_numeric_money, 1)
{
    struct numeric n, hundred, amount;
    numeric_decode(v[0].bytes, call->arena, &n);
    if (numeric_is_special(&n)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot convert %s to bigint",
                         n.flags == NUMERIC_NAN ? "NaN" : "infinity");
    }
    numeric_from_int64(HUNDREDTHS, call->arena, &hundred);
    numeric_multiply(&n, &hundred, call->arena, &amount);
    return numeric_to_int64(&amount, &out->i64) ? STATUS_OK
                                                : func__out_of_range(call, "bigint");
}

DEFINE_ROWS(cast_money_numeric, 1)
{
    struct numeric cents, hundred, amount;
    numeric_from_int64(v[0].i64, call->arena, &cents);
    numeric_from_int64(HUNDREDTHS, call->arena, &hundred);
    numeric_divide_scale(&cents, &hundred, FRACTION_DIGITS, true, call->arena, &amount);
    return func__numeric_result(call, &amount, out);
}

/* ---- cash_words() ---- */

static void
append_below_thousand(unsigned number, struct buf *out)
{
    static const char *const small[] = {
        "zero",     "one",     "two",     "three",     "four",     "five",    "six",
        "seven",    "eight",   "nine",    "ten",       "eleven",   "twelve",  "thirteen",
        "fourteen", "fifteen", "sixteen", "seventeen", "eighteen", "nineteen"};
    static const char *const tens[] = {"twenty", "thirty",  "forty",  "fifty",
                                       "sixty",  "seventy", "eighty", "ninety"};
    unsigned rest = number % 100;
    if (number >= 100) {
        buf_printf(out, "%s hundred%s", small[number / 100],
                   rest == 0   ? ""
                   : rest < 20 ? " and "
                               : " ");
    }
    if (rest >= 20) {
        buf_append_text(out, tens[rest / 10 - 2]);
        if (rest % 10 != 0) {
            buf_printf(out, " %s", small[rest % 10]);
        }
    } else if (rest > 0 || number == 0) {
        buf_append_text(out, small[rest]);
    }
}

/* As in PostgreSQL, whole thousands are followed by two spaces. */
DEFINE_ROWS(money_words, 1)
{
    static const char *const groups[] = {" quadrillion ", " trillion ", " billion ",
                                         " million ",     " thousand ", ""};
    uint64_t amount = v[0].i64 < 0 ? -(uint64_t)v[0].i64 : (uint64_t)v[0].i64;
    uint64_t dollars = amount / HUNDREDTHS, unit = UINT64_C(1000000000000000);
    unsigned cents = (unsigned)(amount % HUNDREDTHS);
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, v[0].i64 < 0 ? "minus " : "");
    for (size_t i = 0; i < ARRAY_SIZE(groups); i++, unit /= 1000) {
        if (dollars / unit % 1000 != 0) {
            append_below_thousand((unsigned)(dollars / unit % 1000), &text);
            buf_append_text(&text, groups[i]);
        }
    }
    buf_printf(&text, "%s dollar%s and ", dollars == 0 ? "zero" : "", dollars == 1 ? "" : "s");
    append_below_thousand(cents, &text);
    buf_append_text(&text, cents == 1 ? " cent" : " cents");
    text.data[0] -= 'a' - 'A';
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}
