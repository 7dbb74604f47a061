-- An assignment to a part of an element computes each subscript and each value once.
CREATE SEQUENCE s;
CREATE TYPE pair AS (x int, y int[]);
CREATE TYPE nest AS (p pair, ps pair[]);
CREATE DOMAIN small AS pair CHECK ((VALUE).x < 1000);
DO $$DECLARE a pair[] := '{"(1,{1})","(2,{2})","(3,{3})"}'; n nest[]; BEGIN
  a[nextval('s')].x := nextval('s');
  a[nextval('s')].y[nextval('s') - 2] := nextval('s');
  n[nextval('s')].ps[nextval('s')].x := nextval('s');
  RAISE NOTICE '% % %', a, n, currval('s');
END$$;
CREATE TABLE t (id int PRIMARY KEY, a pair[], n nest, d small[]);
INSERT INTO t SELECT i, '{"(1,{1})","(2,{2})","(3,{3})","(4,{4})"}' FROM generate_series(1, 2) i;
ALTER SEQUENCE s RESTART;
UPDATE t SET a[nextval('s')].x = 10 * nextval('s') + id RETURNING a;
UPDATE t SET a[1].x = nextval('s'), a[2].x = nextval('s'), a[1].y[2] = nextval('s') RETURNING a;
UPDATE t SET a[nextval('s') % 4 + 1].y = (a[nextval('s') % 4 + 1]).y RETURNING a;
UPDATE t SET a[(SELECT nextval('s') % 4 + id)].x = CASE nextval('s') WHEN 16 THEN -1 ELSE (SELECT -id * 5) END RETURNING a;
UPDATE t SET n.p = ROW(nextval('s'), ARRAY[nextval('s')]), n.p.y[2] = nextval('s') RETURNING n;
UPDATE t SET d[nextval('s')].x = nextval('s'), d[currval('s')].y[1] = nextval('s') WHERE id = 1 RETURNING d;
ALTER SEQUENCE s RESTART;
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET a[nextval('s')].x = excluded.id RETURNING a;
MERGE INTO t USING (VALUES (2), (3)) v (id) ON t.id = v.id
  WHEN MATCHED THEN UPDATE SET a[nextval('s')].x = v.id
  WHEN NOT MATCHED THEN INSERT (id, a[nextval('s')].x) VALUES (v.id, nextval('s'));
INSERT INTO t (id, a[nextval('s')].x) SELECT 4, 4;
INSERT INTO t (id, a[nextval('s')].x, a[nextval('s')].x) VALUES (5, nextval('s'), nextval('s'));
SELECT id, a, currval('s') FROM t ORDER BY id;
-- The operand of CASE is kept in the same way.
INSERT INTO t VALUES (CASE nextval('s') WHEN 0 THEN 0 WHEN 10 THEN 6 END) RETURNING id;
-- An index may call a function with such an assignment.
CREATE FUNCTION after(n int) RETURNS int LANGUAGE sql AS 'SELECT n + 1';
CREATE FUNCTION last_digit(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql
  AS 'DECLARE a pair[]; BEGIN a[after(n)].x := n % 10; RETURN (a[n + 1]).x; END';
CREATE UNIQUE INDEX ON t (last_digit(id));
INSERT INTO t VALUES (11);
DROP TABLE t;
DROP FUNCTION last_digit, after;
DROP DOMAIN small;
DROP TYPE nest, pair;
DROP SEQUENCE s;
