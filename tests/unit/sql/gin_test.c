/* gin_test.c: GIN indexes find the rows that a sequential scan finds, whatever has happened to
 * the table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "storage/verify/verify.h"
#include "tests/unit/sql/cases.h"

#include <stdlib.h>

#define ROUNDS 12
#define STEPS 40 /* in a round */
#define FLIPS 1500
#define PICK(rng, list) ((list)[rng_below((rng), ARRAY_SIZE(list))])

static void
add_json(struct rng *rng, unsigned depth, struct buf *out)
{
    static const char *const scalars[] = {"1",     "1.0",   "2",    "\"a\"",
                                          "\"b\"", "\"1\"", "true", "null"};
    uint64_t kind = depth == 0 ? 0 : rng_below(rng, 3);
    if (kind == 0) {
        buf_append_text(out, PICK(rng, scalars));
        return;
    }
    buf_append_text(out, kind == 1 ? "[" : "{");
    for (uint64_t left = rng_below(rng, 4); left > 0; left--) {
        if (kind == 2) {
            buf_printf(out, "\"%c\":", 'a' + (int)rng_below(rng, 3));
        }
        add_json(rng, depth - 1, out);
        buf_append_text(out, left > 1 ? "," : "");
    }
    buf_append_text(out, kind == 1 ? "]" : "}");
}

static void
add_array(struct rng *rng, struct buf *out)
{
    static const char *const elements[] = {"a", "b", "c", "d", "e", "1", "NULL"};
    buf_append_text(out, "{");
    for (uint64_t left = rng_below(rng, 4); left > 0; left--) {
        buf_printf(out, "%s%s", PICK(rng, elements), left > 1 ? "," : "");
    }
    buf_append_text(out, "}");
}

/* Replaces $j by a document, $a by an array and $n by a number. The text lies in `out`. */
static const char *
expand(struct rng *rng, const char *pattern, unsigned times, struct buf *out)
{
    buf_clear(out);
    for (unsigned i = 0; i < times; i++) {
        for (const char *at = pattern; *at != 0; at++) {
            if (*at != '$') {
                buf_u8(out, (uint8_t)*at);
            } else if (*++at == 'j') {
                add_json(rng, 1 + (unsigned)rng_below(rng, 3), out);
            } else if (*at == 'a') {
                add_array(rng, out);
            } else {
                buf_printf(out, "%u", (unsigned)rng_below(rng, 60));
            }
        }
    }
    buf_u8(out, 0);
    return (const char *)out->data;
}

static const char *const changes[] = {
    "INSERT INTO t VALUES ($n, '$j', '$a'), ($n, NULL, '$a'), ($n, '$j', NULL)",
    "UPDATE t SET doc = '$j' WHERE n = $n",
    "UPDATE t SET tags = '$a', n = $n WHERE n = $n",
    "UPDATE t SET other = $n WHERE tags && '$a'",
    "UPDATE t SET tags = tags || repeat('packed', 2000) WHERE n = $n",
    "UPDATE t SET doc = doc || (SELECT doc FROM long) WHERE n = $n AND tags @> '{a}'",
    "DELETE FROM t WHERE n = $n",
    "BEGIN; UPDATE t SET doc = '$j', tags = '$a' WHERE n < $n; ROLLBACK",
    "BEGIN; SAVEPOINT s; UPDATE t SET tags = '$a'; ROLLBACK TO s; DELETE FROM t WHERE n = $n; "
    "END",
};

/* The sub-queries hide the operands from the planner, so that it always takes the index. */
static const char *const conditions[] = {
    "doc @> (SELECT '$j'::jsonb)",
    "doc ? ('$a'::text[])[1]",
    "doc ?| '$a'",
    "doc ?& (SELECT '$a'::text[])",
    "doc -> 'a' @> (SELECT '$j'::jsonb) AND n < 40",
    "tags @> (SELECT '$a'::text[])",
    "tags <@ '$a'",
    "tags = '$a'",
    "tags && '$a' AND tags && '$a' AND doc @> '$j'",
};

static void
compare(struct lab_session *session, const char *condition)
{
    static const char select[] = "SELECT count(*), sum(id) FROM t WHERE";
    struct arena arena;
    arena_init(&arena);
    const char *plan =
        lab_run(session, arena_printf(&arena, "EXPLAIN %s %s", select, condition));
    if (strstr(plan, "Bitmap Index Scan") == NULL) {
        fail_msg("%s: %s", condition, plan);
    }
    const char *scanned =
        lab_run(session, arena_printf(&arena, "%s (%s)::int = 1", select, condition));
    assert_null(strstr(scanned, "ERROR"));
    expect(session, arena_printf(&arena, "%s %s", select, condition),
           arena_strdup(&arena, scanned));
    arena_deinit(&arena);
}

static void
check_tables(struct fixture *f)
{
    struct diag diag = {0};
    if (!tables_check(f->lab.store, &diag)) {
        fail_msg("%s", diag.message);
    }
}

/* The lab only counts VACUUM statements. */
static bool
vacuum(struct lab_session *session)
{
    const char *answer = lab_run(session, "SELECT 't'::regclass::oid");
    struct object_id table = {(uint32_t)strtoul(answer + strlen("[oid]\n"), NULL, 10)};
    struct vacuum_result result;
    struct diag diag = {0};
    return store_vacuum(session->lab->store, table, &session->waiter, &result, &diag) ==
           STATUS_OK;
}

static void
restart(struct fixture *f)
{
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
}

/* Session b reads with an old snapshot. A restart applies the log as a replica does. */
static void
gin__random_changes__finds_what_a_scan_finds(void **state)
{
    struct fixture *f = *state;
    struct buf text = BUF_EMPTY;
    struct rng rng;
    rng_seed(&rng, 1);
    expect_state(&f->a,
                 "CREATE TABLE t (n int, doc jsonb, tags text[], other int, id serial); "
                 "CREATE TABLE long AS SELECT jsonb_object_agg(md5(i::text), i) doc "
                 "FROM generate_series(1, 200) i; CREATE INDEX ON t USING gin (doc, tags)",
                 NULL);
    for (unsigned round = 0; round < ROUNDS; round++) {
        const char *rows = expand(&rng, "$n\t$j\t$a\n", 80, &text);
        assert_null(
            strstr(lab_copy(&f->a, "COPY t (n, doc, tags) FROM STDIN", rows, 4096), "ERROR"));
        expect_state(&f->a,
                     "DROP INDEX IF EXISTS part; CREATE INDEX part ON t "
                     "USING gin ((doc -> 'a') jsonb_path_ops) WHERE n < 40",
                     NULL);
        for (unsigned step = 0; step < STEPS; step++) {
            if (step % 10 == 0) {
                expect_state(&f->b, "END; BEGIN ISOLATION LEVEL REPEATABLE READ", NULL);
            }
            expect_state(&f->a, expand(&rng, PICK(&rng, changes), 1, &text), NULL);
            assert_true(step % 7 != 0 || vacuum(&f->a));
            compare(&f->a, expand(&rng, PICK(&rng, conditions), 1, &text));
            compare(&f->b, expand(&rng, PICK(&rng, conditions), 1, &text));
        }
        expect_state(&f->b, "END", NULL);
        check_tables(f);
        if (round == ROUNDS / 2) {
            lab_finalize(&f->lab); /* from here on, leaves have lists of rows */
        }
        if (round % 5 == 4) {
            restart(f);
        }
    }
    expect_state(&f->a, "DELETE FROM t", NULL);
    assert_true(vacuum(&f->a));
    const char *plan = lab_run(&f->a, "EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) "
                                      "SELECT FROM t WHERE tags <@ '{a,b,c,d,e,1}'");
    assert_non_null(strstr(plan, "t_doc_tags_idx (actual rows=0 ")); /* no entry is left */
    buf_deinit(&text);
}

static unsigned long
candidates(struct lab_session *session)
{
    static const char before[] = "t_tags_idx (actual rows=";
    const char *at =
        strstr(lab_run(session, "EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) "
                                "SELECT FROM t WHERE tags @> (SELECT '{new,job}'::text[])"),
               before);
    assert_non_null(at);
    return strtoul(at + strlen(before), NULL, 10);
}

/* The rows were deleted, have lost a term, or were rolled back. */
static void
gin__scan_over_dead_entries__removes_those_that_nobody_needs(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT id, '{new,job}'::text[] tags FROM "
                 "generate_series(1, 3000) id; "
                 "CREATE INDEX ON t USING gin (tags)",
                 NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t", NULL);
    expect_state(
        &f->a,
        "DELETE FROM t WHERE id <= 1000; UPDATE t SET tags = '{done,job}' WHERE id <= 2000; "
        "UPDATE t SET tags = '{new,job,urgent}' WHERE id > 2000",
        NULL);
    assert_int_equal(candidates(&f->a), 3000);
    assert_int_equal(candidates(&f->a), 3000);
    compare(&f->b, "tags @> (SELECT '{new}'::text[])");
    expect_state(&f->b,
                 "END; BEGIN; INSERT INTO t SELECT 0, '{new,job}' FROM generate_series(1, "
                 "500); ROLLBACK",
                 NULL);
    assert_int_equal(candidates(&f->a), 3500);
    assert_in_range(candidates(&f->a), 1000, 1032);
    expect_state(&f->a, "INSERT INTO t SELECT -1, '{job}' FROM generate_series(1, 500)", NULL);
    expect_state(&f->b, "BEGIN; UPDATE t SET tags = '{new,job}' WHERE id < 0; ROLLBACK", NULL);
    assert_in_range(candidates(&f->a), 1500, 1532);
    assert_in_range(candidates(&f->a), 1000, 1064);
    compare(&f->a, "tags @> (SELECT '{job}'::text[])");
    expect_state(&f->a, "UPDATE t SET tags = '{new,job}' WHERE id % 2 = 0", NULL);
    compare(&f->a, "tags @> (SELECT '{new}'::text[])");
    check_tables(f);
    assert_true(vacuum(&f->a));
    check_tables(f);
}

struct vacuumer {
    struct lab_session *session;
    atomic_bool stop;
    bool failed;
};

static void
vacuum_until_stopped(void *arg)
{
    struct vacuumer *vacuumer = arg;
    while (!atomic_load(&vacuumer->stop)) {
        vacuumer->failed |= !vacuum(vacuumer->session);
    }
}

/* A row moves between sets of terms, so it gets back those that vacuum is about to remove. */
static void
gin__terms_return_during_vacuum__keep_their_entries(void **state)
{
    struct fixture *f = *state;
    struct vacuumer vacuumer = {.session = &f->b};
    struct thread thread;
    bool found = true;
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT ARRAY(SELECT generate_series(1, 30)) a, "
                 "ARRAY(SELECT generate_series(31, 60)) b; CREATE INDEX ON t USING gin (a)",
                 NULL);
    lab_start_applier(&f->lab);
    assert_int_equal(thread_start(&thread, THREAD_LANE, "vacuum", vacuum_until_stopped,
                                  &vacuumer, &(struct diag){0}),
                     STATUS_OK);
    for (unsigned i = 0; found && i < FLIPS; i++) {
        found = strcmp(lab_run(&f->a, "UPDATE t SET a = b, b = a WHERE a @> (SELECT a FROM t)"),
                       "UPDATE 1\n") == 0;
    }
    atomic_store(&vacuumer.stop, true);
    thread_join(&thread);
    lab_stop_applier(&f->lab);
    assert_true(found);
    assert_false(vacuumer.failed);
    check_tables(f);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(gin__random_changes__finds_what_a_scan_finds),
        CASE(gin__scan_over_dead_entries__removes_those_that_nobody_needs),
        CASE(gin__terms_return_during_vacuum__keep_their_entries),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
