-- EXECUTE on built-in functions, and on the steps of an aggregate.
CREATE ROLE fn_user;
CREATE ROLE fn_owner;
SELECT count(*) FROM pg_proc p LEFT JOIN pg_init_privs i ON objoid = p.oid AND classoid = p.tableoid
    WHERE p.oid < 16384 AND proacl IS DISTINCT FROM initprivs;
SELECT proname, proacl FROM pg_proc WHERE proname IN ('pg_sleep', 'pg_reload_conf') ORDER BY 1;
REVOKE EXECUTE ON FUNCTION pg_sleep FROM PUBLIC;
REVOKE ALL ON FUNCTION int8(int), pg_catalog.row_number(), generate_series(int, int), int4mul, cardinality(anyarray) FROM PUBLIC;
REVOKE ALL ON FUNCTION concat_ws FROM PUBLIC;
GRANT EXECUTE ON FUNCTION pg_reload_conf(), pg_stat_reset() TO fn_user;
SELECT proname, proacl FROM pg_proc WHERE proname IN ('pg_sleep', 'pg_reload_conf') ORDER BY 1;
\! pg_dump --schema-only | grep -E '^(GRANT|REVOKE).* FUNCTION' | sort
GRANT EXECUTE ON FUNCTION abs TO fn_user;
GRANT EXECUTE ON FUNCTION pg_sleep(text) TO fn_user;
SET ROLE fn_user;
SELECT has_function_privilege('pg_sleep(float8)', 'execute'), has_function_privilege('pg_reload_conf()', 'execute');
SELECT pg_sleep(0);
SELECT pg_sleep(0) FROM unnest(ARRAY[1]) x WHERE x > 1;
SELECT x::int8 FROM unnest(ARRAY[1]) x;
SELECT row_number() OVER ();
SELECT generate_series(1, 2);
SELECT * FROM generate_series(1, 2);
SELECT 2 * 3;
SELECT cardinality(ARRAY[1]);
SELECT concat_ws(',', VARIADIC ARRAY['a']);
SELECT pg_reload_conf(), pg_blocking_pids(0);
GRANT EXECUTE ON FUNCTION pg_sleep TO fn_user;
PREPARE nap AS SELECT pg_sleep(0);
EXECUTE nap;
RESET ROLE;
GRANT EXECUTE ON FUNCTION pg_sleep TO fn_user;
SET ROLE fn_user;
EXECUTE nap;
RESET ROLE;
DROP OWNED BY fn_user;
SET ROLE fn_user;
EXECUTE nap;
SELECT pg_reload_conf();
RESET ROLE;
GRANT ALL ON FUNCTION pg_sleep, int8(int), row_number(), generate_series(int, int), int4mul, cardinality, concat_ws TO PUBLIC;

-- The caller needs the aggregate, and the aggregate's owner needs its steps.
CREATE FUNCTION fn_step(int, int) RETURNS int LANGUAGE sql AS 'SELECT $1 + $2';
CREATE AGGREGATE fn_total(int) (SFUNC = fn_step, STYPE = int, INITCOND = '0');
REVOKE ALL ON FUNCTION fn_step FROM PUBLIC;
SET ROLE fn_user;
SELECT fn_total(x) FROM unnest(ARRAY[1, 2]) x;
SELECT fn_step(x, x) FROM unnest(ARRAY[1, 2]) x WHERE x > 2;
RESET ROLE;
ALTER AGGREGATE fn_total(int) OWNER TO fn_owner;
SELECT fn_total(x) FROM unnest(ARRAY[1, 2]) x;
SELECT fn_total(x) OVER () FROM unnest(ARRAY[1, 2]) x;
DROP FUNCTION fn_step CASCADE;

-- A grant option on a table gives no grant option on a column that would outlive it.
CREATE TABLE fn_table (a int);
CREATE VIEW fn_view AS SELECT 1;
GRANT SELECT ON fn_table TO fn_user WITH GRANT OPTION;
SET ROLE fn_user;
GRANT SELECT (a) ON fn_table TO fn_user WITH GRANT OPTION;
GRANT ALL (a) ON fn_table TO fn_owner;
GRANT SELECT ON fn_view TO fn_user;
RESET ROLE;
DROP TABLE fn_table;
DROP VIEW fn_view;

-- The CHECK of a domain can write.
CREATE SEQUENCE fn_numbers;
CREATE DOMAIN fn_counted AS int CHECK (nextval('fn_numbers') > 0);
CREATE DOMAIN fn_outer AS int CHECK (VALUE::fn_counted > 0);
CREATE TYPE fn_row AS (a fn_counted);
BEGIN READ ONLY;
SAVEPOINT s;
SELECT 1::fn_counted;
ROLLBACK TO s;
SELECT 1::fn_outer;
ROLLBACK TO s;
SELECT ROW(1)::fn_row;
ROLLBACK;
SELECT is_called FROM fn_numbers;
DROP TYPE fn_row, fn_outer, fn_counted;
DROP SEQUENCE fn_numbers;

-- A conflict target reads the columns of the index's expressions and condition.
CREATE TABLE fn_keys (a int, b text);
CREATE UNIQUE INDEX ON fn_keys (lower(b));
CREATE UNIQUE INDEX ON fn_keys (a) WHERE b = 'x';
GRANT INSERT, SELECT (a) ON fn_keys TO fn_user;
SET ROLE fn_user;
INSERT INTO fn_keys VALUES (1, 'x') ON CONFLICT (lower(b)) DO NOTHING;
INSERT INTO fn_keys VALUES (1, 'x') ON CONFLICT (a) WHERE b = 'x' DO NOTHING;
INSERT INTO fn_keys VALUES (1, 'x') ON CONFLICT DO NOTHING;
SET deadlock_timeout = 1;
RESET ROLE;
ALTER ROLE pg_monitor SET work_mem = '1MB';
DROP TABLE fn_keys;
DROP ROLE fn_user, fn_owner;

-- pg_get_expr() trusts the stored defaults of parameters, which pg_dump needs.
CREATE TYPE fn_mood AS ENUM ('calm');
CREATE FUNCTION fn_moods(a fn_mood DEFAULT 'calm', b fn_mood[] DEFAULT '{}') RETURNS int LANGUAGE sql AS 'SELECT 1';
SELECT pg_get_function_arguments(oid), pg_get_expr(proargdefaults, 0) FROM pg_proc WHERE proname = 'fn_moods';
DROP TYPE fn_mood CASCADE;
