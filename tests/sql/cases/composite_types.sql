-- Composite types: values, columns, arrays, order, indexes, fields as targets.
CREATE TYPE size AS (width int, unit varchar(4));
CREATE TYPE parcel AS (label text, outside size, weights numeric(4,1)[]);
CREATE TYPE nothing AS ();
CREATE TYPE size AS (a int);
CREATE TYPE twice AS (a int, a int);
CREATE TYPE vague AS (a record[]);
\d parcel
\dT
SELECT '(3,cm)'::size, ' ( 3 ," ""\\") '::size, '(,)'::size, '(,"")'::size, '()'::nothing, ROW()::nothing;
SELECT '3,cm'::size;
SELECT '(3)'::size;
SELECT '(3,cm,x)'::size;
SELECT '(3,"cm)'::size;
SELECT '(3,cm) x'::size;
SELECT '(3,metres)'::size;
SELECT ROW('3', 'metres')::size, (ROW('a', (2.6, 'm'), '{1.25}')::parcel).*;
SELECT ROW(1)::size;
SELECT ROW(now(), 'a')::size;
SELECT (NULL::size).depth;
SELECT * FROM size;
COPY size TO STDOUT;
DROP TABLE size;
CREATE TABLE post (id int, p parcel, s size DEFAULT ROW(0, 'mm') CHECK ((s).width >= 0), more size[]);
INSERT INTO post VALUES (1, ('a b', (1, 'cm'), '{1}'), '(5,m)', ARRAY[(1, 'a'), (2, NULL)]::size[]), (2, NULL, (5, NULL), '{"(1,x)",NULL}'),
    (3, (NULL, NULL, NULL), DEFAULT, NULL), (4, NULL, (NULL, 'z'), '{}'), (5, NULL, '(,)', NULL);
INSERT INTO post (id, p.label, p.outside.width, more[2].unit, s.width) VALUES (6, 'six', '6', 'km', 6), (7, 'seven', 7, 'ft', 7);
INSERT INTO post (id, s.width, s.unit) SELECT n, n, 'yd' FROM generate_series(8, 8) n;
INSERT INTO post (s.width) VALUES (-1);
INSERT INTO post (s, s.width) VALUES (NULL, 1);
INSERT INTO post (s.width) VALUES (DEFAULT);
SELECT *, p IS NULL AS empty, p IS NOT NULL AS whole FROM post ORDER BY s;
SELECT (p).outside.width, more[1].unit, (p).weights[1], width(s), to_json(p), to_jsonb(more) FROM post ORDER BY id;
CREATE UNIQUE INDEX ON post (s);
INSERT INTO post (s) VALUES ('(5,)');
SET enable_seqscan = off;
SELECT s FROM post WHERE s > '(5,a)'::size ORDER BY s;
RESET enable_seqscan;
SELECT id FROM post WHERE s = ROW(5, 'm'::varchar);
SELECT id FROM post WHERE s = ROW(5.0, 'm'::varchar);
SELECT count(*), count(DISTINCT a.p) FROM post a JOIN post b USING (s);
SELECT id FROM post WHERE '(1,x)'::size = ANY (more);
UPDATE post SET p.outside.width = 9, p.outside.unit = 'in', p.weights[2] = 2.26, more[1].width = 4, more[1].unit = 'b' WHERE id < 4 RETURNING p, more;
UPDATE post SET s.depth = 1;
UPDATE post SET id.depth = 1;
UPDATE post SET s.width = true;
SELECT id, m.*, m FROM post, unnest(more) m ORDER BY 1, 2;
PREPARE put AS INSERT INTO post (id, s) VALUES (9, ROW($1, $2)) RETURNING s;
EXECUTE put(99, 'pt');
CREATE TABLE again (LIKE post);
\copy post TO PROGRAM 'cat >$SCRATCH' (FORMAT binary)
\copy again FROM PROGRAM 'cat $SCRATCH' (FORMAT binary)
TABLE post EXCEPT TABLE again;
ANALYZE post;
SELECT array_agg(ROW(id, s) ORDER BY id), ROW(1, 2) = ANY (ARRAY[ROW(1, 2)]) FROM post WHERE id < 3;
DROP TABLE post, again;
DROP TYPE size;
DROP TYPE parcel, size, nothing;
-- Domains among the fields are checked, wherever a value comes from.
CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
CREATE TYPE span AS (low positive, high int);
CREATE DOMAIN rising AS span CHECK ((VALUE).low < (VALUE).high);
SELECT '(1,2)'::span, NULL::span, '{NULL}'::span[], to_json('(1,2)'::rising);
SELECT '(0,2)'::text::span;
SELECT '{"(,2)"}'::text::span[];
SELECT ROW(3, 2)::rising;
SELECT * FROM json_populate_record(NULL::span, '{"low": 0}');
SELECT * FROM jsonb_to_recordset('[{"n": 1}, {}]') AS t (n positive);
CREATE TABLE spans (r rising);
INSERT INTO spans VALUES ((1, 2));
UPDATE spans SET r.low = 5, r.high = 6 RETURNING *;
UPDATE spans SET r.low = 7;
\set VERBOSITY terse
COPY spans FROM STDIN;
(0,1)
\.
\set VERBOSITY default
ALTER DOMAIN positive ADD CHECK (VALUE < 9);
DROP TABLE spans;
DROP TYPE span CASCADE;
DROP DOMAIN positive;
