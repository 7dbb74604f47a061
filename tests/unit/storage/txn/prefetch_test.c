/* prefetch_test.c: apply asks the disk early for the pages that it will read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/txn_state.h"
#include "tests/unit/storage/txn/lab.h"

#define ROWS 40000U
#define CHANGES 60U
#define SLOTS_MAX 4096U

/* The simulated disk with a read_ahead operation. */
struct watched_disk {
    struct vfs_ops ops; /* first: a file leads here */
    bool announced[SLOTS_MAX];
    unsigned surprise_count; /* reads that were not announced */
};

static void
note_read_ahead(struct vfs_file *file, uint64_t offset, uint64_t size)
{
    struct watched_disk *disk = (struct watched_disk *)(uintptr_t)file->vfs->ops;
    for (uint64_t at = offset; at < offset + size; at += 4096) {
        disk->announced[at / 4096 % SLOTS_MAX] = true;
    }
}

static void
note_operation(void *arg, const struct sim_operation *operation)
{
    struct watched_disk *disk = arg;
    disk->surprise_count += operation->kind == SIM_OPERATION_READ &&
                            !disk->announced[operation->offset / 4096 % SLOTS_MAX];
}

static void
load(struct lab *lab)
{
    struct index_definition index = {.index = {20001}, .table = LAB_TABLE, .column_count = 1};
    struct change_result result;
    index.columns[0] = (struct index_column){.column_no = 0, .kind = COLUMN_INT8};
    struct txn *txn = lab_begin(lab);
    for (unsigned i = 0; i < ROWS; i++) {
        lab_insert(lab, txn, i, "a row of some length");
    }
    assert_int_equal(index_create(txn, &index, &result, &lab->diag), STATUS_OK);
    lab_commit(lab, txn);
}

/* Each transaction needs a page of the row map, a heap page and two leaves of its own. */
static void
change_scattered_rows(struct lab *lab)
{
    for (unsigned i = 0; i < CHANGES; i++) {
        unsigned place = i * 37 % CHANGES * (ROWS / CHANGES);
        struct txn *txn = lab_begin(lab);
        assert_int_equal(lab_update(lab, txn, (struct row_id){place + 1}, place + 1, "short"),
                         ROW_DONE);
        lab_insert(lab, txn, place + ROWS / CHANGES / 2, "new");
        lab_commit(lab, txn);
    }
}

/* Goal: with nothing in the pool, nearly every page of row map, heap and index is announced
 * before it is read, and the state is the primary's. */
static void
store_prefetch__cold_pool__announces_the_reads(void **state)
{
    struct lab_pair *f = *state;
    struct lab *follower = &f->follower;
    load(&f->primary);
    lab_catch_up(follower, 0);
    struct diag diag = {0};
    assert_int_equal(store_fill_indexes(follower->store, &follower->waiter, &diag), STATUS_OK);
    lab_checkpoint(follower);
    const struct vfs_ops *ops = follower->env.vfs->ops;
    struct watched_disk disk = {.ops = *ops};
    disk.ops.read_ahead = note_read_ahead;
    follower->env.vfs->ops = &disk.ops;
    lab_crash(follower);
    size_t first = f->log->count;
    change_scattered_rows(&f->primary);
    struct slice entries[CHANGES];
    for (unsigned i = 0; i < CHANGES; i++) {
        entries[i] = buf_slice(&f->log->entries[first + i].bytes);
    }
    memset(disk.announced, 0, sizeof(disk.announced)); /* by the start */
    sim_vfs_on_operation(follower->disk, note_operation, &disk);
    uint64_t reads = pages_counts_of_thread().reads;
    for (unsigned done = 0; done < CHANGES;) {
        done += store_prefetch(follower->store, entries + done, CHANGES - done);
        lab_catch_up(follower, first + done);
    }
    sim_vfs_on_operation(follower->disk, NULL, NULL);
    follower->env.vfs->ops = ops;
    assert_in_range(pages_counts_of_thread().reads - reads, 3 * CHANGES, SLOTS_MAX);
    assert_in_range(disk.surprise_count, 0, CHANGES / 2);
    lab_same_state(&f->primary, follower);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(store_prefetch__cold_pool__announces_the_reads,
                                        lab_pair_setup, lab_pair_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
