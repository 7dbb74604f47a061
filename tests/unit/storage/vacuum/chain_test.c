/* chain_test.c: chains of versions that change under vacuum, or are longer than the pool.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "storage/heap/place.h"
#include "storage/store_shared.h"
#include "storage/vacuum/vacuum_internal.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#define VERSIONS 1500 /* three a page: twice the pool */

static struct slice
wide_row(struct table_fixture *f, int64_t id)
{
    static char text[1200];
    memset(text, 'x', sizeof(text) - 1);
    world_row_encode(&f->tuple, &(struct world_row){.id = id, .text = text});
    return buf_slice(&f->tuple);
}

static void
update(struct table_fixture *f, struct row_id row, int64_t id, unsigned times)
{
    for (unsigned i = 0; i < times; i++) {
        assert_int_equal(table_update(f->a.txn, WORLD_TABLE, row_in_snapshot(row),
                                      wide_row(f, id), &f->newest, &f->result, &f->a.diag),
                         STATUS_OK);
        session_next(&f->a);
    }
}

/* Commits a row with id 1 and a second version with `id`; a begins another transaction. */
static struct row_id
two_versions(struct table_fixture *f, int64_t id)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_insert(f, &f->a, 1, 0), STATUS_OK);
    struct row_id row = f->result.row;
    session_next(&f->a);
    update(f, row, id, 1);
    session_commit(&f->a);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    return row;
}

static void
vacuum__chain_longer_than_pool__ends(void **state)
{
    struct table_fixture *f = *state;
    struct vacuum_result result;
    update(f, two_versions(f, 2), 2, VERSIONS);
    f->b.waiter.limit_ns = clock_monotonic_ns(clock_system()) + INT64_C(30000000000);
    assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, &f->b.waiter, &result, NULL),
                     STATUS_OK);
    assert_int_equal(result.index_entries_removed, 1);
}

/* Gives the row the values of n from `first` on, one after the other, and commits. */
static void
count_up(struct table_fixture *f, struct row_id row, int64_t first, int64_t times)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t n = first; n < first + times; n++) {
        assert_int_equal(table_fixture_update(f, &f->a, row, 1, n), STATUS_OK);
        session_next(&f->a);
    }
    session_commit(&f->a);
}

/* Method: b keeps the second half of the versions alive, and a tenth of these repeat the keys
 * of dead ones. A walk over the living versions for each dead one would touch many pages. */
static void
vacuum__many_dead_and_living_versions__cost_their_sum(void **state)
{
    struct table_fixture *f = *state;
    struct vacuum_result result;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_insert(f, &f->a, 1, 0), STATUS_OK);
    struct row_id row = f->result.row;
    session_commit(&f->a);
    count_up(f, row, 1, 5000);
    session_begin(&f->b, ISOLATION_REPEATABLE_READ);
    assert_true(world_find(&f->b, 1, &row, NULL));
    count_up(f, row, 4500, 5000);
    struct page_counts before = pages_counts_of_thread();
    assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, NULL), STATUS_OK);
    struct page_counts after = pages_counts_of_thread();
    assert_int_equal(result.versions_removed, 5000);
    assert_int_equal(result.index_entries_removed, 4500);
    assert_in_range(after.hits + after.reads - before.hits - before.reads, 1, 2 * 5000);
}

/* Method: only the oldest living version has the key of the dead one, and the chain in front of
 * it is a little shorter or longer than what vacuum walks before it takes notes. */
static void
vacuum__key_at_end_of_long_chain__keeps_its_entry(void **state)
{
    struct table_fixture *f = *state;
    for (unsigned newer = LONG_CHAIN_VERSIONS - 2; newer <= LONG_CHAIN_VERSIONS + 2; newer++) {
        const int64_t id = INT64_C(100) * newer;
        struct vacuum_result result;
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        assert_int_equal(table_fixture_insert(f, &f->a, id, 0), STATUS_OK);
        struct row_id row = f->result.row;
        session_next(&f->a);
        update(f, row, id + 1, 1);
        update(f, row, id, 1);
        session_commit(&f->a);
        session_begin(&f->b, ISOLATION_REPEATABLE_READ);
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        update(f, row, id + 2, newer);
        session_commit(&f->a);
        assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, NULL),
                         STATUS_OK);
        assert_int_equal(result.versions_removed, 2);
        assert_int_equal(result.index_entries_removed, 1);
        assert_true(world_find(&f->b, id, &row, NULL));
        session_commit(&f->b);
        assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, NULL),
                         STATUS_OK);
        assert_int_equal(result.versions_removed, newer);
    }
}

/* Method: the first and the last row, which lie on different pages of the row map, are updated
 * in turn, so their versions share pages. The newest of each is undone. */
static void
vacuum__mixed_dead_versions_on_a_page__each_row_keeps_its_head(void **state)
{
    enum { ROWS = 1100 };
    struct table_fixture *f = *state;
    struct vacuum_result result;
    struct row_id row;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t id = 1; id <= ROWS; id++) {
        assert_int_equal(table_fixture_insert(f, &f->a, id, 0), STATUS_OK);
    }
    session_commit(&f->a);
    for (int64_t round = 1; round <= 2; round++) {
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        for (int64_t n = 0; n < 4; n++) {
            row.v = n < 2 ? 1 : ROWS;
            assert_int_equal(
                table_fixture_update(f, &f->a, row, (int64_t)row.v, 10 * round + n), STATUS_OK);
            session_next(&f->a);
        }
        (round == 1 ? session_commit : session_abort)(&f->a);
    }
    assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, NULL), STATUS_OK);
    assert_int_equal(result.versions_removed, 8);
    assert_int_equal(result.index_entries_removed, 8);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_true(world_find(&f->b, 1, &row, NULL));
    assert_true(world_find(&f->b, ROWS, &row, NULL));
}

static void
unique_check__chain_longer_than_pool__ends(void **state)
{
    struct table_fixture *f = *state;
    update(f, two_versions(f, 2), 3, VERSIONS);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_insert(f, &f->b, 1, 0), STATUS_OK);
    session_abort(&f->a);
    assert_int_equal(table_fixture_insert(f, &f->b, 2, 0), STATUS_CONFLICT);
}

static enum status
move_key_to_first_row(struct waiter *waiter)
{
    struct table_fixture *f = waiter->owner;
    update(f, (struct row_id){2}, 4, 1);
    update(f, (struct row_id){1}, 1, 1);
    session_commit(&f->a);
    return STATUS_OK;
}

/* Method: b has read the first row outside the gate, and is about to wait for the second. */
static void
unique_check__row_gets_key_back__is_read_again(void **state)
{
    struct table_fixture *f = *state;
    struct buf tuple = BUF_EMPTY;
    update(f, two_versions(f, 2), 3, 30);
    assert_int_equal(table_fixture_insert(f, &f->a, 1, 0), STATUS_OK);
    session_next(&f->a);
    f->b.waiter.about_to_block = move_key_to_first_row;
    f->b.waiter.owner = f;
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    world_row_encode(&tuple, &(struct world_row){.id = 1, .text = ""});
    assert_int_equal(
        table_insert(f->b.txn, WORLD_TABLE, buf_slice(&tuple), &f->result, &f->b.diag),
        STATUS_CONFLICT);
    assert_int_equal(f->result.conflicting_row.v, 1);
    buf_deinit(&tuple);
}

/* Method: the rows that had the key lie a page apart. */
static void
unique_check__rows_of_key_exceed_pool__ends(void **state)
{
    struct table_fixture *f = *state;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t i = 0; i < 900; i++) {
        assert_int_equal(table_insert(f->a.txn, WORLD_TABLE, wide_row(f, i % 3 == 0 ? 0 : i),
                                      &f->result, &f->a.diag),
                         STATUS_OK);
        session_next(&f->a);
        assert_int_equal(table_fixture_delete(f, &f->a, f->result.row), STATUS_OK);
    }
    assert_int_equal(table_fixture_insert(f, &f->a, 0, 0), STATUS_OK);
    assert_int_equal(table_fixture_insert(f, &f->a, 0, 0), STATUS_CONFLICT);
}

static void
unlink_dead(void *arg)
{
    struct vacuum *vacuum = arg;
    ASSERT(vacuum__unlink(vacuum, vacuum->dead, NULL) == STATUS_OK);
}

/* Method: the closed gate holds vacuum between its walk and its cut. Meanwhile the dead version
 * is pruned, and an update moves the living one to that line. */
static void
vacuum__line_used_again_by_same_row__cuts_nothing(void **state)
{
    struct table_fixture *f = *state;
    struct store *store = f->world.store;
    struct row_id row = two_versions(f, 1);
    struct dead dead = {.version = {.row = row, .flags = VERSION_XMIN_IS_CSN}};
    struct vacuum vacuum = {
        .store = store, .horizon = store_horizon(store), .xmax_end = UINT64_MAX, .dead = &dead};
    struct thread thread;
    struct page *page;
    assert_int_equal(table_fixture_insert(f, &f->a, 9, 0), STATUS_OK);
    vacuum.heap = heap_of(store, objects_table_write(f->a.txn, WORLD_TABLE)->table);
    assert_int_equal(
        page_pin(store->pages, vacuum.heap.space, (struct page_no){0}, 0, &page, NULL),
        STATUS_OK);
    gate_close(store->pages);
    assert_int_equal(
        thread_start(&thread, THREAD_BACKGROUND, "vacuum", unlink_dead, &vacuum, NULL),
        STATUS_OK);
    thread_sleep_us(200000);
    page_latch_exclusive(page);
    page_dirty(page);
    place_prune(&vacuum.heap, page, vacuum.horizon);
    page_unlatch(page);
    page_unpin(page);
    update(f, row, 1, 1);
    gate_open(store->pages);
    thread_join(&thread);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_true(world_find(&f->b, 1, &row, NULL));
}

int
main(void)
{
#define T(name)                                                                                \
    cmocka_unit_test_setup_teardown(name, table_fixture_setup, table_fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(vacuum__line_used_again_by_same_row__cuts_nothing),
        T(vacuum__chain_longer_than_pool__ends),
        T(vacuum__many_dead_and_living_versions__cost_their_sum),
        T(vacuum__key_at_end_of_long_chain__keeps_its_entry),
        T(vacuum__mixed_dead_versions_on_a_page__each_row_keeps_its_head),
        T(unique_check__chain_longer_than_pool__ends),
        T(unique_check__row_gets_key_back__is_read_again),
        T(unique_check__rows_of_key_exceed_pool__ends),
    };
#undef T
    return cmocka_run_group_tests(tests, NULL, NULL);
}
