/* pgp_armor.c: armor(), dearmor() and pgp_armor_headers(): OpenPGP data as Base64 text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/extensions/pgcrypto/pgp.h"
#include "sql/types/array.h"
#include "sql/types/utf8.h"

#include <openssl/evp.h>

#define FIRST_LINE "-----BEGIN PGP MESSAGE-----\n"
#define LAST_LINE "-----END PGP MESSAGE-----\n"
#define LINE_BYTES 57U /* that one line of 76 characters holds */
#define CRC_BYTES 3U

static void
compute_crc24(struct slice data, uint8_t crc_out[CRC_BYTES])
{
    uint32_t crc = 0xb704ce;
    for (size_t i = 0; i < data.size; i++) {
        crc ^= (uint32_t)data.data[i] << 16;
        for (unsigned bit = 0; bit < 8; bit++) {
            crc = crc << 1 ^ ((crc & 0x800000) != 0 ? 0x1864cfbU : 0);
        }
    }
    crc_out[0] = (uint8_t)(crc >> 16);
    put_be16(crc_out + 1, (uint16_t)crc);
}

/* ---- writing ---- */

static enum status
check_header_part(struct func_call *call, const struct value *text, const char *what,
                  bool is_key)
{
    if (text->is_null) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "null value not allowed for header %s", what);
    }
    const char *fault = !utf8_is_ascii(text->bytes) ? "non-ASCII characters"
                        : is_key && func__find(text->bytes, slice_from_text(": ")) ? "\": \""
                        : func__find(text->bytes, slice_from_text("\n"))           ? "newlines"
                                                                                   : NULL;
    return fault == NULL
               ? STATUS_OK
               : func__invalid(call, arena_printf(call->arena, "header %s must not contain %s",
                                                  what, fault));
}

static enum status
write_headers(struct func_call *call, const struct value *arrays, struct buf *to)
{
    struct array keys = array_open(TYPE_TEXT_ARRAY, arrays[0].bytes);
    struct array values = array_open(TYPE_TEXT_ARRAY, arrays[1].bytes);
    const bool has_shape =
        keys.shape.dimensions <= 1 && keys.shape.dimensions == values.shape.dimensions;
    if (!has_shape || keys.count != values.count) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR, "%s",
                         has_shape ? "mismatched array dimensions"
                                   : "wrong number of array subscripts");
    }
    for (struct value key, value; array_next(&keys, &key) && array_next(&values, &value);) {
        TRY(check_header_part(call, &key, "key", true));
        TRY(check_header_part(call, &value, "value", false));
        TRY(func__check_room(call, call->arena, to->size + key.bytes.size + value.bytes.size));
        buf_append(to, key.bytes.data, key.bytes.size);
        buf_append_text(to, ": ");
        buf_append(to, value.bytes.data, value.bytes.size);
        buf_append_text(to, "\n");
    }
    return STATUS_OK;
}

static uint8_t *
put_line(uint8_t *at, const uint8_t *data, size_t size)
{
    at += EVP_EncodeBlock(at, data, (int)size);
    *at = '\n';
    return at + 1;
}

static enum status
write_armor(struct func_call *call, struct slice headers, struct slice data,
            struct slice *text_out)
{
    const size_t size = strlen(FIRST_LINE "\n=CRC4\n" LAST_LINE) + headers.size +
                        (data.size + 2) / 3 * 4 + (data.size + LINE_BYTES - 1) / LINE_BYTES;
    uint8_t *at = NULL, crc[CRC_BYTES];
    TRY(pgp__allocate(call, size, &at));
    *text_out = (struct slice){at, size};
    at = mempcpy(at, FIRST_LINE, strlen(FIRST_LINE));
    at = headers.size > 0 ? mempcpy(at, headers.data, headers.size) : at;
    *at++ = '\n';
    for (size_t done = 0; done < data.size; done += LINE_BYTES) {
        at = put_line(at, data.data + done, MIN(data.size - done, (size_t)LINE_BYTES));
    }
    compute_crc24(data, crc);
    *at++ = '=';
    memcpy(put_line(at, crc, CRC_BYTES), LAST_LINE, sizeof(LAST_LINE) - 1);
    return func__row_done(call, size);
}

enum status
pgcrypto__armor(struct func_call *call, const struct value *v, struct value *out)
{
    struct buf headers = BUF_EMPTY;
    enum status status = call->arg_count > 1 ? write_headers(call, v + 1, &headers) : STATUS_OK;
    if (status == STATUS_OK) {
        status = write_armor(call, buf_slice(&headers), v[0].bytes, &out->bytes);
    }
    buf_deinit(&headers);
    return status;
}

/* ---- reading ---- */

/* The next line without its end. */
static struct slice
take_line(struct slice *text)
{
    const uint8_t *end = text->size > 0 ? memchr(text->data, '\n', text->size) : NULL;
    struct slice line = {text->data, end != NULL ? (size_t)(end - text->data) : text->size};
    const size_t taken = line.size + (end != NULL);
    *text = (struct slice){taken > 0 ? text->data + taken : text->data, text->size - taken};
    line.size -= line.size > 0 && line.data[line.size - 1] == '\r';
    return line;
}

/* Moves behind the next line that begins with `start` and ends with five hyphens.
 * Returns where that line begins, or NULL. */
static const uint8_t *
pass_boundary(struct slice *text, const char *start)
{
    const size_t size = strlen(start), hyphens = strlen("-----");
    while (text->size > 0) {
        const struct slice line = take_line(text);
        if (line.size >= size + hyphens && memcmp(line.data, start, size) == 0) {
            const bool is_whole = memcmp(line.data + line.size - hyphens, start, hyphens) == 0;
            return is_whole ? line.data : NULL;
        }
    }
    return NULL;
}

struct armor {
    struct slice headers, body; /* the body ends with the checksum */
};

/* Text around the armor is ignored. */
static bool
split_armor(struct slice text, struct armor *armor_out)
{
    if (pass_boundary(&text, "-----BEGIN") == NULL) {
        return false;
    }
    struct slice inside = text;
    const uint8_t *end = pass_boundary(&text, "-----END");
    inside.size = end != NULL ? (size_t)(end - inside.data) : 0;
    armor_out->headers = inside;
    while (inside.size > 0) {
        const struct slice line = take_line(&inside);
        if (line.size == 0) {
            armor_out->headers.size = (size_t)(line.data - armor_out->headers.data);
            armor_out->body = inside;
            return true;
        }
    }
    return false;
}

/* `to` has room for as many bytes as the text has. Returns their number, or -1. */
static int
decode_base64(struct slice text, uint8_t *to)
{
    EVP_ENCODE_CTX *context = EVP_ENCODE_CTX_new();
    int size = 0, last_size = 0;
    if (context != NULL) {
        EVP_DecodeInit(context);
    }
    const bool good = context != NULL &&
                      EVP_DecodeUpdate(context, to, &size, text.data, (int)text.size) >= 0 &&
                      EVP_DecodeFinal(context, to + size, &last_size) == 1;
    EVP_ENCODE_CTX_free(context);
    return good ? size + last_size : -1;
}

static enum status
refuse_armor(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_EXTERNAL_ROUTINE_INVOCATION_EXCEPTION,
                     "Corrupt ascii-armor");
}

enum status
pgcrypto__dearmor(struct func_call *call, const struct value *v, struct value *out)
{
    struct armor armor;
    const uint8_t *mark = split_armor(v[0].bytes, &armor) && armor.body.size > 0
                              ? memrchr(armor.body.data, '=', armor.body.size)
                              : NULL;
    if (mark == NULL || armor.body.data + armor.body.size - mark <= 4) {
        return refuse_armor(call->diag);
    }
    const struct slice encoded = {armor.body.data, (size_t)(mark - armor.body.data)};
    uint8_t *data = NULL, told[4], crc[CRC_BYTES];
    TRY(pgp__allocate(call, encoded.size, &data));
    const int size = decode_base64(encoded, data);
    if (size < 0 || decode_base64((struct slice){mark + 1, 4}, told) != (int)CRC_BYTES) {
        return refuse_armor(call->diag);
    }
    out->bytes = (struct slice){data, (size_t)size};
    compute_crc24(out->bytes, crc);
    return memcmp(crc, told, CRC_BYTES) == 0 ? func__row_done(call, encoded.size)
                                             : refuse_armor(call->diag);
}

enum status
pgcrypto__armor_headers(struct extension_call *call)
{
    struct armor armor;
    if (!split_armor(call->args[0].bytes, &armor)) {
        return refuse_armor(call->cx->diag);
    }
    while (armor.headers.size > 0) {
        const struct slice line = take_line(&armor.headers);
        char *key = arena_strndup(call->arena, line.data, line.size),
             *colon = strstr(key, ": ");
        if (colon == NULL) {
            return refuse_armor(call->cx->diag);
        }
        *colon = '\0';
        TRY(call->give_row(call, (const char *[]){key, colon + 2}));
    }
    return STATUS_OK;
}
