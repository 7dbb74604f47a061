-- a volatile function sees what its own statement has done to earlier rows
CREATE TABLE inv (no int);
CREATE FUNCTION nx() RETURNS int LANGUAGE sql AS 'SELECT coalesce(max(no), 0) + 1 FROM inv';
CREATE FUNCTION rows_left() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM inv';
CREATE FUNCTION nx_of(int) RETURNS SETOF int LANGUAGE sql AS 'SELECT nx()';
INSERT INTO inv VALUES (nx()), (nx()), (nx()) RETURNING no;
INSERT INTO inv SELECT nx() FROM generate_series(1, 2) RETURNING no;
INSERT INTO inv SELECT n FROM generate_series(1, 2) g, nx_of(g) n RETURNING no;
INSERT INTO inv SELECT nx_of(g) FROM generate_series(1, 2) g RETURNING no;
INSERT INTO inv SELECT (SELECT nx() + g - g) FROM generate_series(1, 2) g RETURNING no;
INSERT INTO inv VALUES (12), (13) RETURNING rows_left();
UPDATE inv SET no = nx() WHERE no < 4 RETURNING no;
DELETE FROM inv WHERE no > 0 AND rows_left() > 9;
DELETE FROM inv WHERE rows_left() > 5 RETURNING rows_left();
TRUNCATE inv;
MERGE INTO inv USING generate_series(1, 5) g ON no = -g WHEN NOT MATCHED THEN INSERT VALUES (nx());
SELECT no FROM inv ORDER BY 1;
WITH i AS (INSERT INTO inv VALUES (6), (7), (8) RETURNING no) SELECT no, rows_left() FROM i;
WITH n AS (SELECT nx() AS no FROM generate_series(1, 2)) INSERT INTO inv SELECT no FROM n RETURNING no;
-- defaults, CHECK and domains, also in COPY
TRUNCATE inv;
ALTER TABLE inv ADD note text, ALTER no SET DEFAULT nx(), ADD CHECK (rows_left() < 5);
INSERT INTO inv (note) SELECT 'a' FROM generate_series(1, 2) RETURNING no;
COPY inv (note) FROM STDIN;
b
c
\.
SELECT no, note FROM inv ORDER BY 1;
INSERT INTO inv VALUES (5), (6);
ALTER TABLE inv DROP CONSTRAINT inv_check;
CREATE DOMAIN fresh AS int CHECK (VALUE >= nx());
INSERT INTO inv SELECT g::fresh FROM unnest('{9, 8}'::int[]) g;
-- settings
SELECT set_config('a.b', g::text, false), current_setting('a.b') FROM generate_series(1, 3) g;
SELECT current_setting('a.b') FROM generate_series(1, 3) g WHERE set_config('a.b', g::text, false) <> '';
-- the condition of an outer join
INSERT INTO inv SELECT b FROM generate_series(1, 1) a LEFT JOIN generate_series(11, 14) b ON rows_left() < 5 + a RETURNING no;
CREATE SEQUENCE s;
SELECT a FROM generate_series(1, 2) a LEFT JOIN generate_series(1, 9) b ON nextval('s') > a - b LIMIT 1;
SELECT currval('s');
SELECT a FROM generate_series(1, 2) a LEFT JOIN generate_series(1, 9) b ON a = b % 2 AND nextval('s') > a - b LIMIT 1;
SELECT currval('s');
-- a function in FROM runs again only when its own arguments change
CREATE FUNCTION two(int) RETURNS SETOF bigint LANGUAGE plpgsql AS $$BEGIN RETURN NEXT nextval('s'); RETURN NEXT nextval('s'); END$$;
SELECT * FROM generate_series(1, 3) r, ROWS FROM (two(0), two(r), nextval('s'));
SELECT (SELECT sum(t + r) FROM two(0) t) FROM generate_series(1, 3) r;
-- foreign keys are checked when all changes of the statement are made
CREATE TABLE p (id int PRIMARY KEY);
CREATE TABLE c (id int REFERENCES p);
WITH a AS (INSERT INTO c VALUES (1) RETURNING id), b AS (INSERT INTO p VALUES (1)) SELECT id FROM a;
WITH a AS (INSERT INTO c VALUES (1) RETURNING id), b AS (INSERT INTO c VALUES (2)) SELECT id FROM a;
WITH a AS (INSERT INTO c VALUES (1), (2) RETURNING id) SELECT id, rows_left() FROM a;
SELECT id FROM c;
DROP TABLE inv, c, p;
DROP DOMAIN fresh;
DROP SEQUENCE s;
DROP FUNCTION nx, nx_of, rows_left, two;
