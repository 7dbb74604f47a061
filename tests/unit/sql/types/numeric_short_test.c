/* numeric_short_test.c: the short arithmetic gives the bytes of the general one.
 * SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/rng.h"
#include "sql/types/numeric_short.h"

#define PAIRS 100000U

/* Zeros and nines are frequent, because carries and stripping depend on them. */
static struct slice
draw(struct rng *rng, struct arena *arena)
{
    static const uint16_t edges[] = {0, 1, 5000, 9999};
    uint16_t digits[5];
    struct numeric n = {.flags =
                            rng_below(rng, 50) == 0 ? NUMERIC_NAN : (uint8_t)rng_below(rng, 2),
                        .weight = (int)rng_below(rng, 7) - 3,
                        .count = (int)rng_below(rng, ARRAY_SIZE(digits) + 1),
                        .digits = digits};
    for (int i = 0; i < n.count; i++) {
        digits[i] = rng_below(rng, 2) == 0 ? edges[rng_below(rng, ARRAY_SIZE(edges))]
                                           : (uint16_t)rng_below(rng, NUMERIC_BASE);
    }
    n.scale = 4 * MAX(n.count - 1 - n.weight, 0) + (int)rng_below(rng, 3);
    struct slice bytes;
    assert_int_equal(numeric_encode(&n, arena, &bytes, NULL), STATUS_OK);
    return bytes;
}

static void
compare(numeric_short_fn *shortly,
        void (*general)(const struct numeric *, const struct numeric *, struct arena *,
                        struct numeric *))
{
    struct rng rng;
    struct arena arena;
    unsigned taken = 0;
    rng_seed(&rng, 1);
    arena_init(&arena);
    for (unsigned i = 0; i < PAIRS; i++) {
        const struct slice a = draw(&rng, &arena), b = draw(&rng, &arena);
        uint8_t bytes[NUMERIC_SHORT_BYTES_MAX];
        const size_t size = shortly(a, b, bytes);
        struct numeric x, y, result;
        struct slice expected;
        numeric_decode(a, &arena, &x);
        numeric_decode(b, &arena, &y);
        general(&x, &y, &arena, &result);
        assert_int_equal(numeric_encode(&result, &arena, &expected, NULL), STATUS_OK);
        assert_true(size == 0 || slice_equal(slice_make(bytes, size), expected));
        taken += size > 0;
        arena_reset(&arena);
    }
    assert_in_range(taken, PAIRS / 4, PAIRS - 1);
    arena_deinit(&arena);
}

static void
numeric_short__random_pairs__same_bytes(void **state)
{
    UNUSED(state);
    compare(numeric_short_add, numeric_add);
    compare(numeric_short_subtract, numeric_subtract);
    compare(numeric_short_multiply, numeric_multiply);
}

static void
numeric_short_scale__random_numbers__shift_the_weight(void **state)
{
    struct rng rng;
    struct arena arena;
    unsigned taken = 0;
    UNUSED(state);
    rng_seed(&rng, 2);
    arena_init(&arena);
    for (unsigned i = 0; i < PAIRS; i++) {
        const struct slice bytes = draw(&rng, &arena);
        struct numeric n;
        struct slice again;
        __int128 scaled;
        if (numeric_short_scale(bytes, 4, &scaled)) {
            numeric_from_int128(scaled, &arena, &n);
            n.weight -= n.count > 0 ? 4 : 0;
            n.scale = 16;
            assert_int_equal(numeric_encode(&n, &arena, &again, NULL), STATUS_OK);
            assert_int_equal(numeric_compare_bytes(bytes, again), 0);
            taken++;
        }
        arena_reset(&arena);
    }
    assert_in_range(taken, PAIRS / 4, PAIRS - 1);
    arena_deinit(&arena);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numeric_short__random_pairs__same_bytes),
        cmocka_unit_test(numeric_short_scale__random_numbers__shift_the_weight),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
