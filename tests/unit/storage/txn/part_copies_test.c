/* part_copies_test.c: checkpoints that copy the parts of open transactions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/storage/txn/lab.h"

#include "base/release.h"
#include "storage/store_parts.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_state.h"

#define ROWS 2000 /* two parts, and a rest */

static void
finalize(struct lab_pair *f)
{
    struct buf payload = BUF_EMPTY;
    upgrade_entry_encode(&payload, this_release.version);
    lab_log_append(f->log, ENTRY_UPGRADE, buf_slice(&payload));
    buf_deinit(&payload);
    lab_catch_up(&f->primary, 0);
}

static struct txn *
write_much(struct lab_pair *f, struct txn *txn)
{
    char text[1250] = {0};
    memset(text, 'x', sizeof(text) - 1);
    txn = txn != NULL ? txn : lab_begin(&f->primary);
    for (int i = 0; i < ROWS; i++) {
        lab_insert(&f->primary, txn, i, text);
    }
    lab_catch_up(&f->follower, 0);
    return txn;
}

static enum status
copy_parts(struct lab *lab)
{
    struct checkpoint_result result;
    return store_checkpoint_with_parts(lab->store, &result, &lab->diag);
}

/* Empties the entries that the root of the follower does not need. */
static void
let_log_go(struct lab_pair *f)
{
    uint64_t needs = store_checkpoint_needs(f->follower.store);
    uint64_t last = needs != 0 ? needs - 1 : store_checkpoint_index(f->follower.store);
    for (uint64_t i = 0; i < last; i++) {
        buf_clear(&f->log->entries[i].bytes);
    }
}

static void
commit_whole(struct lab_pair *f, struct txn *txn, unsigned row_count)
{
    lab_commit(&f->primary, txn);
    lab_catch_up(&f->follower, 0);
    lab_same_state(&f->primary, &f->follower);
    assert_int_equal(lab_count_now(&f->follower), row_count);
}

/* The second transaction ends first, and its copies go while those of the first one stay. */
static void
commit__log_gone_and_restarted__reads_the_copies(void **state)
{
    struct lab_pair *f = *state;
    struct lab *q = &f->follower;
    finalize(f);
    struct txn *first = write_much(f, NULL), *second = write_much(f, NULL);
    assert_int_equal(copy_parts(q), STATUS_OK);
    assert_int_equal(store_checkpoint_needs(q->store), 0);
    size_t copied = first->part_count;
    txn_abort(second);
    lab_catch_up(&f->primary, 0);
    write_much(f, first);
    lab_checkpoint(q);
    assert_int_equal(q->store->part_copies.count, copied);
    assert_int_equal(store_checkpoint_needs(q->store), first->part_indexes[copied]);
    let_log_go(f);
    lab_crash(q);
    assert_int_equal(store_checkpoint_needs(q->store), first->part_indexes[copied]);
    struct space_id space = q->store->part_copies.items[0].space;
    assert_int_equal(store_space_use(q->store, space), SPACE_OF_STORE);
    commit_whole(f, first, 2 * ROWS);
    lab_checkpoint(q);
    assert_int_equal(q->store->part_copies.count, 0);
    assert_int_equal(store_space_use(q->store, space), SPACE_UNUSED);
    assert_true(store_check(q->store, true, &q->diag));
}

static void
checkpoint__before_finalize__copies_nothing(void **state)
{
    struct lab_pair *f = *state;
    struct txn *txn = write_much(f, NULL);
    assert_int_equal(copy_parts(&f->follower), STATUS_OK);
    assert_int_equal(store_checkpoint_needs(f->follower.store), txn->part_indexes[0]);
    txn_abort(txn);
}

static enum status
refuse_root(void *arg, uint64_t index, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(index);
    return diag_fail(diag, STATUS_LIMIT, "53100", "no room");
}

/* Neither a lack of room nor a failed checkpoint lets log go, and a later checkpoint does. */
static void
checkpoint__no_room__the_log_keeps_the_parts(void **state)
{
    struct lab_pair *f = *state;
    struct lab *q = &f->follower;
    finalize(f);
    struct txn *txn = write_much(f, NULL);
    store_set_room(q->store, 0);
    assert_int_equal(copy_parts(q), STATUS_OK);
    assert_int_equal(store_checkpoint_needs(q->store), txn->part_indexes[0]);
    store_set_room(q->store, UINT64_MAX);
    q->store->options.log_durable = refuse_root;
    assert_int_equal(copy_parts(q), STATUS_LIMIT);
    q->store->options.log_durable = NULL;
    assert_int_equal(copy_parts(q), STATUS_OK);
    assert_int_equal(store_checkpoint_needs(q->store), txn->part_indexes[0]);
    assert_int_equal(copy_parts(q), STATUS_OK);
    assert_int_equal(store_checkpoint_needs(q->store), 0);
    let_log_go(f);
    lab_crash(q);
    commit_whole(f, txn, ROWS);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, lab_pair_setup, lab_pair_teardown)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(commit__log_gone_and_restarted__reads_the_copies),
        TEST(checkpoint__before_finalize__copies_nothing),
        TEST(checkpoint__no_room__the_log_keeps_the_parts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
