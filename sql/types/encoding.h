/* encoding.h: PostgreSQL's character encodings, by name and by number.
 *
 * Thread:   any.
 * See:      encoding_map.h, which converts texts.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/slice.h"
#include "base/status.h"
#include "sql/types/database_encoding.h"

#define ENCODING_ASCII_END 128U
#define ENCODING_LAST_OF_SERVERS 34 /* KOI8U; PostgreSQL has the later ones for clients only */

/* In all of them, a character that begins with a byte of ASCII is that character of ASCII. */
enum encoding_kind {
    ENCODING_UNICODE,     /* UTF8, in which texts are stored */
    ENCODING_RAW,         /* SQL_ASCII: bytes pass without conversion */
    ENCODING_SINGLE_BYTE, /* up to 128 more characters */
    ENCODING_DOUBLE_BYTE, /* every other character has two bytes */
    ENCODING_EUC,         /* the same, and both are from 0xa1 to 0xfe */
    ENCODING_EUC_JP,      /* like EUC, with the prefixes 0x8e and 0x8f */
    ENCODING_EUC_TW,      /* two bytes, or four that begin with 0x8e and a plane */
    ENCODING_SJIS,        /* one or two bytes */
    ENCODING_GB18030,     /* two or four bytes */
    ENCODING_UNSUPPORTED,
};

struct encoding {
    const char *name;
    enum encoding_kind kind;
    const char *iconv_name; /* NULL: texts are not converted */
    const char *aliases;
};

/* Returns NULL for an unknown name. As in PostgreSQL, only letters and digits are compared. */
const struct encoding *encoding_find(struct slice name);
/* Returns NULL if PostgreSQL has no encoding of that number. */
const struct encoding *encoding_of_number(int32_t number);
int32_t encoding_number(const struct encoding *encoding);
const struct encoding *encoding_of_database(enum database_encoding database);
/* Returns false if no database can have this encoding. */
bool encoding_as_database(const struct encoding *encoding,
                          enum database_encoding *database_out);
/* Can texts in this encoding go into such a database, and come from it? */
bool encoding_suits_database(const struct encoding *encoding, enum database_encoding database);

/* May a later byte of a character be one of ASCII? */
bool encoding_hides_ascii(const struct encoding *encoding);
/* Returns the bytes of the first character of a text that is not empty. The result is above
 * text.size if that character is cut. */
size_t encoding_character_size(const struct encoding *encoding, struct slice text);
/* Fails with 22021 unless the text begins with a well-formed character other than zero. */
MUST_CHECK enum status encoding_check_character(const struct encoding *encoding,
                                                struct slice text, struct diag *diag);
/* The same for all characters. */
MUST_CHECK enum status encoding_check(const struct encoding *encoding, struct slice text,
                                      struct diag *diag);
/* Fails with 22P05. */
MUST_CHECK enum status encoding_fail_untranslatable(const char *from, struct slice character,
                                                    const char *to, struct diag *diag);
