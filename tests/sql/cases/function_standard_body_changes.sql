-- Every form of a change in a body with BEGIN ATOMIC: it runs, is shown, follows renames and is dumped.
CREATE DATABASE changes;
\c changes
CREATE TYPE pair AS (spare int, a int, b text[]);
CREATE TABLE t (id int CONSTRAINT t_key PRIMARY KEY, s text DEFAULT 'def', n int);
CREATE UNIQUE INDEX ON t (lower(s) text_pattern_ops, (n + 1)) WHERE n > 100;
CREATE TABLE log (spare int, id int, what text);
CREATE TABLE parts (id int GENERATED ALWAYS AS IDENTITY, list int[], p pair, j jsonb);
-- WITH
CREATE FUNCTION move(k int) RETURNS bigint BEGIN ATOMIC
  WITH gone AS (DELETE FROM t WHERE id = k RETURNING id, s || '!'),
       kept (no) AS (INSERT INTO log (id, what) SELECT * FROM gone RETURNING id),
       others AS (UPDATE t SET n = n + 1, s = DEFAULT WHERE id > k)
  SELECT count(*) FROM kept;
END;
CREATE PROCEDURE copy_twice(k int) BEGIN ATOMIC
  WITH first AS (INSERT INTO log (id) VALUES (k), (DEFAULT) RETURNING id)
  INSERT INTO log (id, what) SELECT id, 'again' FROM first;
  WITH RECURSIVE a AS (SELECT * FROM b), b AS (DELETE FROM log WHERE id IS NULL RETURNING what)
  UPDATE log SET what = 'was ' || (SELECT count(*) FROM a) WHERE what IS NULL;
END;
-- MERGE
CREATE PROCEDURE take_log(low int) BEGIN ATOMIC
  WITH latest AS (SELECT id, max(what) AS what FROM log GROUP BY id)
  MERGE INTO t AS target USING latest l ON l.id = target.id
    WHEN MATCHED AND l.id < low THEN DELETE
    WHEN MATCHED AND l.id = 99 THEN DO NOTHING
    WHEN MATCHED THEN UPDATE SET s = l.what, n = DEFAULT
    WHEN NOT MATCHED AND l.id > 5 THEN INSERT (s, id) VALUES (DEFAULT, l.id)
    WHEN NOT MATCHED THEN INSERT VALUES (l.id, l.what);
  MERGE INTO parts USING t JOIN (VALUES (1), (2)) v (k) ON v.k = t.id ON false
    WHEN NOT MATCHED AND k = 1 THEN INSERT DEFAULT VALUES
    WHEN NOT MATCHED THEN INSERT (id, list[2], list[3]) OVERRIDING USER VALUE VALUES (77, k, low);
END;
-- ON CONFLICT
CREATE FUNCTION upsert(k int, x text) RETURNS int BEGIN ATOMIC
  INSERT INTO t VALUES (k + 100, x, 200) ON CONFLICT (lower(s) text_pattern_ops, (n + 1)) WHERE n > 100 DO NOTHING;
  INSERT INTO t VALUES (k) ON CONFLICT (id) DO NOTHING;
  INSERT INTO t VALUES (k, x, 1) ON CONFLICT ON CONSTRAINT t_key
    DO UPDATE SET (s, n) = (SELECT excluded.s, coalesce(t.n, 0) + 1) RETURNING n;
END;
-- parts of columns
CREATE PROCEDURE set_parts(k int) BEGIN ATOMIC
  INSERT INTO parts (id, list[k], p.a, p.b[1]) OVERRIDING USER VALUE VALUES (0, 5, 6, 'x');
  INSERT INTO parts (list[1:2], j['k']) SELECT ARRAY[k, k], '1';
  UPDATE parts SET list[k + 1] = 9, p.b[2] = 'y', j['a'][0] = to_jsonb(k), p.a = 1.5 WHERE id > 2;
  UPDATE parts SET list[:1] = '{4}' WHERE list[1] IS NOT NULL;
END;
CREATE PROCEDURE at_cursor() BEGIN ATOMIC UPDATE t SET n = -1 WHERE CURRENT OF here; END;
-- views
CREATE VIEW small AS SELECT n * 2 AS twice, s AS label, id, n FROM t WHERE id < 50 WITH CHECK OPTION;
ALTER VIEW small ALTER label SET DEFAULT 'of the view';
CREATE FUNCTION by_view(k int) RETURNS text BEGIN ATOMIC
  INSERT INTO small (id, n) VALUES (k, 3), (k + 1, 4);
  INSERT INTO small (id, label, n) VALUES (k, DEFAULT, 5) ON CONFLICT (id)
    DO UPDATE SET n = small.twice + excluded.twice;
  DELETE FROM small v WHERE EXISTS (SELECT FROM t WHERE t.id = v.id AND v.twice = 8);
  UPDATE small SET label = label || twice WHERE id = k RETURNING to_json(small)::text;
END;
INSERT INTO t VALUES (1, 'one', 1), (2, 'two', 2), (3, 'three', 3);
SELECT move(1), move(1);
CALL copy_twice(2);
CALL copy_twice(7);
CALL take_log(2);
SELECT upsert(3, 'x'), upsert(4, 'X'), by_view(20);
CALL set_parts(1);
BEGIN;
DECLARE here CURSOR FOR SELECT id FROM t WHERE id = 2 FOR UPDATE;
FETCH here;
CALL at_cursor();
COMMIT;
SELECT * FROM t ORDER BY id;
SELECT * FROM log ORDER BY id, what;
SELECT * FROM parts ORDER BY id;
CREATE VIEW bodies AS SELECT pg_get_function_sqlbody(oid) FROM pg_proc
  WHERE pronamespace = 'public'::regnamespace ORDER BY proname;
\a
TABLE bodies;
-- the privileges on a view count, and its check
CREATE ROLE changer;
GRANT INSERT, UPDATE, DELETE, SELECT (id, label, n) ON small TO changer;
CREATE PROCEDURE reads_label() BEGIN ATOMIC DELETE FROM small WHERE label = ''; END;
CREATE PROCEDURE reads_twice() BEGIN ATOMIC DELETE FROM small WHERE twice = 0; END;
CREATE PROCEDURE reads_row() BEGIN ATOMIC DELETE FROM small WHERE small IS NULL; END;
SET ROLE changer;
\set VERBOSITY terse
CALL reads_label();
CALL reads_twice();
CALL reads_row();
RESET ROLE;
DROP PROCEDURE reads_label, reads_twice, reads_row;
DROP OWNED BY changer;
DROP ROLE changer;
SELECT by_view(60);
\set VERBOSITY sqlstate
CREATE PROCEDURE bad() BEGIN ATOMIC UPDATE small SET twice = 1; END;
CREATE PROCEDURE bad() BEGIN ATOMIC DELETE FROM bodies; INSERT INTO bodies VALUES (''); END;
CREATE PROCEDURE bad() BEGIN ATOMIC INSERT INTO t VALUES (1) ON CONFLICT ON CONSTRAINT missing DO NOTHING; END;
CREATE PROCEDURE bad() BEGIN ATOMIC SELECT (WITH d AS (DELETE FROM t RETURNING 1) TABLE d); END;
\set VERBOSITY default
-- renames, and a trigger that comes later
ALTER TABLE t RENAME CONSTRAINT t_key TO t_id;
ALTER TABLE t RENAME s TO words;
ALTER TABLE log DROP spare;
ALTER TYPE pair DROP ATTRIBUTE spare, ADD ATTRIBUTE c int;
ALTER TYPE pair RENAME ATTRIBUTE a TO first;
ALTER VIEW small RENAME twice TO doubled;
REINDEX TABLE t;
SELECT upsert(3, 'x'), by_view(30), move(30);
CALL set_parts(2);
SELECT * FROM parts ORDER BY id DESC LIMIT 2;
CREATE PROCEDURE clear() BEGIN ATOMIC DELETE FROM small WHERE doubled < 0; END;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE 'not %', OLD; RETURN NULL; END$$;
CREATE TRIGGER tell INSTEAD OF DELETE ON small FOR EACH ROW EXECUTE FUNCTION tell();
CALL clear();
DROP FUNCTION tell CASCADE;
-- dependencies
ALTER TABLE t DROP CONSTRAINT t_id;
DROP VIEW small;
-- a copy of the database and a dump keep all of it
\c postgres
CREATE DATABASE changes_copy TEMPLATE changes;
CREATE DATABASE changes_restored;
\! pg_dump changes > "$SCRATCH"; psql -Xq -d changes_restored -f "$SCRATCH" > /dev/null; for d in changes_copy changes_restored; do pg_dump $d | diff -I 'restrict' - "$SCRATCH" && echo same; done
\c changes_copy
SELECT upsert(3, 'x'), by_view(40);
ALTER TABLE t DROP CONSTRAINT t_id CASCADE;
\c postgres
DROP DATABASE changes;
DROP DATABASE changes_copy;
DROP DATABASE changes_restored;
