/* mac_func.c: macaddr and macaddr8: their bits, and each as the other.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/implement.h"

#define MAC_BYTES 6
#define MAC8_BYTES 8
#define MAKER_BYTES 3 /* say who made it */

DEFINE_ROWS(mac_and, 2)
{
    uint8_t *bytes = arena_alloc(call->arena, v[0].bytes.size);
    for (size_t i = 0; i < v[0].bytes.size; i++) {
        bytes[i] = v[0].bytes.data[i] & v[1].bytes.data[i];
    }
    out->bytes = slice_make(bytes, v[0].bytes.size);
    return STATUS_OK;
}
DEFINE_ROWS(mac_or, 2)
{
    uint8_t *bytes = arena_alloc(call->arena, v[0].bytes.size);
    for (size_t i = 0; i < v[0].bytes.size; i++) {
        bytes[i] = v[0].bytes.data[i] | v[1].bytes.data[i];
    }
    out->bytes = slice_make(bytes, v[0].bytes.size);
    return STATUS_OK;
}
DEFINE_ROWS(mac_not, 1)
{
    uint8_t *bytes = arena_alloc(call->arena, v[0].bytes.size);
    for (size_t i = 0; i < v[0].bytes.size; i++) {
        bytes[i] = (uint8_t)~v[0].bytes.data[i];
    }
    out->bytes = slice_make(bytes, v[0].bytes.size);
    return STATUS_OK;
}

/* Only who made it is left. */
DEFINE_ROWS(mac_trunc, 1)
{
    uint8_t *bytes = arena_alloc(call->arena, v[0].bytes.size);
    memset(bytes, 0, v[0].bytes.size);
    memcpy(bytes, v[0].bytes.data, MAKER_BYTES);
    out->bytes = slice_make(bytes, v[0].bytes.size);
    return STATUS_OK;
}

/* As IPv6 wants it. */
DEFINE_ROWS(mac8_set_local, 1)
{
    uint8_t *bytes = arena_alloc(call->arena, MAC8_BYTES);
    memcpy(bytes, v[0].bytes.data, MAC8_BYTES);
    bytes[0] |= 2;
    out->bytes = slice_make(bytes, MAC8_BYTES);
    return STATUS_OK;
}

DEFINE_ROWS(cast_mac_mac8, 1)
{
    uint8_t *bytes = arena_alloc(call->arena, MAC8_BYTES);
    memcpy(bytes, v[0].bytes.data, MAKER_BYTES);
    memcpy(bytes + MAKER_BYTES, "\xff\xfe", 2);
    memcpy(bytes + MAKER_BYTES + 2, v[0].bytes.data + MAKER_BYTES, MAC_BYTES - MAKER_BYTES);
    out->bytes = slice_make(bytes, MAC8_BYTES);
    return STATUS_OK;
}
DEFINE_ROWS(cast_mac8_mac, 1)
{
    const uint8_t *from = v[0].bytes.data;
    uint8_t *bytes = arena_alloc(call->arena, MAC_BYTES);
    if (memcmp(from + MAKER_BYTES, "\xff\xfe", 2) != 0) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                        "macaddr8 data out of range to convert to macaddr");
        diag_hint(call->diag, "Only addresses that have FF and FE as values in the 4th and 5th "
                              "bytes from the left, for example xx:xx:xx:ff:fe:xx:xx:xx, are "
                              "eligible to be converted from macaddr8 to macaddr.");
        return STATUS_INVALID;
    }
    memcpy(bytes, from, MAKER_BYTES);
    memcpy(bytes + MAKER_BYTES, from + MAKER_BYTES + 2, MAC_BYTES - MAKER_BYTES);
    out->bytes = slice_make(bytes, MAC_BYTES);
    return STATUS_OK;
}
