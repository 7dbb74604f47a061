-- Notices about empty queries and merged constraints, and those that the client's encoding cannot hold.
\set VERBOSITY sqlstate
SELECT ''::tsquery;
\set VERBOSITY default
SELECT t::tsquery FROM (VALUES (' '), ('a'), ('')) v (t);
CREATE TABLE p (a int CONSTRAINT positive CHECK (a > 0), b int CONSTRAINT other CHECK (b > 0));
CREATE TABLE plain () INHERITS (p);
CREATE TABLE own (CONSTRAINT positive CHECK (a > 0), CONSTRAINT other CHECK (b > 0)) INHERITS (p);
CREATE TABLE below () INHERITS (own);
\echo one child has it by itself
ALTER TABLE p ALTER a TYPE bigint;
CREATE TABLE second () INHERITS (p);
CREATE TABLE twice () INHERITS (plain, second);
\echo and one from two parents
ALTER TABLE p ALTER a TYPE int;
\echo two columns
ALTER TABLE p ALTER a TYPE bigint, ALTER b TYPE bigint;
CREATE VIEW U&"\20ac" AS SELECT a AS U&"\20ac" FROM p WHERE false;
CREATE VIEW priced AS SELECT a AS U&"\20ac" FROM own WHERE false;
DROP VIEW U&"\20ac";
CREATE TABLE base ();
CREATE VIEW U&"\20ac" AS TABLE base;
SET client_encoding = LATIN1;
DO $$BEGIN RAISE NOTICE 'costs %', chr(8364); RAISE NOTICE 'not reached'; END$$;
DO $$BEGIN RAISE NOTICE 'costs' USING HINT = chr(8364); EXCEPTION WHEN untranslatable_character THEN RAISE NOTICE 'caught'; END$$;
DO $$BEGIN RAISE DEBUG '%', chr(8364); END$$;
DROP TABLE base CASCADE;
TABLE priced;
RESET client_encoding;
SET client_min_messages = warning;
DROP TABLE base, p CASCADE;
