/* temporary_test.c: temporary tables: no log, no checkpoint and no follower knows of them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/progress.h"
#include "base/thread.h"
#include "storage/store_shared.h"
#include "storage/temporary_image.h"
#include "storage/verify/verify.h"
#include "tests/lib/table_world.h"
#include "tests/lib/unit.h"

#define POOL_PAGES 64 /* less than the rows take */
#define ROW_COUNT 4000

struct temporary_table {
    struct object_id id, index;
};

static struct temporary_table
make_table(struct session *session)
{
    struct store *store = session->world->store;
    struct object_id table = object_id_temporary(store), index = object_id_temporary(store);
    struct index_definition by_id = world_index(index, true, 0);
    struct change_result result;
    by_id.table = table;
    session_begin(session, ISOLATION_READ_COMMITTED);
    assert_int_equal(
        table_create(session->txn, table, world_table_definition(), &session->diag), STATUS_OK);
    assert_int_equal(index_create(session->txn, &by_id, &result, &session->diag), STATUS_OK);
    session_commit(session);
    return (struct temporary_table){table, index};
}

static void
fill_table(struct session *session, struct object_id table)
{
    struct buf tuple = BUF_EMPTY;
    char text[201];
    memset(text, 'x', sizeof(text) - 1);
    text[sizeof(text) - 1] = '\0';
    session_begin(session, ISOLATION_READ_COMMITTED);
    for (int64_t i = 0; i < ROW_COUNT; i++) {
        struct change_result result;
        world_row_encode(&tuple, &(struct world_row){.id = i, .n = i, .text = text});
        assert_int_equal(
            table_insert(session->txn, table, buf_slice(&tuple), &result, &session->diag),
            STATUS_OK);
    }
    session_commit(session);
    buf_deinit(&tuple);
}

static unsigned
count_rows(struct session *session, struct object_id table)
{
    struct table_scan *scan = NULL;
    struct row_view rows[64];
    unsigned all = 0, count = 1;
    session_begin(session, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_scan_open(session->txn, table, &scan, &session->diag), STATUS_OK);
    while (count > 0) {
        assert_int_equal(table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, &session->diag),
                         STATUS_OK);
        all += count;
    }
    table_scan_close(scan);
    session_commit(session);
    return all;
}

/* More rows than memory has pages for: they go to disk and come back, over two checkpoints; the
 * log and the state hash do not move. What is forgotten gives its slots back, and all slots
 * have an owner. */
static void
temporary_table__larger_than_memory__leaves_nothing_behind(void **state)
{
    UNUSED(state);
    struct world world;
    struct session session;
    struct hash128 before, after;
    uint64_t index;
    struct diag diag;
    world_open(&world, 4096, POOL_PAGES);
    session_init(&session, &world);
    world_make_table(&world);
    uint64_t entry_count = world.entry_count;
    store_state_hash(world.store, &index, &before);
    struct temporary_table made = make_table(&session);
    struct object_id first = made.id, second = make_table(&session).id;
    fill_table(&session, first);
    world_checkpoint(&world);
    fill_table(&session, second);
    world_checkpoint(&world);
    assert_int_equal(count_rows(&session, first), ROW_COUNT);
    assert_int_equal(count_rows(&session, second), ROW_COUNT);
    assert_true(store_check(world.store, true, &diag));
    store_forget_temporary(world.store, (struct object_id[]){made.id, made.index}, 2);
    assert_int_equal(count_rows(&session, second), ROW_COUNT);
    assert_true(store_check(world.store, true, &diag));
    store_state_hash(world.store, &index, &after);
    assert_memory_equal(&before, &after, sizeof(before));
    assert_int_equal(world.entry_count, entry_count);
    world_restart(&world);
    assert_int_equal(world.store->objects.temporary_count, 0);
    assert_true(store_check(world.store, true, &diag));
    session_deinit(&session);
    world_close(&world);
}

/* One transaction with rows of both kinds: the log has those of the permanent table alone, and
 * a follower is equal. */
static void
temporary_table__changed_with_a_permanent_one__is_not_in_the_log(void **state)
{
    UNUSED(state);
    struct world world, follower;
    struct session session;
    struct buf tuple = BUF_EMPTY;
    struct hash128 here, there;
    struct change_result result;
    uint64_t index;
    world_open(&world, 4096, POOL_PAGES);
    world_open_follower(&follower, 4096, POOL_PAGES);
    session_init(&session, &world);
    world_make_table(&world);
    struct object_id table = make_table(&session).id;
    world_row_encode(&tuple, &(struct world_row){.id = 1, .n = 1, .text = "both"});
    session_begin(&session, ISOLATION_READ_COMMITTED);
    assert_int_equal(
        table_insert(session.txn, table, buf_slice(&tuple), &result, &session.diag), STATUS_OK);
    assert_int_equal(
        table_insert(session.txn, WORLD_TABLE, buf_slice(&tuple), &result, &session.diag),
        STATUS_OK);
    session_commit(&session);
    assert_int_equal(count_rows(&session, table), 1);
    world_follow(&follower, &world);
    store_state_hash(world.store, &index, &here);
    store_state_hash(follower.store, &index, &there);
    assert_memory_equal(&here, &there, sizeof(here));
    assert_int_equal(follower.store->objects.temporary_count, 0);
    buf_deinit(&tuple);
    session_deinit(&session);
    world_close(&follower);
    world_close(&world);
}

/* Changes one more row each time that the vacuum reports its progress. */
struct writer {
    struct progress progress;
    struct session *session;
    struct object_id table;
    uint64_t changed_count;
    bool updates; /* else it deletes */
};

static void
change_row(struct writer *writer, uint64_t no)
{
    struct session *session = writer->session;
    struct row_id row = {no + 1};
    struct change_result result;
    struct buf tuple = BUF_EMPTY, newest = BUF_EMPTY;
    world_row_encode(&tuple, &(struct world_row){.id = -(int64_t)row.v, .text = "new"});
    session_begin(session, ISOLATION_READ_COMMITTED);
    assert_int_equal(writer->updates
                         ? table_update(session->txn, writer->table, row_in_snapshot(row),
                                        buf_slice(&tuple), &newest, &result, NULL)
                         : table_delete(session->txn, writer->table, row_in_snapshot(row),
                                        &newest, &result, NULL),
                     STATUS_OK);
    session_commit(session);
    writer->changed_count++;
    buf_deinit(&tuple);
    buf_deinit(&newest);
}

static void
change_on_the_way(struct progress *progress)
{
    struct writer *writer = CONTAINER_OF(progress, struct writer, progress);
    change_row(writer, writer->changed_count);
}

static void
vacuum_beside_writer(bool updates)
{
    struct world world;
    struct session session, vacuuming;
    struct vacuum_result first, second;
    world_open(&world, 4096, POOL_PAGES);
    session_init(&session, &world);
    session_init(&vacuuming, &world);
    world_make_table(&world);
    struct writer writer = {.progress.yield = change_on_the_way,
                            .session = &session,
                            .table = make_table(&session).id,
                            .updates = updates};
    fill_table(&session, writer.table);
    change_row(&writer, 0); /* so its page gets a second look */
    vacuuming.waiter.progress = &writer.progress;
    assert_int_equal(store_vacuum(world.store, writer.table, &vacuuming.waiter, &first, NULL),
                     STATUS_OK);
    assert_true(table_check(world.store, writer.table, &session.diag));
    assert_int_equal(store_vacuum(world.store, writer.table, NULL, &second, NULL), STATUS_OK);
    assert_true(table_check(world.store, writer.table, &session.diag));
    assert_int_equal(first.index_entries_removed, 1);
    assert_int_equal(second.index_entries_removed, writer.changed_count - 1);
    session_deinit(&vacuuming);
    session_deinit(&session);
    world_close(&world);
}

/* The log stands still, so these commits are at the horizon of the vacuum. */
static void
temporary_table__changed_during_its_vacuum__stays_whole(void **state)
{
    UNUSED(state);
    vacuum_beside_writer(false);
    vacuum_beside_writer(true);
}

struct unpacker {
    struct session session;
    struct thread thread;
    struct slice image;
    struct buf ids;
    enum status status;
};

static void
unpack_image(void *arg)
{
    struct unpacker *unpacker = arg;
    struct session *session = &unpacker->session;
    unpacker->status = store_unpack_temporary(session->world->store, &session->waiter,
                                              unpacker->image, &unpacker->ids, &session->diag);
}

static void
temporary_image__unpacked_by_several_at_once__goes_to_one(void **state)
{
    UNUSED(state);
    struct world world;
    struct session session;
    struct buf image = BUF_EMPTY;
    struct unpacker unpackers[4];
    world_open(&world, 4096, POOL_PAGES);
    session_init(&session, &world);
    const struct temporary_table made = make_table(&session);
    const struct object_id ids[] = {made.id, made.index};
    fill_table(&session, made.id);
    assert_int_equal(store_pack_temporary(world.store, &session.waiter,
                                          slice_make(ids, sizeof(ids)), SIZE_MAX, &image,
                                          &session.diag),
                     STATUS_OK);
    store_forget_temporary(world.store, ids, ARRAY_SIZE(ids));
    for (size_t i = 0; i < ARRAY_SIZE(unpackers); i++) {
        unpackers[i] = (struct unpacker){.image = buf_slice(&image)};
        session_init(&unpackers[i].session, &world);
        assert_int_equal(thread_start(&unpackers[i].thread, THREAD_ANY, "test", unpack_image,
                                      &unpackers[i], &session.diag),
                         STATUS_OK);
    }
    size_t refused_count = 0;
    for (size_t i = 0; i < ARRAY_SIZE(unpackers); i++) {
        thread_join(&unpackers[i].thread);
        refused_count += unpackers[i].status == STATUS_CONFLICT;
        buf_deinit(&unpackers[i].ids);
        session_deinit(&unpackers[i].session);
    }
    assert_int_equal(refused_count, ARRAY_SIZE(unpackers) - 1);
    assert_int_equal(count_rows(&session, made.id), ROW_COUNT);
    buf_deinit(&image);
    session_deinit(&session);
    world_close(&world);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(temporary_table__larger_than_memory__leaves_nothing_behind),
        cmocka_unit_test(temporary_table__changed_with_a_permanent_one__is_not_in_the_log),
        cmocka_unit_test(temporary_table__changed_during_its_vacuum__stays_whole),
        cmocka_unit_test(temporary_image__unpacked_by_several_at_once__goes_to_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
