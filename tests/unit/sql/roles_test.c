/* roles_test.c: verifiers, what a login learns about a role, and what is refused.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/login.h"
#include "tests/unit/sql/lab.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void
verifier__example_of_rfc_7677__matches_only_when_whole(void **state)
{
    (void)state;
    char text[] = "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$"
                  "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:"
                  "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";
    struct verifier verifier;
    assert_true(verifier_parse(text, &verifier));
    assert_true(verifier_matches(&verifier, "pencil"));
    assert_false(verifier_matches(&verifier, "pen"));
    for (size_t size = strlen(text); size > 0; size--) {
        text[size - 1] = '\0';
        assert_false(verifier_parse(text, &verifier));
    }
}

static void
expect(struct lab_session *session, const char *text, const char *part)
{
    const char *answer = lab_run(session, text);
    if (strstr(answer, part) == NULL) {
        fail_msg("%s: %s", text, answer);
    }
}

static void
login__plain_role__is_described_and_needs_connect(void **state)
{
    (void)state;
    struct lab lab;
    struct lab_session s;
    lab_open(&lab);
    lab_connect(&lab, &s);
    expect(&s, "CREATE USER ann PASSWORD 'oar' CONNECTION LIMIT 2 VALID UNTIL '1960-01-01'",
           "CREATE ROLE");
    expect(&s, "CREATE ROLE crew ROLE ann; CREATE ROLE fleet ROLE crew", "CREATE ROLE");
    expect(&s, "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC", "REVOKE");
    lab.is_replica = true;
    struct diag diag = {0};
    struct sql_login login;
    struct verifier verifier;
    assert_int_equal(sql_login_find(lab.engine, &s.waiter, "ann", "postgres", &login, &diag),
                     STATUS_OK);
    assert_true(login.can_login && login.password_expired && login.database_exists);
    assert_int_equal(login.role_connection_limit, 2);
    assert_true(verifier_parse(login.verifier, &verifier) &&
                verifier_matches(&verifier, "oar"));
    assert_int_equal(sql_login_find(lab.engine, &s.waiter, "x", "x", &login, &diag), STATUS_OK);
    assert_false(login.role_exists || login.database_exists);
    bool is;
    assert_true(sql_login_is_member(lab.engine, &s.waiter, "ann", "fleet", &is, &diag) ==
                    STATUS_OK &&
                is);
    assert_true(sql_login_is_member(lab.engine, &s.waiter, "postgres", "fleet", &is, &diag) ==
                    STATUS_OK &&
                !is);
    struct sql_session_options options = {
        .user = "ann", .database = "postgres", .waiter = &s.waiter};
    struct sql_session *session;
    assert_int_equal(sql_session_open(lab.engine, &options, &session, &diag), STATUS_INVALID);
    assert_string_equal(diag.sqlstate, "42501");
    lab_disconnect(&s);
    lab_close(&lab);
}

static void
roles__stale_snapshot_or_missing_feature__is_refused(void **state)
{
    (void)state;
    struct lab lab;
    struct lab_session a, b;
    lab_open(&lab);
    lab_connect(&lab, &a);
    lab_connect(&lab, &b);
    expect(&a, "CREATE ROLE x; CREATE ROLE y", "CREATE ROLE");
    expect(&b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", "SELECT 1");
    expect(&a, "GRANT x TO y", "GRANT ROLE");
    expect(&b, "GRANT y TO x", "0LP01");
    expect(&b, "ROLLBACK", "ROLLBACK");
    expect(&a, "ALTER ROLE postgres NOLOGIN", "0A000");
    expect(&a, "REVOKE ALL ON FUNCTION sum(int) FROM PUBLIC", "0A000");
    expect(&a,
           "CREATE FUNCTION same(json[], json[]) RETURNS bool LANGUAGE sql AS 'SELECT true'; "
           "CREATE OPERATOR = (FUNCTION = same, LEFTARG = json[], RIGHTARG = json[]); "
           "SELECT '{}'::json[] IN (SELECT '{}'::json[])",
           "0A000");
    expect(&a, "REVOKE ALL ON TYPE int4 FROM PUBLIC", "0A000");
    expect(&a, "GRANT SET ON PARAMETER work_mem TO x", "0A000");
    expect(&a, "CREATE TABLE t (a int UNIQUE REFERENCES t (a)); ALTER TABLE t OWNER TO x",
           "ALTER TABLE");
    expect(&a, "SET ROLE x; ALTER TABLE t DISABLE TRIGGER ALL", "42501");
    expect(&a, "SELECT pg_get_expr('\"$\".row_make()', 1259)", "42501");
    expect(&a, "SET ROLE x; SELECT pg_get_expr('''00''::\"$\".\"1007\"', 0)", "42501");
    expect(&b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", "SELECT 1");
    expect(&a, "ALTER ROLE y RENAME TO z", "ALTER ROLE");
    expect(&b, "GRANT SELECT ON t TO y", "42704");
    expect(&b, "ROLLBACK", "ROLLBACK");
    expect(&b, "ALTER ROLE z SUPERUSER; SET ROLE z", "SET");
    expect(&b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", "SELECT 1");
    expect(&a, "ALTER ROLE z NOSUPERUSER", "ALTER ROLE");
    expect(&b, "GRANT SELECT ON pg_authid TO z", "42501");
    lab_disconnect(&a);
    lab_disconnect(&b);
    lab_close(&lab);
}

static void
set__variable_conflict_by_a_plain_role__only_warns(void **state)
{
    (void)state;
    struct lab lab;
    struct lab_session s;
    lab_open(&lab);
    lab_connect(&lab, &s);
    expect(&s, "CREATE ROLE x; SET ROLE x", "SET");
    expect(&s, "SET plpgsql.variable_conflict = use_column", "WARNING");
    expect(&s, "SHOW plpgsql.variable_conflict", "error");
    lab_disconnect(&s);
    lab_close(&lab);
}

static void
system_column__in_grant_or_comment__is_refused_by_name(void **state)
{
    (void)state;
    struct lab lab;
    struct lab_session s;
    lab_open(&lab);
    lab_connect(&lab, &s);
    expect(&s, "CREATE TABLE t (); CREATE SEQUENCE q", "CREATE SEQUENCE");
    expect(&s, "GRANT SELECT (ctid) ON t TO PUBLIC", "0A000");
    expect(&s, "REVOKE SELECT (xmin) ON t FROM PUBLIC", "0A000");
    expect(&s, "ALTER SEQUENCE q OWNED BY t.cmin", "0A000");
    expect(&s, "COMMENT ON COLUMN t.xmax IS 'c'",
           "0A000: cannot comment on system column \"xmax\"");
    lab_disconnect(&s);
    lab_close(&lab);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(verifier__example_of_rfc_7677__matches_only_when_whole),
        cmocka_unit_test(login__plain_role__is_described_and_needs_connect),
        cmocka_unit_test(set__variable_conflict_by_a_plain_role__only_warns),
        cmocka_unit_test(roles__stale_snapshot_or_missing_feature__is_refused),
        cmocka_unit_test(system_column__in_grant_or_comment__is_refused_by_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
