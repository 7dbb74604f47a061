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
