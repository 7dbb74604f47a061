/* undone_test.c: what rolled-back work leaves on followers and after a crash.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/txn_state.h"
#include "tests/unit/storage/txn/lab.h"

static const struct index_definition on_text = {
    .index = {20100},
    .table = {20000},
    .column_count = 1,
    .columns = {{.column_no = 1, .kind = COLUMN_BYTES}}};

/* Ships a part. The texts are too long for a key. */
static void
load(struct lab *lab, struct txn *txn)
{
    char text[1250] = {0};
    memset(text, 'x', sizeof(text) - 1);
    for (int i = 0; i < 1000; i++) {
        lab_insert(lab, txn, i, text);
    }
}

static bool
vacuum_is_due(struct lab *lab)
{
    struct object_id table;
    return store_vacuum_candidates(lab->store, &table, 1) == 1;
}

static void
load__rolled_back__follower_asks_for_vacuum(void **state)
{
    struct lab_pair *f = *state;
    struct txn *txn = lab_begin(&f->primary);
    load(&f->primary, txn);
    txn_abort(txn);
    lab_catch_up(&f->follower, 0);
    assert_true(vacuum_is_due(&f->follower));
}

static void
load__cut_by_crash__asks_for_vacuum(void **state)
{
    struct lab_pair *f = *state;
    struct txn *txn = lab_begin(&f->primary);
    load(&f->primary, txn);
    lab_catch_up(&f->follower, 0);
    lab_checkpoint(&f->primary);
    lab_checkpoint(&f->follower);
    txn_abort(txn);
    lab_crash(&f->primary);
    lab_crash(&f->follower);
    assert_true(vacuum_is_due(&f->primary));
    assert_true(vacuum_is_due(&f->follower));
}

/* Method: an older transaction keeps the first vacuum from removing the rows. */
static void
load__left_by_vacuum__asks_again(void **state)
{
    struct lab *p = &((struct lab_pair *)*state)->primary;
    struct vacuum_result result;
    struct txn *older = lab_begin(p), *txn = lab_begin(p);
    lab_insert(p, older, 1, "a");
    load(p, txn);
    txn_abort(txn);
    assert_int_equal(store_vacuum(p->store, LAB_TABLE, NULL, &result, &p->diag), STATUS_OK);
    lab_commit(p, older);
    assert_true(vacuum_is_due(p));
}

/* The follower hears of the rollback only with the commit. It gets the rows before the index,
 * and could read them again after its restart. */
static void
savepoint__rolled_back__stays_out_of_new_index(void **state)
{
    struct lab_pair *f = *state;
    struct lab *p = &f->primary, *q = &f->follower;
    struct change_result result;
    struct txn *open = lab_begin(p);
    uint64_t savepoint = txn_savepoint(open);
    load(p, open);
    txn_rollback_to(open, savepoint);
    struct txn *txn = lab_begin(p);
    assert_int_equal(index_create(txn, &on_text, &result, &p->diag), STATUS_OK);
    lab_commit(p, txn);
    lab_catch_up(q, 0);
    assert_int_equal(store_fill_indexes(q->store, &q->waiter, &q->diag), STATUS_OK);
    lab_checkpoint(q);
    lab_crash(q);
    char text[600] = {0};
    memset(text, 'y', sizeof(text) - 1);
    for (int i = 0; i < 2000; i++) {
        lab_insert(p, open, i, text);
    }
    lab_commit(p, open);
    lab_catch_up(q, 0);
    txn = lab_begin(q);
    bool usable = index_usable(txn, on_text.index);
    txn_abort(txn);
    assert_true(usable);
}

/* The session of the former primary has not taken its ALTER back when the TRUNCATE comes. */
static void
alter__lost_with_its_term__does_not_keep_truncated_rows_in_hash(void **state)
{
    struct lab_pair *f = *state;
    struct lab *p = &f->primary, *q = &f->follower;
    struct table_definition wider = {.column_count = 3,
                                     .kinds = {COLUMN_INT8, COLUMN_BYTES, COLUMN_INT4}};
    struct txn *txn = lab_begin(p);
    lab_insert(p, txn, 1, "a");
    lab_commit(p, txn);
    struct txn *lost = lab_begin(p);
    assert_int_equal(table_alter(lost, LAB_TABLE, &wider, &p->diag), STATUS_OK);
    lab_log_new_term(f->log);
    lab_lead(q);
    txn = lab_begin(q);
    assert_int_equal(table_truncate(txn, LAB_TABLE, &q->diag), STATUS_OK);
    lab_commit(q, txn);
    lab_catch_up(p, 0);
    txn_abort(lost);
    lab_same_state(p, q);
}

int
main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, lab_pair_setup, lab_pair_teardown)
    const struct CMUnitTest tests[] = {
        T(load__rolled_back__follower_asks_for_vacuum),
        T(load__cut_by_crash__asks_for_vacuum),
        T(load__left_by_vacuum__asks_again),
        T(savepoint__rolled_back__stays_out_of_new_index),
        T(alter__lost_with_its_term__does_not_keep_truncated_rows_in_hash),
    };
#undef T
    return cmocka_run_group_tests(tests, NULL, NULL);
}
