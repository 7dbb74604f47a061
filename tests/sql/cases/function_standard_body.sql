-- Bodies with RETURN and BEGIN ATOMIC: bound at CREATE, shown anew, and held by dependencies.
CREATE SCHEMA body;
SET search_path = body;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (id serial PRIMARY KEY, s varchar(3) DEFAULT 'def', n numeric);
CREATE TABLE u (spare int, id int, n int);
CREATE FUNCTION plus(int, int DEFAULT 1) RETURNS int IMMUTABLE RETURN $1 + $2;
CREATE FUNCTION sign_of(x numeric) RETURNS text RETURN CASE WHEN x < 0 THEN 'minus' ELSE 'plus' END;
CREATE FUNCTION above(n int) RETURNS int LANGUAGE sql STABLE RETURN (SELECT count(*) FROM t WHERE t.n > plus(above.n));
CREATE FUNCTION glad(p pair) RETURNS text RETURN p.b || 'glad'::mood;
CREATE FUNCTION nothing() RETURNS void BEGIN ATOMIC END;
CREATE FUNCTION listed(low int) RETURNS TABLE (id int, s text) BEGIN ATOMIC
  SELECT 1, low; ;
  SELECT id, s FROM t WHERE id >= low ORDER BY id;
END;
CREATE FUNCTION put(x text, y int) RETURNS int BEGIN ATOMIC
  INSERT INTO u (id, n) VALUES (y, 1), (y + 1, DEFAULT);
  INSERT INTO u (n, id) SELECT 2.5, max(id) + 1 FROM u;
  INSERT INTO u DEFAULT VALUES;
  INSERT INTO t VALUES (DEFAULT, x, y + floor(random())) RETURNING id;
END;
CREATE PROCEDURE change(k int) BEGIN ATOMIC
  UPDATE t SET n = t.n + u.n, s = DEFAULT FROM u WHERE u.id = t.n AND t.id = k;
  DELETE FROM u AS gone USING t WHERE gone.id IS NULL;
  INSERT INTO t AS old (id, n) VALUES (k, 10) ON CONFLICT (id) DO UPDATE SET n = old.n + excluded.n WHERE old.n > 0;
  WITH one AS (SELECT k AS id) INSERT INTO t (id) SELECT id FROM one ON CONFLICT DO NOTHING;
END;
SELECT plus(1), plus(1, 2), sign_of(-1), glad((1, 'x')), nothing(), put('abc', 5), put('d', 7);
CALL change(1);
SELECT above(7), * FROM listed(1);
TABLE u;
CREATE INDEX ON u (plus(n));
CREATE VIEW bodies AS SELECT proname, prosrc, prosqlbody IS NULL AS quoted, pg_get_function_sqlbody(oid) FROM pg_proc
  WHERE pronamespace::regnamespace::text = 'body' ORDER BY 1;
\a
TABLE bodies;
SELECT pg_get_functiondef('plus'::regproc), pg_get_functiondef('listed'::regproc);
-- names are fixed at CREATE
ALTER TABLE t RENAME n TO amount;
ALTER TABLE t RENAME TO things;
ALTER TABLE u DROP spare, ADD later int;
ALTER FUNCTION plus RENAME TO added;
ALTER FUNCTION above STRICT;
RESET search_path;
CALL body.change(2);
SELECT body.put('e', 1), body.above(0), pg_get_function_sqlbody('body.above'::regproc);
SET search_path = body;
SELECT id, s, amount FROM things ORDER BY 1;
-- dependencies
SELECT DISTINCT refclassid::regclass::text, refobjsubid FROM pg_depend WHERE objid = 'above'::regproc ORDER BY 1, 2;
DROP TYPE mood;
ALTER TYPE pair DROP ATTRIBUTE b;
\set VERBOSITY sqlstate
SELECT put('long', 1);
DROP FUNCTION added;
DROP TABLE u;
ALTER TABLE things DROP amount;
ALTER TABLE things ALTER s TYPE text;
-- refusals
CREATE FUNCTION bad() RETURNS int RETURN missing;
CREATE FUNCTION bad() RETURNS int RETURN now();
CREATE FUNCTION bad() RETURNS int RETURN $1;
CREATE FUNCTION bad() RETURNS int RETURN bad();
CREATE FUNCTION bad() RETURNS int BEGIN ATOMIC END;
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1' RETURN 1;
CREATE FUNCTION bad() RETURNS int LANGUAGE plpgsql RETURN 1;
CREATE FUNCTION bad(anyelement) RETURNS int RETURN 1;
CREATE PROCEDURE bad() BEGIN ATOMIC CREATE TABLE x (); END;
\set VERBOSITY default
-- the fields of a parameter, also of one with the name of its routine
CREATE TYPE duo AS (a int, b text);
CREATE FUNCTION spread(r duo) RETURNS duo BEGIN ATOMIC SELECT r.*; END;
CREATE FUNCTION packed(r duo) RETURNS text RETURN ROW(packed.r.*, 3)::text || to_json(r.*);
CREATE FUNCTION hidden(r duo) RETURNS int LANGUAGE sql AS 'SELECT r.* FROM (SELECT 7) r';
CREATE FUNCTION own(own duo) RETURNS text LANGUAGE sql AS 'SELECT own.b';
SELECT spread(d), packed(d), hidden(d), own(d) FROM (SELECT (1, 'x')::duo AS d) s;
CREATE FUNCTION bad(r int) RETURNS int BEGIN ATOMIC SELECT r.*; END;
DROP FUNCTION spread, packed, hidden, own;
-- a dump restores
\! pg_dump -n body > "$SCRATCH"; psql -Xq -c 'SET client_min_messages = error' -c 'DROP SCHEMA body CASCADE' -f "$SCRATCH" > /dev/null; pg_dump -n body | diff -I 'restrict' - "$SCRATCH" && echo same
SELECT put('f', 2) > 0, above(0);
-- a replaced body has other dependencies
CREATE OR REPLACE FUNCTION above(n int) RETURNS int LANGUAGE sql AS 'SELECT 0';
CREATE OR REPLACE FUNCTION sign_of(x numeric) RETURNS text RETURN CASE WHEN x < 0 THEN sign_of(-x) END;
DROP FUNCTION sign_of;
SET client_min_messages = warning;
DROP TABLE things CASCADE;
SELECT proname, quoted FROM bodies;
DROP SCHEMA body CASCADE;
