-- CREATE TYPE .. AS ENUM: order, columns, indexes, arrays, changes, errors.
CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
CREATE TYPE mood AS ENUM ('x');
SELECT 'ok'::mood, 'sad'::mood < 'happy', 'nope'::mood;
SELECT 'ok'::mood, 'sad'::mood < 'happy', 'ok'::mood = 'ok', greatest('sad'::mood, 'ok');
SELECT pg_type_is_visible('mood'::regtype), pg_type_is_visible('mood[]'::regtype), pg_type_is_visible('int'::regtype), pg_type_is_visible(1);
CREATE TABLE person (id int PRIMARY KEY, m mood DEFAULT 'ok' NOT NULL, ms mood[]);
CREATE INDEX ON person (m);
INSERT INTO person VALUES (1, 'happy', '{sad,ok}'), (2, 'sad', NULL), (3, DEFAULT, ARRAY['happy']::mood[]);
INSERT INTO person (id, m) VALUES (4, 'angry');
SELECT * FROM person ORDER BY m;
SELECT id FROM person WHERE m > 'sad' ORDER BY m DESC;
SELECT id FROM person WHERE m = 'ok';
SELECT m::text || '!', pg_typeof(m), count(*) FROM person GROUP BY m ORDER BY m;
SELECT max(m), min(m), array_agg(m) FROM (SELECT m FROM person ORDER BY m) x;
SELECT enum_range(NULL::mood), enum_first(NULL::mood), enum_last(NULL::mood), enum_range('ok'::mood, NULL);
ALTER TYPE mood ADD VALUE 'fine' AFTER 'ok';
ALTER TYPE mood ADD VALUE 'awful' BEFORE 'sad';
ALTER TYPE mood ADD VALUE 'ecstatic';
ALTER TYPE mood ADD VALUE 'ok';
ALTER TYPE mood ADD VALUE IF NOT EXISTS 'ok';
ALTER TYPE mood ADD VALUE 'z' AFTER 'nope';
SELECT enum_range(NULL::mood);
UPDATE person SET m = 'fine' WHERE id = 2;
SELECT id, m FROM person ORDER BY m, id;
ALTER TYPE mood RENAME VALUE 'fine' TO 'good';
ALTER TYPE mood RENAME VALUE 'fine' TO 'better';
SELECT m, 'good'::regtype FROM person WHERE id = 2;
SELECT m, 'mood'::regtype, 'mood[]'::regtype FROM person WHERE id = 2;
SELECT m = 'ok'::text FROM person;
SELECT typname, typtype, typcategory FROM pg_type WHERE typname LIKE '%mood' ORDER BY 1;
SELECT enumlabel FROM pg_enum ORDER BY enumsortorder;
PREPARE p (mood) AS SELECT id FROM person WHERE m = $1;
EXECUTE p ('good');
DEALLOCATE p;
\d person
DROP TYPE mood;
BEGIN;
CREATE TYPE color AS ENUM ('red');
SELECT 'red'::color;
ROLLBACK;
SELECT 'red'::color;
DROP TABLE person;
DROP TYPE mood;
DROP TYPE mood;
DROP TYPE IF EXISTS mood;
SELECT 'ok'::mood;
-- Many labels at one place, also beside the order 0.
CREATE TYPE crowd AS ENUM ('middle', 'last');
ALTER TYPE crowd ADD VALUE 'first' BEFORE 'middle';
\set ECHO none
\set QUIET on
SELECT format('ALTER TYPE crowd ADD VALUE %L BEFORE %L', 'b' || g, 'last'), format('ALTER TYPE crowd ADD VALUE %L AFTER %L', 'a' || g, 'first') FROM generate_series(1, 100) g \gexec
\set QUIET off
\set ECHO all
ALTER TYPE crowd RENAME VALUE 'a99' TO 'renamed';
SELECT count(DISTINCT c), md5(string_agg(c::text, '' ORDER BY c)) FROM unnest(enum_range(NULL::crowd)) c;
DROP TYPE crowd;
-- More labels between two neighbours than a sort order has room for. Stored values keep their meaning.
CREATE TYPE dense AS ENUM ('1', '2');
CREATE TABLE holder (d dense PRIMARY KEY DEFAULT '2');
INSERT INTO holder VALUES ('1');
\set ECHO none
\set QUIET on
SELECT format('ALTER TYPE dense ADD VALUE %L %s %L', g, CASE g % 2 WHEN 1 THEN 'BEFORE' ELSE 'AFTER' END, g - 1), format('INSERT INTO holder VALUES (%L)', g) FROM generate_series(3, 300) g \gexec
SELECT format('ALTER TYPE dense ADD VALUE %L AFTER %L', 'r' || g, '8') FROM generate_series(1, 300) g \gexec
\set QUIET off
\set ECHO all
ALTER TYPE dense ADD VALUE 'first' BEFORE '1';
ALTER TYPE dense ADD VALUE 'last';
ALTER TYPE dense RENAME VALUE '29' TO 'renamed';
INSERT INTO holder VALUES (DEFAULT), ('first'), ('last'), ('r7');
SELECT string_agg(d::text, ' ' ORDER BY d) FROM holder;
SELECT d FROM holder WHERE d = '28';
SELECT count(DISTINCT enumsortorder), array_agg(enumlabel::text ORDER BY enumsortorder) = enum_range(NULL::dense)::text[] FROM pg_enum WHERE enumtypid = 'dense'::regtype;
SELECT typtype, typdefault FROM pg_type WHERE typname = 'dense';
DROP TABLE holder;
DROP TYPE dense;
