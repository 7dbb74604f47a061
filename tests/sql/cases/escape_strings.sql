SET standard_conforming_strings = off;
SELECT 'a\\b' AS backslash, 'it\'s' AS quote, 'x\ty' = E'x\ty' AS tab, 'pl''ain' AS plain;
SET escape_string_warning = off;
SELECT text'\101', 'a'||'\102', n'\103', 'one''\\'
    '\x41' AS continued, $$'\'$$ AS dollars, x'1f' AS "'\", /* '\ */ E'\\' AS marked;
\set VERBOSITY sqlstate
SELECT U&'\0041';
\set VERBOSITY default

-- One text has two meanings, and a prepared statement keeps its own.
PREPARE early AS SELECT length('\\');
SELECT length('\\');
CREATE FUNCTION sizes() RETURNS int LANGUAGE sql AS $$ SELECT length('\\') $$;
SELECT sizes();
SET standard_conforming_strings = on;
SELECT length('\\');
SELECT sizes();
EXECUTE early;
BEGIN;
SET LOCAL standard_conforming_strings = off;
DO $$ DECLARE n int; BEGIN EXECUTE 'SELECT length(\'\\\\\')' INTO n; RAISE NOTICE '%', n; END $$;
ROLLBACK;

-- Definitions are shown so that this session can read them again.
CREATE TABLE paths (p text DEFAULT 'c:\d' CHECK (p <> '\'));
SET standard_conforming_strings = off;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'paths'::regclass;
CREATE TABLE copied (LIKE paths INCLUDING ALL);
ALTER TABLE copied ALTER p TYPE varchar(9);
INSERT INTO copied DEFAULT VALUES RETURNING p;
INSERT INTO copied VALUES ('\\');

-- An index may be refused, but its keys must not come from another reading of the body.
CREATE FUNCTION untabbed(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT replace($1, '\t', ' ') $$;
CREATE TABLE lines AS SELECT E'a\tb' AS line;
DO $$ BEGIN CREATE INDEX ON lines (untabbed(line)); EXCEPTION WHEN feature_not_supported THEN END $$;
SET enable_seqscan = off;
SELECT count(*) FROM lines WHERE untabbed(line) = 'a b';
DROP TABLE lines;
DROP FUNCTION untabbed;

SET backslash_quote = off;
\set VERBOSITY sqlstate
SELECT 'it\'s';
SELECT '\\' AS fine;
RESET ALL;
DROP TABLE paths, copied;
DROP FUNCTION sizes;
