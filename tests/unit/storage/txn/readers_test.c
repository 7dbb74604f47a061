/* readers_test.c: transactions begin and end without the store's mutex, while
 * pages are pruned and vacuumed, and while others look at all transactions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/storage/txn/lab.h"

#include "base/thread.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/lock_list.h"
#include "storage/txn/locks/txn_locks.h"

#include <sched.h>

#define ROWS 6
#define READERS 3
#define UPDATES 600
#define FILLER "a text that makes the page full after a few versions, so that it is pruned"

struct world {
    struct lab *lab;
    struct row_id rows[ROWS]; /* each commit gives all of them one new key */
    _Atomic(bool) is_over;
    _Atomic(unsigned) read_count, wrong_count, vacuum_count;
};

struct visitor {
    struct world *world;
    struct thread thread;
    struct waiter waiter;
    uint64_t owner;
};

static struct txn *
begin_reading(struct store *store, struct waiter *waiter, uint64_t owner)
{
    const struct txn_options options = {
        .isolation = ISOLATION_REPEATABLE_READ, .waiter = waiter, .owner = owner};
    struct txn *txn;
    ASSERT(txn_begin(store, &options, &txn, NULL) == STATUS_OK);
    ASSERT(table_lock(txn, LAB_TABLE, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, NULL) == STATUS_OK);
    txn_take_snapshot(txn);
    return txn;
}

static void
read_rows(void *arg)
{
    struct visitor *visitor = arg;
    struct world *w = visitor->world;
    while (!w->is_over) {
        visitor->owner += 5; /* so the readers meet on the shelves, and make new structs */
        struct txn *txn = begin_reading(w->lab->store, &visitor->waiter, visitor->owner);
        const int64_t key = lab_read(w->lab, txn, w->rows[0]);
        for (unsigned i = 0; i < ROWS; i++) {
            w->wrong_count += key < 0 || lab_read(w->lab, txn, w->rows[i]) != key;
            if (visitor->owner % ROWS == i) {
                sched_yield();
            }
        }
        w->wrong_count += store_recent_horizon(w->lab->store).v > txn_snapshot_csn(txn).v;
        txn_end_read_only(txn);
        w->read_count++;
    }
}

static void
vacuum_and_look(void *arg)
{
    struct visitor *visitor = arg;
    struct world *w = visitor->world;
    struct store *store = w->lab->store;
    while (!w->is_over) {
        struct vacuum_result result;
        struct buf reports = BUF_EMPTY;
        ASSERT(store_vacuum(store, LAB_TABLE, &visitor->waiter, &result, NULL) == STATUS_OK);
        locks_list(store, &reports);
        buf_deinit(&reports);
        txn_wake_everyone(store);
        w->vacuum_count++;
        sched_yield();
    }
}

static void
update_all(struct world *w, int64_t key)
{
    struct txn *txn = lab_begin(w->lab);
    if (key % 50 == 0) { /* it waits for the ends of the readers, and they queue behind it */
        assert_int_equal(
            table_lock(txn, LAB_TABLE, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, NULL),
            STATUS_OK);
    }
    for (unsigned i = 0; i < ROWS; i++) {
        assert_int_equal(lab_update(w->lab, txn, w->rows[i], key, FILLER), ROW_DONE);
    }
    lab_commit(w->lab, txn);
}

static void
snapshots__beside_pruning_and_vacuum__lose_no_version(void **state)
{
    struct world w = {.lab = &((struct lab_pair *)*state)->primary};
    struct txn *txn = lab_begin(w.lab);
    for (unsigned i = 0; i < ROWS; i++) {
        w.rows[i] = lab_insert(w.lab, txn, 0, FILLER);
    }
    lab_commit(w.lab, txn);
    struct visitor visitors[READERS + 1];
    for (unsigned i = 0; i <= READERS; i++) {
        visitors[i] = (struct visitor){.world = &w, .owner = i};
        waiter_init(&visitors[i].waiter);
        assert_int_equal(thread_start(&visitors[i].thread, THREAD_ANY, "visitor",
                                      i < READERS ? read_rows : vacuum_and_look, &visitors[i],
                                      NULL),
                         STATUS_OK);
    }
    for (int64_t key = 1; key <= UPDATES || w.read_count < UPDATES || w.vacuum_count < 20;
         key++) {
        update_all(&w, key);
        if (key % 8 == 0) {
            sched_yield();
        }
    }
    w.is_over = true;
    for (unsigned i = 0; i <= READERS; i++) {
        thread_join(&visitors[i].thread);
        waiter_deinit(&visitors[i].waiter);
    }
    assert_int_equal(w.wrong_count, 0);
}

/* Method: this thread holds them all, so that it would stop if it took one of them again. */
static void
reader__whole_life__takes_no_lock_mutex(void **state)
{
    struct lab *lab = &((struct lab_pair *)*state)->primary;
    locks__freeze(lab->store);
    struct txn *txn = begin_reading(lab->store, &lab->waiter, 5);
    txn_release(txn, txn_savepoint(txn));
    assert_true(table_lock_held(txn, LAB_TABLE, TABLE_LOCK_ACCESS_SHARE));
    txn_end_read_only(txn);
    locks__thaw(lab->store);
}

static void
commit_one_row(struct lab *lab)
{
    struct txn *txn = lab_begin(lab);
    lab_insert(lab, txn, 1, "");
    lab_commit(lab, txn);
}

/* Method: as above. Nobody waits for the writer, so it has no use for that mutex. */
static void
writer__whole_life__takes_no_mutex_of_all_transactions(void **state)
{
    struct lab *lab = &((struct lab_pair *)*state)->primary;
    const uint64_t before = store_visible_csn(lab->store);
    mutex_lock(&lab->store->txns.mu);
    struct txn *txn = lab_begin(lab);
    const uint64_t savepoint = txn_savepoint(txn);
    lab_insert(lab, txn, 1, "");
    txn_release(txn, savepoint);
    lab_commit(lab, txn);
    mutex_unlock(&lab->store->txns.mu);
    assert_true(store_visible_csn(lab->store) > before);
}

static void
recent_horizon__reader_ends__moves_with_the_next_commit(void **state)
{
    struct lab *lab = &((struct lab_pair *)*state)->primary;
    struct txn *reader = begin_reading(lab->store, &lab->waiter, 1);
    const uint64_t seen = txn_snapshot_csn(reader).v;
    commit_one_row(lab);
    assert_int_equal(store_recent_horizon(lab->store).v, seen);
    txn_end_read_only(reader);
    assert_int_equal(store_recent_horizon(lab->store).v, seen);
    assert_int_equal(store_horizon(lab->store).v, store_visible_csn(lab->store));
    commit_one_row(lab);
    assert_int_equal(store_recent_horizon(lab->store).v, store_visible_csn(lab->store));
}

#define LAB_TEST(test)                                                                         \
    cmocka_unit_test_setup_teardown(test, lab_pair_setup_alone, lab_pair_teardown)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        LAB_TEST(snapshots__beside_pruning_and_vacuum__lose_no_version),
        LAB_TEST(reader__whole_life__takes_no_lock_mutex),
        LAB_TEST(writer__whole_life__takes_no_mutex_of_all_transactions),
        LAB_TEST(recent_horizon__reader_ends__moves_with_the_next_commit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
