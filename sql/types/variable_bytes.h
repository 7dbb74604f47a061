/* variable_bytes.h: the values of a routine's variables, with the offsets that searches have
 * collected in them. Functions find them by the address of an argument.
 *
 * Promises: offsets last from one statement to the next.
 * Owns:     the offsets. Whoever changes a variable forgets them first, or keeps them true.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/array_edit.h"
#include "sql/types/json_offsets.h"

struct variable_bytes {
    struct json_buffers documents; /* its items are the variables */
    struct variable_array {
        size_t start; /* in the variable, which may be a row */
        struct array_offsets offsets;
    } * arrays; /* of each variable, the one that was used last */
};

/* For the array that begins at `start` in this variable. */
static inline struct array_offsets *
variable_array_offsets(struct variable_bytes *variables, unsigned no, size_t start)
{
    struct variable_array *array = &variables->arrays[no];
    if (array->start != start) {
        array_offsets_forget(&array->offsets);
        array->start = start;
    }
    return &array->offsets;
}

/* NULL: the array lies in no variable. `variables` may be NULL. */
static inline struct array_offsets *
variable_find_array(struct variable_bytes *variables, struct slice array)
{
    for (unsigned no = 0; variables != NULL && no < variables->documents.count; no++) {
        const struct buf *bytes = &variables->documents.items[no];
        const size_t start = (uintptr_t)array.data - (uintptr_t)bytes->data;
        if (start < bytes->size) {
            return variable_array_offsets(variables, no, start);
        }
    }
    return NULL;
}
