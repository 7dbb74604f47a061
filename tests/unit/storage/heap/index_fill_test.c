/* index_fill_test.c: an index that the log creates on a large table is filled beside apply.
 * The tables here are small: the follower is told that none is small enough for apply itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"

#include "base/errors.h"
#include "base/hash.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/verify/verify.h"
#include "tests/lib/table_world.h"

#include <stdio.h>
#include <stdlib.h>

#define ROWS 2000
#define NEW_INDEX ((struct object_id){20003})

struct fill_fixture {
    struct world leader, follower;
    struct session session; /* on the leader */
    struct row_id rows[ROWS];
    struct buf tuple, newest;
    _Atomic(bool) stop, untidy;
    unsigned pages_read;
};

static void
put_text(struct fill_fixture *f, unsigned no, int64_t id, int64_t n, const char *text)
{
    struct change_result result;
    struct session *s = &f->session;
    world_row_encode(&f->tuple, &(struct world_row){.id = id, .n = n, .text = text});
    struct slice tuple = buf_slice(&f->tuple);
    enum status status = f->rows[no].v == 0
                             ? table_insert(s->txn, WORLD_TABLE, tuple, &result, &s->diag)
                             : table_update(s->txn, WORLD_TABLE, row_in_snapshot(f->rows[no]),
                                            tuple, &f->newest, &result, &s->diag);
    assert_int_equal(status, STATUS_OK);
    assert_int_equal(result.outcome, ROW_DONE);
    f->rows[no] = result.row;
}

static void
put(struct fill_fixture *f, unsigned no, int64_t id, int64_t n)
{
    put_text(f, no, id, n, "some text");
}

static void
create_index(struct fill_fixture *f, bool unique, unsigned column)
{
    struct index_definition definition = world_index(NEW_INDEX, unique, column);
    struct change_result result;
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    assert_int_equal(index_create(f->session.txn, &definition, &result, &f->session.diag),
                     STATUS_OK);
    session_commit(&f->session);
}

static int
setup(void **state)
{
    struct fill_fixture *f = calloc(1, sizeof(*f));
    world_open(&f->leader, 4096, 256);
    world_open_follower(&f->follower, 4096, 256);
    f->follower.store->index_pages_at_once = 0;
    f->follower.store->sort_bytes = f->leader.store->sort_bytes = 20000; /* runs in files */
    world_make_table(&f->leader);
    session_init(&f->session, &f->leader);
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    for (unsigned i = 0; i < ROWS; i++) {
        put(f, i, i, i % 7);
    }
    session_commit(&f->session);
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct fill_fixture *f = *state;
    session_deinit(&f->session);
    buf_deinit(&f->tuple);
    buf_deinit(&f->newest);
    world_close(&f->leader);
    world_close(&f->follower);
    free(f);
    return 0;
}

static bool
usable(struct world *world)
{
    struct session session;
    session_init(&session, world);
    session_begin(&session, ISOLATION_READ_COMMITTED);
    bool yes = index_usable(session.txn, NEW_INDEX);
    session_commit(&session);
    session_deinit(&session);
    return yes;
}

/* For threads other than cmocka's, whose asserts may not leave them. */
static void
must(enum status status, const struct diag *diag)
{
    if (status != STATUS_OK) {
        fprintf(stderr, "%s %s\n", status_name(status), diag->message);
        abort();
    }
}

static void
fill(struct world *world)
{
    struct waiter waiter;
    struct diag diag = {0};
    waiter_init(&waiter);
    must(store_fill_indexes(world->store, &waiter, &diag), &diag);
    waiter_deinit(&waiter);
}

/* Rows that the new index leads to; the checker has compared each of them with the heap. */
static unsigned
count_by_index(struct world *world)
{
    struct session session;
    struct index_scan *scan = NULL;
    struct row_view rows[64];
    unsigned count = 0, total = 0;
    struct diag diag = {0};
    bool good = tables_check(world->store, &diag);
    assert_string_equal(diag.message, "");
    assert_true(good);
    session_init(&session, world);
    session_begin(&session, ISOLATION_READ_COMMITTED);
    struct index_range all = {0};
    assert_int_equal(index_scan_open(session.txn, NEW_INDEX, &all, &scan, &session.diag),
                     STATUS_OK);
    do {
        assert_int_equal(index_scan_next(scan, rows, 64, &count, &session.diag), STATUS_OK);
        total += count;
    } while (count > 0);
    index_scan_close(scan);
    session_commit(&session);
    session_deinit(&session);
    return total;
}

/* Apply does not fill it, plans do not use it until it is filled, and what changed in between
 * is in it.
 * Method: create on the leader, follow, change keys and other columns, follow, fill. */
static void
index_fill__large_table__filled_beside_apply(void **state)
{
    struct fill_fixture *f = *state;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    assert_false(usable(&f->follower));
    assert_true(store_fill_wanted(f->follower.store));
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    for (unsigned i = 0; i < ROWS; i += 3) {
        put(f, i, i, i % 2 == 0 ? i % 7 : 100); /* every other keeps its key */
    }
    session_commit(&f->session);
    world_follow(&f->follower, &f->leader);
    uint64_t before = store_index_changes(f->follower.store);
    fill(&f->follower);
    assert_true(usable(&f->follower));
    assert_true(store_index_changes(f->follower.store) > before);
    assert_false(store_fill_wanted(f->follower.store));
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

/* A table of few rows is large if its values are, because an index may have to read them all.
 * Method: apply may fill indexes of 100 pages; the rows need less, one long value more. */
static void
index_fill__few_rows_with_long_values__filled_beside_apply(void **state)
{
    struct fill_fixture *f = *state;
    size_t size = 200 * 4096;
    char *text = calloc(size + 1, 1);
    for (size_t i = 0; i < size; i++) {
        text[i] = (char)('0' + hash_word(i) % 64); /* lz4 gains nothing */
    }
    f->follower.store->index_pages_at_once = 100;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    assert_true(usable(&f->follower));
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    assert_int_equal(object_drop(f->session.txn, NEW_INDEX, &f->session.diag), STATUS_OK);
    put_text(f, 0, 0, 0, text);
    session_commit(&f->session);
    free(text);
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    assert_false(usable(&f->follower));
    fill(&f->follower);
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

/* A new version may add an index to a catalog, and no statement runs without that index. */
static void
index_fill__large_catalog__built_by_apply(void **state)
{
    struct fill_fixture *f = *state;
    struct session *s = &f->session;
    struct change_result result;
    struct index_definition definition = world_index(NEW_INDEX, false, 1);
    definition.table.v = CATALOG_OBJECT_ID_END - 1;
    session_begin(s, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_create(s->txn, definition.table, world_table_definition(), &s->diag),
                     STATUS_OK);
    assert_int_equal(
        table_insert(s->txn, definition.table, buf_slice(&f->tuple), &result, &s->diag),
        STATUS_OK);
    assert_int_equal(index_create(s->txn, &definition, &result, &s->diag), STATUS_OK);
    session_commit(s);
    world_follow(&f->follower, &f->leader);
    assert_true(usable(&f->follower));
}

/* A restart between the two starts the fill over from the checkpoint, twice in vain here, and
 * the state hash knows nothing of it. */
static void
index_fill__restart_in_between__starts_over(void **state)
{
    struct fill_fixture *f = *state;
    struct hash128 ours, theirs;
    uint64_t index;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    for (unsigned i = 0; i < 2; i++) {
        world_checkpoint(&f->follower);
        world_restart(&f->follower);
        assert_false(usable(&f->follower));
        assert_true(store_fill_wanted(f->follower.store));
    }
    store_state_hash(f->leader.store, &index, &ours);
    store_state_hash(f->follower.store, &index, &theirs);
    assert_true(ours.low == theirs.low && ours.high == theirs.high);
    fill(&f->follower);
    world_checkpoint(&f->follower);
    world_restart(&f->follower);
    assert_false(store_fill_wanted(f->follower.store));
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

/* An index dropped before it was filled is nobody's task. */
static void
index_fill__dropped__is_left(void **state)
{
    struct fill_fixture *f = *state;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    assert_int_equal(object_drop(f->session.txn, NEW_INDEX, &f->session.diag), STATUS_OK);
    session_commit(&f->session);
    world_follow(&f->follower, &f->leader);
    fill(&f->follower);
    assert_false(usable(&f->follower));
}

static void
cancel_at_read(void *arg, const struct sim_operation *operation)
{
    if (operation->kind == SIM_OPERATION_READ) {
        waiter_cancel(arg);
    }
}

/* A build ends when it is cancelled while it merges what it sorted.
 * Method: the pool holds the table, so that the disk is read first for a sorted run. */
static void
index_fill__cancelled_in_merge__ends(void **state)
{
    struct fill_fixture *f = *state;
    struct index_definition definition = world_index(NEW_INDEX, false, 1);
    struct change_result result;
    struct waiter waiter;
    struct diag diag = {0};
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    sim_vfs_on_operation(f->leader.sim, cancel_at_read, &f->session.waiter);
    assert_int_equal(index_create(f->session.txn, &definition, &result, &f->session.diag),
                     STATUS_CANCELLED);
    sim_vfs_on_operation(f->leader.sim, NULL, NULL);
    assert_string_equal(f->session.diag.sqlstate, SQLSTATE_QUERY_CANCELED);
    session_abort(&f->session);
    waiter_reset_cancel(&f->session.waiter);
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    waiter_init(&waiter);
    sim_vfs_on_operation(f->follower.sim, cancel_at_read, &waiter);
    assert_int_equal(store_fill_indexes(f->follower.store, &waiter, &diag), STATUS_CANCELLED);
    sim_vfs_on_operation(f->follower.sim, NULL, NULL);
    waiter_deinit(&waiter);
    assert_false(usable(&f->follower));
    fill(&f->follower);
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

static void
drop_index(struct fill_fixture *f)
{
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    assert_int_equal(object_drop(f->session.txn, NEW_INDEX, &f->session.diag), STATUS_OK);
    session_commit(&f->session);
}

static void
fill_disk(struct sim_vfs *sim, uint64_t count)
{
    sim_vfs_limit(sim, sim_vfs_used_bytes(sim) + count);
}

/* Whatever the disk says to the file in which apply sorts, the entry is tried again, and the
 * node is not damaged. The same for a fill beside apply.
 * Method: one failure each time; the pool holds the table, so that only sorting needs the
 * disk. */
static void
index_fill__sorting_fails__tried_again(void **state)
{
    static const struct {
        void (*spoil)(struct sim_vfs *sim, uint64_t count);
        uint64_t count;
    } cases[] = {{sim_vfs_fail_write, 1}, /* of the name */
                 {sim_vfs_fail_write, 2},
                 {sim_vfs_fail_read, 1},
                 {fill_disk, 0}};
    struct fill_fixture *f = *state;
    struct store *store = f->follower.store;
    world_follow(&f->follower, &f->leader);
    for (unsigned i = 0; i < ARRAY_SIZE(cases); i++) {
        store->index_pages_at_once = UINT32_MAX;
        create_index(f, false, 1);
        cases[i].spoil(f->follower.sim, cases[i].count);
        world_follow(&f->follower, &f->leader);
        assert_int_equal(f->follower.apply_waits, i + 1);
        assert_int_equal(count_by_index(&f->follower), ROWS);
        drop_index(f);

        store->index_pages_at_once = 0;
        create_index(f, false, 1);
        world_follow(&f->follower, &f->leader);
        struct waiter waiter;
        struct diag diag = {0};
        waiter_init(&waiter);
        cases[i].spoil(f->follower.sim, cases[i].count);
        assert_int_equal(store_fill_indexes(store, &waiter, &diag), STATUS_LIMIT);
        waiter_deinit(&waiter);
        sim_vfs_limit(f->follower.sim, UINT64_MAX);
        assert_true(store_fill_wanted(store));
        fill(&f->follower);
        assert_int_equal(count_by_index(&f->follower), ROWS);
        drop_index(f);
        assert_false(store_damaged(store));
    }
}

static void
change_rows(void *arg)
{
    struct fill_fixture *f = arg;
    sim_vfs_on_write(f->follower.sim, NULL, NULL);
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    for (unsigned i = 0; i < ROWS; i++) {
        put(f, i, i, i % 5);
    }
    session_commit(&f->session);
    world_follow(&f->follower, &f->leader);
}

/* Writers of the table do not wait while sorted keys are written to the disk.
 * Method: the thread that fills changes all rows when it is about to write; it would wait for
 * itself if it had a page latched. */
static void
index_fill__keys_are_written__no_page_is_latched(void **state)
{
    struct fill_fixture *f = *state;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    sim_vfs_on_write(f->follower.sim, change_rows, f);
    fill(&f->follower);
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

#define MOVED 40

static void
lose_patience(struct waiter *waiter)
{
    if (waiter->checks > 200) { /* the table has fewer pages */
        waiter_cancel(waiter);
    }
}

/* Between two pages of the scan. */
static void
move_rows(struct waiter *waiter)
{
    static const char longer[] =
        "a text that has no room on the page of the version before it, "
        "so that this one goes where rows were deleted";
    struct fill_fixture *f = waiter->owner;
    struct waiter impatient;
    struct vacuum_result result;
    if (++f->pages_read != 4) {
        return;
    }
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    for (unsigned i = ROWS - MOVED; i < ROWS; i++) {
        put_text(f, i, i, i % 7, longer);
    }
    session_commit(&f->session);
    world_follow(&f->follower, &f->leader);
    waiter_init(&impatient);
    impatient.breathe = lose_patience;
    assert_int_equal(store_vacuum(f->follower.store, WORLD_TABLE, &impatient, &result, NULL),
                     STATUS_CANCELLED);
    waiter_deinit(&impatient);
}

/* Rows that move from pages not read yet to pages read already are found by what they left, for
 * vacuum waits until the fill is over.
 * Method: first pages with room; in the middle of the scan the last rows grow and move there.
 * */
static void
index_fill__rows_move_meanwhile__vacuum_waits(void **state)
{
    struct fill_fixture *f = *state;
    struct vacuum_result result;
    struct change_result changed;
    struct waiter waiter;
    struct diag diag = {0};
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    for (unsigned i = 0; i < 2 * MOVED; i++) {
        assert_int_equal(table_delete(f->session.txn, WORLD_TABLE, row_in_snapshot(f->rows[i]),
                                      &f->newest, &changed, &f->session.diag),
                         STATUS_OK);
    }
    session_commit(&f->session);
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    must(store_vacuum(f->follower.store, WORLD_TABLE, NULL, &result, &diag), &diag);
    assert_int_equal(result.versions_removed, 2 * MOVED);
    waiter_init(&waiter);
    waiter.owner = f;
    waiter.breathe = move_rows;
    must(store_fill_indexes(f->follower.store, &waiter, &diag), &diag);
    waiter_deinit(&waiter);
    assert_true(f->pages_read > 4);
    must(store_vacuum(f->follower.store, WORLD_TABLE, NULL, &result, &diag), &diag);
    assert_int_equal(result.versions_removed, MOVED);
    assert_int_equal(count_by_index(&f->follower), ROWS - 2 * MOVED);
}

static void
try_vacuum(struct waiter *waiter)
{
    struct fill_fixture *f = waiter->owner;
    struct waiter impatient;
    struct vacuum_result result;
    if (++f->pages_read == 4) {
        waiter_init(&impatient);
        impatient.breathe = lose_patience;
        assert_int_equal(
            store_vacuum_if_free(f->follower.store, WORLD_TABLE, &impatient, &result, NULL),
            STATUS_CONFLICT);
        waiter_deinit(&impatient);
    }
}

/* One thread vacuums all tables of a node, so it must not wait for a fill that takes hours. */
static void
index_fill__background_vacuum_comes__passes_the_table_by(void **state)
{
    struct fill_fixture *f = *state;
    struct vacuum_result result;
    struct waiter waiter;
    struct diag diag = {0};
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    waiter_init(&waiter);
    waiter.owner = f;
    waiter.breathe = try_vacuum;
    must(store_fill_indexes(f->follower.store, &waiter, &diag), &diag);
    waiter_deinit(&waiter);
    assert_true(f->pages_read > 4);
    must(store_vacuum_if_free(f->follower.store, WORLD_TABLE, NULL, &result, &diag), &diag);
    assert_true(result.pages_scanned > 0);
}

struct late_insert {
    struct thread thread;
    struct world *world;
    int64_t id;
    enum status status;
    char sqlstate[6];
    _Atomic(bool) done;
};

static void
insert_late(void *arg)
{
    struct late_insert *late = arg;
    struct session session;
    struct buf tuple = BUF_EMPTY;
    struct change_result result;
    session_init(&session, late->world);
    session_begin(&session, ISOLATION_READ_COMMITTED);
    world_row_encode(&tuple, &(struct world_row){.id = late->id, .n = 1, .text = "late"});
    late->status =
        table_insert(session.txn, WORLD_TABLE, buf_slice(&tuple), &result, &session.diag);
    snprintf(late->sqlstate, sizeof(late->sqlstate), "%s", session.diag.sqlstate);
    session_abort(&session);
    session_deinit(&session);
    buf_deinit(&tuple);
    atomic_store(&late->done, true);
}

/* A new primary whose unique index is not filled yet lets no key in twice: who writes the table
 * waits for the index, then it decides.
 * Method: the index that exists since the table was empty is dropped, so that only the new one
 * knows the key. */
static void
index_fill__unique_on_new_primary__writers_wait(void **state)
{
    struct fill_fixture *f = *state;
    struct diag diag = {0};
    create_index(f, true, 0);
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    assert_int_equal(object_drop(f->session.txn, WORLD_INDEX_ID, &f->session.diag), STATUS_OK);
    session_commit(&f->session);
    world_follow(&f->follower, &f->leader);
    store_admit_writers(f->follower.store, store_applied_term(f->follower.store));
    struct late_insert twice = {.world = &f->follower, .id = ROWS - 1};
    struct late_insert fresh = {.world = &f->follower, .id = ROWS};
    assert_int_equal(
        thread_start(&twice.thread, THREAD_ANY, "twice", insert_late, &twice, &diag),
        STATUS_OK);
    assert_int_equal(
        thread_start(&fresh.thread, THREAD_ANY, "fresh", insert_late, &fresh, &diag),
        STATUS_OK);
    thread_sleep_us(50000);
    assert_false(atomic_load(&twice.done) || atomic_load(&fresh.done));
    fill(&f->follower);
    thread_join(&twice.thread);
    thread_join(&fresh.thread);
    assert_int_equal(twice.status, STATUS_CONFLICT);
    assert_string_equal(twice.sqlstate, SQLSTATE_UNIQUE_VIOLATION);
    assert_int_equal(fresh.status, STATUS_OK);
}

/* A row whose key is too long lies in the heap until its statement has failed, and for a unique
 * index until the fill is over. It must not make the index invalid.
 * Method: on a new primary the fill runs between a failed insertion and its rollback. The
 * cluster version allows no long keys. */
static void
index_fill__running_writer_has_a_bad_key__index_is_built(void **state)
{
    struct fill_fixture *f = *state;
    struct session session;
    struct change_result result;
    struct row_id first;
    unsigned failed;
    char text[1000] = {0};
    create_index(f, false, 2);
    world_follow(&f->follower, &f->leader);
    store_admit_writers(f->follower.store, store_applied_term(f->follower.store));
    session_init(&session, &f->follower);
    session_begin(&session, ISOLATION_READ_COMMITTED);
    memset(text, 'x', sizeof(text) - 1);
    world_row_encode(&f->tuple, &(struct world_row){.id = ROWS, .text = text});
    struct slice tuple = buf_slice(&f->tuple);
    assert_int_equal(table_insert_rows(session.txn, WORLD_TABLE, &tuple, 1, &first, &failed,
                                       &result, &session.diag),
                     STATUS_UNSUPPORTED);
    fill(&f->follower);
    session_abort(&session);
    session_deinit(&session);
    assert_true(usable(&f->follower));
    assert_int_equal(count_by_index(&f->follower), ROWS);
}

static void
follow(void *arg)
{
    struct fill_fixture *f = arg;
    while (!atomic_load(&f->stop)) {
        world_follow(&f->follower, &f->leader);
    }
}

static void
keep_tidy(void *arg)
{
    struct fill_fixture *f = arg;
    struct vacuum_result result;
    struct diag diag = {0};
    while (!atomic_load(&f->untidy)) {
        must(store_vacuum(f->follower.store, WORLD_TABLE, NULL, &result, &diag), &diag);
    }
}

static void
fill_one(void *arg)
{
    struct fill_fixture *f = arg;
    while (!store_fill_wanted(f->follower.store)) {
        thread_sleep_us(100);
    }
    fill(&f->follower);
}

/* Keys move, other columns change and vacuum comes while the fill runs; nothing is missing
 * then.
 * Method: a thread follows the leader, which changes rows in small transactions until the fill,
 * in a second thread, has come through, several times with new indexes. */
static void
index_fill__changes_meanwhile__none_is_missing(void **state)
{
    struct fill_fixture *f = *state;
    struct thread follower, filler, tidier;
    struct diag diag = {0};
    world_follow(&f->follower, &f->leader);
    assert_int_equal(thread_start(&follower, THREAD_ANY, "follow", follow, f, &diag),
                     STATUS_OK);
    for (unsigned round = 0; round < 5; round++) {
        atomic_store(&f->untidy, false);
        assert_int_equal(thread_start(&tidier, THREAD_ANY, "tidy", keep_tidy, f, &diag),
                         STATUS_OK);
        create_index(f, false, 1);
        assert_int_equal(thread_start(&filler, THREAD_ANY, "fill", fill_one, f, &diag),
                         STATUS_OK);
        for (unsigned i = 0; i < 3000 || !usable(&f->follower); i++) {
            session_begin(&f->session, ISOLATION_READ_COMMITTED);
            put(f, i * 7 % ROWS, i * 7 % ROWS, i % 3 == 0 ? i : i * 7 % ROWS % 7);
            session_commit(&f->session);
        }
        thread_join(&filler);
        atomic_store(&f->untidy, true); /* the checker wants rest */
        thread_join(&tidier);
        while (store_applied_index(f->follower.store) < store_applied_index(f->leader.store)) {
            thread_sleep_us(100);
        }
        assert_int_equal(count_by_index(&f->follower), ROWS);
        drop_index(f);
    }
    atomic_store(&f->stop, true);
    thread_join(&follower);
}

static struct store *store_to_fill_up;

static void
fill_disk_up(struct progress *progress)
{
    if (atomic_load(&progress->phase) == PHASE_LOADING) {
        volume_init_for_data(store_volume(store_to_fill_up), 1 << 20);
        volume_note(store_volume(store_to_fill_up), 0);
    }
}

/* A fill, a rebuild and a statement's build all stop when the disk becomes nearly full.
 * Method: growth is refused as soon as the keys are sorted, which needs no file. */
static void
index_fill__disk_fills_meanwhile__every_build_stops(void **state)
{
    struct fill_fixture *f = *state;
    struct progress progress = {.yield = fill_disk_up};
    struct waiter *waiter = &f->session.waiter;
    struct change_result result;
    struct diag *diag = &f->session.diag;
    f->follower.store->sort_bytes = f->leader.store->sort_bytes = 0;
    create_index(f, false, 1);
    world_follow(&f->follower, &f->leader);
    waiter->progress = &progress;

    store_to_fill_up = f->follower.store;
    assert_int_equal(store_fill_indexes(f->follower.store, waiter, diag), STATUS_LIMIT);
    volume_note(store_volume(f->follower.store), UINT64_MAX);
    fill(&f->follower);
    assert_int_equal(count_by_index(&f->follower), ROWS);

    store_to_fill_up = f->leader.store;
    assert_int_equal(store_rebuild_index(f->leader.store, NEW_INDEX, waiter, diag),
                     STATUS_LIMIT);
    volume_note(store_volume(f->leader.store), UINT64_MAX);
    session_begin(&f->session, ISOLATION_READ_COMMITTED);
    struct index_definition other = world_index((struct object_id){NEW_INDEX.v + 1}, false, 1);
    assert_int_equal(index_create(f->session.txn, &other, &result, diag), STATUS_LIMIT);
    assert_string_equal(diag->sqlstate, SQLSTATE_DISK_FULL);
    session_abort(&f->session);
    waiter->progress = NULL;
    assert_int_equal(count_by_index(&f->leader), ROWS);
}

#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        T(index_fill__large_table__filled_beside_apply),
        T(index_fill__few_rows_with_long_values__filled_beside_apply),
        T(index_fill__large_catalog__built_by_apply),
        T(index_fill__restart_in_between__starts_over),
        T(index_fill__dropped__is_left),
        T(index_fill__cancelled_in_merge__ends),
        T(index_fill__sorting_fails__tried_again),
        T(index_fill__disk_fills_meanwhile__every_build_stops),
        T(index_fill__keys_are_written__no_page_is_latched),
        T(index_fill__rows_move_meanwhile__vacuum_waits),
        T(index_fill__background_vacuum_comes__passes_the_table_by),
        T(index_fill__unique_on_new_primary__writers_wait),
        T(index_fill__running_writer_has_a_bad_key__index_is_built),
        T(index_fill__changes_meanwhile__none_is_missing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
