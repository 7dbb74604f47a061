/* word_sort.c: see word_sort.h. Items are distributed by the highest bits in which their words
 * differ, and each bucket is sorted in the same way. So only the first pass goes through all of
 * the memory; the later ones work within the processor's cache.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/word_sort.h"

#define INSERTION_COUNT_MAX 24U
#define DIGIT_BITS_MAX 10U
#define PROGRESS_ITEMS ((size_t)1 << 16)

/* The bits of a word that one pass goes by. */
struct digit {
    unsigned shift;
    uint64_t mask;
};

static size_t
digit_of(struct digit digit, uint64_t word)
{
    return word >> digit.shift & digit.mask;
}

static unsigned
bit_width(uint64_t not_zero)
{
    return 64U - (unsigned)__builtin_clzll(not_zero);
}

static void
sort_by_insertion(struct sort_item *items, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        struct sort_item item = items[i];
        size_t at = i;
        for (; at > 0 && items[at - 1].word > item.word; at--) {
            items[at] = items[at - 1];
        }
        items[at] = item;
    }
}

/* False: the items are in order already. */
static bool
choose_digit(const struct sort_item *items, size_t count, struct digit *digit_out)
{
    uint64_t differing = 0;
    bool falls = false;
    for (size_t i = 1; i < count; i++) {
        differing |= items[i].word ^ items[0].word;
        falls |= items[i].word < items[i - 1].word;
    }
    if (!falls) {
        return false;
    }
    unsigned width = bit_width(differing), wanted = MIN(bit_width(count), DIGIT_BITS_MAX);
    unsigned bits = MIN(width, wanted);
    *digit_out = (struct digit){.shift = width - bits, .mask = (UINT64_C(1) << bits) - 1};
    return true;
}

/* Not inlined, so that its counters are on the stack once and not at each level. */
static __attribute__((noinline)) bool
distribute(struct sort_item *items, struct sort_item *spare, size_t count, struct digit digit,
           sort_progress_fn progress)
{
    size_t starts[(1U << DIGIT_BITS_MAX) + 1];
    memset(starts, 0, (digit.mask + 2) * sizeof(starts[0]));
    for (size_t i = 0; i < count; i++) {
        starts[digit_of(digit, items[i].word) + 1]++;
    }
    for (size_t i = 0; i < digit.mask; i++) {
        starts[i + 1] += starts[i];
    }
    for (size_t from = 0; from < count; from += PROGRESS_ITEMS) {
        size_t to = MIN(from + PROGRESS_ITEMS, count);
        for (size_t i = from; i < to; i++) {
            spare[starts[digit_of(digit, items[i].word)]++] = items[i];
        }
        if (progress != NULL && progress(to - from)) {
            return false;
        }
    }
    memcpy(items, spare, count * sizeof(items[0]));
    return true;
}

bool
/* NOLINTNEXTLINE(misc-no-recursion): each level uses up five bits of the word at least */
word_sort(struct sort_item *items, struct sort_item *spare, size_t count,
          sort_progress_fn progress)
{
    struct digit digit;
    if (count <= INSERTION_COUNT_MAX) {
        sort_by_insertion(items, count);
        return true;
    }
    if (!choose_digit(items, count, &digit)) {
        return true;
    }
    if (!distribute(items, spare, count, digit, progress)) {
        return false;
    }
    for (size_t from = 0, to = 1; from < count; from = to++) {
        size_t bucket = digit_of(digit, items[from].word);
        while (to < count && digit_of(digit, items[to].word) == bucket) {
            to++;
        }
        if (to - from > 1 && !word_sort(items + from, spare, to - from, progress)) {
            return false;
        }
    }
    return true;
}
