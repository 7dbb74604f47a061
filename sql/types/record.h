/* record.h: rows as values, of a composite type or of the type `record`.
 *
 * Layout: a composite value holds its fields that are not NULL (docs/format/tuple.md).
 *         A `record` describes itself and is never stored: u32 number of fields, u8 depth
 *         of nesting; of each field the address of its type, a varint size and its name,
 *         a varint of its typmod + 1,
 *         u8 (1: NULL, 2: a literal), and the value as an array holds it.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/types/array.h"
#include "sql/types/type.h"

struct record_field {
    struct slice name;
    const struct type *type;
    int32_t typmod;
    struct value value;
    bool is_literal; /* of ROW(..): it is text, but the binary form calls it unknown */
};

/* A row that is being read. Bytes are borrowed. */
struct record {
    const struct type *type;
    uint32_t left; /* fields */
    struct reader reader;
};
/* A composite value without bytes has NULL in all fields. */
struct record record_open(const struct type *type, struct slice bytes);
bool record_next(struct record *record, struct record_field *out); /* false at the end */

/* A row that is being made: all fields are added in order, and copied. */
struct record_builder {
    const struct type *type;
    uint32_t count;
    unsigned depth;
    struct buf bytes;
};
void record_begin(struct record_builder *builder, const struct type *type);
void record_add(struct record_builder *builder, const struct record_field *field);
/* Frees what the builder has. A `status` other than OK is returned as it is; 54001 beyond
 * TYPE_DEPTH_MAX. */
MUST_CHECK enum status record_finish(struct record_builder *builder, enum status status,
                                     struct arena *arena, struct slice *bytes_out,
                                     struct diag *diag);

/* The text form, "(1,,\"a b\")", with the text of each field by `show`. */
MUST_CHECK enum status record_show_with(struct record record, array_element_show show,
                                        void *arg, struct buf *out, struct diag *diag);
/* Reads the text form of a composite value, each field by `read`. */
typedef enum status (*record_field_read)(void *arg, const struct styled_text *source,
                                         struct arena *arena, struct value *value_out,
                                         struct diag *diag);
MUST_CHECK enum status record_read_with(const struct styled_text *source,
                                        record_field_read read, void *arg, struct arena *arena,
                                        struct slice *bytes_out, struct diag *diag);
