/* encoding.c: see encoding.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/encoding.h"
#include "base/errors.h"
#include "sql/types/type_internal.h"
#include "sql/types/utf8.h"

#include <ctype.h>
#include <iconv.h>
#include <stdio.h>
#include <string.h>

#define NAME_BYTES_MAX 63U
#define PIECE_BYTES ((size_t)4096) /* of input, for which room is made at once */

static const struct encoding encodings[] = {
#define ENCODING(name, kind, iconv_name, aliases)                                              \
    {(name), ENCODING_##kind, (iconv_name), (aliases)},
#include "sql/types/encodings.def"
#undef ENCODING
};

const struct encoding *
encoding_find(struct slice name)
{
    char key[NAME_BYTES_MAX + 1];
    size_t size = 0;
    if (name.size > NAME_BYTES_MAX) {
        return NULL;
    }
    for (size_t i = 0; i < name.size; i++) {
        if (name.data[i] < ENCODING_ASCII_END && isalnum(name.data[i])) {
            key[size++] = (char)tolower(name.data[i]);
        }
    }
    key[size++] = ' ';
    for (size_t i = 0; i < ARRAY_SIZE(encodings); i++) {
        for (const char *at = encodings[i].aliases; *at != 0; at += strcspn(at, " ") + 1) {
            if (strncmp(at, key, size) == 0) {
                return &encodings[i];
            }
        }
    }
    return NULL;
}

const struct encoding *
encoding_of_number(int32_t number)
{
    return number >= 0 && (size_t)number < ARRAY_SIZE(encodings) ? &encodings[number] : NULL;
}

int32_t
encoding_number(const struct encoding *encoding)
{
    return (int32_t)(encoding - encodings);
}

static enum status
fail_zero_byte(const struct encoding *encoding, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE,
                     "invalid byte sequence for encoding \"%s\": 0x00", encoding->name);
}

static enum status
fail_untranslatable(const char *from, struct slice character, const char *to, struct diag *diag)
{
    char shown[32] = "";
    for (size_t i = 0; i < character.size; i++) {
        (void)snprintf(shown + i * 5, sizeof(shown) - i * 5, " 0x%02x", character.data[i]);
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNTRANSLATABLE_CHARACTER,
                     "character with byte sequence%s in encoding \"%s\" has no equivalent in "
                     "encoding \"%s\"",
                     shown, from, to);
}

enum status
encoding_check(const struct encoding *encoding, struct slice text, struct diag *diag)
{
    if (encoding->kind == ENCODING_UNICODE) {
        return type__check_utf8(text, diag);
    }
    bool has_zero = text.size > 0 && memchr(text.data, 0, text.size) != NULL;
    return has_zero ? fail_zero_byte(encoding, diag) : STATUS_OK;
}

/* Returns the code point of a byte, or 0. Each byte is converted alone, because iconv would
 * compose a letter of WIN1255 or WIN1258 with the accent after it, and PostgreSQL does not. */
static uint16_t
code_of_byte(iconv_t converter, uint8_t byte)
{
    uint8_t utf8[8] = {0};
    char *in = (char *)&byte, *out = (char *)utf8;
    size_t in_left = 1, out_left = sizeof(utf8);
    if (iconv(converter, &in, &in_left, &out, &out_left) == (size_t)-1 ||
        iconv(converter, NULL, NULL, &out, &out_left) == (size_t)-1) {
        return 0;
    }
    return (uint16_t)utf8_decode(utf8);
}

enum status
encoding_map_load(const struct encoding *encoding, struct encoding_map *map_out,
                  struct diag *diag)
{
    ASSERT(encoding->kind == ENCODING_SINGLE_BYTE);
    *map_out = (struct encoding_map){.encoding = encoding};
    iconv_t converter = iconv_open("UTF-8", encoding->iconv_name);
    if ((intptr_t)converter == -1) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "could not load the conversion for encoding \"%s\"", encoding->name);
        diag_hint(diag, "Install the C library's iconv module for %s on the server.",
                  encoding->iconv_name);
        return STATUS_UNSUPPORTED;
    }
    for (unsigned i = 0; i < ARRAY_SIZE(map_out->codes); i++) {
        map_out->codes[i] = code_of_byte(converter, (uint8_t)(ENCODING_ASCII_END + i));
    }
    (void)iconv_close(converter);
    return STATUS_OK;
}

enum status
encoding_to_utf8(const struct encoding_map *map, struct slice text, struct buf *out,
                 struct diag *diag)
{
    for (size_t i = 0; i < text.size; i++) {
        if (i % PIECE_BYTES == 0) { /* a character has at most three bytes in UTF8 */
            TRY(value_make_room(out, 0, 3 * MIN(text.size - i, PIECE_BYTES), diag));
        }
        uint8_t byte = text.data[i];
        if (byte == 0) {
            return fail_zero_byte(map->encoding, diag);
        }
        uint32_t code =
            byte < ENCODING_ASCII_END ? byte : map->codes[byte - ENCODING_ASCII_END];
        if (code == 0) {
            return fail_untranslatable(map->encoding->name, slice_make(&byte, 1), "UTF8", diag);
        }
        out->size += utf8_encode(code, out->data + out->size);
    }
    return STATUS_OK;
}

/* Returns the byte of a code point beyond ASCII, or 0. */
static uint8_t
byte_of_code(const struct encoding_map *map, uint32_t code)
{
    for (unsigned i = 0; i < ARRAY_SIZE(map->codes); i++) {
        if (map->codes[i] == code) {
            return (uint8_t)(ENCODING_ASCII_END + i);
        }
    }
    return 0;
}

enum status
encoding_from_utf8(const struct encoding_map *map, struct slice text, struct buf *out,
                   struct diag *diag)
{
    TRY(type__check_utf8(text, diag));
    TRY(value_make_room(out, 0, text.size, diag));
    for (size_t i = 0; i < text.size; i += utf8_size(text.data[i])) {
        const uint8_t *at = text.data + i;
        uint8_t byte = *at < ENCODING_ASCII_END ? *at : byte_of_code(map, utf8_decode(at));
        if (byte == 0) {
            return fail_untranslatable("UTF8", slice_make(at, utf8_size(*at)),
                                       map->encoding->name, diag);
        }
        buf_u8(out, byte);
    }
    return STATUS_OK;
}
