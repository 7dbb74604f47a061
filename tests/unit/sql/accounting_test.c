/* accounting_test.c: the shares of nodes (sql/accounting/accounting.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "sql/accounting/accounting.h"
#include "storage/txn/usage.h"
#include "tests/lib/unit.h"

#define INDEX_ID 20000U

static void
scan(struct accounting *node, uint64_t count)
{
    tally_book_merge(accounting_book(node, BOOK_RELATIONS),
                     &(struct tally){.key = INDEX_ID, .values[USAGE_SCANS] = count});
}

static uint64_t
scans(struct accounting *node)
{
    struct tally_set set = accounting_read(node, BOOK_RELATIONS, ACCOUNTING_OF_CLUSTER);
    uint64_t count = tally_set_get(&set, INDEX_ID)->values[USAGE_SCANS];
    tally_set_clear(&set);
    return count;
}

static void
ask(struct accounting *asking, struct accounting *asked)
{
    struct buf question = BUF_EMPTY, answer = BUF_EMPTY;
    accounting_ask(asking, BOOK_RELATIONS, &question);
    accounting_answer(asked, BOOK_RELATIONS, buf_slice(&question), &answer);
    accounting_hear(asking, BOOK_RELATIONS, buf_slice(&answer));
    buf_deinit(&question);
    buf_deinit(&answer);
}

/* Takes `node`; gives what it is after a restart under that Raft id. */
static struct accounting *
restart(struct accounting *node, uint64_t origin)
{
    struct buf saved = BUF_EMPTY;
    (void)accounting_save(node, BOOK_RELATIONS, &saved);
    accounting_delete(node);
    node = accounting_new(clock_system(), origin);
    accounting_load(node, BOOK_RELATIONS, buf_slice(&saved));
    buf_deinit(&saved);
    return node;
}

/* Goal: each scan counts once, whoever has told of it, also when its node is gone for good. */
static void
shares__told_on_and_restarted__count_once(void **state)
{
    struct accounting *a = accounting_new(clock_system(), 1);
    struct accounting *b = accounting_new(clock_system(), 2);
    struct accounting *c = accounting_new(clock_system(), 3);
    UNUSED(state);
    scan(a, 1);
    scan(b, 10);
    scan(c, 100);
    ask(b, a);
    accounting_delete(a);
    for (unsigned round = 0; round < 2; round++) {
        ask(c, b);
        ask(b, c);
        assert_int_equal(scans(b), 111);
        assert_int_equal(scans(c), 111);
        b = restart(b, 2);
        c = restart(c, 4 + round); /* a rewind gives a new Raft id */
        assert_int_equal(scans(c), 111);
    }
    accounting_delete(b);
    accounting_delete(c);
}

/* Goal: a node that missed a reset follows it, whichever of the two asks. */
static void
reset__missed__is_followed_later(void **state)
{
    UNUSED(state);
    for (unsigned round = 0; round < 2; round++) {
        struct accounting *a = accounting_new(clock_system(), 1);
        struct accounting *b = accounting_new(clock_system(), 2);
        scan(b, 10);
        ask(a, b);
        accounting_reset(a, BOOK_RELATIONS);
        scan(a, 1);
        a = restart(a, 1);
        ask(round == 0 ? a : b, round == 0 ? b : a);
        ask(a, b);
        ask(b, a);
        assert_int_equal(scans(a), 1);
        assert_int_equal(scans(b), 1);
        accounting_delete(a);
        accounting_delete(b);
    }
}

/* Goal: an answer from before the reset of a database does not bring its counts back. */
static void
reset_of_database__overtakes_an_answer__stays(void **state)
{
    struct accounting *a = accounting_new(clock_system(), 1);
    struct accounting *b = accounting_new(clock_system(), 2);
    struct buf answer = BUF_EMPTY;
    UNUSED(state);
    scan(b, 10);
    accounting_reset_database(a, BOOK_RELATIONS, 30000);
    ask(a, b);
    assert_int_equal(scans(a), 10);
    accounting_answer(b, BOOK_RELATIONS, slice_from_text(""), &answer);
    accounting_reset_database(a, BOOK_RELATIONS, DATABASE_POSTGRES_OID);
    scan(a, 1);
    a = restart(a, 1);
    accounting_hear(a, BOOK_RELATIONS, buf_slice(&answer));
    assert_int_equal(scans(a), 1);
    ask(b, a);
    assert_int_equal(scans(b), 1);
    buf_deinit(&answer);
    accounting_delete(a);
    accounting_delete(b);
}

static void
answer__cut_short__is_ignored(void **state)
{
    struct accounting *a = accounting_new(clock_system(), 1);
    struct accounting *b = accounting_new(clock_system(), 2);
    struct buf answer = BUF_EMPTY;
    UNUSED(state);
    scan(b, 10);
    accounting_answer(b, BOOK_RELATIONS, slice_from_text(""), &answer);
    for (size_t size = 0; size <= answer.size; size++) {
        accounting_hear(a, BOOK_RELATIONS, slice_make(answer.data, size));
        assert_int_equal(scans(a), size == answer.size ? 10 : 0);
    }
    buf_deinit(&answer);
    accounting_delete(a);
    accounting_delete(b);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(shares__told_on_and_restarted__count_once),
        cmocka_unit_test(reset__missed__is_followed_later),
        cmocka_unit_test(reset_of_database__overtakes_an_answer__stays),
        cmocka_unit_test(answer__cut_short__is_ignored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
