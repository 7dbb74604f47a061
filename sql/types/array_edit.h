/* array_edit.h: finds and changes single elements of an array without decoding the others.
 *
 * The stored form has no offsets, and a NULL takes no room among the elements. So the owner of
 * an array that is used again and again keeps `struct array_offsets` beside it.
 *
 * Promises: an edit leaves the bytes that array_builder would make. It moves the bytes behind
 *           its place if their offset changes, and does no other work for them.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/array.h"

#define ARRAY_FREE_MOVE_BYTES 1024U /* moving them costs no more than the rest of an edit */

/* What walks have learned about one array. Zeros mean nothing yet. An edit keeps it true, and
 * array_offsets_forget() is due with any other change. */
struct array_offsets {
    struct buf marks; /* u32: where elements 16, 32 .. begin, counted from the first one */
    uint32_t null_count;
    bool has_null_count;
    size_t
        moved_bytes; /* by edits that an expanded array would be spared; it is not forgotten */
};
void array_offsets_forget(struct array_offsets *offsets); /* frees, too */
/* May offsets save time on the way to this element? */
bool array_is_worth_offsets(const struct array *array, uint32_t position);
/* array_seek() in an array that has just been opened. `offsets` may be NULL. */
void array_offsets_seek(struct array_offsets *offsets, struct array *array, uint32_t position);

struct array_edit {
    enum array_edit_kind {
        ARRAY_SET_ELEMENT,
        ARRAY_APPEND_ELEMENT,
        ARRAY_PREPEND_ELEMENT,
        ARRAY_APPEND_ARRAY
    } kind;
    const struct type *type;        /* of the array */
    struct value value;             /* an element or such an array, outside the edited bytes */
    const struct value *subscripts; /* of ARRAY_SET_ELEMENT */
    unsigned subscript_count;
};
/* Returns false and changes nothing if the array is empty or gains a dimension, if it would
 * grow by more than `room` bytes or beyond the memory, or if the edit is an error. The caller
 * then builds the array anew, or reports why it cannot. `offsets` may be NULL. */
bool array_edit_in_place(const struct array_edit *edit, struct buf *bytes,
                         struct array_offsets *offsets, size_t room);
/* The same for a copy of `whole`, which may be NULL. */
bool array_edit_copy(const struct array_edit *edit, const struct value *whole,
                     struct arena *arena, struct slice *bytes_out);
