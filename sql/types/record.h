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

/* ---- fields that the type does not have ----
 * Readers skip them, but storage makes the key of a value from all that it holds. `type` may be
 * any type in these functions. They look into arrays and into the fields of other values. */
enum stray_fields {
    STRAY_NONE,
    STRAY_DROPPED, /* all of them have been dropped */
    STRAY_UNKNOWN  /* one is newer than this version of the type, or has been rolled back */
};
bool type_may_have_strays(const struct type *type);
enum stray_fields record_find_strays(const struct type *type, const struct column_value *value);
/* Its bytes lie in `arena` afterwards if it has had such fields. The value is plain. */
void record_remove_strays(const struct type *type, struct column_value *value_io,
                          struct arena *arena);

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
