/* key_internal.h: what the files of keys share. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key.h"

enum { MARK_NULL_FIRST = 1, MARK_VALUE = 2, MARK_NULL_LAST = 3 };

/* Numerics are first told apart by class; see docs/format/btree.md. */
enum {
    NUMERIC_MINUS_INFINITY = 1,
    NUMERIC_MINUS = 2,
    NUMERIC_ZERO = 3,
    NUMERIC_PLUS = 4,
    NUMERIC_PLUS_INFINITY = 5,
    NUMERIC_NAN = 6,
};
/* The flags byte of a stored numeric (tuple.h). */
enum { STORED_MINUS = 1, STORED_NAN = 2, STORED_INFINITY = 4, STORED_MINUS_INFINITY = 8 };
#define NUMERIC_HEADER_BYTES 7

void key__encode_value(struct buf *out, enum column_kind kind, struct slice bytes);
void key__encode_bytes(struct buf *out, struct slice bytes);
void key__encode_array(struct buf *out, struct slice bytes);
void key__encode_jsonb(struct buf *out, struct slice bytes);
void key__encode_range(struct buf *out, struct slice bytes);
void key__encode_composite(struct buf *out, struct slice bytes);
/* What the index computes of the row, into `keys` in the order of its computed columns. */
MUST_CHECK enum status key__run_program(const struct index_definition *definition,
                                        const struct column_value *values, struct buf *bytes,
                                        struct column_value *keys, bool *holds_out,
                                        struct diag *diag);

/* Reads the elements of a stored array in order. */
struct array_reader {
    struct reader in;
    enum column_kind kind;
    struct slice shape, nulls;
    uint32_t count, position;
};
struct array_reader key__open_array(struct slice bytes);
/* False at the end. */
bool key__next_element(struct array_reader *array, struct column_value *element_out);
