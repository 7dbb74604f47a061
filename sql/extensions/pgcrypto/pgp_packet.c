/* pgp_packet.c: the framing of OpenPGP packets; see pgp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"
#include "storage/value/tuple.h"

#include <openssl/err.h>

#define IS_PACKET 0x80U
#define IS_NEW_FORMAT 0x40U
/* The first byte of a length in the new format tells its form. */
#define TWO_BYTES_FIRST 192U
#define PARTIAL_FIRST 224U
#define FIVE_BYTES 255U
#define TWO_BYTES_END (TWO_BYTES_FIRST + ((PARTIAL_FIRST - TWO_BYTES_FIRST) << 8))

enum status
pgp__fail(struct func_call *call, const char *message)
{
    ERR_clear_error();
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_EXTERNAL_ROUTINE_INVOCATION_EXCEPTION,
                     "%s", message);
}

enum status
pgp__corrupt(struct func_call *call)
{
    return pgp__fail(call, "Wrong key or corrupt data");
}

enum status
pgp__too_long(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                     "an OpenPGP message or its content is too long");
}

enum status
pgp__allocate(struct func_call *call, size_t size, uint8_t **bytes_out)
{
    if (size > TUPLE_VALUE_MAX) {
        return pgp__too_long(call);
    }
    TRY(func__check_room(call, call->arena, size));
    *bytes_out = arena_alloc(call->arena, MAX(size, (size_t)1));
    return STATUS_OK;
}

enum status
pgp__concatenate(struct func_call *call, const struct slice *parts, unsigned count,
                 struct slice *whole_out)
{
    size_t size = 0;
    uint8_t *at = NULL;
    for (unsigned i = 0; i < count; i++) {
        size += parts[i].size;
    }
    TRY(pgp__allocate(call, size, &at));
    const struct slice whole = {at, size};
    for (unsigned i = 0; i < count; i++) {
        at = parts[i].size > 0 ? mempcpy(at, parts[i].data, parts[i].size) : at;
    }
    *whole_out = whole;
    return STATUS_OK;
}

/* Reads a length in the new format, and so many bytes. */
static struct slice
read_part(struct reader *from, bool *is_last_out)
{
    const unsigned first = read_u8(from);
    *is_last_out = first < PARTIAL_FIRST || first == FIVE_BYTES;
    return read_slice(from, first < TWO_BYTES_FIRST ? first
                            : first < PARTIAL_FIRST ? ((first - TWO_BYTES_FIRST) << 8) +
                                                          read_u8(from) + TWO_BYTES_FIRST
                            : first == FIVE_BYTES ? read_be32(from)
                                                  : 1U << (first - PARTIAL_FIRST));
}

static enum status
read_new_body(struct func_call *call, struct reader *from, struct slice *body_out)
{
    struct reader again = *from;
    bool is_last = false;
    *body_out = read_part(from, &is_last);
    if (is_last) {
        return STATUS_OK;
    }
    while (!is_last) { /* a reader that has failed gives the length 0, which is a last one */
        body_out->size += read_part(from, &is_last).size;
    }
    uint8_t *at = NULL;
    TRY(pgp__allocate(call, body_out->size, &at));
    body_out->data = at;
    for (is_last = false; !is_last;) {
        const struct slice part = read_part(&again, &is_last);
        at = part.size > 0 ? mempcpy(at, part.data, part.size) : at;
    }
    return STATUS_OK;
}

enum status
pgp__read_packet(struct func_call *call, struct reader *from, struct pgp_packet *packet_out)
{
    const unsigned first = read_u8(from), form = first & 3U;
    if ((first & IS_NEW_FORMAT) != 0) {
        packet_out->tag = (enum pgp_tag)(first & 0x3fU);
        TRY(read_new_body(call, from, &packet_out->body));
    } else {
        packet_out->tag = (enum pgp_tag)(first >> 2 & 0xfU);
        packet_out->body = read_slice(from, form == 0   ? read_u8(from)
                                            : form == 1 ? read_be16(from)
                                            : form == 2 ? read_be32(from)
                                                        : reader_left(from));
    }
    return from->failed || (first & IS_PACKET) == 0 ? pgp__corrupt(call)
                                                    : func__row_done(call, ROW_STEPS);
}

enum status
pgp__make_packet(struct func_call *call, enum pgp_tag tag, struct slice head, struct slice rest,
                 struct slice *packet_out)
{
    const size_t size = head.size + rest.size;
    uint8_t header[6] = {(uint8_t)(IS_PACKET | IS_NEW_FORMAT | tag), (uint8_t)size};
    size_t header_size = 2;
    if (size >= TWO_BYTES_END) {
        header[1] = FIVE_BYTES;
        put_be32(header + 2, (uint32_t)size);
        header_size = 6;
    } else if (size >= TWO_BYTES_FIRST) {
        put_be16(header + 1, (uint16_t)(size - TWO_BYTES_FIRST + (TWO_BYTES_FIRST << 8)));
        header_size = 3;
    }
    const struct slice parts[] = {{header, header_size}, head, rest};
    return pgp__concatenate(call, parts, ARRAY_SIZE(parts), packet_out);
}
