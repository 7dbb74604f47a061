/* tuple.h: a row's columns as bytes: in pages, in the log and in the state hash the same.
 *
 * Layout:   u8 version | u8 flags, min_reader | u16 column count | null bitmap ((count+7)/8
 *           bytes, bit set = NULL) | columns in order, unaligned little-endian. A fixed-size
 *           column has its kind's size; a varying one is a varint V and its bytes: V = size *
 *           2, or V = size * 8 + form * 2 + 1 for a value that is not there as it is.
 *           Columns added by ALTER TABLE later are simply missing at the end.
 *           The stand-in of a row that is too wide for a page has the same header, then a
 *           reference to the whole tuple, then copies of some columns, each behind its number.
 * Promises: one row of given plain values has exactly one encoding. Compressed and long values
 *           are encoded once, where they are written; all nodes store the same bytes,
 *           but for discarded columns (discard.h).
 * Thread:   pure functions.
 * See:      docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"

#define TUPLE_VERSION_STAND_IN 3
#define TUPLE_VERSION 2
#define TUPLE_VERSION_PLAIN 1 /* of a tuple whose values all lie in it as they are */
/* In the flags: the lowest version that reads the row, less 1. */
#define TUPLE_MIN_READER_SHIFT 4
#define TUPLE_HEADER_BYTES 4U /* version, flags, column count */
#define TUPLE_COLUMNS_MAX 1600

/* How a column lies in a tuple and how it compares in an index. Numbers are stored. */
enum column_kind {
    COLUMN_BOOL = 1, /* 1 byte */
    COLUMN_INT2 = 2,
    COLUMN_INT4 = 3,
    COLUMN_INT8 = 4,
    COLUMN_UINT4 = 5,   /* oid */
    COLUMN_FLOAT8 = 6,  /* NaN above all; -0 = 0 */
    COLUMN_BYTES = 7,   /* text, varchar, bytea, name: memcmp order */
    COLUMN_BPCHAR = 8,  /* char(n): trailing spaces do not count when compared */
    COLUMN_NUMERIC = 9, /* see docs/format/tuple.md: sign, weight, scale, base-10000 digits */
    COLUMN_DATE = 10,   /* int32 days since 2000-01-01 */
    COLUMN_TIMESTAMP = 11, /* int64 microseconds since 2000-01-01; also timestamptz (UTC) */
    COLUMN_FLOAT4 = 12,
    COLUMN_INTERVAL = 13, /* int64 microseconds, int32 days, int32 months of 30 days */
    COLUMN_UUID = 14,     /* 16 bytes: memcmp order */
    COLUMN_TIMETZ = 15,   /* int64 microseconds of the day, int32 seconds west, 4 zero bytes */
    COLUMN_BITS = 16,     /* u32 number of bits, then the bits, the first one highest */
    COLUMN_ARRAY = 17,    /* docs/format/tuple.md */
    COLUMN_JSONB = 18,
    COLUMN_RANGE = 19,          /* the same */
    COLUMN_COMPOSITE = 20,      /* the same */
    COLUMN_CASELESS = 21,       /* UTF-8 text that is compared in lower case */
    COLUMN_KEYED = 22,          /* u32 size of a key, the key in memcmp order, and a rest */
    COLUMN_ASCII_CASELESS = 23, /* as CASELESS, but only the letters of ASCII have a case */
};

#define COLUMN_KIND_LAST COLUMN_ASCII_CASELESS

#define KEYED_HEADER_BYTES 4U
/* The part of a KEYED value that is compared. A damaged size is cut to the value. */
struct slice keyed_key(struct slice value);

/* Bytes of a fixed-size kind; 0 for a varying one. */
unsigned column_kind_size(enum column_kind kind);

/* NUMERIC column bytes: u8 flags (0 +, 1 -, 2 NaN, 4 +Infinity, 8 -Infinity) | u16 display
 * scale | i16 weight of the first digit | u16 digits, each 0..9999, base 10000, most
 * significant first, no leading or trailing zero digits (zero has none). As PostgreSQL's
 * NumericVar. */

/* Where the bytes of a varying column are. Numbers are stored. */
enum column_form {
    COLUMN_PLAIN = 0,
    COLUMN_PACKED = 1, /* in the tuple, compressed */
    COLUMN_LONG = 2,   /* in pieces beside the rows; the tuple refers to them */
    COLUMN_LENT = 3,   /* never stored: a struct slice, for a tuple on its way to a table */
    /* Never stored: a column of any kind, NULL or not, of which a stand-in has no copy. Its
     * bytes are the reference to the whole tuple. */
    COLUMN_ELSEWHERE = 4,
};

/* A longer plain value is not copied into the tuple but lent: it stays where it is until the
 * table has taken the tuple. */
#define TUPLE_COPIED_MAX 4000

#define TUPLE_PACKED_MAX ((size_t)1 << 16)   /* of a compressed value, as it was */
#define TUPLE_VALUE_MAX ((size_t)0x3fffffff) /* of any value: 1 GB, as PostgreSQL has it */

/* One column's value, borrowed: fixed kinds point at their little-endian bytes. `bytes` of
 * another form than COLUMN_PLAIN are what the tuple has in their place (long_value.h). */
struct column_value {
    bool is_null;
    enum column_form form;
    struct slice bytes;
};

/* Values of any form; long plain ones are lent. */
void tuple_encode(struct buf *out, const enum column_kind *kinds,
                  const struct column_value *values, unsigned count);
/* The same, with all values copied. */
void tuple_encode_whole(struct buf *out, const enum column_kind *kinds,
                        const struct column_value *values, unsigned count);
/* Reads the first `count` columns of a tuple that passed tuple_check(); those beyond the stored
 * ones come as `missing` (is_null false, bytes.data NULL): see table_decode_row().
 */
void tuple_decode(struct slice tuple, const enum column_kind *kinds, unsigned count,
                  struct column_value *values_out);
unsigned tuple_column_count(struct slice tuple);
/* False: some value may be of another form. */
static inline bool
tuple_is_plain(struct slice tuple)
{
    return tuple.data[0] == TUPLE_VERSION_PLAIN;
}
/* ---- stand-ins (heap/wide_row.h) ---- */
static inline bool
tuple_is_stand_in(struct slice tuple)
{
    return tuple.data[0] == TUPLE_VERSION_STAND_IN;
}
/* The long value that holds the whole tuple. */
struct column_value tuple_whole_reference(struct slice stand_in);
void tuple_begin_stand_in(struct buf *out, unsigned count,
                          const struct column_value *reference);
/* Copies are added in the order of their columns. */
void tuple_add_copy(struct buf *out, unsigned column_no, enum column_kind kind,
                    const struct column_value *value);

/* ---- bytes ---- */
/* Reads the V of a varying column in a tuple that was checked, and steps over it. */
static inline uint64_t
tuple_next_varint(const uint8_t **at)
{
    const uint8_t *next = *at;
    uint64_t value = *next & 0x7fU;
    for (unsigned shift = 7; (*next++ & 0x80U) != 0; shift += 7) {
        value |= (uint64_t)(*next & 0x7fU) << shift;
    }
    *at = next;
    return value;
}
/* What a varying column takes in a tuple. */
size_t tuple_column_bytes(const struct column_value *value);
/* Bytes from disk or network are checked before they are decoded. */
MUST_CHECK enum status tuple_check(struct slice tuple, const enum column_kind *kinds,
                                   unsigned count, struct diag *diag);
