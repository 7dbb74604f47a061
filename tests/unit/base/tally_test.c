/* tally_test.c: base/tally.h and base/tally_book.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/tally_book.h"
#include "base/thread.h"
#include "tests/lib/unit.h"

enum { SUM, HIGHEST, LOWEST, REAL, OWN };

static uint64_t
worth(const struct tally *tally)
{
    return tally->values[HIGHEST];
}

static const struct tally_layout unlimited = {
    .rules = {TALLY_SUM, TALLY_MAX, TALLY_MIN, TALLY_REAL_SUM, TALLY_SUM | TALLY_LOCAL},
    .slot_count = 4};
static const struct tally_layout limited = {.rules = {TALLY_SUM, TALLY_MAX},
                                            .slot_count = 4,
                                            .count_max = 100,
                                            .text_bytes_max = 10000,
                                            .worth = worth};

static void
tally_set__merged_through_bytes__follows_the_rules(void **state)
{
    const struct tally first = {7, {1, 5, 5, tally_of_real(0.5), 1}, "first", "slow", 20};
    const struct tally second = {7, {2, 9, 0, tally_of_real(0.25), 1}, "second", "fast", 10};
    struct tally_set set = {.layout = &unlimited};
    struct tally decoded;
    struct buf bytes = BUF_EMPTY;
    UNUSED(state);
    tally_encode(&second, &bytes);
    for (size_t size = 0; size <= bytes.size; size++) {
        struct reader in = reader_make(slice_make(bytes.data, size));
        assert_int_equal(tally_decode(&in, &decoded), size == bytes.size);
    }
    tally_set_merge(&set, &first);
    tally_set_merge_foreign(&set, &decoded);
    const struct tally *sum = tally_set_get(&set, 7);
    const uint64_t wanted[] = {3, 9, 5, tally_of_real(0.75), 1};
    assert_memory_equal(sum->values, wanted, sizeof(wanted));
    assert_string_equal(sum->label, "first");
    assert_string_equal(sum->detail, "slow");
    assert_int_equal(tally_set_get(&set, 8)->key, 0);
    buf_deinit(&bytes);
    tally_set_clear(&set);
}

static uint64_t
sum_of(struct tally_book *book, uint64_t key)
{
    struct tally_set set = {.layout = book->layout};
    uint64_t sum = 0;
    tally_book_read(book, key, &set);
    for (unsigned i = 0; i < set.count; i++) {
        sum += set.items[i].values[SUM];
    }
    tally_set_clear(&set);
    return sum;
}

#define ROUNDS 20000U
#define KEYS 7U /* more than a writer has slots */

static void
count_rounds(void *book)
{
    struct tally_writer writer;
    tally_writer_init(&writer, book);
    for (unsigned i = 0; i < ROUNDS * KEYS; i++) {
        tally_add(tally_slot(&writer, 1 + i / 10 % KEYS), SUM, 1);
    }
    tally_writer_deinit(&writer);
}

/* Goal: nothing is lost or doubled while slots change their keys under a reader's eyes. */
static void
tally_book__writers_beside_a_reader__count_exactly(void **state)
{
    struct tally_book book;
    struct thread threads[2];
    uint64_t seen = 0;
    UNUSED(state);
    tally_book_init(&book, &unlimited, NULL);
    for (unsigned i = 0; i < ARRAY_SIZE(threads); i++) {
        assert_int_equal(
            thread_start(&threads[i], THREAD_BACKGROUND, "count", count_rounds, &book, NULL),
            STATUS_OK);
    }
    for (unsigned i = 0; i < 1000; i++) {
        uint64_t now = sum_of(&book, 0);
        assert_true(now >= seen);
        seen = now;
    }
    for (unsigned i = 0; i < ARRAY_SIZE(threads); i++) {
        thread_join(&threads[i]);
    }
    assert_int_equal(sum_of(&book, 0), 2 * ROUNDS * KEYS);
    assert_int_equal(sum_of(&book, 3), 2 * ROUNDS);
    tally_book_deinit(&book);
}

static bool
is_odd(void *arg, const struct tally *tally)
{
    UNUSED(arg);
    return tally->key % 2 == 1;
}

static void
tally_book__removal__takes_slots_along(void **state)
{
    struct tally_book book;
    struct tally_writer writer;
    UNUSED(state);
    tally_book_init(&book, &unlimited, NULL);
    tally_writer_init(&writer, &book);
    tally_add(tally_slot(&writer, 1), SUM, 10);
    tally_add(tally_slot(&writer, 2), SUM, 20);
    tally_book_remove(&book, is_odd, NULL, 100);
    tally_add(tally_slot(&writer, 1), SUM, 1);
    assert_int_equal(sum_of(&book, 1), 1);
    assert_int_equal(sum_of(&book, 2), 20);
    assert_int_equal(sum_of(&book, 100), 10);
    tally_book_remove(&book, NULL, NULL, 0);
    tally_writer_deinit(&writer);
    assert_int_equal(sum_of(&book, 0), 0);
    tally_book_deinit(&book);
}

/* Goal: both limits hold, and what is worth most stays, though only a slot knows its worth. */
static void
tally_book__flood__keeps_limits_and_the_worthiest(void **state)
{
    char long_label[500] = {0};
    UNUSED(state);
    memset(long_label, 'x', sizeof(long_label) - 1);
    for (unsigned round = 0; round < 2; round++) {
        struct tally_book book;
        struct tally_writer steady, flooding;
        tally_book_init(&book, &limited, NULL);
        tally_writer_init(&steady, &book);
        tally_writer_init(&flooding, &book);
        tally_add(tally_slot(&steady, 1), SUM, 5);
        tally_put(tally_slot(&steady, 1), HIGHEST, 2);
        for (uint64_t key = 2; key < 1000; key++) {
            struct tally first = {.key = key, .label = round == 0 ? "short" : long_label};
            tally_put(tally_open(&flooding, &first), HIGHEST, 1);
            assert_true(book.set.count <= limited.count_max);
            assert_true(book.set.text_bytes <= limited.text_bytes_max + sizeof(long_label));
        }
        assert_int_equal(sum_of(&book, 1), 5);
        assert_true(book.set.count > 10 && tally_book_drop_count(&book) > 0);
        tally_writer_deinit(&steady);
        tally_writer_deinit(&flooding);
        tally_book_deinit(&book);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tally_set__merged_through_bytes__follows_the_rules),
        cmocka_unit_test(tally_book__writers_beside_a_reader__count_exactly),
        cmocka_unit_test(tally_book__removal__takes_slots_along),
        cmocka_unit_test(tally_book__flood__keeps_limits_and_the_worthiest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
