/* compact_test.c: rows move together, and nobody can tell.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/progress.h"
#include "base/thread.h"
#include "storage/vacuum/compact.h"
#include "storage/vacuum/erase.h"
#include "storage/verify/verify.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#define ROWS 2000
#define KEPT_EVERY 5
#define KEPT (ROWS / KEPT_EVERY)
#define BACKLOG 100 /* versions of each row */
#define PATIENT_NS INT64_MAX

/* The id of a row is its number, and its n is 0. Those that stay lie all over the heap. */
static void
make_holes(struct table_fixture *f)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t id = 1; id <= ROWS; id++) {
        assert_int_equal(table_fixture_insert(f, &f->a, id, 0), STATUS_OK);
        assert_int_equal(f->result.row.v, id);
    }
    session_commit(&f->a);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (uint64_t id = 1; id <= ROWS; id++) {
        if (id % KEPT_EVERY != 0) {
            assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){id}), STATUS_OK);
        }
    }
    session_commit(&f->a);
}

static void
vacuum(struct world *world)
{
    struct vacuum_result result;
    ASSERT(store_vacuum(world->store, WORLD_TABLE, NULL, &result, NULL) == STATUS_OK);
}

static uint64_t
compact(struct session *session)
{
    uint64_t moved = 0;
    ASSERT(store_compact(session->world->store, WORLD_TABLE, &session->waiter, PATIENT_NS,
                         &moved, NULL) == STATUS_OK);
    return moved;
}

struct sums {
    int64_t count, ids, ns;
};

static struct sums
read_rest(struct table_scan *scan, struct sums sums)
{
    struct row_view view;
    struct world_row row;
    unsigned count;
    while (table_scan_next(scan, &view, 1, &count, NULL) == STATUS_OK && count > 0) {
        world_row_decode(view.tuple, &row);
        sums = (struct sums){sums.count + 1, sums.ids + row.id, sums.ns + row.n};
    }
    table_scan_close(scan);
    return sums;
}

/* By a scan and by the index. Gives the sum of n. */
static int64_t
expect_kept_rows(struct session *session)
{
    struct table_scan *scan;
    struct row_id row;
    ASSERT(table_scan_open(session->txn, WORLD_TABLE, &scan, NULL) == STATUS_OK);
    struct sums sums = read_rest(scan, (struct sums){0});
    ASSERT(sums.count == KEPT && sums.ids == (int64_t)KEPT * (ROWS + KEPT_EVERY) / 2);
    for (int64_t id = KEPT_EVERY; id <= ROWS; id += KEPT_EVERY) {
        ASSERT(world_find(session, id, &row, NULL) && row.v == (uint64_t)id);
    }
    return sums.ns;
}

static void
expect_sound(struct world *world)
{
    struct hash128 stored, of_rows;
    struct diag diag = {0};
    uint64_t index;
    store_state_hash(world->store, &index, &stored);
    assert_int_equal(tables_hash_rows(world->store, &of_rows, NULL), STATUS_OK);
    assert_true(hash128_equal(stored, of_rows));
    if (!table_check(world->store, WORLD_TABLE, &diag)) {
        fail_msg("%s", diag.message);
    }
}

static uint64_t
heap_bytes(struct table_fixture *f)
{
    world_checkpoint(&f->world);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    uint64_t bytes = table_size(f->a.txn, WORLD_TABLE).heap_bytes;
    session_commit(&f->a);
    return bytes;
}

/* The space comes back without an entry of the log, and a second run finds nothing to do. */
static void
compact__holes__space_comes_back(void **state)
{
    struct table_fixture *f = *state;
    make_holes(f);
    vacuum(&f->world);
    uint64_t before = heap_bytes(f), entries = f->world.entry_count;
    assert_true(compact(&f->a) > KEPT / 2);
    assert_true(heap_bytes(f) < before / 2);
    assert_int_equal(f->world.entry_count, entries);
    assert_int_equal(compact(&f->a), 0);
    world_restart(&f->world);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    expect_kept_rows(&f->a);
    session_commit(&f->a);
    expect_sound(&f->world);
}

/* An older snapshot finds its versions behind a row that has moved, and may change one that
 * has. A row that a running transaction has changed stays. */
static void
compact__open_transactions__do_not_notice(void **state)
{
    struct table_fixture *f = *state;
    make_holes(f);
    vacuum(&f->world);
    session_begin(&f->b, ISOLATION_REPEATABLE_READ);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_update(f, &f->a, (struct row_id){ROWS}, ROWS, 1), STATUS_OK);
    session_commit(&f->a);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_update(f, &f->a, (struct row_id){1000}, 1000, 7), STATUS_OK);
    assert_true(compact(&f->a) > 0);
    session_abort(&f->a);
    assert_int_equal(expect_kept_rows(&f->b), 0);
    assert_int_equal(table_fixture_update(f, &f->b, (struct row_id){1500}, 1500, 2), STATUS_OK);
    session_commit(&f->b);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(expect_kept_rows(&f->a), 3);
    session_commit(&f->a);
}

/* The scan has passed the first pages, where the rows would go. */
static void
compact__open_scan__moves_nothing(void **state)
{
    struct table_fixture *f = *state;
    struct table_scan *scan;
    struct row_view view;
    struct diag diag = {0};
    uint64_t moved = 0;
    make_holes(f);
    vacuum(&f->world);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_scan_open(f->b.txn, WORLD_TABLE, &scan, NULL), STATUS_OK);
    for (unsigned i = 0, count; i < KEPT / 2; i++) {
        assert_int_equal(table_scan_next(scan, &view, 1, &count, NULL), STATUS_OK);
    }
    assert_int_equal(store_compact(f->world.store, WORLD_TABLE, &f->a.waiter, 0, &moved, &diag),
                     STATUS_CONFLICT);
    assert_string_equal(diag.sqlstate, "55006");
    assert_int_equal(read_rest(scan, (struct sums){.count = KEPT / 2}).count, KEPT);
    session_commit(&f->b);
    assert_true(compact(&f->a) > 0);
}

struct interruption {
    struct progress progress;
    struct table_fixture *f;
    uint64_t at_page;
};

static void
checkpoint_on_the_way(struct progress *progress)
{
    struct interruption *in = CONTAINER_OF(progress, struct interruption, progress);
    if (atomic_load(&progress->done) == in->at_page) {
        world_checkpoint(&in->f->world);
    }
}

static void
truncate_on_the_way(struct progress *progress)
{
    struct interruption *in = CONTAINER_OF(progress, struct interruption, progress);
    if (atomic_load(&progress->done) == in->at_page) {
        session_begin(&in->f->b, ISOLATION_READ_COMMITTED);
        ASSERT(table_truncate(in->f->b.txn, WORLD_TABLE, NULL) == STATUS_OK);
        session_commit(&in->f->b);
    }
}

static void
compact__truncated_meanwhile__stops(void **state)
{
    struct table_fixture *f = *state;
    struct interruption in = {.progress.yield = truncate_on_the_way, .f = f, .at_page = 1};
    uint64_t moved = 0;
    make_holes(f);
    vacuum(&f->world);
    f->a.waiter.progress = &in.progress;
    assert_int_equal(
        store_compact(f->world.store, WORLD_TABLE, &f->a.waiter, PATIENT_NS, &moved, NULL),
        STATUS_NOT_FOUND);
    f->a.waiter.progress = NULL;
    assert_int_equal(moved, 0);
}

/* A crash goes back to a checkpoint from the middle of the work, which can be repeated. */
static void
compact__crash__loses_no_row(void **state)
{
    struct table_fixture *f = *state;
    struct interruption in = {.progress.yield = checkpoint_on_the_way, .f = f};
    make_holes(f);
    vacuum(&f->world);
    f->a.waiter.progress = &in.progress;
    for (in.at_page = 3; in.at_page < 20; in.at_page += 4) {
        assert_true(compact(&f->a) > 0);
        world_restart(&f->world);
        expect_sound(&f->world);
    }
    f->a.waiter.progress = NULL;
}

/* ---- erasing ---- */

static void
make_discarded_column(struct table_fixture *f)
{
    make_holes(f);
    vacuum(&f->world);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_discard_columns(f->a.txn, WORLD_TABLE,
                                           (bool[TUPLE_COLUMNS_MAX]){[2] = true}, NULL),
                     STATUS_OK);
    session_commit(&f->a);
}

static enum status
erase(struct table_fixture *f, bool *keeps_out)
{
    return store_erase_discarded(f->world.store, WORLD_TABLE, &f->a.waiter, 0, keeps_out, NULL);
}

/* The scan is younger than the definition, but has borrowed a row from its page. */
static void
erase__pinned_page__keeps_values_until_repeated(void **state)
{
    struct table_fixture *f = *state;
    struct table_scan *scan;
    struct row_view view;
    bool keeps = false;
    make_discarded_column(f);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_scan_open(f->b.txn, WORLD_TABLE, &scan, NULL), STATUS_OK);
    assert_int_equal(table_scan_next(scan, &view, 1, &(unsigned){0}, NULL), STATUS_OK);
    struct hash128 borrowed = hash128(view.tuple, 0);
    assert_int_equal(erase(f, &keeps), STATUS_OK);
    assert_true(keeps);
    assert_true(hash128_equal(borrowed, hash128(view.tuple, 0)));
    table_scan_close(scan);
    assert_int_equal(erase(f, &keeps), STATUS_OK);
    assert_false(keeps);
    session_commit(&f->b);
    expect_sound(&f->world);
}

static void
erase__truncated_meanwhile__stops(void **state)
{
    struct table_fixture *f = *state;
    struct interruption in = {.progress.yield = truncate_on_the_way, .f = f, .at_page = 1};
    make_discarded_column(f);
    f->a.waiter.progress = &in.progress;
    assert_int_equal(erase(f, &(bool){0}), STATUS_NOT_FOUND);
    f->a.waiter.progress = NULL;
}

/* The last row gets a fourth column, whose bytes would be a huge length. */
static void
add_column_on_the_way(struct progress *progress)
{
    struct interruption *in = CONTAINER_OF(progress, struct interruption, progress);
    struct table_fixture *f = in->f;
    if (atomic_load(&progress->done) != in->at_page) {
        return;
    }
    struct table_definition wider = *world_table_definition();
    wider.kinds[wider.column_count++] = COLUMN_INT8;
    const struct column_value number = {.bytes = slice_make(&(int64_t){ROWS}, 8)};
    const struct column_value values[] = {number, number, {.is_null = true}, number};
    buf_clear(&f->tuple);
    tuple_encode(&f->tuple, wider.kinds, values, wider.column_count);
    session_begin(&f->b, ISOLATION_READ_COMMITTED);
    ASSERT(table_alter(f->b.txn, WORLD_TABLE, &wider, NULL) == STATUS_OK);
    ASSERT(table_update(f->b.txn, WORLD_TABLE, row_in_snapshot((struct row_id){ROWS}),
                        buf_slice(&f->tuple), &f->newest, &f->result, NULL) == STATUS_OK);
    session_commit(&f->b);
}

static void
erase__column_added_meanwhile__leaves_wider_rows(void **state)
{
    struct table_fixture *f = *state;
    struct interruption in = {.progress.yield = add_column_on_the_way, .f = f, .at_page = 1};
    bool keeps = true;
    make_discarded_column(f);
    f->a.waiter.progress = &in.progress;
    assert_int_equal(erase(f, &keeps), STATUS_OK);
    f->a.waiter.progress = NULL;
    assert_false(keeps);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(expect_kept_rows(&f->a), ROWS);
    session_commit(&f->a);
    expect_sound(&f->world);
}

/* ---- beside other threads ---- */

struct beside {
    struct world *world;
    atomic_bool stops;
    atomic_uint rounds;
};

static void
compact_again_and_again(void *arg)
{
    struct beside *beside = arg;
    struct session session;
    session_init(&session, beside->world);
    while (!atomic_load(&beside->stops)) {
        vacuum(beside->world);
        UNUSED(compact(&session));
        atomic_fetch_add(&beside->rounds, 1);
    }
    session_deinit(&session);
}

/* Gives every row the value n, here and on the follower. */
static void
update_and_follow(struct table_fixture *f, struct world *follower, int64_t n)
{
    session_begin(&f->a, ISOLATION_REPEATABLE_READ);
    for (int64_t id = KEPT_EVERY; id <= ROWS; id += KEPT_EVERY) {
        ASSERT(table_fixture_update(f, &f->a, (struct row_id){(uint64_t)id}, id, n) ==
                   STATUS_OK &&
               f->result.outcome == ROW_DONE);
    }
    session_commit(&f->a);
    world_follow(follower, &f->world);
}

/* Each update makes holes. Writers, apply, scans and look-ups meet rows that move. The first
 * vacuums begin with a backlog, and must end although the chains grow while they run. */
static void
compact__beside_writers_and_apply__no_row_is_missed(void **state)
{
    struct table_fixture *f = *state;
    struct world follower;
    struct session reader;
    world_open_follower(&follower, pages_page_size(store_pages(f->world.store)), 256);
    make_holes(f);
    for (int64_t n = -BACKLOG; n < 0; n++) {
        update_and_follow(f, &follower, n);
    }
    session_init(&reader, &follower);
    struct beside besides[2] = {{.world = &f->world}, {.world = &follower}};
    struct thread threads[2];
    for (unsigned i = 0; i < 2; i++) {
        assert_int_equal(thread_start(&threads[i], THREAD_BACKGROUND, "compact",
                                      compact_again_and_again, &besides[i], NULL),
                         STATUS_OK);
    }
    for (int64_t n = 1;
         n <= 30 || MIN(atomic_load(&besides[0].rounds), atomic_load(&besides[1].rounds)) < 5;
         n++) {
        update_and_follow(f, &follower, n);
        session_begin(&reader, ISOLATION_READ_COMMITTED);
        ASSERT(expect_kept_rows(&reader) == n * KEPT);
        session_commit(&reader);
    }
    for (unsigned i = 0; i < 2; i++) {
        atomic_store(&besides[i].stops, true);
        thread_join(&threads[i]);
        expect_sound(besides[i].world);
    }
    session_deinit(&reader);
    world_close(&follower);
}

int
main(void)
{
#define T(name)                                                                                \
    cmocka_unit_test_setup_teardown(name, table_fixture_setup, table_fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(compact__holes__space_comes_back),
        T(compact__open_transactions__do_not_notice),
        T(compact__open_scan__moves_nothing),
        T(compact__truncated_meanwhile__stops),
        T(compact__crash__loses_no_row),
        T(erase__pinned_page__keeps_values_until_repeated),
        T(erase__truncated_meanwhile__stops),
        T(erase__column_added_meanwhile__leaves_wider_rows),
        T(compact__beside_writers_and_apply__no_row_is_missed),
    };
#undef T
    return cmocka_run_group_tests(tests, NULL, NULL);
}
