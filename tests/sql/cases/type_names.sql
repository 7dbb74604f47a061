-- types by name, with a schema and in quotes: TypeORM compares columns so
CREATE SCHEMA "My s";
CREATE TYPE "My s"."Mood" AS ENUM ('a', 'b');
SELECT '"pg_catalog"."int4"'::regtype, 'pg_catalog.varchar'::regtype, '"pg_catalog"."_text"'::regtype;
SET search_path = "My s", public;
SELECT '"My s"."Mood"'::regtype, '"My s"."Mood"[]'::regtype;
CREATE TABLE t (m "Mood", n "Mood"[]);
CREATE TABLE u (LIKE t);
INSERT INTO u (n) VALUES ('{b}') RETURNING *;
DROP TABLE t, u;
RESET search_path;
DROP TYPE "My s"."Mood";
DROP SCHEMA "My s";
SELECT count(*) FROM pg_matviews WHERE schemaname = 'public';
-- the name of a type, called like a function, converts directly and loses nothing on the way
SELECT int8(9007199254740993), text('a '::varchar) || '|', "numeric"(0.1234567890123456789), "timestamp"(timestamp '2023-05-01 07:15');
PREPARE as_cast AS SELECT "timestamp"($1);
EXECUTE as_cast ('2023-05-01 07:15');
DEALLOCATE as_cast;
