/* encoding_map.c: see encoding_map.h.
 *
 * iconv gets one character at a time. It would otherwise compose a letter of WIN1255 or WIN1258
 * with the accent after it, and PostgreSQL does not.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/encoding_map.h"
#include "base/errors.h"
#include "base/memory.h"
#include "sql/types/byte_text.h"
#include "sql/types/type_internal.h"
#include "sql/types/utf8.h"

#include <iconv.h>
#include <string.h>

#define CHARACTER_BYTES_MAX 4U     /* in UTF8 and in all others */
#define PIECE_BYTES ((size_t)4096) /* of output, for which room is made at once */
#define FIRST_UNIFIED_IDEOGRAPH 0x4e00U
#define LAST_UNIFIED_IDEOGRAPH 0x9fffU
#define EUC_TW_PLANE(number) (0x8ea00000U + (number)*0x10000U) /* its lowest bytes */

/* Here the bytes of a character are one number, with the first byte highest; 0: none. */
static const struct patch {
    const char *encoding;
    uint32_t code, count, bytes;
} patches[] = {
#define PATCH(encoding, code, count, bytes) {(encoding), (code), (count), (bytes)},
#include "sql/types/encoding_patches.def"
#undef PATCH
};

struct encoding_map {
    struct encoding_map *next;
    const struct encoding *encoding;
    enum database_encoding database;
    iconv_t decoder, encoder; /* NULL: the C library lacks it, or the database is not UTF8 */
    const struct patch *patches;
    size_t patch_count;
    uint16_t codes[ENCODING_ASCII_END]; /* single-byte: of the bytes from 0x80 on; 0: none */
};

static iconv_t
open_converter(const char *to, const char *from)
{
    iconv_t converter = iconv_open(to, from);
    return (intptr_t)converter == -1 ? NULL : converter;
}

static void
close_converter(iconv_t converter)
{
    if (converter != NULL) {
        (void)iconv_close(converter);
    }
}

/* Returns how many bytes the character has become; 0: it has no equivalent. */
static size_t
convert_character(iconv_t converter, struct slice character, uint8_t out[CHARACTER_BYTES_MAX])
{
    char copy[CHARACTER_BYTES_MAX], *from = memcpy(copy, character.data, character.size),
                                    *to = (char *)out;
    size_t from_left = character.size, to_left = CHARACTER_BYTES_MAX;
    bool is_done = converter != NULL &&
                   iconv(converter, &from, &from_left, &to, &to_left) == 0 &&
                   (to != (char *)out || iconv(converter, NULL, NULL, &to, &to_left) ==
                                             0); /* a letter that awaits its accent */
    return is_done ? CHARACTER_BYTES_MAX - to_left : 0;
}

static uint32_t
number_of(struct slice character)
{
    uint32_t number = 0;
    for (size_t i = 0; i < character.size; i++) {
        number = number << 8 | character.data[i];
    }
    return number;
}

static const struct patch *
patch_of_code(const struct encoding_map *map, uint32_t code)
{
    for (size_t i = 0; i < map->patch_count; i++) {
        if (code - map->patches[i].code < map->patches[i].count) {
            return &map->patches[i];
        }
    }
    return NULL;
}

/* Returns the code point of a character beyond ASCII, or 0. */
static uint32_t
look_up_code(const struct encoding_map *map, struct slice character)
{
    const uint32_t bytes = number_of(character);
    for (size_t i = 0; i < map->patch_count; i++) {
        const struct patch *patch = &map->patches[i];
        if (patch->bytes != 0 && bytes - patch->bytes < patch->count) {
            return patch->code + (bytes - patch->bytes);
        }
    }
    if (map->encoding->kind == ENCODING_EUC_TW && bytes >= EUC_TW_PLANE(3)) {
        return 0; /* PostgreSQL reads only two planes */
    }
    uint8_t utf8[CHARACTER_BYTES_MAX] = {0};
    size_t size = convert_character(map->decoder, character, utf8);
    if (size != utf8_size(utf8[0])) {
        return 0; /* iconv reads some pairs as two characters */
    }
    const uint32_t code = utf8_decode(utf8);
    const struct patch *patch = patch_of_code(map, code);
    return patch != NULL && patch->bytes == 0 ? 0 : code;
}

/* Returns PostgreSQL's bytes for those of iconv. PostgreSQL follows the first edition of CNS
 * 11643, which has only the planes 1, 2 and 14. Later editions moved the last to plane 3. */
static uint32_t
in_first_edition(uint32_t code, uint32_t bytes)
{
    if (bytes < EUC_TW_PLANE(3)) {
        return bytes;
    }
    return bytes < EUC_TW_PLANE(4) && code >= FIRST_UNIFIED_IDEOGRAPH &&
                   code <= LAST_UNIFIED_IDEOGRAPH
               ? bytes - EUC_TW_PLANE(3) + EUC_TW_PLANE(14)
               : 0;
}

/* Returns the bytes of a UTF8 character beyond ASCII. */
static uint32_t
look_up_bytes(const struct encoding_map *map, struct slice character)
{
    const uint32_t code = utf8_decode(character.data);
    if (map->encoding->kind == ENCODING_SINGLE_BYTE) {
        for (unsigned i = 0; i < ARRAY_SIZE(map->codes); i++) {
            if (map->codes[i] == code) {
                return ENCODING_ASCII_END + i;
            }
        }
        return 0;
    }
    const struct patch *patch = patch_of_code(map, code);
    if (patch != NULL) {
        return patch->bytes == 0 ? 0 : patch->bytes + (code - patch->code);
    }
    uint8_t bytes[CHARACTER_BYTES_MAX] = {0};
    const uint32_t number =
        number_of(slice_make(bytes, convert_character(map->encoder, character, bytes)));
    return map->encoding->kind == ENCODING_EUC_TW ? in_first_edition(code, number) : number;
}

static struct encoding_map *
map_new(const struct encoding *encoding, enum database_encoding database)
{
    struct encoding_map *map = memory_zalloc_anyway(sizeof(*map));
    map->encoding = encoding;
    map->database = database;
    if (database != DATABASE_UTF8) {
        return map;
    }
    map->decoder = open_converter("UTF-8", encoding->iconv_name);
    for (size_t i = ARRAY_SIZE(patches); i > 0; i--) {
        if (strcmp(patches[i - 1].encoding, encoding->name) == 0) {
            map->patches = &patches[i - 1];
            map->patch_count++;
        }
    }
    if (encoding->kind != ENCODING_SINGLE_BYTE) {
        map->encoder = open_converter(encoding->iconv_name, "UTF-8");
        return map;
    }
    for (unsigned i = 0; i < ARRAY_SIZE(map->codes); i++) {
        const uint8_t byte = (uint8_t)(ENCODING_ASCII_END + i);
        map->codes[i] = (uint16_t)look_up_code(map, slice_make(&byte, 1));
    }
    return map;
}

const struct encoding_map *
encoding_maps_get(struct encoding_map **maps, const struct encoding *encoding,
                  enum database_encoding database)
{
    if (encoding->iconv_name == NULL && database == DATABASE_UTF8) {
        return NULL;
    }
    while (*maps != NULL && ((*maps)->encoding != encoding || (*maps)->database != database)) {
        maps = &(*maps)->next;
    }
    if (*maps == NULL) {
        *maps = map_new(encoding, database);
    }
    return *maps;
}

enum database_encoding
encoding_map_database(const struct encoding_map *map)
{
    return map == NULL ? DATABASE_UTF8 : map->database;
}

/* Does each byte in the map's encoding stand for one stored character? */
static bool
passes_bytes(const struct encoding_map *map)
{
    return map->database == DATABASE_SQL_ASCII ||
           (map->database == DATABASE_LATIN1 && map->encoding->kind != ENCODING_UNICODE);
}

size_t
encoding_stored_size(const struct encoding_map *map, struct slice text)
{
    size_t count = 1;
    if (passes_bytes(map)) {
        uint8_t bytes[CHARACTER_BYTES_MAX];
        struct slice rest = text;
        const size_t size = byte_text_next(&rest, bytes);
        count = size > 1 ? 1 : encoding_character_size(map->encoding, slice_make(bytes, 1));
    }
    return utf8_offset(text, count);
}

void
encoding_maps_delete(struct encoding_map *maps)
{
    while (maps != NULL) {
        struct encoding_map *next = maps->next;
        close_converter(maps->decoder);
        close_converter(maps->encoder);
        memory_free(maps);
        maps = next;
    }
}

enum status
encoding_require_map(const struct encoding *encoding, struct diag *diag)
{
    if (encoding->iconv_name == NULL) {
        return STATUS_OK;
    }
    iconv_t converter = open_converter("UTF-8", encoding->iconv_name);
    if (converter == NULL) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "could not load the conversion for encoding \"%s\"", encoding->name);
        diag_hint(diag, "Install the C library's iconv module for %s on the server.",
                  encoding->iconv_name);
        return STATUS_UNSUPPORTED;
    }
    close_converter(converter);
    return STATUS_OK;
}

size_t
encoding_whole_size(const struct encoding_map *map, struct slice text)
{
    size_t at = map->encoding->kind == ENCODING_SINGLE_BYTE ? text.size : 0;
    while (at < text.size) {
        size_t size =
            encoding_character_size(map->encoding, slice_make(text.data + at, text.size - at));
        if (size > text.size - at) {
            break;
        }
        at += size;
    }
    return at;
}

static enum status
make_character_room(struct buf *out, struct diag *diag)
{
    return LIKELY(out->capacity - out->size >= CHARACTER_BYTES_MAX)
               ? STATUS_OK
               : value_make_room(out, 0, PIECE_BYTES, diag);
}

/* Appends a well-formed character beyond ASCII for a database that is not UTF8. */
static enum status
append_for_bytes(const struct encoding_map *map, struct slice character, struct buf *out,
                 struct diag *diag)
{
    if (!passes_bytes(map)) {
        TRY(byte_text_check_code(map->database, utf8_decode(character.data), diag));
        buf_append(out, character.data, character.size);
        return STATUS_OK;
    }
    for (size_t i = 0; i < character.size; i++) {
        TRY(make_character_room(out, diag));
        out->size += utf8_encode(character.data[i], out->data + out->size);
    }
    return STATUS_OK;
}

/* The reverse, for a whole text. As in PostgreSQL, the bytes of SQL_ASCII must be valid in the
 * map's encoding. */
static enum status
append_of_bytes(const struct encoding_map *map, struct slice text, struct buf *out,
                struct diag *diag)
{
    size_t at = out->size;
    if (diag != NULL) {
        TRY(value_make_room(out, 0, text.size, diag));
    }
    if (!passes_bytes(map)) {
        buf_append(out, text.data, text.size);
        return STATUS_OK;
    }
    for (uint8_t bytes[CHARACTER_BYTES_MAX]; text.size > 0;) {
        buf_append(out, bytes, byte_text_next(&text, bytes));
    }
    while (diag != NULL && at < out->size) {
        const struct slice rest = slice_make(out->data + at, out->size - at);
        if (rest.data[0] >= ENCODING_ASCII_END) {
            TRY(encoding_check_character(map->encoding, rest, diag));
        }
        at += encoding_character_size(map->encoding, rest);
    }
    return STATUS_OK;
}

enum status
encoding_to_utf8(const struct encoding_map *map, struct slice text, struct buf *out,
                 struct diag *diag)
{
    const struct encoding *encoding = map->encoding;
    for (size_t at = 0; at < text.size;) {
        TRY(make_character_room(out, diag));
        struct slice character = slice_make(text.data + at, text.size - at);
        const uint8_t first = character.data[0];
        if (first != 0 && first < ENCODING_ASCII_END) {
            out->data[out->size++] = text.data[at++];
            continue;
        }
        TRY(encoding_check_character(encoding, character, diag));
        character.size = encoding_character_size(encoding, character);
        if (map->database != DATABASE_UTF8) {
            TRY(append_for_bytes(map, character, out, diag));
            at += character.size;
            continue;
        }
        uint32_t code = encoding->kind == ENCODING_SINGLE_BYTE
                            ? map->codes[first - ENCODING_ASCII_END]
                            : look_up_code(map, character);
        if (code == 0) {
            return encoding_fail_untranslatable(encoding->name, character, "UTF8", diag);
        }
        out->size += utf8_encode(code, out->data + out->size);
        at += character.size;
    }
    return STATUS_OK;
}

enum status
encoding_decode(const struct encoding_map *map, struct slice *text_io, struct arena *arena,
                struct diag *diag)
{
    if (map == NULL || utf8_is_ascii(*text_io)) {
        return STATUS_OK;
    }
    struct buf utf8 = BUF_EMPTY;
    enum status status = encoding_to_utf8(map, *text_io, &utf8, diag);
    status = status == STATUS_OK ? memory_check_room(utf8.size, diag) : status;
    if (status == STATUS_OK) {
        *text_io = arena_copy(arena, buf_slice(&utf8));
    }
    buf_deinit(&utf8);
    return status;
}

enum status
encoding_from_utf8(const struct encoding_map *map, struct slice text, struct buf *out,
                   struct diag *diag)
{
    if (map->database != DATABASE_UTF8) {
        return append_of_bytes(map, text, out, diag);
    }
    for (size_t at = 0; at < text.size;) {
        if (diag != NULL) {
            TRY(make_character_room(out, diag));
        }
        if (text.data[at] < ENCODING_ASCII_END) {
            buf_u8(out, text.data[at++]);
            continue;
        }
        const struct slice character =
            slice_make(text.data + at, MIN(utf8_size(text.data[at]), text.size - at));
        bool is_valid = utf8_valid_prefix(character) == character.size;
        uint32_t bytes = is_valid ? look_up_bytes(map, character) : 0;
        if (bytes == 0 && diag != NULL) {
            TRY(type__check_utf8(character, diag));
            return encoding_fail_untranslatable("UTF8", character, map->encoding->name, diag);
        }
        bytes = bytes == 0 ? '?' : bytes;
        type__put_big(out, bytes, CHARACTER_BYTES_MAX - (unsigned)__builtin_clz(bytes) / 8);
        at += is_valid ? character.size : 1;
    }
    return STATUS_OK;
}

enum status
encoding_encode_tail(const struct encoding_map *map, struct buf *out, size_t start,
                     struct diag *diag)
{
    const struct slice tail = slice_make(out->data + start, out->size - start);
    if (utf8_is_ascii(tail)) {
        return STATUS_OK;
    }
    struct buf converted = BUF_EMPTY;
    enum status status = encoding_from_utf8(map, tail, &converted, diag);
    if (status == STATUS_OK) {
        out->size = start;
        buf_append(out, converted.data, converted.size);
    }
    buf_deinit(&converted);
    return status;
}
