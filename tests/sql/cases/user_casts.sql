-- CREATE and DROP CAST.
CREATE SCHEMA casts;
SET search_path = casts;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN small AS int CHECK (VALUE < 2);
CREATE TABLE t (m mood, n int, s varchar(4));
CREATE VIEW before AS SELECT m::text AS label FROM t;
CREATE FUNCTION score(mood) RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT CASE WHEN enum_eq($1, 'sad') THEN 1 ELSE 2 END$$;
CREATE FUNCTION shout(anyenum) RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN upper(format('%s', $1)); END$$;
CREATE FUNCTION paired(int) RETURNS pair LANGUAGE sql AS $$SELECT $1, 'x'$$;
-- explicit
CREATE CAST (mood AS int) WITH FUNCTION score(mood);
CREATE CAST (int AS pair) WITH FUNCTION paired;
SELECT 'glad'::mood::int, 'sad'::mood::small, NULL::mood::int, (1::small::pair).b;
INSERT INTO t (n) VALUES ('sad'::mood);
SELECT 'sad'::mood + 1;
SELECT 'glad'::mood::small;
DROP CAST (mood AS int);
SELECT 'glad'::mood::int;
-- assignment, also in the place of the cast through text
CREATE CAST (mood AS int) WITH FUNCTION score(mood) AS ASSIGNMENT;
CREATE CAST (mood AS text) WITH FUNCTION shout(anyenum);
CREATE CAST (varchar AS mood) WITH INOUT AS ASSIGNMENT;
INSERT INTO t VALUES ('glad'::varchar, 'sad'::mood, 'sad');
INSERT INTO t (m) VALUES ('mad'::varchar);
SELECT *, m::text, m::varchar, (TABLE before) AS label FROM t;
DO $$DECLARE n int := 'glad'::mood; BEGIN RAISE NOTICE '%', n; END$$;
SELECT abs(m) FROM t;
CREATE VIEW joined AS SELECT m || '!' AS a, '!' || m AS b, quote_literal(m), quote_nullable(m), concat(m) FROM t;
TABLE joined;
DROP VIEW joined;
CREATE FUNCTION is_glad(mood) RETURNS bool RETURN $1 = 'glad';
CREATE CAST (mood AS bool) WITH FUNCTION is_glad AS ASSIGNMENT;
SELECT n FROM t WHERE m;
DROP CAST (mood AS bool);
DROP FUNCTION is_glad;
-- implicit
DROP CAST (mood AS int);
DROP CAST IF EXISTS (varchar AS mood);
CREATE CAST (mood AS int) WITH FUNCTION score(mood) AS IMPLICIT;
CREATE CAST (varchar AS mood) WITH INOUT AS IMPLICIT;
CREATE CAST (bool AS varchar[]) WITH INOUT;
SELECT abs(m), m + 1, paired(m), score(s), repeat('a', m), m = ANY (ARRAY[2]) FROM t;
CREATE CAST (int AS interval) WITH INOUT AS IMPLICIT;
SELECT justify_hours(90000);
DROP CAST (int AS interval);
DROP CAST (bool AS varchar[]);
-- in definitions
CREATE VIEW v AS SELECT m + 1 AS next, s::mood AS other FROM t WHERE m::int > 0;
CREATE INDEX ON t ((m::int));
ALTER TABLE t ADD CHECK (m::int < 3), ADD d int DEFAULT 'glad'::mood;
CREATE FUNCTION scored(m mood) RETURNS int RETURN m;
SELECT *, scored(other), (SELECT d FROM t) FROM v;
\a
SELECT pg_get_viewdef('v'), pg_get_indexdef('t_m_idx'::regclass);
SELECT castsource::regtype, casttarget::regtype, castfunc::regproc, castcontext, castmethod FROM pg_cast
  WHERE oid >= 16384 ORDER BY oid;
SELECT DISTINCT refclassid::regclass::text FROM pg_depend WHERE classid = 'pg_cast'::regclass ORDER BY 1;
DROP FUNCTION paired;
-- refusals
CREATE CAST (mood AS int) WITH INOUT;
CREATE CAST (int AS int8) WITH INOUT;
CREATE CAST (mood AS mood) WITH INOUT;
CREATE CAST (anyelement AS mood) WITH INOUT;
CREATE CAST (mood AS record) WITH INOUT;
CREATE CAST (date AS int) WITH FUNCTION score(mood);
CREATE CAST (mood AS date) WITH FUNCTION score(mood);
CREATE CAST (mood AS date) WITH FUNCTION missing(mood);
CREATE CAST (small AS mood) WITH INOUT;
DROP CAST (mood AS date);
DROP CAST IF EXISTS (mood AS date);
CREATE ROLE caster;
GRANT USAGE ON SCHEMA casts TO caster;
SET ROLE caster;
CREATE CAST (mood AS date) WITH INOUT;
CREATE CAST (text AS int) WITH INOUT AS IMPLICIT;
CREATE CAST (mood[] AS t) WITH INOUT;
DROP CAST (int AS pair);
RESET ROLE;
ALTER TABLE t OWNER TO caster;
SET ROLE caster;
CREATE CAST (mood[] AS t) WITH INOUT;
RESET ROLE;
ALTER TABLE t OWNER TO postgres;
DROP OWNED BY caster;
DROP ROLE caster;
-- a dump restores
DROP VIEW before;
DROP CAST (mood[] AS t);
\! pg_dump | sed -n '/^CREATE SCHEMA casts\|^CREATE CAST/p' | sort
\! pg_dump > "$SCRATCH"; psql -Xq -c 'SET client_min_messages = error' -c 'DROP SCHEMA casts CASCADE' -f "$SCRATCH" 2>&1 | grep 'ERROR.*cast'
SELECT * FROM v;
SET client_min_messages = warning;
DROP SCHEMA casts CASCADE;
SELECT count(*) FROM pg_cast WHERE oid >= 16384;
