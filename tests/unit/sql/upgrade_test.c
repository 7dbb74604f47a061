/* upgrade_test.c: a cluster whose program is replaced by another version keeps its catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/rows.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"
#include "tests/unit/sql/cases.h"

#define COLUMNS                                                                                \
    "SELECT relname, string_agg(attname, ' ' ORDER BY attnum) FROM pg_class c "                \
    "JOIN pg_attribute a ON attrelid = c.oid WHERE relname LIKE 'v\\_%' GROUP BY 1 ORDER BY 1"

static void
restart_as(struct fixture *f, bool later)
{
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    f->lab.later = later;
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
    f->a.brief = true;
}

/* Goal: a later version's views and columns are in pg_class and pg_attribute from its first
 * start on; an earlier one that comes back says what it has, and leaves alone what it does not
 * know. */
static void
catalogs__version_changes__describe_its_views(void **state)
{
    struct fixture *f = *state;
    f->a.brief = true;
    expect(&f->a, COLUMNS, "v_nodes|node_name weight\n");
    restart_as(f, true);
    expect(&f->a, COLUMNS, "v_later|node_name\nv_nodes|node_name weight added_later\n");
    restart_as(f, false);
    expect(&f->a, COLUMNS, "v_later|node_name\nv_nodes|node_name weight\n");
    expect(&f->a, "SELECT * FROM v_later", "ERROR 42P01: relation \"v_later\" does not exist");
}

/* Goal: a view of the host gives SQL valid UTF-8, whatever bytes the host has. */
static void
host_view__broken_text__is_made_valid(void **state)
{
    struct fixture *f = *state;
    restart_as(f, true);
    expect(&f->a, "SELECT * FROM v_later", "? caf\xc3\xa9 ??\n");
}

/* A cluster of a version that had no pg_statistic. */
static void
forget_statistics(struct fixture *f)
{
    expect(&f->a, "BEGIN; CREATE TABLE any_change ()", "");
    struct arena arena;
    arena_init(&arena);
    struct diag diag = {0};
    struct sql_context cx = *session_context(f->a.session);
    cx.txn = session_txn(f->a.session);
    cx.arena = &arena;
    cx.diag = &diag;
    const uint32_t ids[] = {PG_STATISTIC_OID, STATISTIC_INDEX};
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        struct value key = value_oid(ids[i]);
        assert_int_equal(catalog__delete_where(&cx, CLASS_OID_INDEX, &key, 1), STATUS_OK);
        assert_int_equal(catalog__delete_where(&cx, ATTRIBUTE_INDEX, &key, 1), STATUS_OK);
    }
    struct value key = value_oid(STATISTIC_INDEX);
    assert_int_equal(catalog__delete_where(&cx, INDEX_ID_INDEX, &key, 1), STATUS_OK);
    struct object_id table = {PG_STATISTIC_OID};
    assert_int_equal(object_drop(cx.txn, table, &diag), STATUS_OK);
    arena_deinit(&arena);
    expect(&f->a, "COMMIT", "");
}

/* Goal: catalog tables of a later version are made at its first start, with their indexes. */
static void
catalogs__table_is_new__is_made(void **state)
{
    struct fixture *f = *state;
    f->a.brief = true;
    expect(&f->a, "CREATE TABLE t AS SELECT 7 AS n FROM generate_series(1, 100)", "");
    forget_statistics(f);
    restart_as(f, false);
    expect(&f->a, "ANALYZE t; SELECT n_distinct FROM pg_stats WHERE tablename = 't'", "1\n");
    expect(
        &f->a,
        "SELECT relname FROM pg_index JOIN pg_class ON oid = indexrelid WHERE indrelid = 2619",
        "pg_statistic_relid_att_inh_index\n");
}

static void
edit_as_view(struct value *values, const void *arg)
{
    UNUSED(arg);
    values[COL_PG_CLASS_RELKIND] = value_char(RELATION_VIEW);
}

/* Goal: pg_proc, a view to an earlier version, becomes a table and keeps its privileges. */
static void
catalogs__was_a_view__keeps_privileges(void **state)
{
    struct fixture *f = *state;
    f->a.brief = true;
    expect(&f->a, "CREATE ROLE r; GRANT TRIGGER ON pg_proc TO r", "");
    expect(&f->a, "BEGIN; CREATE TABLE any_change ()", "");
    struct arena arena;
    arena_init(&arena);
    struct diag diag = {0};
    struct sql_context cx = *session_context(f->a.session);
    cx.txn = session_txn(f->a.session);
    cx.arena = &arena;
    cx.diag = &diag;
    struct value key = value_oid(1255);
    assert_int_equal(catalog__edit_row(&cx, CLASS_OID_INDEX, &key, 1, edit_as_view, NULL),
                     STATUS_OK);
    arena_deinit(&arena);
    expect(&f->a, "COMMIT; SELECT relkind FROM pg_class WHERE oid = 1255", "v\n");
    restart_as(f, false);
    expect(&f->a,
           "SELECT relkind, has_table_privilege('r', oid, 'TRIGGER'), relacl[3] "
           "FROM pg_class WHERE oid = 1255",
           "r|t|r=t/postgres\n");
}

int
main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)
    const struct CMUnitTest tests[] = {
        CASE(catalogs__version_changes__describe_its_views),
        CASE(catalogs__table_is_new__is_made),
        CASE(catalogs__was_a_view__keeps_privileges),
        CASE(host_view__broken_text__is_made_valid),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
