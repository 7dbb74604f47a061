-- Set-returning calls in PARTITION BY and ORDER BY make their rows below all windows.
CREATE TABLE t (id int, a int[]);
INSERT INTO t VALUES (1, '{1,2}'), (2, '{2,3,4}'), (3, '{}');
SELECT row_number() OVER (ORDER BY generate_series(1, 3));
SELECT id, count(*) OVER (PARTITION BY unnest(a)), count(*) OVER () FROM t ORDER BY 1, 2;
-- An equal target is the key. Other calls, and a part of a key, are made above the windows.
SELECT id, unnest(a), unnest(a) * 10, rank() OVER (ORDER BY unnest(a) DESC) FROM t ORDER BY 1, 2;
SELECT generate_series(1, 2), rank() OVER (ORDER BY generate_series(1, 3)) ORDER BY 1, 2;
SELECT generate_series(1, 2), rank() OVER (ORDER BY generate_series(1, 2) + 1) ORDER BY 1, 2;
-- The calls of all windows advance in step.
SELECT rank() OVER (ORDER BY generate_series(1, 2)), count(*) OVER (PARTITION BY generate_series(1, 4) % 2) ORDER BY 1;
SELECT rank() OVER (ORDER BY generate_series(1, generate_series(1, 3))) ORDER BY 1;
SELECT unnest(a), sum(id) OVER (w RANGE 1 PRECEDING) FROM t WINDOW w AS (ORDER BY unnest(a)) ORDER BY 1;
SELECT count(*) OVER (PARTITION BY jsonb_each('{"a": 1, "b": 2}'));
SELECT id, rank() OVER (ORDER BY unnest(a)) FROM t ORDER BY unnest(a) DESC, id LIMIT 3;
SELECT DISTINCT count(*) OVER (PARTITION BY unnest(a)) FROM t ORDER BY 1;
-- A window that no call uses repeats the rows, too.
SELECT id FROM t WINDOW w AS (ORDER BY unnest(a)) ORDER BY 1;
SELECT id, count(*) OVER () FROM t WINDOW w AS (ORDER BY unnest(a)) ORDER BY 1;
-- groups
SELECT count(*), rank() OVER (ORDER BY unnest(array_agg(id))) FROM t ORDER BY 2;
SELECT unnest(a), count(*), rank() OVER (ORDER BY unnest(a)) FROM t GROUP BY 1 ORDER BY 1;
SELECT rank() OVER (ORDER BY unnest(a)) FROM t GROUP BY id;
-- in other queries
SELECT count(*) FROM (SELECT rank() OVER (ORDER BY unnest(a)) FROM t) s;
SELECT * FROM (SELECT id, unnest(a) u, count(*) OVER (PARTITION BY unnest(a)) FROM t) s WHERE u = 2 ORDER BY 1;
SELECT * FROM (SELECT id, row_number() OVER (ORDER BY unnest(a), id) n FROM t) s WHERE n <= 3 ORDER BY n;
SELECT id, EXISTS (SELECT rank() OVER (ORDER BY unnest(a))), ARRAY(SELECT rank() OVER (ORDER BY unnest(a))) FROM t ORDER BY 1;
SELECT rank() OVER (ORDER BY generate_series(1, 2)) UNION ALL SELECT 7 ORDER BY 1;
INSERT INTO t SELECT rank() OVER (ORDER BY generate_series(1, 2)) RETURNING *;
CREATE VIEW v AS SELECT id, rank() OVER (PARTITION BY id ORDER BY unnest(a)) FROM t;
SELECT pg_get_viewdef('v');
SELECT * FROM v ORDER BY 1, 2;
CREATE FUNCTION twice(int) RETURNS SETOF int LANGUAGE plpgsql AS 'BEGIN RETURN NEXT $1; RETURN NEXT $1; END';
SELECT count(*) OVER (PARTITION BY twice(id)) FROM t ORDER BY 1;
SELECT CASE WHEN id > 1 THEN rank() OVER (ORDER BY unnest(a)) END FROM t ORDER BY 1;
SELECT coalesce(lag(id) OVER (ORDER BY unnest(a), id), 0) FROM t ORDER BY 1;
-- Frames and arguments cannot have such a call.
SELECT sum(id) OVER (ROWS generate_series(1, 2) PRECEDING) FROM t;
SELECT sum(unnest(a)) OVER () FROM t;
DROP VIEW v;
DROP FUNCTION twice;
DROP TABLE t;
