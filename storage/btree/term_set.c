/* term_set.c: see term_set.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/term_set.h"
#include "base/memory.h"

#include <endian.h>
#include <stdlib.h>

void
term_set_deinit(struct term_set *set)
{
    memory_free(set->items);
    *set = (struct term_set){0};
}

void
term_set_add(struct term_set *set, uint64_t term)
{
    if (set->count == set->capacity) {
        set->capacity = MAX((size_t)32, set->capacity * 2);
        set->items = memory_resize_anyway(set->items, set->capacity * TERM_BYTES);
        ASSERT(set->items != NULL);
    }
    set->items[set->count++] = htobe64(term);
}

static int
compare_terms(const void *a, const void *b)
{
    uint64_t x = get_be64(a), y = get_be64(b);
    return (x > y) - (x < y);
}

void
term_set_sort(struct term_set *set)
{
    if (set->count < 2) {
        return;
    }
    qsort(set->items, set->count, TERM_BYTES, compare_terms);
    size_t kept = 1;
    for (size_t i = 1; i < set->count; i++) {
        if (set->items[i] != set->items[kept - 1]) {
            set->items[kept++] = set->items[i];
        }
    }
    set->count = kept;
}

bool
term_set_has(const struct term_set *set, uint64_t term)
{
    uint64_t item = htobe64(term);
    return set->count > 0 &&
           bsearch(&item, set->items, set->count, TERM_BYTES, compare_terms) != NULL;
}

void
term_set_subtract(struct term_set *set, const struct term_set *others)
{
    size_t kept = 0;
    for (size_t i = 0; i < set->count; i++) {
        if (!term_set_has(others, term_set_at(set, i))) {
            set->items[kept++] = set->items[i];
        }
    }
    set->count = kept;
}
