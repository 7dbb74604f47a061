/* array_expanded.h: a form of an array in which an element changes its size at a constant cost.
 *
 * A *handle* stands for it as a value. That has the header of the stored form, so array_open()
 * gives the shape, but its elements can only be read through this module. The owner gives it to
 * no other reader, and a copy of it is valid until the next edit.
 *
 * Promises: it takes 4 bytes for each element beside the element's own, and at most as much
 *           again for elements that were replaced.
 * Thread:   any number of readers, or one that edits.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/array_edit.h"

struct expanded_array;

/* Have edits of this stored array moved so many bytes that expanding it costs less? */
bool array_is_worth_expanding(const struct type *type, struct slice stored,
                              const struct array_offsets *offsets);
/* Returns NULL if it would take more than `memory_max` bytes, or more than there are. */
struct expanded_array *expanded_array_new(const struct type *type, struct slice stored,
                                          size_t memory_max);
void expanded_array_delete(struct expanded_array *array); /* NULL is fine */
size_t expanded_array_memory(const struct expanded_array *array);
struct slice expanded_array_handle(const struct expanded_array *array);

/* As array_edit_in_place(), but `stored` only gets the size that the stored form would have. It
 * also returns false for an edit in front, and once replaced elements take too much memory. */
bool expanded_array_edit(struct expanded_array *array, const struct array_edit *edit,
                         struct buf *stored, size_t room, size_t memory_max);
/* Writes the stored form. */
void expanded_array_store(const struct expanded_array *array, uint8_t *to);

/* ---- handles ---- */

/* The element at a position from 0, which is within the array. It is borrowed. */
void array_handle_element(const struct type *type, struct slice handle, uint32_t position,
                          struct value *value_out);
/* A handle for the array as an edit of one element would leave it. The array does not change.
 * Returns false where expanded_array_edit() would, whatever the memory. */
bool array_handle_propose(const struct array_edit *edit, struct slice handle,
                          struct arena *arena, struct slice *proposal_out);
/* The subscripts and then the element of that edit, which borrows from `proposal`. */
void array_handle_operands(struct slice proposal, struct value *operands_out);
/* The stored form, of a handle that is no proposal. */
struct slice array_handle_store(struct slice handle, struct arena *arena);
