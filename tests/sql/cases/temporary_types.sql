-- Enums, domains, composite types and ranges in pg_temp belong to their session.
CREATE TYPE mood AS ENUM ('lasting');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TYPE pg_temp.mood AS ENUM ('sad', 'glad');
CREATE FUNCTION pg_temp.is_small(int) RETURNS bool LANGUAGE sql IMMUTABLE RETURN $1 < 10;
CREATE DOMAIN pg_temp.digit AS positive DEFAULT 1 CONSTRAINT small CHECK (pg_temp.is_small(VALUE));
CREATE DOMAIN pg_temp.good AS mood NOT NULL CHECK (VALUE <> 'sad');
CREATE TYPE pg_temp.pair AS (m mood, d digit);
CREATE TYPE pg_temp.span AS RANGE (SUBTYPE = float8);
CREATE TYPE pg_temp.mood AS (a int);
SELECT typname, typtype FROM pg_type WHERE typnamespace = pg_my_temp_schema() ORDER BY typname COLLATE "C";
SELECT enum_range(NULL::mood), enum_range(NULL::public.mood), '{sad}'::mood[], '(glad,3)'::pair, '[1,2)'::span, pg_temp.span(1, 3),
    '{[1,2),[2,3)}'::span_multirange, pg_typeof('glad'::good), pg_temp.mood('sad');
SELECT mood('lasting');
SELECT 10::digit;
SELECT 0::digit;
SELECT 'sad'::good;

CREATE TEMP TABLE t (m mood PRIMARY KEY, d digit, p pair, s span, l mood[]);
CREATE TEMP TABLE typed OF pair;
INSERT INTO t (m, p, s, l) VALUES ('glad', '(sad,2)', '[1,5]', '{glad,sad}'), ('sad', NULL, NULL, NULL);
INSERT INTO typed VALUES ('sad', 4);
CREATE TEMP VIEW v AS SELECT 'sad'::mood AS m;
CREATE FUNCTION pg_temp.first(p pair) RETURNS mood LANGUAGE plpgsql AS 'DECLARE m mood := p.m; BEGIN RETURN m; END';
SELECT *, pg_temp.first(p), to_json(t) FROM t ORDER BY m;
PREPARE later (mood) AS SELECT m FROM t WHERE m > $1 ORDER BY m;
EXECUTE later ('sad');
ANALYZE t;

-- Changes
ALTER TYPE mood ADD VALUE 'calm' BEFORE 'glad';
ALTER TYPE mood RENAME VALUE 'glad' TO 'happy';
INSERT INTO t (m) VALUES ('calm');
EXECUTE later ('sad');
ALTER TYPE pair ADD ATTRIBUTE extra text CASCADE;
ALTER TYPE span RENAME TO stretch;
CREATE DOMAIN pg_temp.word AS text;
CREATE TEMP TABLE words AS SELECT 'long'::word AS w;
ALTER DOMAIN word ADD CHECK (length(VALUE) < 3);
ALTER DOMAIN word ADD CONSTRAINT short CHECK (length(VALUE) < 5);
ALTER DOMAIN word SET NOT NULL;
ALTER DOMAIN word SET DEFAULT 'a';
INSERT INTO words DEFAULT VALUES RETURNING *;
ALTER DOMAIN word DROP CONSTRAINT short;
COMMENT ON TYPE mood IS 'brief';
COMMENT ON TYPE mood[] IS 'list';
SELECT obj_description('mood'::regtype), obj_description('mood[]'::regtype), obj_description('public.mood'::regtype);
REVOKE ALL ON TYPE mood FROM PUBLIC;
SELECT typacl FROM pg_type WHERE oid = 'mood'::regtype;
ALTER TYPE mood SET SCHEMA public;
ALTER DOMAIN positive SET SCHEMA pg_temp;
TABLE typed;
SELECT pg_typeof(s), p FROM t WHERE m = 'happy';

BEGIN;
CREATE TYPE pg_temp.undone AS ENUM ('a');
DROP TYPE stretch CASCADE;
ROLLBACK;
SELECT to_regtype('undone'), to_regtype('stretch');

-- Drops
DROP DOMAIN word;
DROP DOMAIN word CASCADE;
SET client_min_messages = warning;
BEGIN; DROP FUNCTION pg_temp.is_small CASCADE; SELECT 10::digit; ROLLBACK;
BEGIN; DROP DOMAIN positive CASCADE; SELECT to_regtype('digit'); SELECT * FROM t ORDER BY m; ROLLBACK;
BEGIN; DROP TYPE mood CASCADE; SELECT enum_range(NULL::mood), to_regtype('good'), to_regclass('v'); ROLLBACK;
DEALLOCATE later;
DISCARD TEMP;
SELECT enum_range(NULL::mood), to_regtype('pair'), to_regtype('stretch'), (SELECT count(*) FROM pg_enum);

SET search_path = pg_temp, public;
CREATE TYPE size AS ENUM ('s', 'm');
CREATE DOMAIN other AS positive;
SELECT 's'::size;
\c
SELECT to_regtype('size');
DROP TYPE mood;
SET client_min_messages = warning;
DROP DOMAIN positive CASCADE;
