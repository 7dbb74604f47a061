/* inet_func.c: functions and operators of inet and cidr, and of enums.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "sql/types/inet.h"

/* Is b's network part of a's (`or_same`: or the same one)? */
static bool
holds(const struct value *a, const struct value *b, bool or_same)
{
    struct inet x = inet_open(a->bytes), y = inet_open(b->bytes);
    bool fits = x.size == y.size && (or_same ? x.bits <= y.bits : x.bits < y.bits);
    inet_mask(x.address, x.size, x.bits);
    inet_mask(y.address, y.size, x.bits);
    return fits && memcmp(x.address, y.address, x.size) == 0;
}
#define INET_TEST(name, EXPR)                                                                  \
    DEFINE_ROWS(name, 2)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->b = EXPR;                                                                         \
        return STATUS_OK;                                                                      \
    }
INET_TEST(network_sub, holds(&v[1], &v[0], false))
INET_TEST(network_subeq, holds(&v[1], &v[0], true))
INET_TEST(network_sup, holds(&v[0], &v[1], false))
INET_TEST(network_supeq, holds(&v[0], &v[1], true))
INET_TEST(network_overlap, holds(&v[0], &v[1], true) || holds(&v[1], &v[0], true))

DEFINE_ROWS(network_host, 1)
{
    struct inet inet = inet_open(v[0].bytes);
    struct buf text = BUF_EMPTY;
    inet_show_address(&inet, &text);
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}
DEFINE_ROWS(network_show, 1)
{
    struct inet inet = inet_open(v[0].bytes);
    struct buf text = BUF_EMPTY;
    inet_show_address(&inet, &text);
    buf_printf(&text, "/%u", inet.bits);
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}
DEFINE_ROWS(inet_abbreviate, 1)
{
    struct buf text = BUF_EMPTY;
    value_to_text(TYPE_INET, &v[0], &text);
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}

static void
append_octets(const uint8_t *octets, unsigned count, struct buf *out)
{
    for (unsigned i = 0; i < count; i++) {
        buf_printf(out, "%s%u", i == 0 ? "" : ".", octets[i]);
    }
}

static unsigned
word_at(const struct inet *inet, size_t no)
{
    return inet->address[2 * no] * 256U + inet->address[2 * no + 1];
}

/* Only the words of the network, and at least two. Their longest run of zeros is left out. */
static void
append_words(const struct inet *inet, struct buf *out)
{
    unsigned count = MAX((inet->bits + 15) / 16, 2U), gap_end = 0, gap_size = 0;
    for (unsigned i = 0, run = 0; i < count; i++) {
        run = word_at(inet, i) == 0 ? run + 1 : 0;
        if (run > gap_size) {
            gap_end = i + 1;
            gap_size = run;
        }
    }
    bool ends_in_ipv4 = gap_end == gap_size && gap_size < count &&
                        (gap_size == 6 || (gap_size == 5 && word_at(inet, 5) == 0xffff));
    for (unsigned i = 0; i < count; i++) {
        if (i < gap_end && i + gap_size >= gap_end) {
            buf_append_text(out, i + gap_size == gap_end ? ":" : "");
            buf_append_text(out, i + 1 == count ? ":" : "");
        } else if (ends_in_ipv4 && i == 6) {
            buf_append_text(out, ":");
            append_octets(inet->address + 12, MAX((inet->bits + 7) / 8, 14U) - 12, out);
            return;
        } else {
            buf_printf(out, "%s%x", i == 0 ? "" : ":", word_at(inet, i));
        }
    }
}

DEFINE_ROWS(cidr_abbreviate, 1)
{
    struct inet inet = inet_open(v[0].bytes);
    struct buf text = BUF_EMPTY;
    if (inet.size == 4) {
        append_octets(inet.address, MAX((inet.bits + 7) / 8, 1U), &text);
    } else {
        append_words(&inet, &text);
    }
    buf_printf(&text, "/%u", inet.bits);
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}
DEFINE_ROWS(network_masklen, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)inet_open(v[0].bytes).bits;
    return STATUS_OK;
}
DEFINE_ROWS(network_family, 1)
{
    UNUSED(call);
    out->i32 = inet_open(v[0].bytes).size == 4 ? 4 : 6;
    return STATUS_OK;
}
/* Also the cast from inet to cidr. */
DEFINE_ROWS(network_network, 1)
{
    struct inet inet = inet_open(v[0].bytes);
    inet_mask(inet.address, inet.size, inet.bits);
    out->bytes = inet_encode(&inet, call->arena);
    return STATUS_OK;
}

static enum status
give_mask(struct func_call *call, const struct value *v, bool of_host, bool keeps_network,
          struct value *out)
{
    struct inet inet = inet_open(v->bytes);
    uint8_t mask[16];
    memset(mask, 0xff, sizeof(mask));
    inet_mask(mask, inet.size, inet.bits);
    for (unsigned i = 0; i < inet.size; i++) {
        uint8_t part = of_host ? (uint8_t)~mask[i] : mask[i];
        inet.address[i] = keeps_network ? inet.address[i] | part : part;
    }
    inet.bits = keeps_network ? inet.bits : 8 * inet.size;
    out->bytes = inet_encode(&inet, call->arena);
    return STATUS_OK;
}
DEFINE_ROWS(network_netmask, 1)
{
    return give_mask(call, &v[0], false, false, out);
}
DEFINE_ROWS(network_hostmask, 1)
{
    return give_mask(call, &v[0], true, false, out);
}
DEFINE_ROWS(network_broadcast, 1)
{
    return give_mask(call, &v[0], true, true, out);
}
DEFINE_ROWS_OF(inet_set_masklen, 2)
{
    struct inet inet = inet_open(v[0].bytes);
    int32_t bits = v[1].i32 == -1 ? (int32_t)(8 * inet.size) : v[1].i32;
    if (bits < 0 || bits > (int32_t)(8 * inet.size)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid mask length: %d", bits);
    }
    inet.bits = (unsigned)bits;
    if (types[0] == TYPE_CIDR) {
        inet_mask(inet.address, inet.size, inet.bits);
    }
    out->bytes = inet_encode(&inet, call->arena);
    return STATUS_OK;
}

DEFINE_ROWS(inet_same_family, 2)
{
    UNUSED(call);
    out->b = inet_open(v[0].bytes).size == inet_open(v[1].bytes).size;
    return STATUS_OK;
}
/* The smallest network that holds both. */
DEFINE_ROWS(inet_merge, 2)
{
    struct inet a = inet_open(v[0].bytes), b = inet_open(v[1].bytes);
    unsigned bits = 0;
    if (a.size != b.size) {
        return func__invalid(call, "cannot merge addresses from different families");
    }
    while (bits < MIN(a.bits, b.bits) &&
           ((a.address[bits / 8] ^ b.address[bits / 8]) & 0x80 >> bits % 8) == 0) {
        bits++;
    }
    a.bits = bits;
    inet_mask(a.address, a.size, a.bits);
    out->bytes = inet_encode(&a, call->arena);
    return STATUS_OK;
}

/* ---- enums: the argument only tells the type ---- */

static enum status
give_label(struct func_call *call, const struct type *type, bool first, struct value *out)
{
    TRY(type_as_present(call->cx, &type));
    const struct enum_labels *labels = type_labels(type);
    if (labels->count == 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "enum %s contains no values", type->sql_name);
    }
    out->i64 = labels->items[first ? 0 : labels->count - 1].value;
    return STATUS_OK;
}
DEFINE_ROWS_OF(enum_first, 1)
{
    UNUSED(v);
    return give_label(call, types[0], true, out);
}
DEFINE_ROWS_OF(enum_last, 1)
{
    UNUSED(v);
    return give_label(call, types[0], false, out);
}
/* One argument: all; two: from the first to the second, NULL: without a bound. */
DEFINE_ROWS_OF(enum_range, call->arg_count)
{
    const struct type *type = types[0];
    TRY(type_as_present(call->cx, &type));
    const struct enum_labels *labels = type_labels(type);
    struct array_builder builder;
    array_begin(&builder, types[0]);
    for (unsigned i = 0; i < labels->count; i++) {
        struct value value = {.i64 = labels->items[i].value};
        bool inside = call->arg_count == 1 || ((v[0].is_null || value.i64 >= v[0].i64) &&
                                               (v[1].is_null || value.i64 <= v[1].i64));
        if (inside) {
            array_add(&builder, &value);
        }
    }
    out->bytes = array_finish(&builder, call->arena);
    return STATUS_OK;
}
