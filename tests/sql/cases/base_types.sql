-- Base types over the input and output functions of built-in types, and their shells.
CREATE TYPE "a-b";
SELECT typname, typtype, typisdefined, typarray, typlen FROM pg_type WHERE typname LIKE '%a-b';
CREATE TABLE early (x "a-b");
SELECT NULL::"a-b";
CREATE TYPE "a-b";
\set VERBOSITY sqlstate
CREATE FUNCTION wrong("a-b") RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(cstring) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(cstring) RETURNS "a-b" LANGUAGE internal AS 'no_such_code';
CREATE FUNCTION word_in(cstring) RETURNS "a-b" LANGUAGE internal IMMUTABLE STRICT AS 'textin';
CREATE FUNCTION word_out("a-b") RETURNS cstring LANGUAGE internal IMMUTABLE STRICT AS 'textout';
CREATE TYPE count;
CREATE FUNCTION count_in(cstring) RETURNS count LANGUAGE internal IMMUTABLE STRICT AS 'int4in';
CREATE FUNCTION count_out(count) RETURNS cstring LANGUAGE internal IMMUTABLE STRICT AS 'int4out';
\set VERBOSITY default
CREATE TYPE "a-b" (INPUT = word_in);
CREATE TYPE "a-b" (INPUT = word_in, OUTPUT = count_out);
CREATE TYPE unheard (INPUT = word_in, OUTPUT = word_out);
CREATE TYPE "a-b" (INPUT = word_in, OUTPUT = word_out, LIKE = text);
CREATE TYPE "a-b" (INPUT = word_in, OUTPUT = word_out, LIKE = text);
CREATE TYPE count (INPUT = public.count_in, OUTPUT = count_out, INTERNALLENGTH = 4, PASSEDBYVALUE, ALIGNMENT = int4);
SELECT typname, typtype, typcategory, typlen, typbyval, typalign, typstorage, typinput, typoutput, typsend FROM pg_type WHERE typname IN ('a-b', 'count') ORDER BY 1;
CREATE TABLE kept (word "a-b" DEFAULT 'none', counts count[]);
INSERT INTO kept VALUES ('hello', '{ 1,+2}'), (DEFAULT, NULL), (repeat('long', 5000)::"a-b", '{}');
CREATE INDEX ON kept (md5(word::text)) WHERE word IS NOT NULL;
ANALYZE kept;
SELECT left(word::text, 9), counts, counts[2], pg_typeof(counts[2]), to_json(counts), ROW(counts[1]) FROM kept ORDER BY 1;
SELECT 'x'::count;
\set VERBOSITY sqlstate
SELECT word = word FROM kept;
SELECT word FROM kept ORDER BY 1;
SELECT DISTINCT counts FROM kept;
SELECT counts = counts FROM kept;
SELECT counts < counts FROM kept;
SELECT counts @> counts FROM kept;
SELECT counts IN (counts, counts) FROM kept;
SELECT array_position(counts, counts[1]) FROM kept;
SELECT max(counts) FROM kept;
SELECT greatest(counts, counts) FROM kept;
SELECT nullif(counts, counts) FROM kept;
SELECT counts IS DISTINCT FROM counts FROM kept;
SELECT kept = kept FROM kept;
SELECT kept FROM kept ORDER BY 1;
SELECT count(*) FROM kept a JOIN kept b USING (counts);
SELECT length(word) FROM kept;
SELECT '1'::count::int;
SELECT coalesce('1'::count, '1'::"a-b");
CREATE INDEX ON kept (word);
COPY kept TO STDOUT (FORMAT binary);
CREATE ROLE plain;
SET ROLE plain;
CREATE TYPE mine;
CREATE FUNCTION pg_temp.mine(cstring) RETURNS count LANGUAGE internal AS 'int4in';
RESET ROLE;
DROP ROLE plain;
DROP TYPE count;
DROP FUNCTION word_in(cstring);
\set VERBOSITY default
SELECT pg_get_functiondef('word_in(cstring)'::regprocedure);
CREATE TYPE lonely;
\! pg_dump --schema-only | grep -v '^--\|^$\|restrict\|^SET'
DROP TYPE lonely;
DROP TABLE kept;
DROP TYPE count CASCADE;
DROP FUNCTION word_out("a-b") CASCADE;
SELECT count(*) FROM pg_proc WHERE proname ~ '^(word|count)_(in|out)$';
SELECT count(*) FROM pg_type WHERE typname IN ('a-b', 'count');
