-- A look-up in a computed catalog gives the rows that the whole catalog has for its key.
\pset format unaligned
CREATE SCHEMA aside;
CREATE ROLE catalog_keys_reader;
CREATE FUNCTION twice(a int) RETURNS int LANGUAGE sql SET work_mem = '5MB' RETURN 2 * a;
CREATE FUNCTION twice(a text, b int DEFAULT 2) RETURNS text LANGUAGE sql RETURN repeat(a, b);
CREATE FUNCTION aside.twice() RETURNS int LANGUAGE sql SECURITY DEFINER RETURN 2;
CREATE FUNCTION aside.abs() RETURNS int LANGUAGE sql RETURN 2;
CREATE PROCEDURE pg_temp.twice(OUT a int) LANGUAGE sql AS 'SELECT 2';
CREATE AGGREGATE aside.total(int) (sfunc = int4pl, stype = int);
CREATE OPERATOR aside.### (rightarg = int, function = twice);
REVOKE ALL ON FUNCTION twice(int) FROM PUBLIC;
CREATE TABLE t (a int PRIMARY KEY, secret text UNIQUE);
CREATE TABLE aside.t (a int);
CREATE TEMP TABLE own (a int UNIQUE);
CREATE MATERIALIZED VIEW kept AS SELECT 1 AS a;
CREATE INDEX ON kept (a);
DO $$BEGIN FOR i IN 1..30 LOOP EXECUTE format('CREATE TABLE aside.t%s (a int UNIQUE)', i); END LOOP; END$$;
INSERT INTO t VALUES (1, 'one'), (2, 'two');
ANALYZE t;

-- The keys for which a look-up differs from the whole view.
CREATE FUNCTION misses(view text, key text, shown text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    whole record;
    rows text[];
    count bigint := 0;
BEGIN
    FOR whole IN EXECUTE format('SELECT %2$s::text AS key, array_agg(%3$s ORDER BY %3$s) AS rows FROM %1$s v GROUP BY 1', view, key, shown) LOOP
        EXECUTE format('SELECT array_agg(%3$s ORDER BY %3$s) FROM %1$s v WHERE %2$s = %4$L', view, key, shown, whole.key) INTO rows;
        count := count + (rows IS DISTINCT FROM whole.rows)::int;
    END LOOP;
    RETURN count;
END$$;
BEGIN;
REVOKE ALL ON FUNCTION pg_catalog.sign(numeric) FROM PUBLIC;
SELECT key, misses('pg_proc', key, 'v::text') FROM unnest('{oid,proname}'::text[]) key;
ROLLBACK;
SELECT view, key, misses(view, key, '(relid, schemaname, relname)::text')
FROM unnest('{pg_stat_all_tables,pg_stat_user_tables,pg_statio_user_tables,pg_stat_xact_all_tables,pg_stat_xact_user_tables}'::text[]) view,
    unnest('{relid,relname}'::text[]) key ORDER BY 1, 2;
SELECT view, key, misses(view, key, '(relid, indexrelid, schemaname, relname, indexrelname)::text')
FROM unnest('{pg_stat_all_indexes,pg_stat_user_indexes,pg_statio_all_indexes,pg_statio_user_indexes}'::text[]) view,
    unnest('{relid,relname,indexrelid,indexrelname}'::text[]) key ORDER BY 1, 2;
SELECT count(*) FROM pg_proc WHERE oid IN (0, 4000000000, 'aside.###(NONE, int)'::regoperator::oid, 't'::regclass::oid);
SELECT count(*) FROM pg_proc WHERE proname IN ('', '###', 'twice', 'twice');
SELECT schemaname, relname FROM pg_stat_user_tables WHERE relname IN ('t', 't_pkey', 't', 'none', 'pg_class') ORDER BY 1;
SELECT indexrelname FROM pg_stat_user_indexes WHERE indexrelname IN ('t', 't_pkey', 't_secret_key') ORDER BY 1;
SELECT count(*), count(DISTINCT (SELECT relname FROM pg_stat_user_tables WHERE relid = c.oid)) FROM pg_class c WHERE relname LIKE 't%' AND relkind = 'r';
BEGIN;
INSERT INTO t VALUES (3, 'three');
ALTER TABLE t RENAME TO renamed;
ALTER FUNCTION aside.twice RENAME TO double;
SELECT relname, n_tup_ins >= 1 FROM pg_stat_xact_user_tables WHERE relname = 'renamed';
SELECT proname, prosecdef FROM pg_proc WHERE proname = 'double';
ROLLBACK;

-- The key reaches an index, or the function that makes the rows.
CREATE FUNCTION looks_up(query text, sign text DEFAULT 'Index Cond|Function Scan on') RETURNS boolean LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE line text; plan text := '';
BEGIN
    FOR line IN EXECUTE 'EXPLAIN ' || query LOOP
        plan := plan || line || '|';
    END LOOP;
    RETURN plan ~ sign;
END$$;
SELECT query, looks_up(query) FROM unnest(ARRAY[
    $$SELECT * FROM pg_proc WHERE oid = '177'$$,
    $$SELECT * FROM pg_proc WHERE proname = 'twice'$$,
    $$SELECT * FROM pg_stat_user_tables WHERE relname = 't'$$,
    $$SELECT * FROM pg_stat_user_indexes WHERE indexrelname = 't_pkey'$$]) query;
SELECT looks_up($$SELECT * FROM pg_stats WHERE tablename = 't'$$, 'on pg_class[^|]*[|][^|]*relname = ');

-- pg_stats still keeps a condition away from the rows that the role may not see.
GRANT SELECT (a) ON t TO catalog_keys_reader;
CREATE FUNCTION tell(name) RETURNS boolean LANGUAGE plpgsql IMMUTABLE COST 0.001 AS $$
BEGIN
    IF $1 = 'secret' THEN RAISE 'revealed'; END IF;
    RETURN true;
END$$;
SET ROLE catalog_keys_reader;
SELECT attname, histogram_bounds FROM pg_stats WHERE tablename = 't' AND tell(attname);
SELECT attname FROM pg_stats WHERE tablename = 't' AND (histogram_bounds::text::text[])[1]::int = 1;
SELECT attname FROM pg_stats JOIN (VALUES (1)) one (n) ON n = 1 / (attname <> 'secret')::int WHERE tablename = 't';
RESET ROLE;
SET client_min_messages = warning;
DROP SCHEMA aside CASCADE;
DROP TABLE t, own;
DROP MATERIALIZED VIEW kept;
DROP FUNCTION twice(int), twice(text, int), misses, looks_up, tell;
DROP ROLE catalog_keys_reader;
