/* concurrently_test.c: indexes that are created, rebuilt and dropped beside writers have the
 * entries of all rows, and admit no key twice.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "storage/txn/objects/objects.h"
#include "storage/verify/verify.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>
#include <stdlib.h>

#define WRITERS 3
#define ROUNDS 6
#define KEYS 3000

struct writer {
    struct lab_session session;
    struct thread thread;
    struct rng rng;
    atomic_bool stop;
    _Atomic(unsigned) count;
    char surprise[256]; /* the first answer that should not be */
};

static void
write_once(struct writer *writer)
{
    static const char *const forms[] = {
        "INSERT INTO t VALUES (#, #, 'new', ARRAY[#]) ON CONFLICT DO NOTHING",
        "INSERT INTO t SELECT # + g, # + g, 'batch', '{}' FROM generate_series(1, 3) g",
        "UPDATE t SET u = # WHERE id = #",
        "UPDATE t SET s = md5('#'), a = ARRAY[#, #] WHERE id = #",
        "UPDATE t SET s = (SELECT string_agg(md5((g + #)::text), '') "
        "FROM generate_series(1, 99) g) WHERE id = #",
        "UPDATE t SET a = a WHERE id = #",
        "DELETE FROM t WHERE id = #",
        "BEGIN; UPDATE t SET u = #, s = 'undone' WHERE id = #; ROLLBACK",
    };
    struct buf text = BUF_EMPTY;
    for (const char *at = forms[rng_below(&writer->rng, ARRAY_SIZE(forms))]; *at != 0; at++) {
        if (*at == '#') {
            buf_printf(&text, "%u", (unsigned)rng_below(&writer->rng, KEYS));
        } else {
            buf_u8(&text, (uint8_t)*at);
        }
    }
    buf_u8(&text, 0);
    const char *error = strstr(lab_run(&writer->session, (const char *)text.data), "ERROR ");
    if (error != NULL) {
        if (strstr(error, "23505") == NULL && strstr(error, "40P01") == NULL) {
            snprintf(writer->surprise, sizeof(writer->surprise), "%s", error);
        }
        UNUSED(lab_run(&writer->session, "ROLLBACK"));
    }
    buf_deinit(&text);
}

static void
write_until_stopped(void *arg)
{
    struct writer *writer = arg;
    while (!atomic_load(&writer->stop)) {
        write_once(writer);
        atomic_fetch_add(&writer->count, 1);
    }
}

static void
check_tables(struct fixture *f)
{
    struct diag diag = {0};
    if (!tables_check(f->lab.store, &diag)) {
        fail_msg("%s", diag.message);
    }
}

static struct object_id
oid_of(struct lab_session *session, const char *name)
{
    char text[128];
    snprintf(text, sizeof(text), "SELECT '%s'::regclass::oid", name);
    const char *answer = lab_run(session, text);
    return (struct object_id){(uint32_t)strtoul(answer + strlen("[oid]\n"), NULL, 10)};
}

/* Runs the statement while all writers are at work, and gives its answer. */
static const char *
run_beside_writers(struct fixture *f, struct writer *writers, const char *statement)
{
    for (unsigned i = 0; i < WRITERS; i++) {
        atomic_store(&writers[i].stop, false);
        atomic_store(&writers[i].count, 0);
        assert_int_equal(thread_start(&writers[i].thread, THREAD_LANE, "writer",
                                      write_until_stopped, &writers[i], &(struct diag){0}),
                         STATUS_OK);
        while (atomic_load(&writers[i].count) == 0) {
            thread_sleep_us(100);
        }
    }
    const char *answer = lab_run(&f->a, statement);
    for (unsigned i = 0; i < WRITERS; i++) {
        atomic_store(&writers[i].stop, true);
    }
    for (unsigned i = 0; i < WRITERS; i++) {
        thread_join(&writers[i].thread);
        assert_string_equal(writers[i].surprise, "");
    }
    return answer;
}

static void
expect_unique(struct fixture *f, const char *column)
{
    char text[128];
    snprintf(text, sizeof(text), "SELECT count(*) = count(DISTINCT %s + 0) AS ok FROM t",
             column);
    expect(&f->b, text, "[ok]\nt\nSELECT 1\n");
}

/* Writers make duplicates of u while no index forbids it, so its index may be refused. */
static void
run_round(struct fixture *f, struct writer *writers)
{
    static const char *const statements[] = {
        "CREATE INDEX CONCURRENTLY by_s ON t (left(s, 40)) WHERE s <> 'new'",
        "CREATE INDEX CONCURRENTLY by_a ON t USING gin (a)",
        "REINDEX TABLE CONCURRENTLY t",
        "DROP INDEX CONCURRENTLY by_s",
        "DROP INDEX CONCURRENTLY by_a",
        "DROP INDEX CONCURRENTLY IF EXISTS by_u",
    };
    struct vacuum_result result;
    expect_state(&f->a, "UPDATE t SET u = id + 100000", NULL);
    const char *answer =
        run_beside_writers(f, writers, "CREATE UNIQUE INDEX CONCURRENTLY by_u ON t (u)");
    bool is_unique = strcmp(answer, "CREATE INDEX\n") == 0;
    assert_true(is_unique || strstr(answer, "ERROR 23505") != NULL);
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        expect_unique(f, is_unique ? "u" : "id");
        assert_null(strstr(run_beside_writers(f, writers, statements[i]), "ERROR"));
        check_tables(f);
        assert_int_equal(store_vacuum(f->lab.store, oid_of(&f->a, "t"), &f->a.waiter, &result,
                                      &(struct diag){0}),
                         STATUS_OK);
    }
}

static void
concurrently__random_writers__indexes_are_whole(void **state)
{
    struct fixture *f = *state;
    struct writer *writers = calloc(WRITERS, sizeof(*writers));
    assert_non_null(writers);
    expect_state(&f->a,
                 "CREATE TABLE t (id int PRIMARY KEY, u int, s text, a int[]); "
                 "INSERT INTO t SELECT g, g, g, ARRAY[g] FROM generate_series(1, 2000) g",
                 NULL);
    lab_start_applier(&f->lab);
    for (unsigned i = 0; i < WRITERS; i++) {
        lab_connect(&f->lab, &writers[i].session);
        rng_seed(&writers[i].rng, i + 1);
    }
    for (unsigned round = 0; round < ROUNDS; round++) {
        run_round(f, writers);
    }
    for (unsigned i = 0; i < WRITERS; i++) {
        lab_disconnect(&writers[i].session);
    }
    lab_stop_applier(&f->lab);
    free(writers);
}

/* A row of a transaction that is open at the swap must keep its key from others. */
static void
reindex_concurrently__open_writer__keeps_its_key(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t (id int PRIMARY KEY); SET lock_timeout = 1", NULL);
    expect_state(&f->b, "BEGIN; INSERT INTO t VALUES (1)", NULL);
    expect(&f->a, "REINDEX INDEX CONCURRENTLY t_pkey", "REINDEX\n");
    expect_state(&f->a, "INSERT INTO t VALUES (1)", "55P03");
    expect_state(&f->b, "COMMIT", NULL);
    expect_state(&f->a, "INSERT INTO t VALUES (1)", "23505");
    check_tables(f);
}

/* An invalid index is not kept up, so it lacks the second row. */
static void
reindex__invalid_index__works_again(void **state)
{
    static const char *const statements[] = {"REINDEX INDEX CONCURRENTLY by_n",
                                             "REINDEX INDEX by_n"};
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t (n int); CREATE INDEX by_n ON t (n)", NULL);
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        struct generation *index = objects_pin(f->lab.store, oid_of(&f->a, "by_n"));
        atomic_store(&index->index_state, INDEX_INVALID);
        generation_unpin(index);
        expect_state(&f->a, "DELETE FROM t; INSERT INTO t VALUES (7); SET enable_seqscan = off",
                     NULL);
        expect(&f->a, statements[i], "REINDEX\n");
        assert_non_null(strstr(lab_run(&f->a, "EXPLAIN SELECT n FROM t WHERE n = 7"), "by_n"));
        expect(&f->a, "SELECT n FROM t WHERE n = 7", "[n]\n7\nSELECT 1\n");
    }
}

static void
reindex_concurrently__after_set_tablespace__older_snapshot_finds_its_rows(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLESPACE other LOCATION '/other'", NULL);
    expect_state(&f->a, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (7)", NULL);
    expect_state(&f->b, "SET enable_seqscan = off", NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "DELETE FROM t", NULL);
    expect_state(&f->a, "ALTER INDEX t_pkey SET TABLESPACE other", NULL);
    expect(&f->a, "REINDEX INDEX CONCURRENTLY t_pkey", "REINDEX\n");
    expect(&f->b, "SELECT id FROM t WHERE id = 7", "[id]\n7\nSELECT 1\n");
    expect_state(&f->b, "INSERT INTO t VALUES (8)", NULL); /* it may write, too */
    expect(&f->b, "SELECT id FROM t WHERE id = 8", "[id]\n8\nSELECT 1\n");
    expect_state(&f->b, "COMMIT", NULL);
    expect_state(&f->a, "INSERT INTO t VALUES (8)", "23505");
    check_tables(f);
}

static uint64_t
index_bytes(struct fixture *f)
{
    struct object_size size;
    expect(&f->a, "CHECKPOINT", "CHECKPOINT\n");
    assert_int_equal(object_size(f->lab.store, oid_of(&f->a, "by_s"), &size, NULL), STATUS_OK);
    return size.index_bytes;
}

/* A cursor goes on in the old tree. A restart finds the new tree, and frees the old one. */
static void
reindex_concurrently__bloated_index__shrinks(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT g, lpad(g::text, 200, '0') s "
                 "FROM generate_series(1, 5000) g; CREATE INDEX by_s ON t (s)",
                 NULL);
    expect_state(&f->a, "DELETE FROM t WHERE g % 10 > 0", NULL);
    uint64_t bloated = index_bytes(f);
    expect_state(&f->b,
                 "BEGIN; SET LOCAL enable_seqscan = off; "
                 "DECLARE c CURSOR FOR SELECT g FROM t ORDER BY s; MOVE 1 IN c",
                 NULL);
    expect(&f->a, "REINDEX TABLE CONCURRENTLY t", "REINDEX\n");
    expect_state(&f->a, "CREATE TABLE other ()", NULL);
    assert_true(index_bytes(f) < bloated / 5);
    assert_true(store_keeps_dropped(f->lab.store));
    expect(&f->b, "MOVE ALL IN c", "MOVE 499\n");
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
    assert_true(index_bytes(f) < bloated / 5);
    assert_false(store_keeps_dropped(f->lab.store));
    check_tables(f);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(concurrently__random_writers__indexes_are_whole),
        CASE(reindex_concurrently__open_writer__keeps_its_key),
        CASE(reindex__invalid_index__works_again),
        CASE(reindex_concurrently__after_set_tablespace__older_snapshot_finds_its_rows),
        CASE(reindex_concurrently__bloated_index__shrinks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
