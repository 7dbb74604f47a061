-- Definitions that use the collation of a user: their meaning, their texts and their dependencies.
CREATE SCHEMA coll;
CREATE COLLATION coll.bytes (locale = 'C');
CREATE COLLATION letters (locale = 'C.utf8');
CREATE TABLE words (id int, a text COLLATE coll.bytes, b text COLLATE letters, c text);
CREATE TABLE checked (c text CONSTRAINT same CHECK (upper(c COLLATE coll.bytes) = c), d text DEFAULT lower('É' COLLATE coll.bytes));
CREATE UNIQUE INDEX words_c ON words (c COLLATE coll.bytes);
CREATE INDEX words_a ON words (a);
CREATE INDEX words_lower ON words (lower(c COLLATE coll.bytes)) WHERE c ILIKE 'é%' COLLATE coll.bytes;
CREATE DOMAIN code AS text COLLATE coll.bytes;
CREATE TYPE span AS RANGE (subtype = text, collation = coll.bytes);
CREATE TYPE pair AS (x text COLLATE coll.bytes, y int);
CREATE TABLE parted (k text) PARTITION BY RANGE (k COLLATE coll.bytes);
CREATE VIEW raised AS SELECT upper(a) AS a, upper(b) AS b, initcap(c COLLATE coll.bytes) AS c, a ILIKE 'É' AS alike FROM words;
CREATE VIEW sorted AS SELECT id FROM words ORDER BY c COLLATE coll.bytes;
CREATE FUNCTION add_word(w text) RETURNS void
BEGIN ATOMIC INSERT INTO words (c) VALUES (w) ON CONFLICT (c COLLATE coll.bytes) DO NOTHING; END;
CREATE FUNCTION raise_word(w text) RETURNS text LANGUAGE plpgsql
AS $$ DECLARE v text COLLATE coll.bytes := w; BEGIN RETURN upper(v); END $$;
CREATE TABLE copied (LIKE words);
CREATE TABLE child (a text COLLATE "C") INHERITS (words);
INSERT INTO words VALUES (1, 'é', 'é', 'éa');
INSERT INTO checked VALUES ('é') RETURNING *;
INSERT INTO copied SELECT * FROM words RETURNING upper(a), upper(b);
SELECT add_word('éa'), raise_word('é'), upper('é'::code), upper((ROW('é', 1)::pair).x);
SELECT * FROM raised;
-- The definitions keep the collation when it gets another name.
ALTER COLLATION coll.bytes RENAME TO "Plain";
SELECT * FROM raised;
\d words
\d checked
\d pair
\dD code
SELECT pg_get_viewdef('raised'), pg_get_viewdef('sorted'), pg_get_partkeydef('parted'::regclass),
       pg_get_function_sqlbody('add_word'::regproc);
DROP FUNCTION add_word;
SET search_path = coll, public;
SELECT pg_get_indexdef('words_c'::regclass), pg_get_viewdef('sorted');
RESET search_path;
SELECT column_name, collation_schema, collation_name FROM information_schema.columns WHERE table_name = 'copied' ORDER BY 1;
SELECT collation_schema, collation_name FROM information_schema.domains WHERE domain_name = 'code';
SELECT DISTINCT pg_describe_object(classid, objid, objsubid), deptype FROM pg_depend
WHERE objid <> 'code[]'::regtype
  AND refclassid = 'pg_collation'::regclass AND refobjid = (SELECT oid FROM pg_collation WHERE collname = 'Plain') ORDER BY 1;
SELECT pg_describe_object(refclassid, refobjid, 0) FROM pg_depend WHERE classid = 'pg_collation'::regclass ORDER BY 1;
ALTER TABLE words ALTER b TYPE text COLLATE "C";
ALTER TABLE copied ALTER c TYPE varchar COLLATE coll."Plain";
SELECT upper(c) FROM copied;
-- Each kind of user keeps it from being dropped.
\set VERBOSITY sqlstate
SET client_min_messages = warning;
DROP COLLATION coll."Plain";
BEGIN;
DROP SCHEMA coll CASCADE;
SELECT attrelid::regclass, attname FROM pg_attribute
WHERE attrelid IN ('words'::regclass, 'copied'::regclass, 'pair'::regclass) AND attnum > 0 AND NOT attisdropped ORDER BY attrelid, attnum;
ROLLBACK;
DROP COLLATION coll."Plain" CASCADE;
\set VERBOSITY default
RESET client_min_messages;
\d words
\d checked
\d copied
\d pair
SELECT to_regtype('code'), to_regtype('span'), to_regclass('parted'), to_regclass('raised'), to_regclass('sorted');
CREATE VIEW measured AS SELECT length(b) FROM words;
DROP TABLE copied;
DROP COLLATION letters;
DROP COLLATION letters CASCADE;
DROP TABLE words, checked;
DROP TYPE pair;
DROP FUNCTION raise_word;
DROP SCHEMA coll;
