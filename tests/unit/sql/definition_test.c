/* definition_test.c: CREATE, ALTER, DROP, TRUNCATE, and what the catalogs say afterwards.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

/* Goal: messages and rules of definitions are PostgreSQL's. */
static void
definitions__good_and_bad__answered_as_in_postgresql(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE, s varchar(3) DEFAULT 'x')",
         "CREATE TABLE\n"},
        {"CREATE TABLE t (a int)", "ERROR 42P07: relation \"t\" already exists\n"},
        {"CREATE TABLE IF NOT EXISTS t (a int)",
         "NOTICE 42P07: relation \"t\" already exists, skipping\nCREATE TABLE\n"},
        {"CREATE TABLE u (a int, a int)",
         "ERROR 42701: column \"a\" specified more than once\n"},
        {"CREATE TABLE u (a nosuch)", "ERROR 42704: type \"nosuch\" does not exist\n"},
        {"CREATE TABLE u (a int PRIMARY KEY, b int PRIMARY KEY)",
         "ERROR 42P16: multiple primary keys for table \"u\" are not allowed\n"},
        {"CREATE TABLE u (a int, PRIMARY KEY (b))",
         "ERROR 42703: column \"b\" named in key does not exist\n"},
        {"CREATE TABLE nosuch.u (a int)", "ERROR 3F000: schema \"nosuch\" does not exist\n"},
        {"CREATE TABLE pg_catalog.u (a int)",
         "ERROR 42501: permission denied to create \"pg_catalog.u\"\n"
         "DETAIL: System catalog modifications are currently disallowed.\n"},
        {"INSERT INTO t (id) VALUES (1), (2)", "INSERT 0 2\n"},
        {"INSERT INTO t (id, s) VALUES (3, 'long')",
         "ERROR 22001: value too long for type character varying(3)\n"},
        {"INSERT INTO t (s) VALUES ('a')",
         "ERROR 23502: null value in column \"id\" of relation \"t\" violates not-null "
         "constraint\nDETAIL: Failing row contains (null, null, a).\n"},
        {"CREATE INDEX ON t (s DESC, n)", "CREATE INDEX\n"},
        {"CREATE INDEX ON t (s DESC, n)", "CREATE INDEX\n"},
        {"CREATE INDEX t_s_n_idx ON t (s)",
         "ERROR 42P07: relation \"t_s_n_idx\" already exists\n"},
        {"SELECT indexname, indexdef FROM pg_indexes WHERE tablename = 't' ORDER BY 1",
         "[indexname|indexdef]\n"
         "t_n_key|CREATE UNIQUE INDEX t_n_key ON public.t USING btree (n)\n"
         "t_pkey|CREATE UNIQUE INDEX t_pkey ON public.t USING btree (id)\n"
         "t_s_n_idx|CREATE INDEX t_s_n_idx ON public.t USING btree (s DESC, n)\n"
         "t_s_n_idx1|CREATE INDEX t_s_n_idx1 ON public.t USING btree (s DESC, n)\n"
         "SELECT 4\n"},
        {"DROP INDEX t_s_n_idx1, t_s_n_idx", "DROP INDEX\n"},
        {"DROP INDEX t_pkey",
         "ERROR 2BP01: cannot drop index t_pkey because constraint t_pkey on table t requires "
         "it\nHINT: You can drop constraint t_pkey on table t instead.\n"},
        {"DROP INDEX t", "ERROR 42809: \"t\" is not an index\nHINT: Use DROP TABLE to remove a "
                         "table.\n"},
        {"DROP TABLE t_pkey", "ERROR 42809: \"t_pkey\" is not a table\nHINT: Use DROP INDEX to "
                              "remove an index.\n"},
        {"DROP TABLE nosuch", "ERROR 42P01: table \"nosuch\" does not exist\n"},
        {"DROP TABLE IF EXISTS nosuch",
         "NOTICE 00000: table \"nosuch\" does not exist, skipping\nDROP TABLE\n"},
        {"DROP TABLE pg_class",
         "ERROR 42501: permission denied: \"pg_class\" is a system catalog\n"},
        {"DROP TABLE t", "DROP TABLE\n"},
        {"SELECT count(*) FROM pg_class WHERE relname LIKE 't\\_%' OR relname = 't'",
         "[count]\n0\nSELECT 1\n"},
        {"SELECT count(*) FROM pg_attribute WHERE attrelid >= 16384", "[count]\n0\nSELECT 1\n"},
        {"SELECT count(*) FROM pg_constraint WHERE conrelid >= 16384",
         "[count]\n0\nSELECT 1\n"},
        {"SELECT * FROM v",
         "ERROR 42P01: relation \"v\" does not exist\n"
         "DETAIL: A shell turns v$name into v inside double quotes.\n"
         "HINT: Write v_name or v\\$name, or run \". /etc/profile.d/rustydb.sh\" in that shell "
         "first.\n"},
        {"SELECT NULL::pg_class", "ERROR 0A000: type \"pg_class\" is not supported\n"},
        {"SELECT information_schema.cardinal_number(3)",
         "ERROR 0A000: type \"cardinal_number\" is not supported\n"},
        {"SET search_path = information_schema; SELECT 3::cardinal_number",
         "SET\nERROR 0A000: type \"cardinal_number\" is not supported\n"},
        {"SELECT * FROM v_nodes", "[node_name|weight]\nn1|7\nSELECT 1\n"},
        {"SELECT weight FROM \"v$nodes\" WHERE node_name = 'n1'", "[weight]\n7\nSELECT 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

static void
definitions__not_built__0a000(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE classed (n int); CREATE INDEX ON classed (n oid_ops)",
         "CREATE TABLE\nERROR 0A000: operator class \"oid_ops\" is not supported for data type "
         "integer\n"},
        {"SELECT * FROM pg_config",
         "ERROR 0A000: system relation \"pg_config\" is not supported\n"},
        {"SELECT * FROM pg_catalog.pg_replication_origin_status",
         "ERROR 0A000: system relation \"pg_replication_origin_status\" is not supported\n"},
        {"SELECT * FROM information_schema.transforms",
         "ERROR 0A000: system relation \"transforms\" is not supported\n"},
        {"SELECT * FROM information_schema.sql_features",
         "ERROR 0A000: system relation \"sql_features\" is not supported\n"},
        {"SELECT * FROM public.pg_replication_origin_status",
         "ERROR 42P01: relation \"public.pg_replication_origin_status\" does not exist\n"},
        {"SELECT to_regclass('pg_replication_origin_status') IS NULL AS r",
         "[r]\nt\nSELECT 1\n"},
        {"WITH RECURSIVE a AS (SELECT * FROM pg_type), pg_type AS (SELECT 1) SELECT * FROM a",
         "[?column?]\n1\nSELECT 1\n"},
        {"CREATE TABLE events (t timestamptz)", "CREATE TABLE\n"},
        {"CREATE INDEX ON events ((t AT TIME ZONE 'UTC'))", "CREATE INDEX\n"},
        {"CREATE INDEX ON events ((t AT TIME ZONE CASE WHEN t IS NULL THEN 'UTC' END))",
         "ERROR 0A000: AT TIME ZONE in an index is supported for a constant zone only\n"},
        {"CREATE TABLE swapped (a int, b int)", "CREATE TABLE\n"},
        {"CREATE FUNCTION f() RETURNS int LANGUAGE plperl AS ''",
         "ERROR 0A000: CREATE FUNCTION in language \"plperl\" is not supported\n"},
        {"CREATE AGGREGATE g(record) (SFUNC = array_append, STYPE = anyarray)",
         "ERROR 0A000: a function over pseudo-type record is not supported\n"},
        {"CREATE FUNCTION f(a regclass = 'pg_class') RETURNS int LANGUAGE sql AS ''",
         "ERROR 0A000: a relation or a change in the default of a parameter needs cluster "
         "version 0.6.1\nHINT: Run `rusty-db-cluster finalize`.\n"},
        {"SELECT 'a:3'::tsvector || 'b:1'",
         "ERROR 0A000: operator || of tsvector and tsquery is not supported\n"},
        {"SELECT to_tsvector('a')",
         "ERROR 0A000: function to_tsvector(unknown) is not supported\n"},
        {"SELECT xpath('a', 'b')",
         "ERROR 0A000: function xpath(unknown, unknown) is not supported\n"},
        {"SELECT 'line'::regtype", "ERROR 0A000: type \"line\" is not supported\n"},
        {"SHOW wal_buffers",
         "ERROR 0A000: configuration parameter \"wal_buffers\" is not supported\n"},
        {"GRANT ALL ON FUNCTION pg_read_file(text) TO PUBLIC",
         "ERROR 0A000: this use of PostgreSQL's function pg_read_file(text) is not "
         "supported\n"},
        {"CREATE FUNCTION kept() RETURNS int LANGUAGE sql AS 'SELECT 1'; SET LOCAL "
         "client_min_messages = error; DROP FUNCTION IF EXISTS kept(internal); DROP FUNCTION "
         "kept",
         "CREATE FUNCTION\nSET\nDROP FUNCTION\nDROP FUNCTION\n"},
        {"SELECT to_regtype('\"a') IS NULL AS none", "[none]\nt\nSELECT 1\n"},
        {"CREATE TABLE worded (a tsvector[] UNIQUE)",
         "ERROR 0A000: a B-tree index over tsvector or tsquery is not supported\n"},
        {"CREATE TABLE packed (a text COMPRESSION pglz)",
         "ERROR 0A000: compression method pglz is not supported\nHINT: Use lz4 or default.\n"},
        {"CREATE FUNCTION gap(int, int) RETURNS float8 LANGUAGE sql AS 'SELECT 1'",
         "CREATE FUNCTION\n"},
        {"CREATE TYPE gaps AS RANGE (subtype = int, subtype_diff = gap)",
         "ERROR 0A000: a user-defined function as SUBTYPE_DIFF is not supported\n"},
        {"SELECT 'a <-> b'::tsquery",
         "ERROR 0A000: the phrase operator of tsquery is not supported\n"},
        {"CREATE FUNCTION f() RETURNS pg_roles LANGUAGE sql AS 'TABLE pg_roles'; CREATE TABLE "
         "kept AS SELECT f()",
         "CREATE FUNCTION\nERROR 0A000: a column of type pg_roles is not supported\n"},
        {"CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'DELETE FROM swapped RETURNING a'",
         "CREATE FUNCTION\n"},
        {"INSERT INTO swapped VALUES (1, 2)", "INSERT 0 1\n"},
        {"ALTER TABLE swapped ALTER b TYPE int8 USING f()",
         "ERROR 0A000: this use of the table being rewritten in a function is not supported\n"
         "CONTEXT: SQL function \"f\" statement 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

static void
polymorphic_aggregate__call_that_does_not_fit__refused(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE DOMAIN digit AS int CHECK (VALUE < 10); CREATE AGGREGATE g(anycompatible) "
         "(SFUNC = array_append, STYPE = anycompatiblearray, INITCOND = '{10}'); "
         "SELECT g(1::digit)",
         "CREATE DOMAIN\nCREATE AGGREGATE\nERROR 0A000: INITCOND for a polymorphic state of a "
         "domain is not supported\n"},
        {"CREATE FUNCTION plus(anycompatible, anycompatible, anycompatible) RETURNS "
         "anycompatible LANGUAGE sql AS 'SELECT $2 + $3'; CREATE AGGREGATE g(anyelement, "
         "anycompatible) (SFUNC = plus, STYPE = anyelement); SELECT g(1.5, 1)",
         "CREATE FUNCTION\nCREATE AGGREGATE\nERROR 42804: the functions of aggregate g do not "
         "have the types of this call\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* PostgreSQL refuses these. The view has the type that release 0.6.0 gave it. */
static void
unnest_of_domain__base_type_needed__accepted(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE DOMAIN d AS int; CREATE TABLE t (a d[]); INSERT INTO t VALUES ('{1}'); "
         "CREATE VIEW v AS SELECT unnest(a::int[]) x FROM t",
         "CREATE DOMAIN\nCREATE TABLE\nINSERT 0 1\nCREATE VIEW\n"},
        {"CREATE OR REPLACE VIEW v AS SELECT unnest(a) x FROM t; SELECT pg_typeof(x) FROM v",
         "CREATE VIEW\n[pg_typeof]\ninteger\nSELECT 1\n"},
        {"WITH RECURSIVE r AS (SELECT unnest(a) x FROM t UNION SELECT x * 1 FROM r) TABLE r",
         "[x]\n1\nSELECT 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* PostgreSQL refuses these. Release 0.6.0 dropped the cast, and made the view as it is here. */
static void
bare_cast__column_itself_needed__accepted(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (k varchar(2) PRIMARY KEY, p numeric(5, 2)); "
         "INSERT INTO t VALUES ('a', 1); CREATE VIEW v AS SELECT p FROM t",
         "CREATE TABLE\nINSERT 0 1\nCREATE VIEW\n"},
        {"CREATE OR REPLACE VIEW v AS SELECT p::numeric FROM t; UPDATE v SET p = 2",
         "CREATE VIEW\nUPDATE 1\n"},
        {"CREATE VIEW w AS SELECT p::numeric FROM t; UPDATE w SET p = 2.001",
         "CREATE VIEW\nUPDATE 1\n"},
        {"SELECT p FROM t GROUP BY p::numeric", "[p]\n2.00\nSELECT 1\n"},
        {"SELECT p FROM t GROUP BY k::varchar", "[p]\n2.00\nSELECT 1\n"},
        {"SELECT DISTINCT p::numeric FROM t ORDER BY t.p", "[p]\n2.00\nSELECT 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* PostgreSQL refuses these. Release 0.6.0 dropped the cast, and so accepted them. */
static void
bare_cast__in_check__refuses_nothing(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (p numeric(5, 2) CHECK (p::numeric IS NOT NULL)); "
         "ALTER TABLE t ALTER p TYPE date USING NULL",
         "CREATE TABLE\nALTER TABLE\n"},
        {"CREATE TABLE a (p numeric(5, 2) CONSTRAINT c CHECK (p > 0)) PARTITION BY LIST (p); "
         "CREATE TABLE b (p numeric(5, 2) CONSTRAINT c CHECK (p::numeric > 0)); "
         "ALTER TABLE a ATTACH PARTITION b DEFAULT",
         "CREATE TABLE\nCREATE TABLE\nALTER TABLE\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* The same for indexes and partition keys. */
static void
bare_cast__in_key__refuses_nothing(void **state)
{
    static const char *const scripts[] = {
        "CREATE TABLE t (p numeric(5, 2)); "
        "CREATE INDEX ON t ((p::numeric)) WHERE p::numeric IS NOT NULL; "
        "ALTER TABLE t ALTER p TYPE date USING NULL",
        "CREATE TABLE k (p numeric(5, 2)); CREATE UNIQUE INDEX ON k ((p::numeric)); "
        "CREATE TABLE f (p numeric REFERENCES k (p))",
        "CREATE TABLE a (p numeric(5, 2) UNIQUE) PARTITION BY LIST ((p::numeric)); "
        "CREATE TABLE b PARTITION OF a DEFAULT; CREATE INDEX ai ON ONLY a (p, (p / 2)); "
        "CREATE INDEX bi ON b ((p::numeric), (p::numeric / 2)); "
        "ALTER INDEX ai ATTACH PARTITION bi",
    };
    struct fixture *f = *state;
    for (unsigned i = 0; i < ARRAY_SIZE(scripts); i++) {
        expect_state(&f->a, scripts[i], NULL);
    }
}

/* After finalize such keys are shown as expressions, and still serve as their columns. */
static void
bare_cast__shown_in_key__counts_as_column(void **state)
{
    static const char *const scripts[] = {
        "CREATE TABLE k (v varchar(5), p numeric(5, 2)); "
        "CREATE UNIQUE INDEX kv ON k ((v::varchar)); CREATE UNIQUE INDEX kp ON k "
        "((p::numeric)); "
        "CREATE TABLE f (v text REFERENCES k (v), p int REFERENCES k (p)); "
        "ALTER TABLE k ALTER v TYPE text, ALTER p TYPE bigint",
        "INSERT INTO k VALUES ('a', 1) ON CONFLICT (v) DO NOTHING; INSERT INTO f TABLE k",
        "CREATE TABLE u (p numeric(5, 2)); CREATE UNIQUE INDEX up ON u ((p::numeric)); "
        "ALTER TABLE u ADD PRIMARY KEY USING INDEX up",
        "CREATE TABLE a (p numeric(5, 2) UNIQUE) PARTITION BY LIST ((p::numeric))",
    };
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    for (unsigned i = 0; i < ARRAY_SIZE(scripts); i++) {
        expect_state(&f->a, scripts[i], NULL);
    }
    expect(&f->a,
           "SELECT count(*) FROM pg_index WHERE indexprs IS NOT NULL OR 0 = ANY (indkey)",
           "[count]\n0\nSELECT 1\n");
}

/* Before finalize, the comparison is stored as a CASE. */
static void
row_order__stored_before_finalize__matches_later_one(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE p (a int, b int, CONSTRAINT c CHECK ((a, b) < (1, 2))) "
                 "PARTITION BY LIST (a); CREATE INDEX pi ON ONLY p (a) WHERE (a, b) > (0, 0)",
                 NULL);
    lab_finalize(&f->lab);
    expect_state(&f->a,
                 "CREATE TABLE t (a int, b int, CONSTRAINT c CHECK ((a, b) < (1, 2))); "
                 "CREATE INDEX ti ON t (a) WHERE (a, b) > (0, 0); "
                 "ALTER TABLE p ATTACH PARTITION t DEFAULT; ALTER INDEX pi ATTACH PARTITION ti",
                 NULL);
}

/* PostgreSQL refuses these. Release 0.6.0 has ACLs as text[], and took them. */
static void
acl__used_as_texts__runs(void **state)
{
    static const char *const texts[] = {
        "SELECT 'met' FROM pg_namespace WHERE NOT nspacl @> ARRAY['nobody=U/postgres']",
        "SELECT 'met' FROM pg_namespace WHERE nspacl && '{=U/pg_database_owner,nothing}'",
        "SELECT 'met' FROM pg_namespace, unnest(nspacl) item WHERE item LIKE '=%' ORDER BY "
        "item",
        "SELECT (nspacl || ARRAY['met'])[3] FROM pg_namespace",
        "SELECT coalesce(nspacl[9], 'met') FROM pg_namespace",
        "SELECT 'met' FROM kept WHERE NOT nspacl && ARRAY['nobody']",
        "SELECT joined()",
        "SELECT 'met' FROM listed() WHERE item = '=U/pg_database_owner' AND item = list[2]"};
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(
        &f->a,
        "CREATE VIEW acl AS SELECT nspacl FROM pg_namespace WHERE nspname = 'public';"
        "CREATE TABLE kept AS TABLE acl; CREATE FUNCTION joined() RETURNS text LANGUAGE "
        "plpgsql "
        "AS $$DECLARE r record; BEGIN SELECT nspacl[2] AS item INTO r FROM acl; "
        "IF r.item <> 'none' THEN RETURN r.item || 'met'; END IF; END$$;"
        "CREATE FUNCTION listed(OUT item text, OUT list text[]) RETURNS SETOF record "
        "LANGUAGE plpgsql AS 'BEGIN RETURN QUERY SELECT nspacl[2], nspacl FROM acl; END'",
        NULL);
    for (unsigned i = 0; i < ARRAY_SIZE(texts); i++) {
        const char *answer = lab_run(&f->a, texts[i]);
        if (strstr(answer, "met") == NULL || strstr(answer, "ERROR") != NULL) {
            fail_msg("%s: %s", texts[i], answer);
        }
    }
    expect(&f->a,
           "CREATE ROLE z; CREATE ROLE a; SELECT makeaclitem(oid, 10, 'usage', false) AS item "
           "FROM pg_roles WHERE rolname IN ('a', 'z') ORDER BY 1",
           "CREATE ROLE\nCREATE ROLE\n[item]\na=U/postgres\nz=U/postgres\nSELECT 2\n");
    const char *list = "{nobody}";
    assert_null(
        strstr(lab_extended(&f->a, "SELECT coalesce(nspacl, $1) FROM pg_namespace", &list, 1),
               "ERROR"));
    assert_null(strstr(lab_extended(&f->a, "SELECT nspacl @> $1 FROM pg_namespace", &list, 1),
                       "ERROR"));
    const char *nobody = "nobody=U/postgres";
    assert_null(
        strstr(lab_extended(&f->a, "SELECT $1 = ANY (nspacl) FROM pg_namespace", &nobody, 1),
               "ERROR"));
}

/* PostgreSQL refuses these, and release 0.6.0 took them. */
static void
parameter__suits_only_former_type__runs(void **state)
{
    struct fixture *f = *state;
    const char *large = "5000000000";
    expect_state(
        &f->a,
        "CREATE DOMAIN d AS bigint CHECK (VALUE < 10); CREATE TABLE t (i int, b bigint, d d)",
        NULL);
    static const char *const texts[] = {
        "UPDATE t SET b = $1 WHERE i < $1", "UPDATE t SET d = $1",
        "UPDATE t SET b = $1 RETURNING $1", "INSERT INTO t (d, b) SELECT $1, $1 WHERE false"};
    for (unsigned i = 0; i < ARRAY_SIZE(texts); i++) {
        assert_null(strstr(lab_extended(&f->a, texts[i], &large, 1), "ERROR"));
    }
}

/* PostgreSQL refuses all but the first value, and release 0.6.0 took them. */
static void
polymorphic_call__domain_refuses_parameter__base_type(void **state)
{
    static const struct {
        const char *value, *answer;
    } cases[] = {{"b", "d[]|{a,b}"},
                 {"", "character varying[]|{a,\"\"}"},
                 {"long", "character varying[]|{a,long}"},
                 {NULL, "character varying[]|{a,NULL}"}};
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE DOMAIN d AS varchar(3) NOT NULL CHECK (VALUE <> ''); "
                 "CREATE TABLE t (a d[]); INSERT INTO t VALUES ('{a}')",
                 NULL);
    for (unsigned i = 0; i < ARRAY_SIZE(cases); i++) {
        const char *answer =
            lab_extended(&f->a, "SELECT pg_typeof(b)::text, b FROM t, array_append(a, $1) b",
                         &cases[i].value, 1);
        assert_non_null(strstr(answer, cases[i].answer));
    }
    const char *refusal =
        lab_extended(&f->a, "UPDATE t SET a = array_append(a, $1)", &cases[1].value, 1);
    assert_non_null(strstr(refusal, "ERROR 23514"));
}

/* PostgreSQL refuses the empty texts, and release 0.6.0 took them. The updates have one shape,
 * but must not share a plan. */
static void
polymorphic_call__domain_refuses_literal__base_type(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE DOMAIN d AS text CHECK (VALUE <> ''); CREATE TABLE t (a d[], b text[]); "
         "INSERT INTO t VALUES ('{a}')",
         "CREATE DOMAIN\nCREATE TABLE\nINSERT 0 1\n"},
        {"SELECT pg_typeof(array_remove(a, '')) FROM t", "[pg_typeof]\ntext[]\nSELECT 1\n"},
        {"UPDATE t SET b = a || '{b}'", "UPDATE 1\n"},
        {"UPDATE t SET b = a || '{c}'", "UPDATE 1\n"},
        {"UPDATE t SET b = a || '{d}'", "UPDATE 1\n"},
        {"UPDATE t SET b = a || '{\"\"}'", "UPDATE 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* Release 0.6.0 stored the casts to the base type that are written here. */
static void
polymorphic_call__stored_with_base_type__is_found(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE DOMAIN d AS varchar(5) CHECK (VALUE <> ''); CREATE TABLE p (k int, a d[] "
         "CONSTRAINT c CHECK (array_remove(a::varchar[], 'x') <> '{}')) PARTITION BY LIST (k); "
         "CREATE TABLE t (k int, a d[] CONSTRAINT c CHECK (array_remove(a, 'x') <> '{}')); "
         "ALTER TABLE p ATTACH PARTITION t DEFAULT",
         "CREATE DOMAIN\nCREATE TABLE\nCREATE TABLE\nALTER TABLE\n"},
        {"CREATE DOMAIN r AS numeric(5, 2); CREATE TABLE q (k int, a r[] CONSTRAINT c CHECK "
         "(array_remove(a::numeric[], 1.234) <> '{}'), g numeric[] GENERATED ALWAYS AS "
         "(a::numeric[] || '{1.5}') STORED) PARTITION BY LIST (k); "
         "CREATE TABLE w (k int, a r[] CONSTRAINT c CHECK (array_remove(a, '1.234') <> '{}'), "
         "g numeric[] GENERATED ALWAYS AS (a || '{1.5}') STORED); "
         "ALTER TABLE q ATTACH PARTITION w DEFAULT",
         "CREATE DOMAIN\nCREATE TABLE\nCREATE TABLE\nALTER TABLE\n"},
        {"CREATE INDEX i ON t (array_append(a::varchar[], 'x')); SET enable_seqscan = off",
         "CREATE INDEX\nSET\n"},
        {"EXPLAIN (COSTS OFF) SELECT k FROM t ORDER BY array_append(a, 'x')",
         "[QUERY PLAN]\nIndex Scan using i on t\nEXPLAIN\n"},
        {"CREATE INDEX ON t (array_append(a, 'x'::d))",
         "ERROR 0A000: this expression in an index is not supported\n"}, /* before finalize */
        {"ALTER TABLE p ALTER a TYPE int[] USING NULL", "ALTER TABLE\n"},
        {"CREATE TABLE u (a d[] CHECK (cardinality(array_append(a, '1')) > 0)); "
         "ALTER TABLE u ALTER a TYPE int[] USING NULL",
         "CREATE TABLE\nALTER TABLE\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

#define HIDING_WARNING "WARNING 01000: parameter \"cmin\" of \"f\" hides a system column\n"

/* Release 0.6.0 read the parameters. PostgreSQL reads the column in f, and refuses g. */
static void
parameter__hides_system_column__warns(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (x float8); INSERT INTO t VALUES (1)", "CREATE TABLE\nINSERT 0 1\n"},
        {"CREATE FUNCTION f(cmin text) RETURNS SETOF text STABLE LANGUAGE sql "
         "AS 'SELECT cmin::text FROM t'",
         HIDING_WARNING "CREATE FUNCTION\n"},
        {"SELECT * FROM f('p')", HIDING_WARNING "[f]\np\nSELECT 1\n"},
        {"CREATE FUNCTION g(xmax float8) RETURNS bool LANGUAGE sql "
         "AS 'SELECT x < xmax FROM t'; SELECT g(2)",
         "CREATE FUNCTION\n[g]\nt\nSELECT 1\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* PostgreSQL refuses these, and release 0.6.0 took them. */
static void
statements__taken_by_first_release__accepted(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t (); ALTER TABLE t ADD a int DEFAULT 1 / 0", NULL);
    expect_state(&f->a,
                 "WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT path FROM r, "
                 "(VALUES (2)) v (path)) CYCLE i SET looped USING path TABLE r",
                 NULL);
}

static void
statements__not_built__are_named(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE OPERATOR !! (FUNCTION = setseed, RIGHTARG = float8)",
         "ERROR 0A000: an operator over the built-in function setseed is not supported\n"},
        {"CREATE OPERATOR !! (FUNCTION = sum, RIGHTARG = int)",
         "ERROR 0A000: CREATE OPERATOR with a built-in aggregate is not supported\n"},
        {"CREATE CAST (int AS date) WITHOUT FUNCTION",
         "ERROR 0A000: WITHOUT FUNCTION for a cast from type integer to type date is not "
         "supported\n"},
        {"CREATE OPERATOR FAMILY f USING btree",
         "ERROR 0A000: CREATE OPERATOR FAMILY is not supported\n"},
        {"CREATE TEXT SEARCH PARSER p (start = s)",
         "ERROR 0A000: CREATE TEXT SEARCH PARSER is not supported\n"},
        {"CREATE RULE r AS ON SELECT TO a DO INSTEAD SELECT 1",
         "ERROR 0A000: CREATE RULE .. ON SELECT is not supported\n"},
        {"ALTER CONVERSION c OWNER TO postgres",
         "ERROR 0A000: ALTER CONVERSION .. OWNER TO is not supported\n"},
        {"ALTER COLLATION \"C\" OWNER TO pg_monitor",
         "ERROR 0A000: another owner for a built-in object is not supported\n"},
        {"ALTER COLLATION \"C\" RENAME TO c",
         "ERROR 0A000: another name or schema for a built-in collation is not supported\n"},
        {"CREATE COLLATION pg_temp.c FROM \"C\"",
         "ERROR 0A000: a collation in a temporary schema is not supported\n"},
        {"COMMENT ON STATISTICS s IS NULL",
         "ERROR 0A000: COMMENT ON STATISTICS is not supported\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

#define WHOLE_VALUE                                                                            \
    "ERROR 0A000: a unique index that computes with a whole composite value is not "           \
    "supported\n"                                                                              \
    "HINT: Use the value itself as a key, or select its fields.\n"

static void
unique_index__whole_composite_value__0a000(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TYPE pair AS (a int, b int)", "CREATE TYPE\n"},
        {"CREATE TABLE pairs (id int, x pair)", "CREATE TABLE\n"},
        {"CREATE FUNCTION id_of(pairs) RETURNS int IMMUTABLE RETURN $1.id",
         "CREATE FUNCTION\n"},
        {"CREATE UNIQUE INDEX ON pairs (id) WHERE x IS NULL", WHOLE_VALUE},
        {"CREATE UNIQUE INDEX ON pairs (id_of(pairs))", WHOLE_VALUE},
        {"CREATE UNIQUE INDEX ON pairs (x) WHERE (x).a > 0", "CREATE INDEX\n"},
        {"CREATE UNIQUE INDEX ON pairs (id) WHERE (id, id) < (1, 2) OR ROW(id) IS NULL",
         "CREATE INDEX\n"},
    };
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    EXPECT_ALL(&f->a, cases);
}

#define OUTLIVES                                                                               \
    "ERROR 0A000: a permanent object that uses a temporary function or type is not "           \
    "supported\n"

static void
temporary_function__in_a_definition__0a000(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE FUNCTION pg_temp.own() RETURNS int LANGUAGE sql AS 'SELECT 1'",
         "CREATE FUNCTION\n"},
        {"CREATE FUNCTION outliving() RETURNS int RETURN pg_temp.own()", OUTLIVES},
        {"CREATE VIEW implied AS SELECT pg_temp.own()",
         "NOTICE 00000: view \"implied\" will be a temporary view\nCREATE VIEW\n"},
        {"SELECT relpersistence FROM pg_class WHERE relname = 'implied'",
         "[relpersistence]\nt\nSELECT 1\n"},
        {"CREATE FUNCTION outliving(a int = pg_temp.own()) RETURNS int LANGUAGE sql AS 'SELECT "
         "1'",
         OUTLIVES},
        {"CREATE VIEW public.outliving AS SELECT pg_temp.own()", OUTLIVES},
        {"CREATE TABLE outliving (a int DEFAULT pg_temp.own())", OUTLIVES},
        {"CREATE TEMP TABLE own AS SELECT 1 AS a", "SELECT 1\n"},
        {"CREATE TABLE outliving (a own[])", OUTLIVES},
        {"CREATE TABLE outliving (a text CHECK (a::own IS NULL))", OUTLIVES},
        {"CREATE DOMAIN outliving AS own", OUTLIVES},
        {"CREATE FUNCTION outliving(own[]) RETURNS int LANGUAGE sql AS 'SELECT 1'", OUTLIVES},
        /* In release 0.6.0 the row of a temporary table is a record. */
        {"CREATE TABLE alike (a int)", "CREATE TABLE\n"},
        {"CREATE FUNCTION takes(alike) RETURNS int LANGUAGE sql AS 'SELECT $1.a'",
         "CREATE FUNCTION\n"},
        /* Nor does it hide a permanent type from a definition. */
        {"CREATE DOMAIN twin AS int", "CREATE DOMAIN\n"},
        {"CREATE TEMP TABLE twin (a text)", "CREATE TABLE\n"},
        {"CREATE TABLE of_twin (a twin DEFAULT 1::twin, b text CHECK (b::twin > 0))",
         "CREATE TABLE\n"},
        {"ALTER DOMAIN twin SET NOT NULL", "ALTER DOMAIN\n"},
        {"SELECT takes(own) FROM own", "[takes]\n1\nSELECT 1\n"},
        {"CREATE TEMP TABLE alike (b int)", "CREATE TABLE\n"}, /* nor did it hide a type */
        {"SELECT ('(2)'::alike).a", "[a]\n2\nSELECT 1\n"},
        {"CREATE INDEX ON own ((own))",
         "ERROR 0A000: an index key of its own table's row type is not supported\n"},
    };
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    EXPECT_ALL(&f->a, cases);
}

static void
rule__returns_column_of_former_type__0a000(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a,
                 "CREATE TABLE r (x int); CREATE TABLE s (x int); "
                 "CREATE RULE r AS ON DELETE TO r DO INSTEAD DELETE FROM s RETURNING s.x; "
                 "ALTER TABLE r ALTER x TYPE text",
                 NULL);
    expect_state(&f->a, "DELETE FROM r RETURNING length(x)", "0A000");
}

/* PostgreSQL runs the two calls side by side, where a join would give all pairs. */
static void
rule__sets_in_values_and_action__0a000(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a,
                 "CREATE TABLE r (x int); "
                 "CREATE RULE r AS ON INSERT TO r DO SELECT NEW.x, generate_series(1, 2)",
                 NULL);
    expect_state(&f->a, "INSERT INTO r VALUES (generate_series(1, 2))", "0A000");
}

/* PostgreSQL shows DISTINCT VARIADIC ARRAY[..], which is a syntax error. */
static void
variadic_aggregate__distinct_in_a_view__shown_as_written(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE AGGREGATE joined(VARIADIC anycompatiblearray) (SFUNC = array_cat, "
         "STYPE = anycompatiblearray)",
         "CREATE AGGREGATE\n"},
        {"CREATE VIEW once AS SELECT joined(DISTINCT 1, 2)", "CREATE VIEW\n"},
        {"SELECT pg_get_viewdef('once') AS text",
         "[text]\n SELECT joined(DISTINCT 1, 2) AS joined;\nSELECT 1\n"},
    };
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    EXPECT_ALL(&f->a, cases);
}

static void
standard_body__what_cannot_be_kept__0a000(void **state)
{
#define OVER_TEMPORARY                                                                         \
    "ERROR 0A000: a permanent routine that depends on a temporary relation is not supported\n" \
    "HINT: Create the routine in the schema pg_temp.\n"
    static const struct sql_case cases[] = {
        {"CREATE TEMP TABLE passing (a int)", "CREATE TABLE\n"},
        {"CREATE FUNCTION f() RETURNS int RETURN (TABLE passing)", OVER_TEMPORARY},
        {"CREATE FUNCTION f(a regclass = 'passing') RETURNS int LANGUAGE sql AS ''",
         OVER_TEMPORARY},
    };
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    EXPECT_ALL(&f->a, cases);
}

static void
record__system_column_outside_triggers__0a000(void **state)
{
    static const struct sql_case cases[] = {
        {"DO 'DECLARE r record; BEGIN SELECT 1 INTO r; PERFORM r.ctid; END'",
         "ERROR 0A000: system column \"ctid\" of record \"r\" is not supported\nHINT: Only the "
         "rows of a trigger have ctid, xmin and tableoid. For another record, name the column "
         "in the query that fills it.\n"
         "CONTEXT: SQL statement \"SELECT r.ctid\"\nPL/pgSQL function inline_code_block line 1 "
         "at PERFORM\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

static void
serial__column__owns_its_sequence(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (id serial PRIMARY KEY, b bigserial, s text)", "CREATE TABLE\n"},
        {"INSERT INTO t (s) VALUES ('a'), ('b') RETURNING id, b",
         "[id|b]\n1|1\n2|2\nINSERT 0 2\n"},
        {"SELECT currval('t_id_seq'), lastval()", "[currval|lastval]\n2|2\nSELECT 1\n"},
        {"SELECT pg_get_serial_sequence('t', 'b')",
         "[pg_get_serial_sequence]\npublic.t_b_seq\nSELECT 1\n"},
        {"DROP SEQUENCE t_id_seq",
         "ERROR 2BP01: cannot drop sequence t_id_seq because other objects depend on it\n"
         "DETAIL: default value for column id of table t depends on sequence t_id_seq\n"
         "HINT: Use DROP ... CASCADE to drop the dependent objects too.\n"},
        {"TRUNCATE t RESTART IDENTITY", "TRUNCATE TABLE\n"},
        {"INSERT INTO t (s) VALUES ('c') RETURNING id", "[id]\n1\nINSERT 0 1\n"},
        {"DROP TABLE t", "DROP TABLE\n"},
        {"SELECT nextval('t_id_seq')", "ERROR 42P01: relation \"t_id_seq\" does not exist\n"},
        {"CREATE SEQUENCE s INCREMENT BY -2 START WITH 10 MAXVALUE 10", "CREATE SEQUENCE\n"},
        {"SELECT nextval('s'), nextval('s')", "[nextval|nextval]\n10|8\nSELECT 1\n"},
        {"CREATE SEQUENCE u START 5 MAXVALUE 4",
         "ERROR 22023: START value (5) cannot be greater than MAXVALUE (4)\n"},
        {"CREATE SEQUENCE u INCREMENT 0", "ERROR 22023: INCREMENT must not be zero\n"},
        {"CREATE SEQUENCE s", "ERROR 42P07: relation \"s\" already exists\n"},
        {"DROP SEQUENCE s", "DROP SEQUENCE\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* Goal: what would go beside the relation named is refused by name, and what goes beyond a
 * hundred lines is counted. */
static void
drop__held_by_many_defaults__refused(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE SEQUENCE s", "CREATE SEQUENCE\n"},
        {"CREATE TABLE t ()", "CREATE TABLE\n"},
        {"DO $$ BEGIN FOR i IN 1..102 LOOP "
         "EXECUTE format('ALTER TABLE t ADD c%s int DEFAULT nextval(''s'')', i); END LOOP; END "
         "$$",
         "DO\n"},
    };
    struct fixture *f = *state;
    struct long_texts texts;
    EXPECT_ALL(&f->a, cases);
    long_texts_begin(&texts);
    const char *answer = lab_run(&f->a, "DROP SEQUENCE s");
    long_texts_end(&texts);
    assert_non_null(strstr(answer, "\nDETAIL: default value for column c1 of table t"));
    assert_non_null(strstr(answer, " depends on sequence s\nand 2 other objects\nHINT: "));
    expect(&f->a, "DROP TABLE t", "DROP TABLE\n");
    expect(&f->a, "DROP SEQUENCE s CASCADE", "DROP SEQUENCE\n");
}

/* Goal: ALTER TABLE checks the rows that are there. */
static void
alter_table__rows_there__are_checked(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE t (a int, b int)", "CREATE TABLE\n"},
        {"INSERT INTO t VALUES (1, 1), (NULL, 3)", "INSERT 0 2\n"},
        {"ALTER TABLE t ADD PRIMARY KEY (a)",
         "ERROR 23502: column \"a\" of relation \"t\" contains null values\n"},
        {"DELETE FROM t WHERE a IS NULL; INSERT INTO t VALUES (1, 2)",
         "DELETE 1\nINSERT 0 1\n"},
        {"ALTER TABLE t ADD PRIMARY KEY (a)",
         "ERROR 23505: could not create unique index \"t_pkey\"\n"
         "DETAIL: Key (a)=(1) is duplicated.\n"},
        {"ALTER TABLE t ADD CONSTRAINT k PRIMARY KEY (b)", "ALTER TABLE\n"},
        {"INSERT INTO t VALUES (5, NULL)",
         "ERROR 23502: null value in column \"b\" of relation \"t\" violates not-null "
         "constraint\nDETAIL: Failing row contains (5, null).\n"},
        {"INSERT INTO t VALUES (5, 1)",
         "ERROR 23505: duplicate key value violates unique constraint \"k\"\n"
         "DETAIL: Key (b)=(1) already exists.\n"},
        {"ALTER TABLE t ADD COLUMN c text", "ALTER TABLE\n"},
        {"SELECT * FROM t ORDER BY b", "[a|b|c]\n1|1|NULL\n1|2|NULL\nSELECT 2\n"},
        {"UPDATE t SET c = 'x' WHERE b = 2", "UPDATE 1\n"},
        {"SELECT * FROM t ORDER BY b", "[a|b|c]\n1|1|NULL\n1|2|x\nSELECT 2\n"},
        {"ALTER TABLE t ADD COLUMN c text",
         "ERROR 42701: column \"c\" of relation \"t\" already exists\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

/* Goal: definitions are transactional and private until they are committed; plans follow. */
static void
definitions__in_a_transaction__are_its_own(void **state)
{
    struct fixture *f = *state;
    expect(&f->a, "BEGIN; CREATE TABLE t (a int); INSERT INTO t VALUES (1); SELECT * FROM t",
           "BEGIN\nCREATE TABLE\nINSERT 0 1\n[a]\n1\nSELECT 1\n");
    expect(&f->b, "SELECT * FROM t", "ERROR 42P01: relation \"t\" does not exist\n");
    expect(&f->a, "ROLLBACK", "ROLLBACK\n");
    expect(&f->a, "SELECT * FROM t", "ERROR 42P01: relation \"t\" does not exist\n");
    expect(&f->a, "CREATE TABLE t (a int); INSERT INTO t VALUES (1)",
           "CREATE TABLE\nINSERT 0 1\n");
    expect(&f->b, "SELECT * FROM t", "[a]\n1\nSELECT 1\n");
    expect(&f->a, "DROP TABLE t; CREATE TABLE t (b text)", "DROP TABLE\nCREATE TABLE\n");
    expect(&f->b, "SELECT * FROM t", "[b]\nSELECT 0\n");
    expect(&f->a, "CREATE INDEX i ON t (b)", "CREATE INDEX\n");
    expect(&f->b, "INSERT INTO t VALUES ('x')", "INSERT 0 1\n");
    expect(&f->a, "SELECT b FROM t WHERE b = 'x'", "[b]\nx\nSELECT 1\n");
}

/* Goal: what was committed is there after a restart, from the checkpoint and from the log. */
static void
restart__catalogs_and_rows__are_there(void **state)
{
    struct fixture *f = *state;
    expect(&f->a, "CREATE TABLE t (a serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES",
           "CREATE TABLE\nINSERT 0 1\n");
    expect(&f->a, "CHECKPOINT", "CHECKPOINT\n");
    expect(&f->a, "CREATE TABLE u (b int DEFAULT 7); INSERT INTO u DEFAULT VALUES",
           "CREATE TABLE\nINSERT 0 1\n");
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
    expect(&f->a, "SELECT * FROM t, u", "[a|b]\n1|7\nSELECT 1\n");
    expect(&f->a, "INSERT INTO u DEFAULT VALUES RETURNING b", "[b]\n7\nINSERT 0 1\n");
    expect(&f->a, "CREATE TABLE w (a serial); INSERT INTO w DEFAULT VALUES RETURNING a",
           "CREATE TABLE\n[a]\n1\nINSERT 0 1\n");
    expect(&f->a, "DROP TABLE t, u, w", "DROP TABLE\n");
}

/* PostgreSQL accepts this key, and then cannot restore its dump. */
static void
key_using_index__column_twice__refused(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t (c int); CREATE UNIQUE INDEX i ON t (c, c)", NULL);
    expect_state(&f->a, "ALTER TABLE t ADD UNIQUE USING INDEX i", "42809");
}

/* A session caches the tree of a text, so a statement that wrote to its tree would define
 * something else when it runs again. */
static void
create_table__redundant_key_run_again__same_names(void **state)
{
    static const char create[] = "CREATE TABLE t (a int PRIMARY KEY, CONSTRAINT u UNIQUE (a))";
    static const char list[] =
        "SELECT conname FROM pg_constraint WHERE conrelid = 't'::regclass";
    struct fixture *f = *state;
    char first[64];
    expect_state(&f->a, "BEGIN", NULL);
    expect_state(&f->a, create, NULL);
    snprintf(first, sizeof(first), "%s", lab_run(&f->a, list));
    assert_non_null(strstr(first, "SELECT 1\n"));
    expect_state(&f->a, "ROLLBACK", NULL);
    expect_state(&f->a, create, NULL);
    expect(&f->a, list, first);
}

/* Goal: what PostgreSQL refuses and release 0.6.0 has accepted is not done silently. */
static void
add_column__default_and_stored_row_type__warns(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE TABLE home (n int); CREATE TABLE past (was home); INSERT INTO past VALUES "
         "('(1)')",
         "CREATE TABLE\nCREATE TABLE\nINSERT 0 1\n"},
        {"ALTER TABLE home ADD plain int", "ALTER TABLE\n"},
        {"ALTER TABLE home ADD filled int DEFAULT 7",
         "WARNING 01000: values in column \"past.was\" get NULL for the new column \"filled\" "
         "of their row type \"home\"\nALTER TABLE\n"},
        {"SELECT was FROM past", "[was]\n(1,,)\nSELECT 1\n"},
        {"ALTER TABLE past ADD filled int DEFAULT 7", "ALTER TABLE\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

static void
extension_type__input_function_called__0a000(void **state)
{
    static const struct sql_case cases[] = {
        {"CREATE EXTENSION hstore", "CREATE EXTENSION\n"},
        {"SELECT hstore_in('a=>1')",
         "ERROR 0A000: a call of the input or output function of a type is not supported\n"},
        {"SELECT hstore_recv('')",
         "ERROR 0A000: a call of the input or output function of a type is not supported\n"},
    };
    struct fixture *f = *state;
    EXPECT_ALL(&f->a, cases);
}

int
main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)
    const struct CMUnitTest tests[] = {
        CASE(definitions__good_and_bad__answered_as_in_postgresql),
        CASE(definitions__not_built__0a000),
        CASE(polymorphic_aggregate__call_that_does_not_fit__refused),
        CASE(unnest_of_domain__base_type_needed__accepted),
        CASE(bare_cast__column_itself_needed__accepted),
        CASE(bare_cast__in_check__refuses_nothing),
        CASE(bare_cast__in_key__refuses_nothing),
        CASE(bare_cast__shown_in_key__counts_as_column),
        CASE(row_order__stored_before_finalize__matches_later_one),
        CASE(polymorphic_call__domain_refuses_parameter__base_type),
        CASE(polymorphic_call__domain_refuses_literal__base_type),
        CASE(polymorphic_call__stored_with_base_type__is_found),
        CASE(parameter__hides_system_column__warns),
        CASE(statements__taken_by_first_release__accepted),
        CASE(statements__not_built__are_named),
        CASE(temporary_function__in_a_definition__0a000),
        CASE(unique_index__whole_composite_value__0a000),
        CASE(rule__returns_column_of_former_type__0a000),
        CASE(rule__sets_in_values_and_action__0a000),
        CASE(variadic_aggregate__distinct_in_a_view__shown_as_written),
        CASE(standard_body__what_cannot_be_kept__0a000),
        CASE(record__system_column_outside_triggers__0a000),
        CASE(serial__column__owns_its_sequence),
        CASE(drop__held_by_many_defaults__refused),
        CASE(acl__used_as_texts__runs),
        CASE(parameter__suits_only_former_type__runs),
        CASE(key_using_index__column_twice__refused),
        CASE(create_table__redundant_key_run_again__same_names),
        CASE(alter_table__rows_there__are_checked),
        CASE(add_column__default_and_stored_row_type__warns),
        CASE(extension_type__input_function_called__0a000),
        CASE(definitions__in_a_transaction__are_its_own),
        CASE(restart__catalogs_and_rows__are_there),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
