/* type_inet.c: inet, cidr, macaddr, macaddr8: addresses of networks and hosts.
 *
 * An inet is its family (4, 6), the address without the bits of the host, the length of the
 * network's part, and the whole address: so bytes sort as PostgreSQL sorts addresses.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/inet.h"
#include "sql/types/number_text.h"
#include "sql/types/type_internal.h"
#include <arpa/inet.h>

#define WIRE_FAMILY_4 2 /* PostgreSQL's AF_INET, and one more */

struct inet
inet_open(struct slice bytes)
{
    struct inet inet = {.size = bytes.data[0] == 4 ? 4 : 16};
    inet.bits = bytes.data[1 + inet.size];
    memcpy(inet.address, bytes.data + 2 + inet.size, inet.size);
    return inet;
}

void
inet_mask(uint8_t *address, unsigned size, unsigned bits)
{
    for (unsigned i = 0; i < size; i++) {
        unsigned kept = bits > 8 * i ? MIN(bits - 8 * i, 8U) : 0;
        address[i] &= (uint8_t)(0xff00U >> kept);
    }
}

struct slice
inet_encode(const struct inet *inet, struct arena *arena)
{
    uint8_t *bytes = arena_alloc(arena, 2 + 2 * (size_t)inet->size);
    bytes[0] = inet->size == 4 ? 4 : 6;
    memcpy(bytes + 1, inet->address, inet->size);
    inet_mask(bytes + 1, inet->size, inet->bits);
    bytes[1 + inet->size] = (uint8_t)inet->bits;
    memcpy(bytes + 2 + inet->size, inet->address, inet->size);
    return slice_make(bytes, 2 + 2 * (size_t)inet->size);
}

/* ---- text in ---- */

/* "/24" at the end; false: it is none. */
static bool
read_bits(const uint8_t *at, const uint8_t *end, unsigned most, unsigned *bits_out)
{
    unsigned bits = 0;
    bool any = false;
    for (at++; at < end && *at >= '0' && *at <= '9'; at++) {
        bits = MIN(bits * 10 + (*at - (unsigned)'0'), 1000U);
        any = true;
    }
    *bits_out = bits;
    return any && at == end && bits <= most;
}

/* The network that an address without a length is of, by its first byte: classes A to E. */
static unsigned
class_bits(uint8_t first, unsigned octets)
{
    unsigned bits = first >= 240   ? 32
                    : first >= 224 ? 8
                    : first >= 192 ? 24
                    : first >= 128 ? 16
                                   : 8;
    bits = MAX(bits, 8 * octets);
    return bits == 8 && first == 224 ? 4 : bits;
}

static bool
read_four(struct slice text, bool is_cidr, struct inet *out)
{
    const uint8_t *at = text.data, *end = at + text.size;
    unsigned octets = 0;
    out->size = 4;
    while (octets < 4 && at < end && *at >= '0' && *at <= '9') {
        unsigned value = 0;
        for (; at < end && *at >= '0' && *at <= '9'; at++) {
            value = value * 10 + (*at - (unsigned)'0');
            if (value > 255) {
                return false;
            }
        }
        out->address[octets++] = (uint8_t)value;
        if (at == end || *at == '/') {
            break;
        }
        if (*at++ != '.' || octets == 4) {
            return false;
        }
    }
    if (octets == 0 || (at < end && *at != '/')) {
        return false;
    }
    if (at < end) {
        return read_bits(at, end, 32, &out->bits) && (is_cidr || out->bits / 8 <= octets);
    }
    out->bits = is_cidr ? class_bits(out->address[0], octets) : 32;
    return is_cidr || octets == 4;
}

static bool
read_six(struct slice text, struct inet *out)
{
    char address[64];
    const uint8_t *slash = memchr(text.data, '/', text.size);
    size_t size = slash == NULL ? text.size : (size_t)(slash - text.data);
    if (size >= sizeof(address)) {
        return false;
    }
    memcpy(address, text.data, size);
    address[size] = 0;
    out->size = 16;
    out->bits = 128;
    return inet_pton(AF_INET6, address, out->address) == 1 &&
           (slash == NULL || read_bits(slash, text.data + text.size, 128, &out->bits));
}

static enum status
check_cidr(const struct inet *inet, struct slice text, struct diag *diag)
{
    uint8_t network[16];
    memcpy(network, inet->address, inet->size);
    inet_mask(network, inet->size, inet->bits);
    if (memcmp(network, inet->address, inet->size) == 0) {
        return STATUS_OK;
    }
    (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                    "invalid cidr value: \"%.*s\"", number_text_shown(text),
                    (const char *)text.data);
    diag_detail(diag, "Value has bits set to right of mask.");
    return STATUS_INVALID;
}

static enum status
inet_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    struct slice text = source->text;
    bool is_cidr = source->type == TYPE_CIDR;
    struct inet inet = {0};
    bool is_six = text.size > 0 && memchr(text.data, ':', text.size) != NULL;
    if (text.size == 0 || !(is_six ? read_six(text, &inet) : read_four(text, is_cidr, &inet))) {
        return type__bad_text(source->type->name, text, diag);
    }
    if (is_cidr) {
        TRY(check_cidr(&inet, text, diag));
    }
    out->bytes = inet_encode(&inet, arena);
    return STATUS_OK;
}

/* ---- text out ---- */

void
inet_show_address(const struct inet *inet, struct buf *out)
{
    char text[INET6_ADDRSTRLEN];
    const char *shown =
        inet_ntop(inet->size == 4 ? AF_INET : AF_INET6, inet->address, text, sizeof(text));
    buf_append_text(out, shown != NULL ? shown : "");
}

static void
inet_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(style);
    struct inet inet = inet_open(value->bytes);
    inet_show_address(&inet, out);
    if (type == TYPE_CIDR || inet.bits != 8 * inet.size) {
        buf_printf(out, "/%u", inet.bits);
    }
}

/* ---- binary: family, bits, is it a cidr, number of bytes, the address ---- */

static enum status
inet_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    UNUSED(typmod);
    if (bytes.size < 4) {
        return type__short_binary(bytes, diag);
    }
    struct inet inet = {.size = bytes.data[0] == WIRE_FAMILY_4 ? 4 : 16, .bits = bytes.data[1]};
    const char *wrong = bytes.data[0] != WIRE_FAMILY_4 && bytes.data[0] != WIRE_FAMILY_4 + 1
                            ? "address family"
                        : inet.bits > 8 * inet.size  ? "bits"
                        : bytes.data[3] != inet.size ? "length"
                                                     : NULL;
    if (wrong != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                         "invalid %s in external \"%s\" value", wrong, type->name);
    }
    if (bytes.size != 4 + (size_t)inet.size) {
        return bytes.size < 4 + (size_t)inet.size ? type__short_binary(bytes, diag)
                                                  : type__bad_binary(diag);
    }
    memcpy(inet.address, bytes.data + 4, inet.size);
    out->bytes = inet_encode(&inet, arena);
    return STATUS_OK;
}

static enum status
inet_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(diag);
    struct inet inet = inet_open(value->bytes);
    buf_u8(out, inet.size == 4 ? WIRE_FAMILY_4 : WIRE_FAMILY_4 + 1);
    buf_u8(out, (uint8_t)inet.bits);
    buf_u8(out, type == TYPE_CIDR);
    buf_u8(out, (uint8_t)inet.size);
    buf_append(out, inet.address, inet.size);
    return STATUS_OK;
}

const struct type_ops type_inet_ops = {
    .read = inet_read, .show = inet_show, .receive = inet_receive, .send = inet_send};
const struct type_ops type_cidr_ops = {
    .read = inet_read, .show = inet_show, .receive = inet_receive, .send = inet_send};

/* ---- macaddr: six bytes; macaddr8: eight ---- */

#define MAC_BYTES 6
#define MAC8_BYTES 8

/* Twelve digits, in groups of 2, 4 or 6 with one kind of mark between them, or without any. */
static bool
read_mac(struct slice text, uint8_t *out)
{
    unsigned digits = 0, group = 0, group_size = 0;
    uint8_t mark = 0;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        int value = c >= '0' && c <= '9'                     ? c - '0'
                    : (c | 0x20) >= 'a' && (c | 0x20) <= 'f' ? (c | 0x20) - 'a' + 10
                                                             : -1;
        if (value >= 0 && digits < 2 * MAC_BYTES) {
            out[digits / 2] = (uint8_t)(digits % 2 == 0 ? value << 4 : out[digits / 2] | value);
            digits++;
            group++;
            continue;
        }
        group_size = group_size == 0 ? group : group_size;
        bool known =
            (c == ':' && (group == 2 || group == 6)) || c == '-' || (c == '.' && group == 4);
        if (!known || (mark != 0 && c != mark) || group != group_size ||
            (group != 2 && group != 4 && group != 6)) {
            return false;
        }
        mark = c;
        group = 0;
    }
    return digits == 2 * MAC_BYTES && (group_size == 0 || group == group_size);
}

/* Six bytes without their leading zeros, as the arp of BSD and macOS prints them. */
static bool
read_short_mac(struct slice text, uint8_t *out)
{
    const uint8_t *at = text.data, *end = at + text.size;
    const uint8_t mark = text.size > 0 && memchr(at, ':', text.size) != NULL ? ':' : '-';
    for (unsigned i = 0; i < MAC_BYTES; i++) {
        if ((i > 0 && (at == end || *at++ != mark)) || at == end || hex_digit(*at) < 0) {
            return false;
        }
        out[i] = (uint8_t)hex_digit(*at++);
        if (at < end && hex_digit(*at) >= 0) {
            out[i] = (uint8_t)(out[i] << 4 | hex_digit(*at++));
        }
    }
    return at == end;
}

static enum status
mac_read(const struct styled_text *source, struct arena *arena, struct value *out,
         struct diag *diag)
{
    uint8_t *bytes = arena_alloc(arena, MAC_BYTES);
    out->bytes = slice_make(bytes, MAC_BYTES);
    const struct slice text = number_text_trim(source->text);
    return read_mac(text, bytes) || read_short_mac(text, bytes)
               ? STATUS_OK
               : type__bad_text("macaddr", source->text, diag);
}

/* Pairs of digits with one kind of mark between them, or without any. Six bytes have ff:fe put
 * in their middle. */
static bool
read_mac8(struct slice text, uint8_t *out)
{
    const uint8_t *at = text.data, *end = at + text.size;
    unsigned count = 0;
    uint8_t mark = 0;
    while (end - at >= 2 && count < MAC8_BYTES) {
        int high = hex_digit(at[0]), low = hex_digit(at[1]);
        if (high < 0 || low < 0) {
            return false;
        }
        out[count++] = (uint8_t)(high << 4 | low);
        at += 2;
        if (end - at > 2 && (*at == ':' || *at == '-' || *at == '.')) {
            if (mark != 0 && *at != mark) {
                return false;
            }
            mark = *at++;
        }
    }
    if (count == MAC_BYTES) {
        memmove(out + 5, out + 3, 3);
        out[3] = 0xff;
        out[4] = 0xfe;
    }
    return at == end && (count == MAC_BYTES || count == MAC8_BYTES);
}

static enum status
mac8_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    uint8_t *bytes = arena_alloc(arena, MAC8_BYTES);
    out->bytes = slice_make(bytes, MAC8_BYTES);
    return read_mac8(number_text_trim(source->text), bytes)
               ? STATUS_OK
               : type__bad_text("macaddr8", source->text, diag);
}

static void
mac_show(const struct type *type, const struct value *value, const struct text_style *style,
         struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    for (size_t i = 0; i < value->bytes.size; i++) {
        buf_printf(out, i == 0 ? "%02x" : ":%02x", value->bytes.data[i]);
    }
}

static enum status
mac_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
            struct value *out, struct diag *diag)
{
    size_t size = (size_t)type->length;
    UNUSED(typmod);
    if (type == TYPE_MACADDR8 && bytes.size == MAC_BYTES) {
        uint8_t *whole = arena_alloc(arena, MAC8_BYTES);
        memcpy(whole, bytes.data, 3);
        memcpy(whole + 3, "\xff\xfe", 2);
        memcpy(whole + 5, bytes.data + 3, 3);
        bytes = slice_make(whole, MAC8_BYTES);
    }
    out->bytes = bytes;
    return bytes.size == size  ? STATUS_OK
           : bytes.size < size ? type__short_binary(bytes, diag)
                               : type__bad_binary(diag);
}

static enum status
mac_send(const struct type *type, const struct value *value, struct buf *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_append(out, value->bytes.data, value->bytes.size);
    return STATUS_OK;
}

const struct type_ops type_macaddr_ops = {
    .read = mac_read, .show = mac_show, .receive = mac_receive, .send = mac_send};
const struct type_ops type_macaddr8_ops = {
    .read = mac8_read, .show = mac_show, .receive = mac_receive, .send = mac_send};
