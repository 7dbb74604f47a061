/* word_sort_test.c: the radix sort against its definition.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "base/rng.h"
#include "base/word_sort.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

#define COUNT_MAX 70000U

static uint64_t
fill(struct sort_item *items, size_t count, uint64_t mask, bool skewed)
{
    struct rng rng;
    uint64_t sum = 0;
    rng_seed(&rng, count ^ mask);
    for (size_t i = 0; i < count; i++) {
        uint64_t word = rng_next(&rng) & mask;
        items[i] = (struct sort_item){skewed ? word >> rng_below(&rng, 64) : word, i};
        sum += items[i].word * (i + 1);
    }
    return sum;
}

static void
assert_all_there(const struct sort_item *items, size_t count, uint64_t sum)
{
    for (size_t i = 0; i < count; i++) {
        sum -= items[i].word * (items[i].payload + 1);
    }
    assert_int_equal(sum, 0);
}

/* Words rise, and equal ones keep their order.
 * Method: sizes around the limits of the sort; words that differ in few, many or distant
 * bits. */
static void
word_sort__any_words__stable_order(void **state)
{
    static const size_t counts[] = {0, 1, 24, 25, 1000, COUNT_MAX};
    static const uint64_t masks[] = {0, 1, 0xff00, 0x8000000000000001, UINT64_MAX};
    struct sort_item *items = *state;
    for (size_t c = 0; c < ARRAY_SIZE(counts); c++) {
        for (size_t m = 0; m < 2 * ARRAY_SIZE(masks); m++) {
            uint64_t sum = fill(items, counts[c], masks[m / 2], m % 2 == 1);
            assert_true(word_sort(items, items + COUNT_MAX, counts[c], NULL));
            assert_all_there(items, counts[c], sum);
            for (size_t i = 1; i < counts[c]; i++) {
                const struct sort_item *a = &items[i - 1], *b = &items[i];
                assert_true(a->word < b->word ||
                            (a->word == b->word && a->payload < b->payload));
            }
        }
    }
}

static bool
end_in_a_bucket(uint64_t steps)
{
    return steps < 1000;
}

static void
word_sort__ended_early__loses_no_item(void **state)
{
    struct sort_item *items = *state;
    uint64_t sum = fill(items, COUNT_MAX, UINT64_MAX, false);
    assert_false(word_sort(items, items + COUNT_MAX, COUNT_MAX, end_in_a_bucket));
    assert_all_there(items, COUNT_MAX, sum);
}

int
main(void)
{
    struct sort_item *items = calloc(2 * COUNT_MAX, sizeof(*items));
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(word_sort__any_words__stable_order, items),
        cmocka_unit_test_prestate(word_sort__ended_early__loses_no_item, items),
    };
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    free(items);
    return failed;
}
