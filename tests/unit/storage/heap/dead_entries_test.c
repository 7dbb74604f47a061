/* dead_entries_test.c: a scan removes the entries that nobody needs, and no others.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#define ROWS 3000

static void
fill(struct table_fixture *f)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t id = 1; id <= ROWS; id++) {
        assert_int_equal(table_fixture_insert(f, &f->a, id, 0), STATUS_OK);
    }
    session_commit(&f->a);
}

/* In the open transaction of a. */
static void
set_all(struct table_fixture *f, int64_t n)
{
    for (int64_t id = 1; id <= ROWS; id++) {
        ASSERT(table_fixture_update(f, &f->a, (struct row_id){(uint64_t)id}, id, n) ==
               STATUS_OK);
    }
}

static void
commit_all(struct table_fixture *f, int64_t n)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    set_all(f, n);
    session_commit(&f->a);
}

struct found {
    uint64_t rows, pages;
};

static struct found
scan_for(struct session *session, int64_t n, bool backward)
{
    struct buf key = BUF_EMPTY;
    struct index_range range = world_equal(&key, n);
    struct page_counts before = pages_counts_of_thread();
    struct index_scan *scan;
    struct row_view view;
    struct found found = {0};
    range.backward = backward;
    ASSERT(index_scan_open(session->txn, WORLD_INDEX_N, &range, &scan, NULL) == STATUS_OK);
    for (unsigned count = 1; count > 0; found.rows += count) {
        ASSERT(index_scan_next(scan, &view, 1, &count, NULL) == STATUS_OK);
    }
    index_scan_close(scan);
    buf_deinit(&key);
    struct page_counts touched = pages_counts_of_thread();
    found.pages = touched.hits + touched.reads - before.hits - before.reads;
    return found;
}

static struct found
scan_anew(struct session *session, int64_t n, bool backward)
{
    session_begin(session, ISOLATION_READ_COMMITTED);
    struct found found = scan_for(session, n, backward);
    session_commit(session);
    return found;
}

static void
expect_passed_once(struct table_fixture *f, int64_t n, bool backward)
{
    struct found first = scan_anew(&f->a, n, backward), second = scan_anew(&f->a, n, backward);
    assert_int_equal(first.rows + second.rows, 0);
    assert_true(first.pages > ROWS);
    assert_in_range(second.pages, 1, 50);
}

static void
scan__changed_undone_and_deleted_rows__are_passed_once(void **state)
{
    struct table_fixture *f = *state;
    fill(f);
    commit_all(f, 1);
    expect_passed_once(f, 0, false);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    set_all(f, 2);
    session_abort(&f->a);
    expect_passed_once(f, 2, true);
    assert_int_equal(scan_anew(&f->a, 1, false).rows, ROWS);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (uint64_t row = 1; row <= ROWS; row++) {
        assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){row}), STATUS_OK);
    }
    session_commit(&f->a);
    expect_passed_once(f, 1, false);
}

static void
scan__first_change_undone__is_passed_once(void **state)
{
    struct table_fixture *f = *state;
    fill(f);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    set_all(f, 1);
    session_abort(&f->a);
    expect_passed_once(f, 1, false);
    assert_int_equal(scan_anew(&f->a, 0, false).rows, ROWS);
    commit_all(f, 1);
    assert_int_equal(scan_anew(&f->a, 1, false).rows, ROWS);
}

static void
scan__older_snapshot__keeps_its_entries(void **state)
{
    struct table_fixture *f = *state;
    fill(f);
    session_begin(&f->b, ISOLATION_REPEATABLE_READ);
    commit_all(f, 1);
    assert_int_equal(scan_anew(&f->a, 0, false).rows, 0);
    assert_int_equal(scan_for(&f->b, 0, false).rows, ROWS);
    assert_int_equal(scan_for(&f->b, 1, false).rows, 0);
    assert_int_equal(scan_anew(&f->a, 1, false).rows, ROWS);
}

/* The scan sees the key 1, and finds the entries of 0 outlived. But a has given that key back.
 */
static void
scan__open_writer_has_key_again__keeps_its_entries(void **state)
{
    struct table_fixture *f = *state;
    fill(f);
    commit_all(f, 1);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    set_all(f, 0);
    assert_int_equal(scan_anew(&f->b, 0, false).rows, 0);
    session_commit(&f->a);
    assert_int_equal(scan_anew(&f->b, 0, false).rows, ROWS);
}

struct reading {
    struct world *world;
    atomic_bool stops;
};

static void
read_both_keys(void *arg)
{
    struct reading *reading = arg;
    struct session session;
    session_init(&session, reading->world);
    for (bool backward = false; !atomic_load(&reading->stops); backward = !backward) {
        session_begin(&session, ISOLATION_REPEATABLE_READ);
        ASSERT(scan_for(&session, 0, backward).rows + scan_for(&session, 1, backward).rows ==
               ROWS);
        session_commit(&session);
    }
    session_deinit(&session);
}

static void
scan__beside_writer_and_vacuum__misses_no_row(void **state)
{
    struct table_fixture *f = *state;
    struct reading reading = {.world = &f->world};
    struct thread threads[2];
    fill(f);
    for (unsigned i = 0; i < ARRAY_SIZE(threads); i++) {
        assert_int_equal(thread_start(&threads[i], THREAD_BACKGROUND, "read", read_both_keys,
                                      &reading, NULL),
                         STATUS_OK);
    }
    for (int64_t round = 1; round <= 20; round++) {
        commit_all(f, round % 2);
        ASSERT(scan_anew(&f->a, 1 - round % 2, false).rows == 0);
        ASSERT(round % 4 != 0 || store_vacuum(f->world.store, WORLD_TABLE, NULL,
                                              &(struct vacuum_result){0}, NULL) == STATUS_OK);
    }
    atomic_store(&reading.stops, true);
    for (unsigned i = 0; i < ARRAY_SIZE(threads); i++) {
        thread_join(&threads[i]);
    }
}

int
main(void)
{
#define T(name)                                                                                \
    cmocka_unit_test_setup_teardown(name, table_fixture_setup, table_fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(scan__changed_undone_and_deleted_rows__are_passed_once),
        T(scan__first_change_undone__is_passed_once),
        T(scan__older_snapshot__keeps_its_entries),
        T(scan__open_writer_has_key_again__keeps_its_entries),
        T(scan__beside_writer_and_vacuum__misses_no_row),
    };
#undef T
    return cmocka_run_group_tests(tests, NULL, NULL);
}
