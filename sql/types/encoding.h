/* encoding.h: PostgreSQL's character encodings, and conversion between UTF8 and the
 * single-byte ones.
 *
 * Promises: a conversion has no state, so a single-byte text may be cut anywhere.
 * Does not: serve index keys: the mappings come from the C library's iconv.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/slice.h"
#include "base/status.h"

#define ENCODING_ASCII_END 128U

enum encoding_kind {
    ENCODING_UNICODE,     /* UTF8, the server's encoding */
    ENCODING_RAW,         /* SQL_ASCII: bytes pass without conversion */
    ENCODING_SINGLE_BYTE, /* ASCII, and up to 128 more characters */
    ENCODING_UNSUPPORTED, /* the other multi-byte encodings */
};

struct encoding {
    const char *name;
    enum encoding_kind kind;
    const char *iconv_name; /* of a single-byte encoding */
    const char *aliases;
};

/* The characters of a single-byte encoding. */
struct encoding_map {
    const struct encoding *encoding;
    uint16_t codes[ENCODING_ASCII_END]; /* of the bytes from 0x80 on; 0: not assigned */
};

/* Returns NULL for an unknown name. As in PostgreSQL, only letters and digits are compared. */
const struct encoding *encoding_find(struct slice name);
/* Returns NULL if PostgreSQL has no encoding of that number. */
const struct encoding *encoding_of_number(int32_t number);
int32_t encoding_number(const struct encoding *encoding);

/* Fails with 22021 for a zero byte, and in UTF8 for an invalid sequence. */
MUST_CHECK enum status encoding_check(const struct encoding *encoding, struct slice text,
                                      struct diag *diag);

/* Fails with 0A000 if the C library lacks the single-byte encoding. */
MUST_CHECK enum status encoding_map_load(const struct encoding *encoding,
                                         struct encoding_map *map_out, struct diag *diag);
/* Appends `text` as UTF8. After 22021 or 22P05, `out` holds what precedes the bad byte. */
MUST_CHECK enum status encoding_to_utf8(const struct encoding_map *map, struct slice text,
                                        struct buf *out, struct diag *diag);
/* Appends UTF8 text in the map's encoding. Fails with 22P05 for a character that it lacks. */
MUST_CHECK enum status encoding_from_utf8(const struct encoding_map *map, struct slice text,
                                          struct buf *out, struct diag *diag);
