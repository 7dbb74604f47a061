-- A copy of a template has all its objects and rows, and is independent of it.
CREATE ROLE tpl_reader;
CREATE DATABASE original;
\c original
CREATE SCHEMA app;
CREATE TYPE app.mood AS ENUM ('sad', 'fine');
CREATE DOMAIN price AS numeric DEFAULT 1 CHECK (VALUE > 0);
CREATE TYPE app.pair AS (a int, b text);
CREATE TYPE app.span AS RANGE (subtype = float8);
CREATE TABLE app.items (id serial PRIMARY KEY, gone int, name text UNIQUE, mood app.mood DEFAULT 'fine', moods app.mood[],
                        price price, pair app.pair, span app.span, doc jsonb, size int GENERATED ALWAYS AS (length(name)) STORED);
CREATE INDEX ON app.items (lower(name)) WHERE mood = 'sad';
CREATE INDEX ON app.items USING gin (doc);
INSERT INTO app.items (name, mood, moods, pair, span, doc)
VALUES ('One', 'sad', '{fine,sad}', (1, 'x'), '[1,2)', '{"a": 1}'),
       ('Two', DEFAULT, NULL, NULL, NULL, (SELECT jsonb_agg(md5(n::text)) FROM generate_series(1, 2000) n));
ALTER TABLE app.items DROP gone, ADD later text DEFAULT 'added';
CREATE TABLE lines (id int GENERATED ALWAYS AS IDENTITY, item int REFERENCES app.items ON DELETE CASCADE, day date) PARTITION BY RANGE (day);
CREATE TABLE lines_old PARTITION OF lines FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
CREATE TABLE lines_new PARTITION OF lines DEFAULT;
CREATE INDEX ON lines (item);
INSERT INTO lines (item, day) VALUES (1, '2019-01-01'), (2, '2021-01-01');
CREATE FUNCTION app.is_sad(m app.mood DEFAULT 'sad') RETURNS bool LANGUAGE sql AS $$SELECT m = 'sad'$$;
CREATE FUNCTION app.first_item() RETURNS SETOF app.items LANGUAGE sql AS 'SELECT * FROM app.items WHERE id = 1';
CREATE FUNCTION app.add_line(m app.mood) RETURNS bool
BEGIN ATOMIC INSERT INTO lines (item, day) VALUES (2, '2022-01-01') RETURNING app.is_sad(m); END;
CREATE CAST (int AS interval) WITH INOUT;
CREATE VIEW sad AS SELECT name, (pair).b, 'app.items'::regclass AS source, 'it''s "$"."16384"' AS "it's" FROM app.items WHERE app.is_sad(mood);
CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM lines;
CREATE POLICY fine ON app.items TO tpl_reader USING (mood <> 'sad');
ALTER TABLE app.items ENABLE ROW LEVEL SECURITY;
GRANT USAGE ON SCHEMA app TO tpl_reader;
GRANT SELECT ON app.items TO tpl_reader;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO tpl_reader;
COMMENT ON COLUMN app.items.name IS 'what it is called';
SELECT lo_from_bytea(4712, convert_to(repeat('large', 20000), 'UTF8'));
ANALYZE;

\c postgres
CREATE DATABASE copied TEMPLATE original;
\c original
SELECT count(*) FROM app.items;
\c copied
DROP DATABASE original;
SELECT id, name, mood, moods, price, pair, span, md5(doc::text), size, later FROM app.items ORDER BY 1;
INSERT INTO app.items (name) VALUES ('Three') RETURNING id, mood, price, size, later;
INSERT INTO app.items (name) VALUES ('One');
INSERT INTO app.items (name, price) VALUES ('Free', 0);
INSERT INTO lines (item, day) VALUES (9, '2019-01-01');
INSERT INTO lines (item, day) VALUES (3, '2019-01-01') RETURNING id;
SET enable_seqscan = off;
SELECT id FROM app.items WHERE lower(name) = 'one' AND mood = 'sad';
SELECT id FROM app.items WHERE doc @> '{"a": 1}';
SELECT app.is_sad(), name FROM app.first_item();
SELECT app.add_line('sad'), 60::interval;
TABLE sad;
TABLE counted;
SELECT md5(lo_get(4712));
DELETE FROM app.items WHERE id = 1;
SELECT tableoid::regclass, * FROM lines ORDER BY id;
SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname = 'lines_old';
SELECT col_description('app.items'::regclass, 3);
CREATE TABLE fresh (n int);
SELECT relacl FROM pg_class WHERE relname = 'fresh';
SET ROLE tpl_reader;
SELECT name FROM app.items ORDER BY 1;
RESET ROLE;
DROP FUNCTION app.is_sad;

-- What template1 has, each new database gets.
\c template1
CREATE TABLE seeded AS SELECT 1 AS n;
CREATE DATABASE from_one;
CREATE DATABASE from_zero TEMPLATE template0;
DROP TABLE seeded;
\c from_one
TABLE seeded;
\c from_zero
TABLE seeded;
\c postgres
DROP DATABASE from_one;
DROP DATABASE from_zero;
DROP ROLE tpl_reader;
DROP DATABASE copied;
DROP ROLE tpl_reader;
