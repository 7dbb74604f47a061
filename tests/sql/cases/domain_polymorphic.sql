-- A polymorphic result of a built-in function has the domain of its arguments.
CREATE SCHEMA dp;
SET search_path = dp;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN positives AS positive[];
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN whole_pair AS pair CHECK ((VALUE).a IS NOT NULL);
CREATE TABLE t (p positive, a positive[], d positives, w whole_pair[]);
INSERT INTO t VALUES (1, '{2,3}', '{4}', '{"(5,x)"}');

SELECT pg_typeof(unnest(a)), pg_typeof(unnest(d)), pg_typeof(a[1]), pg_typeof(d[1]), pg_typeof(a[1:1]) FROM t;
SELECT x, pg_typeof(x), y, pg_typeof(y) FROM t, unnest(a, d) u (x, y);
SELECT u.*, pg_typeof(unnest(w)) FROM t, unnest(w) u;
SELECT a || p, pg_typeof(a || p), pg_typeof(p || d), pg_typeof(a || d), pg_typeof(array_remove(a, p)),
       pg_typeof(array_replace(a, p, p)), pg_typeof(trim_array(d, 1)), pg_typeof(array_fill(p, '{2}')) FROM t;
SELECT a || -1, pg_typeof(a || -1), pg_typeof(a || ARRAY[-1]) FROM t;
SELECT pg_typeof(lag(p) OVER ()), pg_typeof(lead(p, 1, p) OVER ()), pg_typeof(lead(p, 1, 0) OVER ()),
       pg_typeof(first_value(d) OVER ()), nth_value(a, 1) OVER () FROM t;
SELECT pg_typeof(max(a)), pg_typeof(max(p)), pg_typeof(array_agg(a)), pg_typeof(mode() WITHIN GROUP (ORDER BY p)),
       pg_typeof(percentile_disc(ARRAY[0.5]) WITHIN GROUP (ORDER BY p)) FROM t;
SELECT pg_typeof(jsonb_populate_record(w[1], '{"b": "y"}')) FROM t;

-- So the elements fit their array in a function of a user, and other values do not.
CREATE FUNCTION push(anyarray, anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT $1 || $2';
SELECT push(a, x), push(a || p, x) FROM t, unnest(d) x;
\set VERBOSITY sqlstate
SELECT push(a, 1) FROM t;
\set VERBOSITY default
DO $$ DECLARE s positive[]; BEGIN
    FOREACH s SLICE 1 IN ARRAY '{{1},{2}}'::positive[] LOOP RAISE NOTICE '%', push(s, s[1]); END LOOP;
END $$;

-- A view keeps the domain, or the cast that drops it.
CREATE VIEW v AS SELECT x, unnest(t.a::int[]) y, t.a || p AS z, lag(p) OVER (), u.b FROM t, unnest(t.a) x, unnest(w) u;
SELECT pg_get_viewdef('v');
SELECT DISTINCT pg_typeof(x), pg_typeof(y), pg_typeof(z), pg_typeof(lag), b FROM v;

RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA dp CASCADE;
