/* shape.h: a text with its literals cut out, as the key of a kept plan.
 *
 * Promises: two texts with one key have the same tokens for the grammar, except for the values
 *           of their literals, and these have the same types. If one of them has passed
 *           parse_limits_check(), the other would pass.
 * Does not: read rare forms, such as E'..', $$..$$ or parameters. Such a text has no shape.
 * Thread:   pure functions.
 * See:      normalize.h for the coarser fingerprints of statistics.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/slice.h"

enum literal_kind { LITERAL_STRING, LITERAL_INT4, LITERAL_INT8, LITERAL_NUMERIC };

/* A minus is part of the key, and no part of the literal. */
struct shape_literal {
    enum literal_kind kind;
    uint32_t offset, size; /* in bytes, with the quotes */
};

/* It begins as zero, and may be used for one text after another. */
struct shape {
    struct buf key;
    struct buf literals; /* struct shape_literal, in the order of the text */
};

/* Returns false if the text has no shape, or no literal. */
bool shape_read(struct slice text, struct shape *shape);
void shape_deinit(struct shape *shape);

static inline unsigned
shape_literal_count(const struct shape *shape)
{
    return (unsigned)(shape->literals.size / sizeof(struct shape_literal));
}

static inline const struct shape_literal *
shape_literal(const struct shape *shape, unsigned no)
{
    return (const struct shape_literal *)shape->literals.data + no;
}

/* Returns how many literals begin before byte `offset` of the text. */
static inline unsigned
shape_count_before(const struct shape *shape, unsigned offset)
{
    unsigned count = 0;
    while (count < shape_literal_count(shape) && shape_literal(shape, count)->offset < offset) {
        count++;
    }
    return count;
}

/* Returns the characters that a string literal of `text` stands for, before a zero byte. */
struct slice shape_string(const char *text, const struct shape_literal *literal,
                          struct arena *arena);
