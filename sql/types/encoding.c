/* encoding.c: see encoding.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/encoding.h"
#include "base/errors.h"
#include "sql/types/type_internal.h"
#include "sql/types/utf8.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define NAME_BYTES_MAX 63U
#define SHOWN_BYTES 32U /* of the hexadecimal form of a character */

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

static const int32_t database_numbers[] = {
    [DATABASE_UTF8] = 6, [DATABASE_LATIN1] = 8, [DATABASE_SQL_ASCII] = 0};

const struct encoding *
encoding_of_database(enum database_encoding database)
{
    return &encodings[database_numbers[database]];
}

bool
encoding_as_database(const struct encoding *encoding, enum database_encoding *database_out)
{
    for (size_t i = 0; i < ARRAY_SIZE(database_numbers); i++) {
        if (encoding == &encodings[database_numbers[i]]) {
            *database_out = (enum database_encoding)i;
            return true;
        }
    }
    return false;
}

bool
encoding_suits_database(const struct encoding *encoding, enum database_encoding database)
{
    if (database == DATABASE_LATIN1) {
        return encoding->iconv_name == NULL || encoding == encoding_of_database(database);
    }
    return database == DATABASE_UTF8 || encoding_number(encoding) <= ENCODING_LAST_OF_SERVERS;
}

static const char *
show_bytes(struct slice character, char shown[SHOWN_BYTES])
{
    for (size_t i = 0; i < character.size; i++) {
        (void)snprintf(shown + i * 5, SHOWN_BYTES - i * 5, " 0x%02x", character.data[i]);
    }
    return shown;
}

enum status
encoding_fail_untranslatable(const char *from, struct slice character, const char *to,
                             struct diag *diag)
{
    char shown[SHOWN_BYTES] = "";
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNTRANSLATABLE_CHARACTER,
                     "character with byte sequence%s in encoding \"%s\" has no equivalent in "
                     "encoding \"%s\"",
                     show_bytes(character, shown), from, to);
}

static bool
is_within(uint8_t byte, uint8_t low, uint8_t high)
{
    return byte >= low && byte <= high;
}

static bool
is_katakana(uint8_t byte)
{
    return is_within(byte, 0xa1, 0xdf);
}

bool
encoding_hides_ascii(const struct encoding *encoding)
{
    return encoding->kind == ENCODING_DOUBLE_BYTE || encoding->kind == ENCODING_SJIS ||
           encoding->kind == ENCODING_GB18030;
}

size_t
encoding_character_size(const struct encoding *encoding, struct slice text)
{
    const uint8_t first = text.data[0];
    if (first < ENCODING_ASCII_END) {
        return 1;
    }
    switch (encoding->kind) {
    case ENCODING_UNICODE:
        return utf8_size(first);
    case ENCODING_DOUBLE_BYTE:
    case ENCODING_EUC:
        return 2;
    case ENCODING_EUC_JP:
        return first == 0x8f ? 3 : 2;
    case ENCODING_EUC_TW:
        return first == 0x8e ? 4 : first == 0x8f ? 3 : 2;
    case ENCODING_SJIS:
        return is_katakana(first) ? 1 : 2;
    case ENCODING_GB18030:
        return text.size > 1 && is_within(text.data[1], '0', '9') ? 4 : 2;
    default:
        return 1;
    }
}

static bool
is_euc(const uint8_t *at)
{
    return is_within(at[0], 0xa1, 0xfe) && is_within(at[1], 0xa1, 0xfe);
}

/* `at` has the `size` bytes of a character that needs more than one. */
static bool
is_well_formed(enum encoding_kind kind, const uint8_t *at, size_t size)
{
    switch (kind) {
    case ENCODING_EUC:
        return is_euc(at);
    case ENCODING_EUC_JP:
        return at[0] == 0x8e ? is_katakana(at[1]) : is_euc(at + size - 2);
    case ENCODING_EUC_TW:
        return size == 4 ? is_within(at[1], 0xa1, 0xa7) && is_euc(at + 2)
                         : size == 2 && is_within(at[1], 0xa1, 0xfe);
    case ENCODING_SJIS:
        return (is_within(at[0], 0x81, 0x9f) || is_within(at[0], 0xe0, 0xfc)) &&
               is_within(at[1], 0x40, 0xfc) && at[1] != 0x7f;
    case ENCODING_GB18030:
        return is_within(at[0], 0x81, 0xfe) &&
               (size == 4 ? is_within(at[2], 0x81, 0xfe) && is_within(at[3], '0', '9')
                          : is_within(at[1], 0x40, 0xfe) && at[1] != 0x7f);
    default: /* PostgreSQL reserves the second pair as one that is invalid in every encoding */
        return at[1] != 0 && (at[0] != 0x8d || at[1] != ' ');
    }
}

enum status
encoding_check_character(const struct encoding *encoding, struct slice text, struct diag *diag)
{
    const size_t size = encoding_character_size(encoding, text);
    if (encoding->kind == ENCODING_UNICODE) {
        return type__check_utf8(slice_make(text.data, MIN(size, text.size)), diag);
    }
    if (size == 1 ? text.data[0] != 0
                  : size <= text.size && is_well_formed(encoding->kind, text.data, size)) {
        return STATUS_OK;
    }
    char shown[SHOWN_BYTES] = "";
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE,
                     "invalid byte sequence for encoding \"%s\":%s", encoding->name,
                     show_bytes(slice_make(text.data, MIN(size, text.size)), shown));
}

enum status
encoding_check(const struct encoding *encoding, struct slice text, struct diag *diag)
{
    if (encoding->kind == ENCODING_UNICODE) {
        return type__check_utf8(text, diag);
    }
    for (size_t at = 0; at < text.size;) {
        const struct slice rest = slice_make(text.data + at, text.size - at);
        TRY(encoding_check_character(encoding, rest, diag));
        at += encoding_character_size(encoding, rest);
    }
    return STATUS_OK;
}
