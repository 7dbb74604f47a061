/* byte_text.c: see byte_text.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/byte_text.h"
#include "base/errors.h"
#include "sql/types/encoding.h"
#include "sql/types/json.h"
#include "sql/types/name_list.h"
#include "sql/types/number_text.h"
#include "sql/types/text_style.h"
#include "sql/types/utf8.h"

size_t
byte_text_next(struct slice *text_io, uint8_t bytes_out[4])
{
    const uint8_t *at = text_io->data;
    const size_t size = MIN(utf8_size(at[0]), text_io->size);
    *text_io = slice_make(at + size, text_io->size - size);
    if (size == 2 && utf8_decode(at) <= UINT8_MAX) {
        bytes_out[0] = (uint8_t)utf8_decode(at);
        return 1;
    }
    memcpy(bytes_out, at, size);
    return size;
}

struct slice
byte_text_bytes(struct slice text, struct arena *arena)
{
    if (utf8_is_ascii(text)) {
        return text;
    }
    uint8_t *bytes = arena_alloc(arena, text.size);
    size_t size = 0;
    while (text.size > 0) {
        size += byte_text_next(&text, bytes + size);
    }
    return slice_make(bytes, size);
}

struct slice
byte_text_of(struct slice bytes, struct arena *arena)
{
    if (utf8_is_ascii(bytes)) {
        return bytes;
    }
    uint8_t *text = arena_alloc(arena, 2 * bytes.size + 2);
    size_t size = 0;
    for (size_t i = 0; i < bytes.size; i++) {
        size += utf8_encode(bytes.data[i], text + size);
    }
    return slice_make(text, size);
}

size_t
byte_text_size(enum database_encoding encoding, struct slice text)
{
    return encoding == DATABASE_UTF8 ? text.size : utf8_length(text);
}

size_t
byte_text_clip(enum database_encoding encoding, struct slice text, size_t size_max)
{
    return encoding == DATABASE_UTF8
               ? utf8_valid_prefix(slice_make(text.data, MIN(text.size, size_max)))
               : utf8_offset(text, size_max);
}

/* ---- texts that all databases share ---- */

struct slice
byte_text_from_shared(enum database_encoding encoding, struct slice text, struct arena *arena)
{
    return encoding == DATABASE_UTF8 ? text : byte_text_of(text, arena);
}

const char *
byte_text_shared_name(enum database_encoding encoding, const char *name, struct arena *arena)
{
    const struct slice seen = byte_text_from_shared(encoding, slice_from_text(name), arena);
    return seen.data == (const uint8_t *)name ? name
                                              : arena_strndup(arena, seen.data, seen.size);
}

const char *
byte_text_to_shared(enum database_encoding encoding, const char *text, struct arena *arena)
{
    if (encoding == DATABASE_UTF8 || utf8_is_ascii(slice_from_text(text))) {
        return text;
    }
    const struct slice bytes = byte_text_bytes(slice_from_text(text), arena);
    return arena_strndup(arena, bytes.data, bytes.size);
}

enum status
byte_text_share(enum database_encoding encoding, const char **text_io, struct arena *arena,
                struct diag *diag)
{
    const struct slice bytes = encoding != DATABASE_UTF8
                                   ? byte_text_bytes(slice_from_text(*text_io), arena)
                                   : slice_from_text("");
    if (utf8_valid_prefix(bytes) < bytes.size) {
        return byte_text_refuse(encoding,
                                "a text that all databases share and that is not UTF-8", diag);
    }
    *text_io = byte_text_to_shared(encoding, *text_io, arena);
    return STATUS_OK;
}

/* ---- checks ---- */

static bool
has_character(enum database_encoding encoding, uint32_t code)
{
    return encoding == DATABASE_UTF8 || code < ENCODING_ASCII_END ||
           (encoding == DATABASE_LATIN1 && code <= UINT8_MAX);
}

enum status
byte_text_refuse(enum database_encoding encoding, const char *what, struct diag *diag)
{
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not supported in a database with encoding \"%s\"", what,
                     encoding_of_database(encoding)->name);
}

enum status
byte_text_check_code(enum database_encoding encoding, uint32_t code, struct diag *diag)
{
    if (has_character(encoding, code)) {
        return STATUS_OK;
    }
    if (encoding == DATABASE_SQL_ASCII) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "conversion between UTF8 and SQL_ASCII is not supported");
    }
    uint8_t bytes[4];
    return encoding_fail_untranslatable("UTF8", slice_make(bytes, utf8_encode(code, bytes)),
                                        encoding_of_database(encoding)->name, diag);
}

/* Reads up to `count` digits behind *at_io, which it leaves at the last one. */
static uint32_t
read_hex(struct slice text, size_t *at_io, unsigned count)
{
    uint32_t code = 0;
    for (; count > 0 && *at_io + 1 < text.size && hex_digit(text.data[*at_io + 1]) >= 0;
         count--) {
        code = code << 4 | (uint32_t)hex_digit(text.data[++*at_io]);
    }
    return code;
}

enum status
byte_text_check_json(enum database_encoding encoding, struct slice text, struct diag *diag)
{
    uint32_t high = 0;
    for (size_t at = 0; encoding != DATABASE_UTF8 && at + 2 < text.size; at++) {
        const uint8_t letter = text.data[at] == '\\' ? text.data[++at] : 0;
        if (letter != 'u' && letter != 'x') {
            continue;
        }
        const bool has_braces = text.data[at + 1] == '{';
        at += has_braces;
        const uint32_t code = read_hex(text, &at, has_braces ? 6 : letter == 'u' ? 4 : 2);
        if (code >= 0xd800 && code < 0xdc00) {
            high = 0x10000 + ((code & 0x3ff) << 10);
        } else {
            TRY(byte_text_check_code(encoding, high != 0 ? high + (code & 0x3ff) : code, diag));
        }
    }
    return STATUS_OK;
}

enum status
byte_text_check_name(enum database_encoding encoding, struct slice name, struct diag *diag)
{
    if (encoding == DATABASE_UTF8 || name.size < NAME_TEXT_MAX ||
        utf8_is_ascii(slice_make(name.data, NAME_TEXT_MAX - 1))) {
        return STATUS_OK;
    }
    (void)byte_text_refuse(encoding, "a long name with characters beyond ASCII", diag);
    diag_hint(diag, "Such a character counts twice towards the 63 bytes of a name.");
    return STATUS_UNSUPPORTED;
}

/* Keys are sorted by their size first, and a character beyond ASCII is stored in two bytes. */
static bool
has_keys_in_order(const struct json *value)
{
    if (value->kind != JSON_OBJECT && value->kind != JSON_ARRAY) {
        return true;
    }
    struct json_items items = json_items(value);
    struct slice key, before = slice_from_text("");
    for (struct json item; json_next(&items, NULL, &key, &item); before = key) {
        const size_t length = utf8_length(key), length_before = utf8_length(before);
        if (length < length_before ||
            (length == length_before && length > 0 &&
             memcmp(before.data, key.data, MIN(before.size, key.size)) > 0) ||
            !has_keys_in_order(&item)) {
            return false;
        }
    }
    return true;
}

enum status
byte_text_check_keys(enum database_encoding encoding, struct slice document, struct diag *diag)
{
    if (encoding == DATABASE_UTF8) {
        return STATUS_OK;
    }
    const struct json whole = json_open(true, document);
    if (has_keys_in_order(&whole)) {
        return STATUS_OK;
    }
    (void)byte_text_refuse(encoding, "this jsonb object with keys beyond ASCII", diag);
    diag_hint(diag, "Use the type json.");
    return STATUS_UNSUPPORTED;
}

enum status
byte_text_check_input(enum database_encoding encoding, const struct styled_text *source,
                      const struct value *value, struct diag *diag)
{
    const struct type *type = type_without_domain(source->type);
    if (type == TYPE_JSONB || type == TYPE_JSONPATH) {
        TRY(byte_text_check_json(encoding, source->text, diag));
    }
    return type == TYPE_JSONB  ? byte_text_check_keys(encoding, value->bytes, diag)
           : type == TYPE_NAME ? byte_text_check_name(encoding, source->text, diag)
                               : STATUS_OK;
}

enum status
byte_text_read(const struct styled_text *source, struct arena *arena, struct value *value_out,
               struct diag *diag)
{
    const struct type *type = type_without_domain(source->type);
    struct styled_text input = *source;
    const bool is_hex = input.text.size >= 2 && memcmp(input.text.data, "\\x", 2) == 0;
    if (type == TYPE_CHAR || (type == TYPE_BYTEA && !is_hex)) {
        input.text = byte_text_bytes(input.text, arena);
    }
    TRY(input.type->ops->read(&input, arena, value_out, diag));
    return byte_text_check_input(source->style->encoding, source, value_out, diag);
}
