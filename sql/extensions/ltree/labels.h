/* labels.h: paths of labels (ltree), and the patterns that match them (lquery, ltxtquery).
 *
 * Layout:   a value of each type is the text that PostgreSQL shows for it.
 * Promises: memcmp() orders paths as PostgreSQL does, since a dot is below each character of a
 *           label. Matching costs at most the product of the sizes, and can be cancelled.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

#define LEVELS_MAX 65535

/* Takes what precedes the next `separator` or the end. False: `rest` is empty. */
static inline bool
labels_next(struct slice *rest, uint8_t separator, struct slice *part_out)
{
    if (rest->size == 0) {
        return false;
    }
    const uint8_t *end = memchr(rest->data, separator, rest->size);
    *part_out = slice_make(rest->data, end == NULL ? rest->size : (size_t)(end - rest->data));
    size_t taken = part_out->size + (end != NULL);
    *rest = slice_make(rest->data + taken, rest->size - taken);
    return true;
}

static inline int32_t
labels_count(struct slice path)
{
    int32_t count = path.size > 0;
    for (size_t i = 0; i < path.size; i++) {
        count += path.data[i] == '.';
    }
    return count;
}

/* What may follow a label in a pattern. Bit n stands for character n of MODIFIER_SIGNS. */
#define MODIFIER_SIGNS "%@*"
enum { BY_WORDS = 1, ANY_CASE = 2, AS_PREFIX = 4 };

/* 0: it is none. */
static inline unsigned
labels_modifier(uint8_t c)
{
    const char *signs = MODIFIER_SIGNS, *found = c == 0 ? NULL : strchr(signs, c);
    return found == NULL ? 0 : 1U << (found - signs);
}

/* ---- forms.c ---- */
extern const struct type_ops labels_path_ops, labels_pattern_ops, labels_search_ops;
/* 54000 above LEVELS_MAX. */
MUST_CHECK enum status labels_check_count(const char *what, int32_t count, struct diag *diag);

/* ---- match.c ---- */
/* Memory of the arena is used only during the call. */
typedef enum status labels_test_fn(struct slice path, struct slice other, struct arena *arena,
                                   bool *holds_out, struct diag *diag);
labels_test_fn labels_is_ancestor, labels_is_descendant;
labels_test_fn labels_match_pattern; /* an lquery */
labels_test_fn labels_match_search;  /* an ltxtquery */
