/* normalize.h: a statement without its constants, for statistics.
 *
 * Promises: texts that differ only in constants, parameters, comments, white space and the case
 *           of unquoted words have one fingerprint. No string literal and no comment is ever
 *           part of a normalized text. The texts have passed parse_limits_check().
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct normalizing {
    struct slice text;
    bool is_utility;      /* its numbers stay, as in varchar(10); its strings become '...' */
    unsigned param_count; /* constants become the parameters after these */
};

/* It is stored, so it never changes between versions. */
uint64_t normalize_fingerprint(const struct normalizing *statement);
/* A coarser fingerprint. In an IN list, an ARRAY[..] and the rows of VALUES, neither the order
 * nor the repetition of elements counts, and NULL, TRUE, FALSE and DEFAULT are constants. It
 * allocates nothing, and may change between versions. */
uint64_t normalize_shape(struct slice text);
/* Appends the text and a zero byte, at most `size_max` bytes in all. */
void normalize_text(const struct normalizing *statement, size_t size_max, struct buf *out);
/* The same for EXPLAIN's text: it keeps its lines, and the constants of conditions become ?. */
void normalize_plan(struct slice plan, size_t size_max, struct buf *out);
