/* insert_rows_test.c: many rows at once are what the same rows are one by one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "storage/store.h"
#include "storage/verify/verify.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

struct rows {
    struct buf tuples[TABLE_ROWS_MAX];
    struct slice slices[TABLE_ROWS_MAX];
    unsigned count;
};

static void
rows_add(struct rows *rows, int64_t id, int64_t n)
{
    struct buf *tuple = &rows->tuples[rows->count];
    buf_clear(tuple);
    world_row_encode(tuple, &(struct world_row){.id = id, .n = n, .text = "of many"});
    rows->slices[rows->count++] = buf_slice(tuple);
}

static void
rows_delete(struct rows *rows)
{
    for (unsigned i = 0; i < TABLE_ROWS_MAX; i++) {
        buf_deinit(&rows->tuples[i]);
    }
    free(rows);
}

static enum status
insert(struct table_fixture *f, struct session *session, const struct rows *rows,
       unsigned *failed_out)
{
    struct row_id first;
    diag_clear(&session->diag);
    return table_insert_rows(session->txn, WORLD_TABLE, rows->slices, rows->count, &first,
                             failed_out, &f->result, &session->diag);
}

static void
expect_ids(struct session *session, int64_t from, int64_t to)
{
    struct row_id row;
    struct world_row values;
    for (int64_t id = from; id < to; id++) {
        assert_true(world_find(session, id, &row, &values));
        assert_int_equal(values.n, id % 7);
    }
}

/* Ids 0 .. count - 1 in an order of their own, in batches. */
static void
insert_shuffled(struct table_fixture *f, struct rows *rows, int64_t count)
{
    struct rng rng;
    unsigned failed;
    int64_t *ids = calloc((size_t)count, sizeof(*ids));
    rng_seed(&rng, 5);
    for (int64_t i = 0; i < count; i++) {
        int64_t other = (int64_t)rng_below(&rng, (uint64_t)i + 1);
        ids[i] = ids[other];
        ids[other] = i;
    }
    for (int64_t i = 0; i < count; i++) {
        rows_add(rows, ids[i], ids[i] % 7);
        if (rows->count == 700 || i + 1 == count) {
            assert_int_equal(insert(f, &f->a, rows, &failed), STATUS_OK);
            rows->count = 0;
        }
    }
    free(ids);
}

/* Readers find every row by both indexes, here, on a follower, and after restarts of both.
 * Method: keys in no order, so that batches meet all over the tree; the follower's hash. */
static void
insert_rows__keys_in_no_order__all_are_found_everywhere(void **state)
{
    struct table_fixture *f = *state;
    struct rows *rows = calloc(1, sizeof(*rows));
    struct world follower;
    struct session there;
    struct hash128 here_hash, there_hash;
    uint64_t here_index, there_index;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    insert_shuffled(f, rows, 5000);
    session_commit(&f->a);
    world_open_follower(&follower, 4096, 256);
    world_follow(&follower, &f->world);
    for (unsigned round = 0; round < 2; round++) {
        session_begin(&f->b, ISOLATION_READ_COMMITTED);
        expect_ids(&f->b, 0, 5000);
        session_commit(&f->b);
        session_init(&there, &follower);
        session_begin(&there, ISOLATION_READ_COMMITTED);
        expect_ids(&there, 0, 5000);
        session_abort(&there);
        session_deinit(&there);
        diag_clear(&f->a.diag);
        assert_true(table_check(follower.store, WORLD_TABLE, &f->a.diag));
        store_state_hash(f->world.store, &here_index, &here_hash);
        store_state_hash(follower.store, &there_index, &there_hash);
        assert_memory_equal(&here_hash, &there_hash, sizeof(here_hash));
        if (round == 0) {
            world_restart(&f->world);
            world_follow(&follower, &f->world);
        }
    }
    world_close(&follower);
    rows_delete(rows);
}

/* The row that is to blame is the first in the order of the rows, not of the keys.
 * Method: two keys that are there, and one that is twice in the batch. */
static void
insert_rows__several_keys_taken__first_row_is_named(void **state)
{
    static const struct {
        int64_t ids[5];
        unsigned failed;
    } cases[] = {{{30, 20, 10, 2, 1}, 3}, {{30, 1, 2, 40, 50}, 1}, {{9, 8, 7, 8, 9}, 3}};
    struct table_fixture *f = *state;
    struct rows *rows = calloc(1, sizeof(*rows));
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_insert(f, &f->a, 1, 0), STATUS_OK);
    assert_int_equal(table_fixture_insert(f, &f->a, 2, 0), STATUS_OK);
    session_commit(&f->a);
    for (size_t c = 0; c < ARRAY_SIZE(cases); c++) {
        unsigned failed;
        rows->count = 0;
        for (unsigned i = 0; i < 5; i++) {
            rows_add(rows, cases[c].ids[i], 0);
        }
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        assert_int_equal(insert(f, &f->a, rows, &failed), STATUS_CONFLICT);
        assert_string_equal(f->a.diag.sqlstate, "23505");
        assert_int_equal(failed, cases[c].failed);
        assert_int_equal(f->result.conflicting.v, WORLD_INDEX_ID.v);
        session_abort(&f->a);
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    struct row_id row;
    assert_false(world_find(&f->a, 30, &row, NULL));
    session_commit(&f->a);
    rows_delete(rows);
}

/* Row numbers that were given out to a transaction that a crash ended are given out again, and
 * the log's rows link over what it left.
 * Method: a checkpoint keeps the versions of the open transaction; then restart and replay. */
static void
insert_rows__after_crash_in_the_middle__replay_links_over(void **state)
{
    struct table_fixture *f = *state;
    struct rows *rows = calloc(1, sizeof(*rows));
    unsigned failed;
    for (int64_t id = 0; id < 300; id++) {
        rows_add(rows, id, id % 7);
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(insert(f, &f->a, rows, &failed), STATUS_OK);
    world_checkpoint(&f->world);
    session_commit(&f->a);
    world_restart(&f->world);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    expect_ids(&f->a, 0, 300);
    session_commit(&f->a);
    rows_delete(rows);
}

/* A checkpoint may come at any moment of apply, and a backup of it must pass the check.
 * Method: a full disk stops followers with small pools at different steps of a batch. */
static void
insert_rows__apply_stops_in_the_middle__table_passes_its_check(void **state)
{
    struct table_fixture *f = *state;
    struct rows *rows = calloc(1, sizeof(*rows));
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    insert_shuffled(f, rows, 5000);
    session_commit(&f->a);
    for (uint32_t pool_pages = 64; pool_pages < 88; pool_pages += 4) {
        struct world follower;
        struct diag diag = {0};
        enum status status = STATUS_OK;
        world_open_follower(&follower, 4096, pool_pages);
        sim_vfs_limit(follower.sim, 0);
        for (uint64_t i = follower.entry_count; status == STATUS_OK && i < f->world.entry_count;
             i++) {
            status = store_apply(follower.store, i + 1, f->world.terms[i],
                                 buf_slice(&f->world.entries[i]), &diag);
        }
        assert_int_equal(status, STATUS_LIMIT);
        sim_vfs_limit(follower.sim, UINT64_MAX);
        assert_true(table_check(follower.store, WORLD_TABLE, NULL));
        world_close(&follower);
    }
    rows_delete(rows);
}

static enum status
change_key_to_2(struct waiter *waiter)
{
    struct table_fixture *f = waiter->owner;
    session_next(&f->a);
    ASSERT(table_fixture_update(f, &f->a, (struct row_id){1}, 2, 0) == STATUS_OK);
    session_commit(&f->a);
    return STATUS_OK;
}

/* While the batch waits for key 1, its holder takes key 2. That is no deadlock, and the batch
 * finds key 2 taken although its own entry was there first. */
static void
insert_rows__first_row_waits__later_keys_are_free(void **state)
{
    struct table_fixture *f = *state;
    struct rows *rows = calloc(1, sizeof(*rows));
    unsigned failed;
    for (int64_t id = 1; id <= 3; id++) {
        rows_add(rows, id, 0);
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_insert(f, &f->a, 1, 0), STATUS_OK);
    f->b.waiter.about_to_block = change_key_to_2;
    f->b.waiter.owner = f;
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_int_equal(insert(f, &f->b, rows, &failed), STATUS_CONFLICT);
    assert_string_equal(f->b.diag.sqlstate, "23505");
    assert_int_equal(failed, 1);
    rows_delete(rows);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            insert_rows__apply_stops_in_the_middle__table_passes_its_check, table_fixture_setup,
            table_fixture_teardown),
        cmocka_unit_test_setup_teardown(insert_rows__first_row_waits__later_keys_are_free,
                                        table_fixture_setup, table_fixture_teardown),
        cmocka_unit_test_setup_teardown(insert_rows__keys_in_no_order__all_are_found_everywhere,
                                        table_fixture_setup, table_fixture_teardown),
        cmocka_unit_test_setup_teardown(insert_rows__several_keys_taken__first_row_is_named,
                                        table_fixture_setup, table_fixture_teardown),
        cmocka_unit_test_setup_teardown(
            insert_rows__after_crash_in_the_middle__replay_links_over, table_fixture_setup,
            table_fixture_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
