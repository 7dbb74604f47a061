/* index_only_test.c: a scan that spares the heap gives the rows of a sequential scan.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "base/thread.h"
#include "storage/heap/index/confirmed_entries.h"
#include "storage/heap/walk.h"
#include "storage/txn/snapshot.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/tree.h"
#include "tests/lib/unit.h"

#define ROWS 2000
#define ROWS_MAX 8000
#define KEYS 50
#define WRITERS 2U
#define ROUNDS 300U

static int64_t
n_of(struct slice tuple)
{
    struct column_value values[2];
    tuple_decode(tuple, world_table_definition()->kinds, 2, values);
    return (int64_t)get_u64(values[1].bytes.data);
}

/* Sets keys_out[row] to n + 1, and returns the number of rows. */
static unsigned
read_heap(struct session *session, uint8_t *keys_out)
{
    struct table_scan *scan;
    struct row_view views[64];
    unsigned total = 0;
    ASSERT(table_scan_open(session->txn, WORLD_TABLE, &scan, NULL) == STATUS_OK);
    for (unsigned count = 1; count > 0; total += count) {
        ASSERT(table_scan_next(scan, views, ARRAY_SIZE(views), &count, NULL) == STATUS_OK);
        for (unsigned i = 0; i < count; i++) {
            ASSERT(views[i].row.v < ROWS_MAX);
            keys_out[views[i].row.v] = (uint8_t)(n_of(views[i].tuple) + 1);
        }
    }
    table_scan_close(scan);
    return total;
}

/* `shape` chooses the direction and the size of batches. Returns the visits to the heap. */
static uint64_t
compare(struct session *session, uint64_t shape)
{
    uint8_t keys[ROWS_MAX] = {0};
    unsigned left = read_heap(session, keys);
    struct index_scan *scan;
    struct row_view views[100];
    const struct index_range all = {.backward = shape % 2 == 1};
    const unsigned capacity = (unsigned)(ARRAY_SIZE(views) - shape % ARRAY_SIZE(views));
    uint64_t fetches = 0;
    ASSERT(index_scan_open(session->txn, WORLD_INDEX_N, &all, &scan, NULL) == STATUS_OK);
    index_scan_spare_heap(scan, 1, &fetches);
    for (unsigned count = 1; count > 0; left -= count) {
        ASSERT(index_scan_next(scan, views, capacity, &count, NULL) == STATUS_OK);
        for (unsigned i = 0; i < count; i++) {
            ASSERT(keys[views[i].row.v] == n_of(views[i].tuple) + 1);
            keys[views[i].row.v] = 0;
        }
    }
    index_scan_close(scan);
    ASSERT(left == 0);
    return fetches;
}

static uint64_t
compare_anew(struct session *session, uint64_t shape)
{
    session_begin(session, ISOLATION_REPEATABLE_READ);
    uint64_t fetches = compare(session, shape);
    session_abort(session);
    return fetches;
}

static void
insert(struct table_fixture *f, int64_t first, int64_t last)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t id = first; id <= last; id++) {
        assert_int_equal(table_fixture_insert(f, &f->a, id, id % KEYS), STATUS_OK);
    }
    session_commit(&f->a);
}

static void
scan__second_time__visits_only_rows_that_lost_a_key(void **state)
{
    struct table_fixture *f = *state;
    insert(f, 1, ROWS);
    assert_int_equal(compare_anew(&f->a, 0), ROWS);
    assert_int_equal(compare_anew(&f->a, 1), 0);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_update(f, &f->a, (struct row_id){7}, 7, 7), STATUS_OK);
    session_commit(&f->a);
    assert_int_equal(compare_anew(&f->a, 0), 0);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){100}), STATUS_OK);
    session_next(&f->a);
    assert_in_range(compare(&f->a, 0), 1, 16);
    assert_in_range(compare_anew(&f->b, 0), 1, 16);
    session_commit(&f->a);
    assert_in_range(compare_anew(&f->b, 1), 1, 16);
    assert_int_equal(compare_anew(&f->b, 0), 1);
}

/* Eight rows of a list share a mark, also if a batch ends among them. */
static void
scan__lists_of_rows__trusts_only_marks_whose_rows_all_hold(void **state)
{
    struct table_fixture *f = *state;
    tree_allow_lists(store_pages(f->world.store));
    for (int64_t round = 0; round < 2; round++) {
        insert(f, round * ROWS + 1, (round + 1) * ROWS);
        assert_true(compare_anew(&f->a, 96 + (uint64_t)round) >= ROWS);
        assert_int_equal(compare_anew(&f->a, 0), 0);
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){100}), STATUS_OK);
    session_commit(&f->a);
    assert_in_range(compare_anew(&f->a, 1), 1, 2 * 16 * 8); /* two groups share a stamp */
    assert_in_range(compare_anew(&f->a, 0), 1, 2 * 16 * 8);
    assert_in_range(compare_anew(&f->a, 1), 1, 8);
}

static void
scan__older_snapshot__does_not_trust_newer_scans(void **state)
{
    struct table_fixture *f = *state;
    insert(f, 1, ROWS);
    session_begin(&f->b, ISOLATION_REPEATABLE_READ);
    insert(f, ROWS + 1, ROWS + KEYS);
    (void)compare_anew(&f->a, 0);
    assert_int_equal(compare_anew(&f->a, 0), 0);
    (void)compare(&f->b, 0);
    assert_int_equal(compare_anew(&f->a, 0), 0);
}

/* The rows of the first leaf have the key 0, and no insert touches that leaf. */
static void
scan__table_outgrows_its_stamps__remembers_losses(void **state)
{
    struct table_fixture *f = *state;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t id = 1; id <= ROWS; id++) {
        assert_int_equal(table_fixture_insert(f, &f->a, -id, 0), STATUS_OK);
    }
    session_commit(&f->a);
    (void)compare_anew(&f->a, 0);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){1}), STATUS_OK);
    session_commit(&f->a);
    insert(f, 1, ROWS_MAX - ROWS - 1);
    (void)compare_anew(&f->a, 0);
    assert_int_equal(compare_anew(&f->a, 0), 1);
}

/* The steps of b's scan, with a delete and another scan between its look and its note. */
static void
confirmer__note_has_passed_a_later_loss__adds_no_entry(void **state)
{
    struct table_fixture *f = *state;
    struct btree_cursor cursor = {.copies_notes = true};
    struct confirmer confirmer = {0};
    struct walk walk;
    bool is_there = false;
    insert(f, 1, KEYS);
    session_begin(&f->b, ISOLATION_REPEATABLE_READ);
    const struct heap heap =
        heap_of(f->world.store, objects_table_read(f->b.txn, WORLD_TABLE)->table);
    const struct btree tree =
        btree_of(f->world.store, objects_index_read(f->b.txn, WORLD_INDEX_N));
    btree_cursor_start(&cursor, &tree, (struct btree_bound){0}, (struct btree_bound){0}, false);
    assert_int_equal(btree_cursor_next(&cursor, NULL), STATUS_OK);
    confirmer_begin(&confirmer, &heap, &cursor, txn_snapshot_csn(f->b.txn));
    walk_init(&walk, &heap, cursor.entries[0].row, NULL);
    assert_int_equal(walk_visible(&walk, f->b.txn, &is_there, NULL), STATUS_OK);
    confirmer_add(&confirmer, 0, &walk.version);
    walk_end(&walk);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_delete(f, &f->a, cursor.entries[0].row), STATUS_OK);
    session_commit(&f->a);
    (void)compare_anew(&f->a, 0);
    assert_int_equal(confirmer_flush(&confirmer, NULL), STATUS_OK);
    assert_int_equal(compare_anew(&f->a, 0), 1);
    buf_deinit(&confirmer.found);
    btree_cursor_deinit(&cursor);
}

/* ---- beside writers, vacuum and apply ---- */

struct actor {
    struct world *world, *leader; /* leader NULL: it is the primary */
    unsigned no;
    atomic_bool *stops;
    struct rng rng;
    struct thread thread;
};

/* A writer has the rows of its own remainder, so it waits for nobody. */
static void
change_row(struct actor *actor, struct session *session, int64_t *next_id_io)
{
    const uint64_t kind = rng_below(&actor->rng, 4);
    struct world_row row = {.text = "changed"};
    struct row_id id = {0};
    struct buf tuple = BUF_EMPTY, newest = BUF_EMPTY;
    struct change_result result;
    enum status status;
    const int64_t wanted =
        (int64_t)(rng_below(&actor->rng, ROWS / WRITERS) * WRITERS + actor->no);
    const bool is_new = kind == 0 || !world_find(session, wanted, &id, &row);
    row.id = is_new ? (*next_id_io += WRITERS) : row.id;
    row.n = kind == 1 ? row.n : (int64_t)rng_below(&actor->rng, KEYS);
    row.text = "changed";
    world_row_encode(&tuple, &row);
    if (is_new) {
        status = table_insert(session->txn, WORLD_TABLE, buf_slice(&tuple), &result, NULL);
    } else if (kind == 3) {
        status = table_delete(session->txn, WORLD_TABLE, row_in_snapshot(id), &newest, &result,
                              NULL);
    } else {
        status = table_update(session->txn, WORLD_TABLE, row_in_snapshot(id), buf_slice(&tuple),
                              &newest, &result, NULL);
    }
    ASSERT(status == STATUS_OK && result.outcome == ROW_DONE);
    buf_deinit(&tuple);
    buf_deinit(&newest);
    session_next(session);
}

static void
write_rows(void *arg)
{
    struct actor *actor = arg;
    struct session session;
    int64_t next_id = ROWS + actor->no;
    session_init(&session, actor->world);
    for (unsigned round = 0; round < ROUNDS; round++) {
        session_begin(&session, ISOLATION_READ_COMMITTED);
        for (uint64_t left = 1 + rng_below(&actor->rng, 3); left > 0; left--) {
            change_row(actor, &session, &next_id);
        }
        (void)compare(&session, rng_next(&actor->rng));
        if (rng_below(&actor->rng, 4) == 0) {
            session_abort(&session);
        } else {
            session_commit(&session);
        }
    }
    session_deinit(&session);
}

static void
read_rows(void *arg)
{
    struct actor *actor = arg;
    struct session session;
    session_init(&session, actor->world);
    while (!atomic_load(actor->stops)) {
        session_begin(&session, ISOLATION_REPEATABLE_READ);
        for (uint64_t left = 1 + rng_below(&actor->rng, 3); left > 0; left--) {
            (void)compare(&session, rng_next(&actor->rng));
        }
        session_abort(&session);
    }
    session_deinit(&session);
}

static void
maintain(void *arg)
{
    struct actor *actor = arg;
    while (!atomic_load(actor->stops)) {
        if (actor->leader != NULL) {
            world_follow(actor->world, actor->leader);
        }
        ASSERT(rng_below(&actor->rng, 8) != 0 ||
               store_vacuum(actor->world->store, WORLD_TABLE, NULL, &(struct vacuum_result){0},
                            NULL) == STATUS_OK);
        thread_sleep_us(1000);
    }
}

static void
scan__beside_writers_vacuum_and_apply__equals_sequential_scan(void **state)
{
    struct table_fixture *f = *state;
    struct world follower;
    atomic_bool stops = false;
    void (*const parts[])(void *) = {write_rows, write_rows, read_rows,
                                     maintain,   read_rows,  maintain};
    struct actor actors[ARRAY_SIZE(parts)];
    insert(f, 1, ROWS / 2);
    tree_allow_lists(store_pages(f->world.store));
    insert(f, ROWS / 2 + 1, ROWS);
    world_open_follower(&follower, 4096, 256);
    tree_allow_lists(store_pages(follower.store));
    world_follow(&follower, &f->world);
    for (unsigned i = 0; i < ARRAY_SIZE(actors); i++) {
        const bool follows = i >= WRITERS + 2;
        actors[i] = (struct actor){.world = follows ? &follower : &f->world,
                                   .leader = follows ? &f->world : NULL,
                                   .no = i,
                                   .stops = &stops};
        rng_seed(&actors[i].rng, i);
        assert_int_equal(
            thread_start(&actors[i].thread, THREAD_ANY, "actor", parts[i], &actors[i], NULL),
            STATUS_OK);
    }
    for (unsigned i = 0; i < ARRAY_SIZE(actors); i++) {
        atomic_store(&stops, i >= WRITERS);
        thread_join(&actors[i].thread);
    }
    world_close(&follower);
}

static void
scan__on_follower__sees_applied_losses(void **state)
{
    struct table_fixture *f = *state;
    struct world follower;
    struct session session;
    insert(f, 1, ROWS);
    world_open_follower(&follower, 4096, 256);
    world_follow(&follower, &f->world);
    session_init(&session, &follower);
    (void)compare_anew(&session, 0);
    assert_int_equal(compare_anew(&session, 0), 0);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_fixture_delete(f, &f->a, (struct row_id){1}), STATUS_OK);
    assert_int_equal(table_fixture_update(f, &f->a, (struct row_id){100}, 100, 40), STATUS_OK);
    session_commit(&f->a);
    world_follow(&follower, &f->world);
    assert_in_range(compare_anew(&session, 0), 3, ROWS / 2);
    session_deinit(&session);
    world_close(&follower);
}

int
main(void)
{
#define T(name)                                                                                \
    cmocka_unit_test_setup_teardown(name, table_fixture_setup, table_fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(scan__second_time__visits_only_rows_that_lost_a_key),
        T(scan__lists_of_rows__trusts_only_marks_whose_rows_all_hold),
        T(scan__older_snapshot__does_not_trust_newer_scans),
        T(scan__table_outgrows_its_stamps__remembers_losses),
        T(confirmer__note_has_passed_a_later_loss__adds_no_entry),
        T(scan__on_follower__sees_applied_losses),
        T(scan__beside_writers_vacuum_and_apply__equals_sequential_scan),
    };
#undef T
    return cmocka_run_group_tests(tests, NULL, NULL);
}
