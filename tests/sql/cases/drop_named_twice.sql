-- DROP looks up all names before any object goes.
CREATE SCHEMA behind;
SET search_path = public, behind;
CREATE COLLATION c FROM "C";
CREATE COLLATION behind.c FROM "C";
DROP COLLATION c, c;
CREATE TYPE e AS ENUM ();
DROP TYPE e, public.e;
CREATE FUNCTION f(int, int) RETURNS int LANGUAGE sql RETURN 1;
CREATE OPERATOR ### (LEFTARG = int, RIGHTARG = int, FUNCTION = f);
DROP OPERATOR ### (int, int), ### (int, int);
DROP FUNCTION f, f(int, int);
DROP COLLATION behind.c;
DROP SCHEMA behind;
-- What the statement names itself needs no CASCADE.
CREATE TYPE base AS ENUM ();
CREATE DOMAIN over_base AS base CHECK (VALUE IS NOT NULL);
CREATE TYPE pair AS (one base);
CREATE TABLE user_of_domain (v over_base);
\set VERBOSITY sqlstate
DROP TYPE base, over_base, pair;
\set VERBOSITY default
DROP TABLE user_of_domain;
DROP TYPE base, over_base, pair;
CREATE FUNCTION called() RETURNS int RETURN 1;
CREATE FUNCTION caller() RETURNS int RETURN called();
DROP FUNCTION called, caller;
SELECT to_regtype('over_base'), to_regtype('pair'), to_regproc('caller');
-- A part goes with the whole that the statement names, in any order.
CREATE TYPE e AS ENUM ();
CREATE TYPE r AS RANGE (SUBTYPE = int, MULTIRANGE_TYPE_NAME = rs);
DROP TYPE r, e[];
DROP TYPE rs[], r;
DROP TYPE rs[], e, e[], rs, r;
CREATE SCHEMA behind;
CREATE TABLE t (k int) PARTITION BY LIST (k);
CREATE TABLE t1 PARTITION OF t DEFAULT PARTITION BY LIST (k);
CREATE TABLE t2 PARTITION OF t1 DEFAULT;
CREATE TABLE behind.u (k int);
CREATE INDEX i ON t (k);
CREATE INDEX i ON behind.u (k);
CREATE ROLE owner_of_top;
ALTER TABLE t OWNER TO owner_of_top;
SET ROLE owner_of_top;
DROP INDEX t2_k_idx, i;
RESET ROLE;
DROP INDEX t2_k_idx, i, i;
SELECT schemaname, indexname FROM pg_indexes WHERE schemaname IN ('public', 'behind');
DROP TABLE t, behind.u;
DROP ROLE owner_of_top;
DROP SCHEMA IF EXISTS behind, absent, behind;
