-- Functions in SQL: calls, resolution, replacement and dependencies.
\set SHOW_CONTEXT never
CREATE TABLE t (id int PRIMARY KEY, name text);
INSERT INTO t SELECT i, repeat('n', i) FROM generate_series(1, 3000) i;
CREATE FUNCTION name_of(id int) RETURNS text LANGUAGE sql STABLE AS 'SELECT name FROM t WHERE id = name_of.id;';
CREATE FUNCTION minus(a int, b numeric) RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE AS 'SELECT a - $2';
CREATE FUNCTION last_id() RETURNS int LANGUAGE sql AS 'SELECT id FROM t ORDER BY name DESC';
SELECT name_of(2), name_of(0) IS NULL, minus(5, 1.4), minus(b => 1, a => 9), last_id();
SELECT count(*) FROM t WHERE name_of(id) = name;
SELECT minus(id % 2, 1), count(*) FROM t GROUP BY minus(id % 2, 1) ORDER BY 1;
SELECT minus(max(id), count(*)) FROM t;
SELECT * FROM name_of(3);
UPDATE t SET name = name_of(id - 1) WHERE id = 3 RETURNING name;
SELECT minus(1);
SELECT public.minus(true, 1);
SELECT minus(DISTINCT 1, 2);
\df
\sf Public.name_of
SELECT 'minus(int, numeric)'::regprocedure, 'last_id'::regproc;
SELECT oid::regprocedure, proargnames, pg_get_functiondef(oid) FROM pg_proc WHERE proname IN ('minus', 'last_id') ORDER BY proname;

-- Built-in functions and those of users are chosen together, along the search path.
CREATE SCHEMA s;
CREATE FUNCTION upper(int) RETURNS text LANGUAGE sql STRICT AS $$SELECT 'public'$$;
CREATE FUNCTION s.upper(int) RETURNS text LANGUAGE sql AS $$SELECT 's'$$;
CREATE FUNCTION s.upper(text) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
PREPARE p AS SELECT upper('a'), upper(1::int2), upper(NULL::int), s.upper('a');
EXECUTE p;
SET search_path = s, public;
EXECUTE p;
SET search_path = s, pg_catalog;
EXECUTE p;
DROP FUNCTION s.upper(text), public.upper;
RESET search_path;
DROP SCHEMA s;
DROP SCHEMA s CASCADE;

-- Recursion ends at the stack's limit.
CREATE FUNCTION down(n int) RETURNS int LANGUAGE sql AS 'SELECT CASE n WHEN 0 THEN 0 ELSE n + down(n - 1) END';
SELECT down(20);
\set VERBOSITY sqlstate
SELECT down(-1);
CREATE FUNCTION bad(int) RETURNS int LANGUAGE sql AS 'SELECT $2';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT id FROM absent';
SET check_function_bodies = off;
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT id FROM absent';
SELECT bad();
RESET check_function_bodies;
\set VERBOSITY default
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1, 2';
CREATE OR REPLACE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT now()';
CREATE OR REPLACE FUNCTION bad() RETURNS text LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE FUNCTION down(m int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(a int, a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(int) RETURNS int AS 'SELECT 1';
CREATE FUNCTION bad(int) RETURNS int LANGUAGE sql AS 'SELECT 1 / $1';
SELECT bad(0);
DROP FUNCTION bad;
DROP FUNCTION bad(text);
DROP FUNCTION IF EXISTS bad(), bad(int), down;

-- Definitions call the function as it is now, and hold it.
CREATE TABLE u (n bigint DEFAULT minus(3, 1) CHECK (minus(9, n) > 0));
CREATE VIEW v AS SELECT minus(7, n) FROM u;
INSERT INTO u VALUES (DEFAULT), (9);
INSERT INTO u DEFAULT VALUES;
\d u
\sv v
BEGIN;
CREATE OR REPLACE FUNCTION minus(a int, b numeric) RETURNS bigint LANGUAGE sql AS 'SELECT 100';
TABLE v;
ROLLBACK;
TABLE v;
DROP FUNCTION minus;
DROP FUNCTION minus CASCADE;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION less(positive) RETURNS positive LANGUAGE sql AS 'SELECT $1 - 1';
SELECT less(2);
SELECT less(1);
DROP DOMAIN positive;
DROP DOMAIN positive CASCADE;
DROP TABLE t, u;
DROP ROUTINE name_of, last_id;
