-- A target beside a set-returning call is computed once more when the set ends.
CREATE SEQUENCE s;
CREATE TABLE t (k int);
INSERT INTO t VALUES (2), (0), (1);
SELECT nextval('s'), generate_series(1, k) FROM t;
SELECT nextval('s'), generate_series(1, k), unnest(ARRAY['a']), nextval('s') || 'x' FROM t;
SELECT nextval('s'), generate_series(1, k) + 1 FROM t;
SELECT nextval('s'), generate_series(1, generate_series(1, k)), generate_series(1, 2) + nextval('s') FROM t;
SELECT nextval('s'), generate_series(nextval('s'), currval('s') + 1), nextval('s') FROM t;
SELECT nextval('s'), json_each('{"a": 1, "b": 2}');
SELECT nextval('s'), (json_each('{"a": 1, "b": 2}')).key;
SELECT nextval('s'), generate_series(1, k) FROM t LIMIT 2;
SELECT nextval('s'), generate_series(1, k) FROM t ORDER BY k;
SELECT nextval('s'), generate_series(1, k) FROM t ORDER BY 1;
SELECT nextval('s'), generate_series(k, k + k * k) FROM t WHERE k <> 1 ORDER BY 2;
SELECT nextval('s'), generate_series(1, k) FROM t ORDER BY 2, 1;
SELECT nextval('s'), generate_series(1, count(*)) FROM t;
SELECT n, nextval('s') FROM (SELECT nextval('s') AS n, generate_series(1, k) FROM t) q;
SELECT sum(n) FROM (SELECT nextval('s') AS n, generate_series(1, 1500) FROM t) q;
CREATE FUNCTION told(k int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', k; RETURN k; END $$;
SELECT told(k), generate_series(1, k) FROM t;
CREATE TABLE u (id serial, k int);
INSERT INTO u (k) SELECT generate_series(1, k) FROM t RETURNING *;
INSERT INTO u (k) VALUES (generate_series(1, 2)) RETURNING *;
INSERT INTO u (k) VALUES (0) RETURNING *;
EXPLAIN (COSTS OFF) SELECT nextval('s'), generate_series(1, 2) \g /dev/null
EXPLAIN (VERBOSE) SELECT nextval('s'), generate_series(1, 2) \g /dev/null
DROP FUNCTION told;
DROP TABLE t, u;
DROP SEQUENCE s;
