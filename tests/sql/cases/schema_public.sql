-- The schema "public" can be dropped and made again; types go with their schema.
SET client_min_messages = warning;
BEGIN;
CREATE TYPE tone AS ENUM ('low');
CREATE DOMAIN quiet AS tone;
CREATE TABLE t (a tone, b quiet, c serial);
CREATE SCHEMA other CREATE TABLE u (a tone, n int);
DROP SCHEMA public CASCADE;
SELECT current_schema(), count(*) FROM pg_type WHERE typname IN ('tone', 'quiet');
TABLE other.u;
CREATE SCHEMA public;
CREATE TYPE tone AS ENUM ('high');
CREATE TABLE t (a tone);
\d t
ROLLBACK;
SELECT 'public'::regnamespace::oid;
