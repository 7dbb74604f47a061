-- Rows of views, and stored expressions over composite types that change.
CREATE TABLE t (a int, b text);
CREATE VIEW v AS SELECT b, a + 1 AS next, a FROM t;
INSERT INTO v (a, b) VALUES (1, 'x') RETURNING v, pg_typeof(v), (v).next;
CREATE VIEW same AS TABLE t;
UPDATE same s SET a = 1 RETURNING pg_typeof(s), pg_typeof(s.*);
CREATE TYPE one AS (x int);
CREATE VIEW tested AS SELECT ROW(a)::one IS NOT NULL AS full_row, ROW(a)::one IS NULL AS no_row, ROW(a)::one FROM t;
CREATE TABLE checked (a int CHECK (ROW(a)::one IS NOT NULL));
ALTER TYPE one ADD ATTRIBUTE y int;
TABLE tested;
INSERT INTO checked VALUES (1);
INSERT INTO checked VALUES (NULL);
-- A view needs only the fields that it reads.
CREATE TYPE wide AS (p int, q text, r int, s int, u int);
CREATE FUNCTION wides() RETURNS SETOF wide LANGUAGE plpgsql AS $$
DECLARE w wide; BEGIN w.r := 3; w.u := 5; RETURN NEXT w; END $$;
CREATE VIEW part AS SELECT r, n FROM ROWS FROM (generate_series(7, 7), wides()) WITH ORDINALITY f(g, p, q, r, s, u, n)
    WHERE EXISTS (SELECT WHERE u = 5);
CREATE VIEW plain AS SELECT u FROM wides();
ALTER TYPE wide DROP ATTRIBUTE q;
ALTER TYPE wide DROP ATTRIBUTE p CASCADE, ALTER ATTRIBUTE s TYPE text, ADD ATTRIBUTE z int;
TABLE part;
TABLE plain;
ALTER TYPE wide DROP ATTRIBUTE r;
ALTER TYPE wide DROP ATTRIBUTE z;
SELECT pg_get_viewdef('plain');
-- The text of a view over the row of a join can be read again.
CREATE VIEW joined AS SELECT (s.j).a FROM (SELECT j FROM (t JOIN (SELECT 1 AS z) y ON true) j) s;
SELECT pg_get_viewdef('joined') AS text \gset
CREATE OR REPLACE VIEW joined AS :text
TABLE joined;
-- A view over whole rows needs none of their columns.
CREATE TYPE mood AS ENUM ('ok');
CREATE TABLE w (a int, b mood, c int);
INSERT INTO w VALUES (1, 'ok', 3);
CREATE VIEW whole AS SELECT w, (SELECT to_json(w)) FROM t LEFT JOIN w ON true;
ALTER TABLE w ALTER a TYPE text;
TABLE whole;
ALTER TABLE w DROP a CASCADE;
TABLE whole;
CREATE VIEW later AS SELECT to_json(w) FROM w;
DROP TYPE mood CASCADE;
SELECT * FROM whole, later;
ALTER TABLE w DROP c;
TABLE later;
DROP TABLE w CASCADE;
DROP VIEW v, same, tested, part, plain, joined;
DROP FUNCTION wides;
DROP TABLE t, checked;
DROP TYPE one, wide;
