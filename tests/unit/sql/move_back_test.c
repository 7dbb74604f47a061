/* move_back_test.c: a cancelled SET TABLESPACE fails if and only if the relation is back in its
 * old tablespace.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#include <stdio.h>

#define MOVE "ALTER TABLE t SET TABLESPACE new"
#define PLACES                                                                                 \
    "SELECT string_agg(spcname, ' ' ORDER BY relname) FROM pg_class, pg_tablespace s "         \
    "WHERE s.oid = reltablespace AND relname IN ('t', 't_pkey')"

struct move_case {
    const char *text;
    const char *said;          /* a part of the answer */
    const char *places;        /* of the table and of its index afterwards */
    const char *meanwhile;     /* another session runs this during the wait; NULL: nothing */
    enum cancel_reason reason; /* that ends the wait; 0: CANCEL_USER */
};

struct waiting {
    struct fixture *f;
    const struct move_case *of;
    uint64_t entry_count_before;
};

static enum status
end_wait(void *arg, struct diag *diag)
{
    const struct waiting *waiting = arg;
    const struct move_case *of = waiting->of;
    struct fixture *f = waiting->f;
    f->lab.await_nodes = NULL;
    if (of->meanwhile != NULL) {
        expect_state(&f->b, of->meanwhile, NULL);
    }
    waiter_cancel_for(&f->a.waiter, of->reason != CANCEL_NONE ? of->reason : CANCEL_USER);
    return waiter_report_cancel(&f->a.waiter, diag);
}

static struct fixture *
begin(void **state, struct waiting *waiting)
{
    assert_int_equal(fixture_open(state), 0);
    struct fixture *f = waiting->f = *state;
    expect_state(&f->a, "CREATE TABLESPACE old LOCATION '/old'", NULL);
    expect_state(&f->a, "CREATE TABLESPACE new LOCATION '/new'", NULL);
    expect_state(&f->a, "CREATE TABLESPACE third LOCATION '/third'", NULL);
    expect_state(&f->a,
                 "CREATE TABLE t (id int PRIMARY KEY USING INDEX TABLESPACE third) "
                 "TABLESPACE old; INSERT INTO t VALUES (7); SET lock_timeout = 1",
                 NULL);
    f->lab.await_nodes = end_wait;
    f->lab.await_arg = waiting;
    return f;
}

static void
end(void **state, const struct move_case *of, const char *answer)
{
    struct fixture *f = *state;
    char places[64];
    if (strstr(answer, of->said) == NULL ||
        (strstr(answer, "ERROR") == NULL) != (strstr(of->said, "ERROR") == NULL)) {
        fail_msg("%s, and %s meanwhile, said %s", of->text, of->meanwhile, answer);
    }
    assert_int_equal(sql_txn_status(f->a.session), SQL_TXN_IDLE);
    expect_state(&f->b, "COMMIT", NULL);
    f->b.brief = true;
    snprintf(places, sizeof(places), "%s\n", of->places);
    expect(&f->b, PLACES, places);
    assert_int_equal(fixture_close(state), 0);
}

static void
cancel__simple_protocol__answer_tells_the_place(void **state)
{
    static const struct move_case cases[] = {
        {MOVE, "ERROR 57014", .places = "old third"},
        {MOVE, "ERROR 57014", "old third", .reason = CANCEL_TIMEOUT},
        {"ALTER INDEX t_pkey SET TABLESPACE pg_default", "ERROR 57014", .places = "old third"},
        {MOVE, "ERROR 57014", "old third", .meanwhile = "INSERT INTO t VALUES (8)"},
        {MOVE, "ERROR 57014", "old third", .meanwhile = "ALTER TABLE t ADD n int"},
        {MOVE, "is committed", "new third", .reason = CANCEL_SHUTDOWN},
        {MOVE, "is committed", "new third", .meanwhile = "BEGIN; TABLE t"},
        {MOVE, "is committed", "new third", .meanwhile = "DROP TABLESPACE old"},
        {MOVE, "is committed", "third third",
         .meanwhile = "ALTER TABLE t SET TABLESPACE third"},
        {MOVE, "is committed", "", .meanwhile = "DROP TABLE t"},
        {MOVE ", ADD n int", "is committed", .places = "new third"},
        {"BEGIN; " MOVE "; COMMIT", "is committed", .places = "new third"},
        {"DELETE FROM t; " MOVE, "is committed", .places = "new third"},
        {"DO 'BEGIN " MOVE "; END'", "is committed", .places = "new third"},
        {"REINDEX (TABLESPACE new) INDEX t_pkey", "is committed", .places = "old new"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct waiting waiting = {.of = &cases[i]};
        struct fixture *f = begin(state, &waiting);
        end(state, &cases[i], lab_run(&f->a, cases[i].text));
    }
}

/* The log does not answer the way back. */
static enum status
end_wait_and_hold(void *arg, struct diag *diag)
{
    ((struct waiting *)arg)->f->lab.hold = true;
    return end_wait(arg, diag);
}

static void
cancel_way_back(void *arg)
{
    struct waiting *waiting = arg;
    struct lab *lab = &waiting->f->lab;
    mutex_lock(&lab->mu);
    while (lab->entry_count < waiting->entry_count_before + 2) {
        cond_wait(&lab->changed, &lab->mu);
    }
    mutex_unlock(&lab->mu);
    waiter_cancel(&waiting->f->a.waiter);
}

/* A client would take the commit of a named transaction for that of its move. */
static void
cancel__way_back_in_doubt__names_no_transaction(void **state)
{
    struct waiting waiting = {.of = &(struct move_case){.text = MOVE}};
    struct fixture *f = begin(state, &waiting);
    struct thread canceller;
    f->lab.await_nodes = end_wait_and_hold;
    waiting.entry_count_before = f->lab.entry_count;
    assert_int_equal(
        thread_start(&canceller, THREAD_ANY, "cancel", cancel_way_back, &waiting, NULL),
        STATUS_OK);
    const char *answer = lab_run(&f->a, MOVE);
    thread_join(&canceller);
    assert_null(strstr(answer, "Transaction"));
    lab_release(&f->lab);
    end(state, &(struct move_case){MOVE, "ERROR 08007", .places = "old third"}, answer);
}

/* Parse, Bind and Execute, without a Sync. */
static void
execute(struct lab_session *session, const char *text)
{
    struct sql_result result = {0};
    assert_int_equal(sql_prepare(session->session, "", text, NULL, 0, &result.diag), STATUS_OK);
    assert_int_equal(sql_bind(session->session, "", "", NULL, 0, &result.diag), STATUS_OK);
    lab_portal_run(session, "", 0, &result);
    assert_int_equal(result.state, SQL_DONE);
}

static void
cancel__extended_protocol__goes_back_only_if_alone(void **state)
{
    static const struct {
        const char *before; /* in the same pipeline; NULL: nothing */
        struct move_case last;
    } cases[] = {
        {NULL, {MOVE, "ERROR 57014", .places = "old third"}},
        {"DELETE FROM t", {MOVE, "is committed", .places = "new third"}},
        {MOVE, {"DELETE FROM t", "is committed", .places = "new third"}},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct waiting waiting = {.of = &cases[i].last};
        struct fixture *f = begin(state, &waiting);
        if (cases[i].before != NULL) {
            execute(&f->a, cases[i].before);
        }
        end(state, &cases[i].last, lab_extended(&f->a, cases[i].last.text, NULL, 0));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cancel__simple_protocol__answer_tells_the_place),
        cmocka_unit_test(cancel__way_back_in_doubt__names_no_transaction),
        cmocka_unit_test(cancel__extended_protocol__goes_back_only_if_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
