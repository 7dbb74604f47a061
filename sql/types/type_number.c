/* type_number.c: smallint, integer, bigint, real, double precision.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/types/number_text.h"
#include "sql/types/text_style.h"
#include "sql/types/type_internal.h"
#include <float.h>
#include <math.h>

static enum status
int2_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    int64_t value = 0;
    TRY(int_from_text(source->text, INT16_MIN, INT16_MAX, "smallint", &value, diag));
    out->i16 = (int16_t)value;
    return STATUS_OK;
}

static enum status
int4_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    int64_t value = 0;
    TRY(int_from_text(source->text, INT32_MIN, INT32_MAX, "integer", &value, diag));
    out->i32 = (int32_t)value;
    return STATUS_OK;
}

static enum status
int8_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    return int_from_text(source->text, INT64_MIN, INT64_MAX, "bigint", &out->i64, diag);
}

static void
int2_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    int_to_text(value->i16, out);
}

static void
int4_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    int_to_text(value->i32, out);
}

static void
int8_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    int_to_text(value->i64, out);
}

void
type_integer_range(const struct type *type, int64_t *min_out, int64_t *max_out)
{
    ASSERT(type_is_integer(type));
    unsigned bits = 8 * physical_size(type->physical);
    *max_out = (int64_t)(UINT64_MAX >> (65 - bits));
    *min_out = -*max_out - 1;
}

const struct type_ops type_int2_ops = {.read = int2_read, .show = int2_show};
const struct type_ops type_int4_ops = {.read = int4_read, .show = int4_show};
const struct type_ops type_int8_ops = {.read = int8_read, .show = int8_show};

/* ---- binary fractions ---- */

static enum status
float4_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    UNUSED(arena);
    return float_from_text(source->text, &out->f32, diag);
}

static enum status
float8_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    UNUSED(arena);
    return double_from_text(source->text, &out->f64, diag);
}

/* False: extra_float_digits does not ask for it. */
static bool
show_rounded(double value, int digits, const struct text_style *style, struct buf *out)
{
    if (style == NULL || style->float_digits_cut <= 0 || !isfinite(value)) {
        return false;
    }
    buf_printf(out, "%.*g", MAX(digits + 1 - style->float_digits_cut, 1), value);
    return true;
}

static void
float4_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    UNUSED(type);
    if (!show_rounded((double)value->f32, FLT_DIG, style, out)) {
        float_to_text(value->f32, out);
    }
}

static void
float8_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    UNUSED(type);
    if (!show_rounded(value->f64, DBL_DIG, style, out)) {
        double_to_text(value->f64, out);
    }
}

/* NaN above all, and equal to itself. */
static int
compare_double(double a, double b)
{
    if (__builtin_isnan(a) || __builtin_isnan(b)) {
        return (__builtin_isnan(a) != 0) - (__builtin_isnan(b) != 0);
    }
    return (a > b) - (a < b);
}

static uint64_t
hash_double(double value)
{
    uint64_t bits = 0;
    if (__builtin_isnan(value)) {
        value = __builtin_nan("");
    } else if (value == 0) {
        value = 0;
    }
    memcpy(&bits, &value, 8);
    return hash_word(bits);
}

static int
float4_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    return compare_double((double)a->f32, (double)b->f32);
}

static int
float8_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    return compare_double(a->f64, b->f64);
}

static uint64_t
float4_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return hash_double((double)value->f32);
}

static uint64_t
float8_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return hash_double(value->f64);
}

const struct type_ops type_float4_ops = {
    .read = float4_read, .show = float4_show, .compare = float4_compare, .hash = float4_hash};
const struct type_ops type_float8_ops = {
    .read = float8_read, .show = float8_show, .compare = float8_compare, .hash = float8_hash};
