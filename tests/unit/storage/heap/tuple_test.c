/* tuple_test.c: rows and definitions as bytes. SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "storage/heap/table.h"
#include "tests/lib/unit.h"

static const enum column_kind kinds[] = {COLUMN_INT4,   COLUMN_BYTES,  COLUMN_BOOL,
                                         COLUMN_FLOAT8, COLUMN_BPCHAR, COLUMN_INT8,
                                         COLUMN_BYTES,  COLUMN_INT2,   COLUMN_NUMERIC};
#define KINDS ARRAY_SIZE(kinds)

static void
make_values(struct column_value *values, uint8_t *bytes, struct rng *rng)
{
    for (unsigned i = 0; i < KINDS; i++) {
        unsigned size = column_kind_size(kinds[i]);
        size = size == 0 ? (unsigned)rng_below(rng, 200) : size;
        for (unsigned b = 0; b < size; b++) {
            bytes[b] = (uint8_t)rng_next(rng);
        }
        values[i] = (struct column_value){.is_null = rng_below(rng, 4) == 0,
                                          .bytes = slice_make(bytes, size)};
        bytes += size;
    }
}

/* What was encoded is decoded; columns added later are missing.
 * Method: random values; ask for two columns more than were stored. */
static void
tuple__encoded__decodes_to_the_values(void **state)
{
    UNUSED(state);
    struct rng rng;
    uint8_t bytes[4096];
    rng_seed(&rng, 3);
    for (unsigned round = 0; round < 2000; round++) {
        struct column_value values[KINDS], got[KINDS];
        struct buf tuple = BUF_EMPTY;
        unsigned count = (unsigned)rng_below(&rng, KINDS + 1);
        make_values(values, bytes, &rng);
        tuple_encode(&tuple, kinds, values, count);
        assert_int_equal(tuple_check(buf_slice(&tuple), kinds, KINDS, NULL), STATUS_OK);
        assert_int_equal(tuple_column_count(buf_slice(&tuple)), count);
        tuple_decode(buf_slice(&tuple), kinds, KINDS, got);
        for (unsigned i = 0; i < KINDS; i++) {
            bool missing = i >= count;
            assert_int_equal(got[i].is_null, !missing && values[i].is_null);
            if (missing || values[i].is_null) {
                assert_null(got[i].bytes.data);
            } else {
                assert_true(slice_equal(got[i].bytes, values[i].bytes));
            }
        }
        buf_deinit(&tuple);
    }
}

/* Damaged bytes are found or read as other values, never read beyond their end.
 * Method: every cut, and random bits turned; the sanitizers watch the decoder. */
static void
tuple_check__damaged__never_reads_beyond(void **state)
{
    UNUSED(state);
    struct rng rng;
    uint8_t bytes[4096];
    struct column_value values[KINDS];
    struct buf tuple = BUF_EMPTY;
    rng_seed(&rng, 4);
    make_values(values, bytes, &rng);
    tuple_encode(&tuple, kinds, values, KINDS);
    for (size_t cut = 0; cut < tuple.size; cut++) {
        assert_int_not_equal(tuple_check(slice_make(tuple.data, cut), kinds, KINDS, NULL),
                             STATUS_OK);
    }
    for (unsigned round = 0; round < 20000; round++) {
        struct buf damaged = BUF_EMPTY;
        buf_append(&damaged, tuple.data, tuple.size);
        for (unsigned i = 0; i < 3; i++) {
            damaged.data[rng_below(&rng, damaged.size)] ^= (uint8_t)(1U << rng_below(&rng, 8));
        }
        if (tuple_check(buf_slice(&damaged), kinds, KINDS, NULL) == STATUS_OK) {
            tuple_decode(buf_slice(&damaged), kinds, KINDS, values);
        }
        buf_deinit(&damaged);
    }
    buf_deinit(&tuple);
}

/* A stand-in gives its copies, and a damaged one is never read beyond its end.
 * Method: every second column is copied; then random bits are turned. */
static void
tuple_decode__stand_in__gives_copies(void **state)
{
    UNUSED(state);
    struct rng rng;
    uint8_t bytes[4096];
    struct column_value values[KINDS], got[KINDS];
    const struct column_value reference = {.form = COLUMN_LONG, .bytes = slice_make("abc", 3)};
    struct buf tuple = BUF_EMPTY;
    rng_seed(&rng, 6);
    for (unsigned round = 0; round < 2000; round++) {
        make_values(values, bytes, &rng);
        buf_clear(&tuple);
        tuple_begin_stand_in(&tuple, KINDS, &reference);
        for (unsigned i = 1; i < KINDS; i += 2) {
            tuple_add_copy(&tuple, i, kinds[i], &values[i]);
        }
        assert_int_equal(tuple_check(buf_slice(&tuple), kinds, KINDS, NULL), STATUS_OK);
        tuple_decode(buf_slice(&tuple), kinds, KINDS, got);
        for (unsigned i = 0; i < KINDS; i++) {
            const struct column_value *wanted = i % 2 == 0 ? &reference : &values[i];
            assert_int_equal(got[i].form, i % 2 == 0 ? COLUMN_ELSEWHERE : COLUMN_PLAIN);
            assert_int_equal(got[i].is_null, wanted->is_null);
            assert_true(wanted->is_null || slice_equal(got[i].bytes, wanted->bytes));
        }
        tuple.data[rng_below(&rng, tuple.size)] ^= (uint8_t)(1U << rng_below(&rng, 8));
        if (tuple_check(buf_slice(&tuple), kinds, KINDS, NULL) == STATUS_OK) {
            tuple_decode(buf_slice(&tuple), kinds, KINDS, got);
        }
    }
    buf_deinit(&tuple);
}

/* A row says which readers it needs: a newer format that asks for no newer reader is read, one
 * that does is refused by name and is no damage. */
static void
tuple_check__newer_format__asks_min_reader(void **state)
{
    UNUSED(state);
    struct rng rng;
    uint8_t bytes[4096];
    struct column_value values[KINDS];
    struct buf tuple = BUF_EMPTY;
    rng_seed(&rng, 5);
    make_values(values, bytes, &rng);
    tuple_encode(&tuple, kinds, values, KINDS);
    tuple.data[0] = TUPLE_VERSION_STAND_IN + 1;
    assert_int_equal(tuple_check(buf_slice(&tuple), kinds, KINDS, NULL), STATUS_OK);
    tuple.data[1] = TUPLE_VERSION_STAND_IN << TUPLE_MIN_READER_SHIFT;
    struct diag diag = {0};
    assert_int_equal(tuple_check(buf_slice(&tuple), kinds, KINDS, &diag), STATUS_UNSUPPORTED);
    assert_string_equal(diag.sqlstate, "0A000");
    assert_non_null(strstr(diag.message, "reader of format 4"));
    buf_deinit(&tuple);
}

/* Definitions survive encoding; cut ones are refused.
 * Method: one of each; every prefix. */
static void
definition__encoded__decodes(void **state)
{
    UNUSED(state);
    struct table_definition table = {.column_count = 3,
                                     .kinds = {COLUMN_INT4, COLUMN_NUMERIC, COLUMN_BYTES}};
    struct index_definition index = {
        .index = {70000},
        .table = {69999},
        .unique = true,
        .column_count = 2,
        .columns = {{.column_no = 2, .kind = COLUMN_BYTES, .descending = true},
                    {.column_no = 0, .kind = COLUMN_INT4, .nulls_first = true}}};
    struct table_definition got_table;
    struct index_definition got_index;
    struct buf bytes = BUF_EMPTY;
    table_definition_encode(&bytes, &table);
    assert_int_equal(table_definition_decode(buf_slice(&bytes), &got_table, NULL), STATUS_OK);
    assert_memory_equal(&table, &got_table, sizeof(table));
    for (size_t cut = 0; cut < bytes.size; cut++) {
        assert_int_equal(table_definition_decode(slice_make(bytes.data, cut), &got_table, NULL),
                         STATUS_CORRUPT);
    }
    bytes.data[0] = 2; /* with values of added columns, which are cut off */
    assert_int_equal(table_definition_decode(buf_slice(&bytes), &got_table, NULL),
                     STATUS_CORRUPT);
    table.storage_flags[2] = COLUMN_NOT_PACKED;
    buf_clear(&bytes);
    table_definition_encode(&bytes, &table);
    assert_int_equal(table_definition_decode(buf_slice(&bytes), &got_table, NULL), STATUS_OK);
    assert_memory_equal(table.storage_flags, got_table.storage_flags, table.column_count);
    table.has_discarded = table.is_discarded[1] = true;
    buf_clear(&bytes);
    table_definition_encode(&bytes, &table);
    assert_int_equal(table_definition_decode(buf_slice(&bytes), &got_table, NULL), STATUS_OK);
    assert_true(got_table.has_discarded);
    assert_memory_equal(table.is_discarded, got_table.is_discarded, table.column_count);
    bytes.data[0] = 5; /* of a later version: no damage */
    assert_int_equal(table_definition_decode(buf_slice(&bytes), &got_table, NULL),
                     STATUS_UNSUPPORTED);
    buf_clear(&bytes);
    index_definition_encode(&bytes, &index);
    assert_int_equal(index_definition_decode(buf_slice(&bytes), &got_index, NULL), STATUS_OK);
    assert_int_equal(got_index.index.v, 70000);
    assert_int_equal(got_index.column_count, 2);
    assert_true(got_index.unique && got_index.columns[0].descending &&
                got_index.columns[1].nulls_first && got_index.columns[0].column_no == 2);
    for (size_t cut = 0; cut < bytes.size; cut++) {
        assert_int_equal(index_definition_decode(slice_make(bytes.data, cut), &got_index, NULL),
                         STATUS_CORRUPT);
    }
    bytes.data[0] = 3; /* inverted, but its columns have no terms */
    assert_int_equal(index_definition_decode(buf_slice(&bytes), &got_index, NULL),
                     STATUS_CORRUPT);
    bytes.data[0] = 6;
    assert_int_equal(index_definition_decode(buf_slice(&bytes), &got_index, NULL),
                     STATUS_UNSUPPORTED);
    buf_deinit(&bytes);
}

/* Older readers must refuse an index of words by its format, and still read other indexes. */
static void
index_definition__words__needs_format_5(void **state)
{
    (void)state;
    struct index_definition got,
        index = {.column_count = 1,
                 .columns = {{.kind = COLUMN_ARRAY, .terms = TERMS_ELEMENTS},
                             {.kind = COLUMN_BYTES, .terms = TERMS_WORDS}}};
    struct buf bytes = BUF_EMPTY;
    index_definition_encode(&bytes, &index);
    assert_int_equal(bytes.data[0], 3);
    buf_clear(&bytes);
    index.column_count = 2;
    index_definition_encode(&bytes, &index);
    assert_int_equal(bytes.data[0], 5);
    assert_int_equal(index_definition_decode(buf_slice(&bytes), &got, NULL), STATUS_OK);
    assert_int_equal(got.columns[1].terms, TERMS_WORDS);
    bytes.data[0] = 3;
    assert_int_equal(index_definition_decode(buf_slice(&bytes), &got, NULL), STATUS_CORRUPT);
    buf_deinit(&bytes);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tuple__encoded__decodes_to_the_values),
        cmocka_unit_test(tuple_check__damaged__never_reads_beyond),
        cmocka_unit_test(tuple_decode__stand_in__gives_copies),
        cmocka_unit_test(tuple_check__newer_format__asks_min_reader),
        cmocka_unit_test(definition__encoded__decodes),
        cmocka_unit_test(index_definition__words__needs_format_5),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
