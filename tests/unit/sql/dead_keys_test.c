/* dead_keys_test.c: index keys of stored versions, beside DDL and with long values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "storage/verify/verify.h"
#include "tests/unit/sql/cases.h"

#include <stdlib.h>

#define LONG_TEXT "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 200) i)"

/* Session a runs `before`, then t is vacuumed, then a commits. Returns the entries removed. */
static uint64_t
vacuum_after(struct fixture *f, const char *before)
{
    struct vacuum_result result;
    struct diag diag = {0};
    expect_state(&f->a,
                 "CREATE TABLE t (id int PRIMARY KEY, v text); "
                 "INSERT INTO t VALUES (1, repeat('x', 5000))",
                 NULL);
    expect_state(&f->a, before, NULL);
    const char *answer = lab_run(&f->a, "SELECT 't'::regclass::oid");
    struct object_id table = {(uint32_t)strtoul(answer + strlen("[oid]\n"), NULL, 10)};
    assert_int_equal(store_vacuum(f->lab.store, table, NULL, &result, &diag), STATUS_OK);
    expect_state(&f->a, "END", NULL);
    if (!tables_check(f->lab.store, &diag)) {
        fail_msg("%s", diag.message);
    }
    return result.index_entries_removed;
}

static void
vacuum__undone_column_replaced__is_not_decoded(void **state)
{
    assert_int_equal(
        vacuum_after(*state,
                     "BEGIN; ALTER TABLE t ADD n int; UPDATE t SET n = 1000, id = 2; ROLLBACK; "
                     "ALTER TABLE t ADD s text[]; CREATE INDEX ON t (s); CREATE INDEX ON t "
                     "USING gin (s)"),
        1);
}

static void
vacuum__uncommitted_column_and_index__are_ignored(void **state)
{
    assert_int_equal(
        vacuum_after(*state,
                     "BEGIN; UPDATE t SET id = 2; END; BEGIN; ALTER TABLE t ADD n bigint; "
                     "UPDATE t SET n = -1; CREATE INDEX ON t (n)"),
        1);
}

/* The new heap has a row with the id and the key of the dead one in the old heap. */
static void
vacuum__uncommitted_truncate__keeps_its_entries(void **state)
{
    assert_int_equal(
        vacuum_after(*state,
                     "BEGIN; DELETE FROM t; END; BEGIN; TRUNCATE t; INSERT INTO t VALUES (1)"),
        1);
}

/* The term 'both' stays for row 1, whose living version has it. */
static void
vacuum__undone_long_values__lose_their_entries(void **state)
{
    assert_int_equal(vacuum_after(*state,
                                  "BEGIN; CREATE INDEX ON t (md5(v)); "
                                  "CREATE INDEX ON t USING gin ((ARRAY[md5(v), 'both'])); END; "
                                  "BEGIN; UPDATE t SET v = " LONG_TEXT "; "
                                  "INSERT INTO t VALUES (2, " LONG_TEXT "); ROLLBACK"),
                     2 + 4);
}

/* The key has four pieces on pages of 8 KiB. The longer key shares the three full ones. */
static void
vacuum__long_key_changed__keeps_shared_pieces(void **state)
{
    lab_finalize(&((struct fixture *)*state)->lab);
    assert_int_equal(vacuum_after(*state, "BEGIN; CREATE INDEX ON t (v); END; "
                                          "BEGIN; UPDATE t SET v = v || 'y'; END"),
                     1);
}

static void
vacuum__long_keys_gone__lose_all_pieces(void **state)
{
    lab_finalize(&((struct fixture *)*state)->lab);
    assert_int_equal(vacuum_after(*state,
                                  "BEGIN; CREATE INDEX ON t (v); END; "
                                  "BEGIN; INSERT INTO t VALUES (2, " LONG_TEXT "); ROLLBACK; "
                                  "BEGIN; DELETE FROM t; END"),
                     (1 + 5) + (1 + 4));
}

static void
index_scan__long_values__holds_one_at_a_time(void **state)
{
    static struct memory_budget budget; /* outlives the session */
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE TABLE t AS SELECT 1 id, repeat('x', 1000000) v FROM generate_series(1, 40); "
        "CREATE INDEX ON t (id) WHERE v IS NOT NULL",
        NULL);
    memory_budget_init(&budget, (size_t)16 << 20);
    struct memory_account *before = memory_swap_account(memory_account_open(&budget));
    const char *answer =
        lab_run(&f->a, "EXPLAIN ANALYZE SELECT count(*) FROM t WHERE id = 1 AND v IS NOT NULL");
    memory_account_close(memory_swap_account(before));
    if (strstr(answer, "t_id_idx") == NULL || strstr(answer, "ERROR") != NULL) {
        fail_msg("%s", answer);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(index_scan__long_values__holds_one_at_a_time),
        CASE(vacuum__long_key_changed__keeps_shared_pieces),
        CASE(vacuum__long_keys_gone__lose_all_pieces),
        CASE(vacuum__undone_long_values__lose_their_entries),
        CASE(vacuum__uncommitted_truncate__keeps_its_entries),
        CASE(vacuum__undone_column_replaced__is_not_decoded),
        CASE(vacuum__uncommitted_column_and_index__are_ignored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
