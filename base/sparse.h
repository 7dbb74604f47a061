/* sparse.h: a large array of zeros, of which only the pages that are written take memory.
 *
 * calloc() does not promise that: it clears, and so touches, all of a piece that it reuses.
 * Owns:  the caller owns the array. It counts for no memory account.
 * Fails: never; a process without address space stops.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stddef.h>

void *sparse_new(size_t size_bytes);
void sparse_delete(void *array,
                   size_t size_bytes); /* the size it was made with; NULL is fine */
