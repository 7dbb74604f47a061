/* type_numeric.c: numeric as a column's value: the digits of numeric.h, encoded.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/numeric.h"
#include "sql/types/type_internal.h"

#define PRECISION_MAX 1000

/* Signs of the wire's binary form. */
#define SIGN_MINUS 0x4000U
#define SIGN_NAN 0xc000U
#define SIGN_INFINITY 0xd000U
#define SIGN_MINUS_INFINITY 0xf000U

static enum status
numeric_read(const struct styled_text *source, struct arena *arena, struct value *out,
             struct diag *diag)
{
    struct numeric n;
    TRY(numeric_from_text(source->text, arena, &n, diag));
    TRY(numeric_apply_typmod(&n, source->typmod, arena, diag));
    return numeric_encode(&n, arena, &out->bytes, diag);
}

static void
numeric_show(const struct type *type, const struct value *value, const struct text_style *style,
             struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    uint8_t space[512];
    struct arena arena = {.next = space, .end = space + sizeof space};
    bool small = value->bytes.size < sizeof space / 2;
    if (!small) {
        arena_init(&arena);
    } else {
        arena.next += (16 - ((uintptr_t)space & 15)) & 15;
    }
    struct numeric n;
    numeric_decode(value->bytes, &arena, &n);
    numeric_to_text(&n, out);
    if (!small) {
        arena_deinit(&arena);
    }
}

/* ---- binary ---- */

static uint8_t
flags_of_sign(unsigned sign, bool *ok)
{
    switch (sign) {
    case 0:
        return NUMERIC_PLUS;
    case SIGN_MINUS:
        return NUMERIC_MINUS;
    case SIGN_NAN:
        return NUMERIC_NAN;
    case SIGN_INFINITY:
        return NUMERIC_INFINITY;
    case SIGN_MINUS_INFINITY:
        return NUMERIC_MINUS_INFINITY;
    default:
        *ok = false;
        return NUMERIC_NAN;
    }
}

static enum status
numeric_receive(const struct type *type, int32_t typmod, struct slice bytes,
                struct arena *arena, struct value *out, struct diag *diag)
{
    UNUSED(type);
    struct reader reader = reader_make(bytes);
    unsigned count = read_be16(&reader);
    struct numeric n = {.weight = (int16_t)read_be16(&reader)};
    bool ok = true;
    n.flags = flags_of_sign(read_be16(&reader), &ok);
    n.scale = read_be16(&reader);
    if (reader.failed || reader_left(&reader) < 2 * (size_t)count) {
        return type__short_binary(bytes, diag);
    }
    if (!ok || n.scale > NUMERIC_SCALE_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                         "invalid %s in external \"numeric\" value", ok ? "scale" : "sign");
    }
    if (reader_left(&reader) > 2 * (size_t)count) {
        return type__bad_binary(diag);
    }
    n.count = numeric_is_special(&n) ? 0 : (int)count;
    n.digits = arena_alloc(arena, 2 * (size_t)MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        n.digits[i] = read_be16(&reader);
        ok &= n.digits[i] < NUMERIC_BASE;
    }
    if (!ok) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                         "invalid digit in external \"numeric\" value");
    }
    if (!numeric_is_special(&n)) {
        numeric_truncate(&n, n.scale); /* digits beyond the scale are hidden: drop them */
    }
    TRY(numeric_apply_typmod(&n, typmod, arena, diag));
    return numeric_encode(&n, arena, &out->bytes, diag);
}

static enum status
numeric_send(const struct type *type, const struct value *value, struct buf *out,
             struct diag *diag)
{
    static const uint16_t signs[] = {[NUMERIC_PLUS] = 0,
                                     [NUMERIC_MINUS] = SIGN_MINUS,
                                     [NUMERIC_NAN] = SIGN_NAN,
                                     [NUMERIC_INFINITY] = SIGN_INFINITY,
                                     [NUMERIC_MINUS_INFINITY] = SIGN_MINUS_INFINITY};
    UNUSED(type);
    UNUSED(diag);
    const uint8_t *bytes = value->bytes.data;
    unsigned count = get_u16(bytes + 5);
    type__put_big(out, count, 2);
    type__put_big(out, get_u16(bytes + 3), 2);
    type__put_big(out, signs[bytes[0]], 2);
    type__put_big(out, get_u16(bytes + 1), 2);
    for (unsigned i = 0; i < count; i++) {
        type__put_big(out, get_u16(bytes + 7 + 2 * i), 2);
    }
    return STATUS_OK;
}

/* ---- order, precision ---- */

static int
compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    return numeric_compare_bytes(a->bytes, b->bytes);
}

static uint64_t
hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return numeric_hash_bytes(value->bytes);
}

static bool
abbreviate(const struct value *value, uint64_t *word_out)
{
    return numeric_abbreviate(value->bytes, word_out);
}

static enum status
read_typmod(const int32_t *modifiers, unsigned count, int32_t *typmod_out, struct diag *diag)
{
    int32_t precision = modifiers[0];
    int32_t scale = count == 2 ? modifiers[1] : 0;
    if (count > 2) {
        return type__bad_typmod(diag, "invalid NUMERIC type modifier");
    }
    if (precision < 1 || precision > PRECISION_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "NUMERIC precision %d must be between 1 and %d", precision,
                         PRECISION_MAX);
    }
    if (scale < -PRECISION_MAX || scale > PRECISION_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "NUMERIC scale %d must be between %d and %d", scale, -PRECISION_MAX,
                         PRECISION_MAX);
    }
    *typmod_out = (precision << 16 | (scale & 0x7ff)) + 4;
    return STATUS_OK;
}

static enum status
apply_typmod(const struct type *type, int32_t typmod, bool is_explicit, struct value *value,
             struct arena *arena, struct diag *diag)
{
    UNUSED(type);
    UNUSED(is_explicit);
    struct numeric n;
    numeric_decode(value->bytes, arena, &n);
    TRY(numeric_apply_typmod(&n, typmod, arena, diag));
    return numeric_encode(&n, arena, &value->bytes, diag);
}

static void
format(const struct type *type, int32_t typmod, struct buf *out)
{
    buf_append_text(out, type->sql_name);
    if (typmod >= 0) {
        int modifier = typmod - 4;
        int scale = numeric_typmod_scale(typmod);
        buf_printf(out, "(%d,%d)", (modifier >> 16) & 0xffff, scale);
    }
}

const struct type_ops type_numeric_ops = {.read = numeric_read,
                                          .show = numeric_show,
                                          .receive = numeric_receive,
                                          .send = numeric_send,
                                          .compare = compare,
                                          .hash = hash,
                                          .abbreviate = abbreviate,
                                          .read_typmod = read_typmod,
                                          .apply_typmod = apply_typmod,
                                          .format = format};
