/* plan_test.c: which operators the planner chooses. SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"
#include "tests/unit/sql/lab.h"

#include <stdio.h>
#include <stdlib.h>

struct fixture {
    struct lab lab;
    struct lab_session client;
};

static int
setup(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));
    lab_open(&f->lab);
    lab_start_applier(&f->lab);
    lab_connect(&f->lab, &f->client);
    f->client.brief = true;
    const char *made =
        lab_run(&f->client,
                "create table t (id int primary key, g int, h int, name text);"
                "create index t_gh on t (g, h desc);"
                "create table u (id bigint primary key, t_id int, note text);"
                "create index u_t on u (t_id);"
                "create table v (code varchar(9), price numeric(6, 1), note text);"
                "create index v_price on v (price);"
                "create index v_code on v (code);"
                "create index v_lower on v (lower(code));"
                "insert into v select i, i, 'n' from generate_series(1, 3000) i;"
                "insert into t select i, i % 100, i % 7, 'n' from generate_series(1, 3000) i;"
                "insert into u select i, i, 'n' from generate_series(1, 3000) i;");
    assert_string_equal(made, "");
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct fixture *f = *state;
    lab_disconnect(&f->client);
    lab_stop_applier(&f->lab);
    lab_close(&f->lab);
    free(f);
    return 0;
}

/* The plan's operators and WITH queries, joined by "; ": without costs, details, sub-queries of
 * expressions, and the "Hash" of a join. */
static char *
shape(struct lab_session *client, const char *text)
{
    static char out[2048];
    char question[512];
    size_t size = 0;
    snprintf(question, sizeof(question), "explain %s", text);
    const char *plan = lab_run(client, question);
    size_t subplan_indent = SIZE_MAX;
    while (*plan != 0) {
        size_t indent = strspn(plan, " ");
        plan += strspn(plan, " ->");
        size_t line = strcspn(plan, "\n");
        const char *cost = strstr(plan, "  (cost");
        size_t name = cost != NULL && cost < plan + line ? (size_t)(cost - plan) : line;
        if (indent <= subplan_indent) {
            bool is_subplan =
                strncmp(plan, "SubPlan", 7) == 0 || strncmp(plan, "InitPlan", 8) == 0;
            subplan_indent = is_subplan ? indent : SIZE_MAX;
        }
        if (subplan_indent == SIZE_MAX && memchr(plan, ':', line) == NULL &&
            strncmp(plan, "Hash  (", 7) != 0) {
            size += (size_t)snprintf(out + size, sizeof(out) - size, "%s%.*s",
                                     size > 0 ? "; " : "", (int)name, plan);
        }
        plan += line + (plan[line] == '\n');
    }
    out[size] = 0;
    return out;
}

static const struct {
    const char *text, *plan;
} cases[] = {
    {"select * from t", "Seq Scan on t"},
    {"select * from t where id = 5", "Index Scan using t_pkey on t"},
    {"select * from t where id = 5::bigint", "Index Scan using t_pkey on t"},
    {"select * from t where 5 = id", "Index Scan using t_pkey on t"},
    {"select * from t where id + 1 = 5", "Seq Scan on t"},
    {"select * from t where id = random()", "Seq Scan on t"},
    {"select * from t where id in (1, 2)", "Index Scan using t_pkey on t"},
    {"select * from t where id = any ('{1,2}')", "Index Scan using t_pkey on t"},
    {"select * from t where g = 3 and h > 2", "Index Scan using t_gh on t"},
    {"select * from t where h = 3", "Seq Scan on t"},
    {"select * from t where id > 5 and id < 9", "Index Scan using t_pkey on t"},
    {"select * from t x where id = 1", "Index Scan using t_pkey on t x"},
    {"select * from t order by id limit 5", "Limit; Index Scan using t_pkey on t"},
    {"select * from t order by id desc limit 5",
     "Limit; Index Scan Backward using t_pkey on t"},
    {"select * from t order by g, h desc limit 5", "Limit; Index Scan using t_gh on t"},
    {"select * from t order by g, h limit 5",
     "Limit; Incremental; Sort; Segment; Index Scan using t_gh on t"},
    {"select * from t where g = 1 order by h", "Index Scan Backward using t_gh on t"},
    {"select * from t order by name", "Sort; Seq Scan on t"},
    {"select * from t, u where t.id = u.t_id and u.id = 7",
     "Nested Loop; Index Scan using u_pkey on u; Index Scan using t_pkey on t"},
    {"select * from t join u on t.id = u.t_id", "Hash Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t left join u on t.id = u.t_id where t.id = 3",
     "Hash Left Join; Index Scan using t_pkey on t; Index Scan using u_t on u"},
    {"select * from t full join u on t.id = u.t_id",
     "Hash Full Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t where exists (select 1 from u where u.note = t.name)",
     "Hash Semi Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t where h > 1 and not exists (select 1 from u where u.note = t.name)",
     "Hash Anti Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t where g not in (select t_id from u where u.note = t.name)",
     "Hash Anti Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t where h = 1 or exists (select 1 from u where u.note = t.name)",
     "Seq Scan on t"},
    {"select * from t where exists (select 1 from u where u.t_id > t.id)", "Seq Scan on t"},
    /* few rows ask, and an index answers */
    {"select * from t where id = 3 and exists (select 1 from u where u.t_id = t.id)",
     "Index Scan using t_pkey on t"},
    {"select * from t where exists (select 1 from u where u.t_id = t.id) limit 5",
     "Limit; Nested Loop; HashAggregate; Seq Scan on u; Index Scan using t_pkey on t"},
    /* a test takes its place among the joins, or its rows come first */
    {"select * from t x join t y on x.h = y.h where exists (select 1 from u where u.note = "
     "x.name)",
     "Hash Join; Seq Scan on t y; Hash Semi Join; Seq Scan on t x; Seq Scan on u"},
    {"select * from t where id in (select id from u where t_id = 5)",
     "Nested Loop; HashAggregate; Index Scan using u_t on u; Index Scan using t_pkey on t"},
    {"delete from t where exists (select 1 from u where u.t_id = t.id)",
     "Delete on t; Hash Semi Join; Seq Scan on t; Seq Scan on u"},
    /* sub-queries are part of the query, conditions get into the others */
    {"select * from (select * from t) z where id = 5", "Index Scan using t_pkey on t"},
    {"with z as (select * from t) select * from z where id = 5",
     "Index Scan using t_pkey on t"},
    {"select * from (select id from t union all select id from u) z where id = 5",
     "Append; Index Only Scan using t_pkey on t; Index Only Scan using u_pkey on u"},
    {"select * from (select id, count(*) from t group by id) z where id = 5",
     "HashAggregate; Index Only Scan using t_pkey on t"},
    {"select * from t left join u on t.id = u.id where u.id = 5",
     "Nested Loop; Index Scan using t_pkey on t; Index Scan using u_pkey on u"},
    /* a join keeps the order of its left side: LIMIT stops early */
    {"select * from t join u on t.id = u.id order by t.id limit 5",
     "Limit; Nested Loop; Index Scan using t_pkey on t; Index Scan using u_pkey on u"},
    {"select * from u left join t on t.id = u.id order by u.id limit 5",
     "Limit; Nested Loop Left Join; Index Scan using u_pkey on u; Index Scan using t_pkey on "
     "t"},
    {"select * from t join u on u.t_id = t.id where h < 3 order by t.name limit 5",
     "Limit; Nested Loop; Sort; Seq Scan on t; Index Scan using u_t on u"},
    {"select * from t where id = 5 or id = 7", "Index Scan using t_pkey on t"},
    {"select max(id) from t", "Result"},
    {"select max(id) from (select id from t union all select t_id from u) s", "Result"},
    {"select max(id) from (select id from t union all select h from t) s",
     "Aggregate; Append; Seq Scan on t; Seq Scan on t"},
    /* what equals a known value is known */
    {"select * from t join u on t.id = u.t_id where t.id = 5",
     "Nested Loop; Index Scan using t_pkey on t; Index Scan using u_t on u"},
    {"select * from t x left join t y on x.id = y.id where x.id = 5",
     "Nested Loop Left Join; Index Scan using t_pkey on t x; Index Scan using t_pkey on t y"},
    /* lists, rows and values of the outer row as bounds */
    {"select * from t where g = 1 and h in (1, 2) order by h",
     "Index Scan Backward using t_gh on t"},
    {"select * from t where g in (1, 2) order by h", "Sort; Index Scan using t_gh on t"},
    {"select * from t where (id, g) > (5, 1)", "Index Scan using t_pkey on t"},
    {"select * from t where g is null and id > 5", "Index Scan using t_pkey on t"},
    {"select * from t join u on u.id between t.h and t.h + 1",
     "Nested Loop; Seq Scan on t; Index Scan using u_pkey on u"},
    {"select * from t join u on u.t_id = any (t.name::int[])",
     "Nested Loop; Seq Scan on t; Index Scan using u_t on u"},
    /* keys of two types, and keys inside of an OR */
    {"select * from t join u on t.name::name = u.note",
     "Hash Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t join u on t.name::date = u.note::timestamptz",
     "Hash Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t join u on (name = note and h = 1) or (name = note and t_id = 2)",
     "Hash Join; Seq Scan on t; Seq Scan on u"},
    {"select * from t where (g, h) in ((1, 2), (1, 3), (1, 4))", "Index Scan using t_gh on t"},
    {"select id, generate_series(1, g) from t order by id limit 3",
     "Limit; ProjectSet; Index Scan using t_pkey on t"},
    /* a cast that only drops a length hides no index */
    {"select code::varchar, note from v order by 1 limit 1",
     "Limit; Index Scan using v_code on v"},
    {"select max(price) from (select price::numeric from v) s", "Result"},
    {"select * from (select lower(code::varchar) l from v) s where l = '1'",
     "Index Scan using v_lower on v"},
    {"select max(id) from t where h = 3", "Aggregate; Seq Scan on t"},
    {"select g, count(*) from t group by g", "HashAggregate; Seq Scan on t"},
    {"select count(*) from t group by id, rollup (h) having id = 5",
     "MixedAggregate; Index Scan using t_pkey on t"},
    {"select 1 union select 2", "HashAggregate; Append; Result; Result"},
    {"update t set g = 1 where id = 4", "Update on t; Index Scan using t_pkey on t"},
    {"delete from t where id = 4", "Delete on t; Index Scan using t_pkey on t"},
    {"insert into t values (1, 1)", "Insert on t; Result"},
    {"select * from t where id = 3 for update", "LockRows; Index Scan using t_pkey on t"},
};

/* Goal: the operators that a query deserves. Method: EXPLAIN's lines for a table of queries. */
static void
plan_query__indexes_and_joins__chosen(void **state)
{
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        const char *plan = shape(&f->client, cases[i].text);
        if (strcmp(plan, cases[i].plan) != 0) {
            fprintf(stderr, "%s\n", cases[i].text);
        }
        assert_string_equal(plan, cases[i].plan);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(plan_query__indexes_and_joins__chosen, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
