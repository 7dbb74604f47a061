-- Functions in indexes whose queries read no table.
SET enable_seqscan = off;
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE TYPE pair AS (k text, v int);
CREATE TABLE docs (id int, a text[], j jsonb);
INSERT INTO docs VALUES (1, '{b,A,b,10,c d}', '[{"name":"x","n":2},{"name":"y","n":1},{"n":3}]'), (2, '{7,NULL,z,7}', '[{"name":"z"}]'), (3, '{}', '[]'), (4, NULL, NULL);
-- It shows the value of each row, and "lost" if the index does not find the row by that value.
CREATE FUNCTION keys(type text, body text, language text = 'sql') RETURNS text LANGUAGE plpgsql AS $f$ DECLARE r record; search text; plan json; n int; shown text[]; BEGIN
  EXECUTE format('CREATE FUNCTION f(n int, a text[], j jsonb) RETURNS %s IMMUTABLE LANGUAGE %s AS %L', type, language, body);
  CREATE UNIQUE INDEX by_f ON docs (f(id, a, j), id);
  FOR r IN EXECUTE 'SELECT id, f(id, a, j)::text AS key FROM docs ORDER BY id' LOOP
    search := format('SELECT count(*) FROM docs WHERE id + 0 = %s AND f(id, a, j) %s', r.id, coalesce('= ' || quote_literal(r.key) || '::' || type, 'IS NULL'));
    EXECUTE 'EXPLAIN (FORMAT JSON) ' || search INTO plan;
    EXECUTE search INTO n;
    shown := shown || CASE WHEN n = 1 AND plan::text LIKE '%Index Cond%' THEN r.key ELSE 'lost' END;
  END LOOP;
  DROP INDEX by_f; DROP FUNCTION f;
  RETURN array_to_string(shown, ' | ', 'null');
EXCEPTION WHEN others OR assert_failure THEN RETURN SQLSTATE || ' ' || SQLERRM; END $f$;
\pset tuples_only on
\pset format unaligned
-- set-returning functions
SELECT keys('text[]', $$SELECT ARRAY(SELECT jsonb_array_elements_text(j))$$);
SELECT keys('text', $$SELECT unnest(a)$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT concat(unnest(a), generate_series(1, generate_series(1, 2))))$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT (jsonb_each_text(j->0)).value)$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT m[1] FROM regexp_matches(array_to_string(a, ' '), '\m(\w)\M', 'g') m)$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT regexp_matches(a[5], '(\w)', 'g'))$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT a[i] FROM generate_subscripts(a, 1) i ORDER BY i DESC)$$);
SELECT keys('text', $$SELECT string_agg(concat(x, y, z, o), ',') FROM ROWS FROM (unnest(a), generate_series(0.5, n), abs(n)) WITH ORDINALITY t(x, y, z, o)$$);
SELECT keys('text', $$SELECT string_agg(concat(x, y, z, w), ',') FROM ROWS FROM (jsonb_path_query(j, '$[*].n'), regexp_split_to_table(a[5], ' '), string_to_table(a[1], NULL), json_object_keys(j::json->0)) t(x, y, z, w)$$);
SELECT keys('timestamp', $$SELECT max(d) FROM generate_series(timestamp '2020-01-01', '2020-01-09', n * interval '1 day') d$$);
-- aggregates and groups
SELECT keys('text[]', $$SELECT array_agg(lower(x) ORDER BY x DESC NULLS LAST) FROM unnest(a) x$$);
SELECT keys('text', $$SELECT string_agg(e->>'name', ' ') FROM jsonb_array_elements(j) e WHERE e ? 'n'$$);
SELECT keys('text', $$SELECT concat_ws(',', min(x), max(x), count(*), count(DISTINCT x), bool_or(x = 'z'), sum(length(x)) FILTER (WHERE x > 'a'), string_agg(DISTINCT x, '')) FROM unnest(a) x$$);
SELECT keys('numeric', $$SELECT avg(i) + sum(i / 2.0) FROM generate_series(1, n * 1000) i$$);
SELECT keys('jsonb', $$SELECT jsonb_object_agg(upper(key), value) || jsonb_agg(key) FROM jsonb_each(j->0)$$);
SELECT keys('text', $$SELECT lower(x) || count(*) FROM unnest(a) x GROUP BY lower(x) HAVING count(*) < 3 ORDER BY count(*) DESC$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT (SELECT x) FROM unnest(a) WITH ORDINALITY t(x, o) GROUP BY x ORDER BY max(o))$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT unnest(a) GROUP BY 1 ORDER BY 1)$$);
-- DISTINCT, LIMIT and set operations
SELECT keys('text[]', $$SELECT ARRAY(SELECT DISTINCT unnest(a) ORDER BY 1)$$);
SELECT keys('bigint[]', $$SELECT ARRAY(SELECT DISTINCT ON (x) o FROM unnest(a) WITH ORDINALITY t(x, o) ORDER BY x, o DESC)$$);
SELECT keys('int[]', $$SELECT ARRAY(SELECT generate_series(1, 6) LIMIT nullif(n - 1, 2) OFFSET nullif(n, 2))$$);
SELECT keys('int', $$SELECT 1 LIMIT 2 - n$$);
SELECT keys('text[]', $$SELECT ARRAY((SELECT unnest(a) UNION SELECT 'b' EXCEPT SELECT 'z') UNION ALL (SELECT unnest(a) INTERSECT VALUES ('7'), (NULL)) ORDER BY 1)$$);
-- The order of these rows is not defined, but the index has to agree with a call.
SELECT keys('text[]', 'SELECT ARRAY(' || q || ')') ~ '^{[^l]*$' FROM unnest(ARRAY['SELECT DISTINCT unnest(a)', 'SELECT x FROM unnest(a) x GROUP BY x', 'SELECT unnest(a) UNION SELECT n::text',
  'SELECT unnest(a) EXCEPT SELECT n::text', 'SELECT unnest(a) INTERSECT SELECT unnest(a[4:] || a)', 'SELECT DISTINCT ON (length(x)) x FROM unnest(a) x', 'SELECT x FROM unnest(a) x ORDER BY length(x) DESC LIMIT 4']) q;
-- sub-queries
SELECT keys('bool', $$SELECT EXISTS (SELECT FROM unnest(a) x WHERE x = 'z')$$);
SELECT keys('text', $$SELECT concat_ws(',', 'b' IN (SELECT unnest(a)), 'z' <> ALL (SELECT unnest(a)), n > ANY (SELECT length(unnest(a))), (n, 'b') IN (SELECT 1, unnest(a)))$$);
SELECT keys('text[]', $$SELECT ARRAY(SELECT x || (SELECT count(*) FROM unnest(a) y WHERE y < x) FROM unnest(a) x WHERE NOT EXISTS (SELECT FROM unnest(a[2:2]) y WHERE y = x))$$);
SELECT keys('text', $$SELECT (SELECT unnest(a))$$);
SELECT keys('int', $$SELECT sum(v) FROM (SELECT x, x::int AS v FROM unnest(a) x) s WHERE x ~ '^\d'$$);
SELECT keys('int', $$SELECT count(*) FROM jsonb_array_elements(j->0) WHERE jsonb_typeof(j->0) = 'array'$$);
-- A sub-query runs again only if the rows that it reads have changed.
SELECT keys('int', $$SELECT count(*) FROM generate_series(1, 1000) i WHERE i < (SELECT avg(k) FROM generate_series(n, 1000) k) AND i NOT IN (SELECT generate_series(1, 1000, n))$$);
SELECT keys('text', $$SELECT string_agg((SELECT concat(sum((SELECT length(x))), x IN (SELECT unnest(a[2:3]))) FROM unnest(a)), ',') FROM unnest(a) x$$);
-- joins and WITH
SELECT keys('text', $$SELECT string_agg(key || value, ',') FROM jsonb_array_elements(j) t(e), jsonb_each_text(e)$$);
SELECT keys('text', $$SELECT string_agg(coalesce(y, x), ',' ORDER BY o) FROM unnest(a) WITH ORDINALITY t(x, o) LEFT JOIN (VALUES ('b', 'bee'), ('z', 'zed')) v(x, y) USING (x) WHERE y IS DISTINCT FROM 'zed'$$);
SELECT keys('int', $$WITH w AS (SELECT unnest(a) x) SELECT count(*) FROM w JOIN w v ON w.x < v.x RIGHT JOIN w u ON u.x = v.x$$);
SELECT keys('int[]', $$WITH RECURSIVE r(i) AS (SELECT n UNION SELECT i * 2 % 7 FROM r) SELECT array_agg(i) FROM r$$);
SELECT keys('int', $$WITH RECURSIVE r(i) AS (SELECT n UNION ALL SELECT i + n FROM r) SELECT i FROM r WHERE i > 9 LIMIT 1$$);
-- types and functions of users
CREATE FUNCTION sorted(anyarray) RETURNS anyarray IMMUTABLE STRICT LANGUAGE sql AS 'SELECT array_agg(x ORDER BY x) FROM unnest($1) x';
CREATE FUNCTION letters(t text) RETURNS text[] IMMUTABLE RETURN (SELECT array_agg(c) FROM string_to_table(t, NULL) c);
SELECT keys('text', $$SELECT max(array_to_string(sorted(letters((SELECT x || n))), '')) FROM unnest(sorted(a)) x$$);
SELECT keys('mood', $$SELECT max(m) FROM unnest(sorted(('{sad,fine,sad}'::mood[])[n:])) m$$);
SELECT keys('pair', $$SELECT max(k), sum(v)::int FROM unnest(ARRAY[(a[1], n), ('a', 1)]::pair[])$$);
CREATE FUNCTION has_size(t text, n int) RETURNS bool IMMUTABLE SECURITY DEFINER RETURN length(t) = n;
CREATE OPERATOR = (LEFTARG = text, RIGHTARG = int, FUNCTION = has_size);
SELECT keys('text', $$SELECT format('%s,%s,%s,%s,%s', a[1] IN (n, 5), a[1] = ANY (ARRAY[n, NULL]), a[1] = ALL (('{2,1}'::int[])[nullif(n, 4):]), nullif(a[1], n), a[1] IS DISTINCT FROM nullif(n, 4))$$);
DROP OPERATOR = (text, int);
-- PL/pgSQL
SELECT keys('text', $$DECLARE t text := 'old'; BEGIN SELECT x, n + o INTO t, n FROM unnest(a) WITH ORDINALITY u(x, o) ORDER BY x; RETURN concat(t, n, FOUND); END$$, 'plpgsql');
SELECT keys('text', $$DECLARE t text; BEGIN SELECT x INTO STRICT t FROM unnest(a) x WHERE x > 'a'; RETURN t; EXCEPTION WHEN no_data_found OR too_many_rows THEN RETURN SQLSTATE; END$$, 'plpgsql');
SELECT keys('text[]', $$DECLARE x text := 'old'; BEGIN FOR x IN SELECT unnest(a) LOOP CONTINUE WHEN x = 'b'; EXIT WHEN x = 'z'; a := a || x; END LOOP; RETURN a || x || FOUND::text; END$$, 'plpgsql');
SELECT keys('text', $$DECLARE r record; t text := ''; BEGIN FOR r IN SELECT * FROM jsonb_each_text(j->0) LOOP t := t || r.key || r.value; END LOOP; RETURN t; END$$, 'plpgsql');
SELECT keys('text', $$DECLARE r record; p pair; BEGIN SELECT 1 AS one, max(x) INTO r FROM unnest(a) x; SELECT r.max, r.one INTO p; RETURN p.k || p.v; END$$, 'plpgsql');
SELECT keys('int', $$BEGIN PERFORM FROM unnest(a) x WHERE x = 'z'; IF FOUND OR EXISTS (SELECT unnest(a[5:])) THEN n := count(*) FROM unnest(a); END IF; RETURN n; END$$, 'plpgsql');
SELECT keys('text', $$DECLARE t text := FOUND; BEGIN <<b>> BEGIN FOR i IN 2..n LOOP EXIT b WHEN i = 3; END LOOP; END; t := t || FOUND; FOREACH n IN ARRAY ('{1}'::int[])[n:] LOOP END LOOP; RETURN t || FOUND; END$$, 'plpgsql');
SELECT keys('text', $$DECLARE t text NOT NULL := 'old'; BEGIN t := a[1]; RETURN t; EXCEPTION WHEN null_value_not_allowed THEN RETURN t; END$$, 'plpgsql');
SELECT keys('int', $$BEGIN BEGIN ASSERT n < 3, 'large'; RETURN n; EXCEPTION WHEN others THEN RETURN 0; END; EXCEPTION WHEN assert_failure THEN RETURN -1; END$$, 'plpgsql');
SELECT keys('text', $$DECLARE r record; BEGIN IF n > 2 THEN SELECT 1 AS x INTO r; END IF; RETURN r.x; EXCEPTION WHEN others THEN RETURN SQLSTATE; END$$, 'plpgsql');
SELECT keys('text[]', $$DECLARE p pair; BEGIN SELECT n, a[4] INTO p; SELECT '{a}' INTO a; RETURN a || p.k || p.v::text; END$$, 'plpgsql');
-- GIN, partial and unique indexes, and a generated column
CREATE FUNCTION names(jsonb) RETURNS text[] IMMUTABLE LANGUAGE sql AS $$SELECT ARRAY(SELECT e->>'name' FROM jsonb_array_elements($1) e)$$;
CREATE INDEX by_names ON docs USING gin (names(j));
CREATE UNIQUE INDEX by_set ON docs (sorted(a)) WHERE names(j) <> '{}';
ALTER TABLE docs ADD g text[] GENERATED ALWAYS AS (names(j)) STORED;
INSERT INTO docs VALUES (5, '{z,7,7,NULL}', '[]'), (6, '{q}', '[{"name":"y"}]');
UPDATE docs SET j = '[1]' WHERE id = 5;
EXPLAIN (COSTS OFF) SELECT id FROM docs WHERE names(j) @> '{y}';
SELECT id, g FROM docs WHERE names(j) @> '{y}' ORDER BY id;
DROP TABLE docs;
DROP FUNCTION keys, sorted, letters, names, has_size;
DROP TYPE mood, pair;
