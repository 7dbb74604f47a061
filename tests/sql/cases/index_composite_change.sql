-- An index that takes a composite value as a whole follows the attributes of its type.
CREATE TYPE part AS (a int, gone int);
CREATE TYPE whole AS (one part);
CREATE TABLE pairs (id int, x part, y part, v whole, w whole);
CREATE INDEX ON pairs ((x = y));
CREATE INDEX ON pairs ((v < w));
CREATE INDEX ON pairs (id) WHERE x IS NULL;
CREATE INDEX of_field ON pairs (((x).a));
SET enable_seqscan = off;
SET enable_bitmapscan = off;
PREPARE unequal AS SELECT id FROM pairs WHERE (x = y) = false ORDER BY id;
EXECUTE unequal;
BEGIN;
ALTER TYPE part ADD ATTRIBUTE b int;
INSERT INTO pairs VALUES (1, '(,,1)', '(,,2)', '("(,,1)")', '("(,,2)")');
EXECUTE unequal;
SELECT id FROM pairs WHERE (v < w) = true;
SELECT id FROM pairs WHERE x IS NULL AND id > 0;
EXPLAIN (COSTS OFF) SELECT id FROM pairs WHERE (x).a = 1;
REINDEX TABLE pairs;
INSERT INTO pairs VALUES (2, '(1,1,1)', '(1,2,1)');
EXECUTE unequal;
ALTER TYPE part DROP ATTRIBUTE gone;
EXECUTE unequal;
ROLLBACK;
DEALLOCATE unequal;
DROP TABLE pairs;
DROP TYPE whole, part;

-- So does one that takes the rows of its table.
CREATE TABLE grows (a int);
CREATE INDEX ON grows (a) WHERE grows IS NOT NULL;
BEGIN;
ALTER TABLE grows ADD b int;
INSERT INTO grows VALUES (1, NULL), (2, 2);
SELECT a FROM grows WHERE grows IS NOT NULL AND a > 0;
ROLLBACK;
DROP TABLE grows;

-- A schema goes with a type and an index whose computed key has that type.
SET client_min_messages = warning;
CREATE SCHEMA going;
CREATE TYPE going.part AS (a int);
CREATE TABLE going.pairs (x going.part, y going.part);
CREATE INDEX ON going.pairs (COALESCE(x, y));
DROP SCHEMA going CASCADE;

-- Temporary tables go together, though an index has the row type of one that has another's.
BEGIN;
CREATE TEMP TABLE inmost (a int) ON COMMIT DROP;
CREATE TEMP TABLE middle (one inmost) ON COMMIT DROP;
CREATE TEMP TABLE outmost (m middle UNIQUE) ON COMMIT DROP;
CREATE TEMP TABLE parts (a int) PARTITION BY LIST (a) ON COMMIT DROP;
CREATE TEMP TABLE rest PARTITION OF parts DEFAULT ON COMMIT DROP;
CREATE TEMP TABLE heir () INHERITS (inmost) ON COMMIT DROP;
CREATE TEMP TABLE emptied () INHERITS (inmost) ON COMMIT DELETE ROWS;
COMMIT;
CREATE TEMP TABLE inmost (a int);
CREATE TEMP TABLE middle (one inmost);
CREATE TEMP TABLE outmost (m middle UNIQUE);
DISCARD TEMP;
SELECT count(*) FROM pg_class WHERE relnamespace = pg_my_temp_schema();

-- Uniqueness follows a new attribute at once.
CREATE TYPE part AS (a int);
CREATE TABLE once (id int, x part, n int);
CREATE UNIQUE INDEX ON once (id) WHERE x IS NULL;
CREATE TEMP TABLE part_here (a int);
CREATE TEMP TABLE once_here (id int, x part_here);
CREATE UNIQUE INDEX ON once_here (id) WHERE x IS NOT NULL;
INSERT INTO once VALUES (1, '()', 0);
BEGIN;
ALTER TYPE part ADD ATTRIBUTE b int;
INSERT INTO once VALUES (1, '(,1)', 1) ON CONFLICT (id) WHERE x IS NULL DO UPDATE SET n = 9;
ALTER TABLE part_here ADD b int;
INSERT INTO once_here VALUES (1, '(1,)'), (1, '(1,)');
SELECT * FROM once ORDER BY n;
COMMIT;
DROP TABLE once, once_here, part_here;
DROP TYPE part;

-- So it does if the column comes from a type, a parent or a partitioned table.
CREATE TYPE part AS (a int);
CREATE TABLE typed OF part;
CREATE TABLE heir () INHERITS (typed);
CREATE TABLE parts (a int) PARTITION BY LIST (a);
CREATE TABLE rest PARTITION OF parts DEFAULT;
CREATE TABLE once (id int, x heir, y rest);
CREATE UNIQUE INDEX ON once (id) WHERE x IS NULL;
CREATE TABLE twice (LIKE once);
CREATE UNIQUE INDEX ON twice (id) WHERE y IS NULL;
BEGIN;
ALTER TYPE part ADD ATTRIBUTE b int CASCADE;
INSERT INTO once (id, x) VALUES (1, '(,1)'), (1, '(,1)');
ALTER TABLE parts ADD b int;
INSERT INTO twice (id, y) VALUES (1, '(,1)'), (1, '(,1)');
ROLLBACK;
DROP TABLE once, twice, heir, typed, parts;
DROP TYPE part;

-- So it does if an attribute goes with its type, or a view gets a column.
CREATE DOMAIN going AS int;
CREATE TYPE part AS (a int, gone going);
CREATE VIEW grows AS SELECT 1 AS a;
CREATE TABLE once (id int, x part, y grows);
CREATE UNIQUE INDEX ON once (id) WHERE x IS NOT NULL;
CREATE TABLE twice (LIKE once);
CREATE UNIQUE INDEX ON twice (id) WHERE y IS NULL;
BEGIN;
CREATE OR REPLACE VIEW grows AS SELECT 1 AS a, 2 AS b;
INSERT INTO twice (id, y) VALUES (1, '(,1)'), (1, '(,1)');
DROP DOMAIN going CASCADE;
INSERT INTO once (id, x) VALUES (1, '(1)'), (1, '(1)') ON CONFLICT DO NOTHING;
COMMIT;
DROP TABLE once, twice;
DROP VIEW grows;
DROP TYPE part;

-- An index over the rows of its table outlasts a column that it does not name.
CREATE TABLE shrinks (id int, gone int, named int);
CREATE UNIQUE INDEX stays ON shrinks (id) WHERE shrinks IS NOT NULL;
CREATE INDEX goes ON shrinks (id) WHERE shrinks IS NULL AND named > 0;
ALTER TABLE shrinks DROP gone, DROP named;
SELECT indexname FROM pg_indexes WHERE tablename = 'shrinks';
INSERT INTO shrinks VALUES (1), (1), (2) ON CONFLICT DO NOTHING;
DROP TABLE shrinks;

-- So does one that gives the rows to a function.
CREATE TABLE people (first text, gone int, last text);
CREATE FUNCTION full_name(people) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT $1.first || $1.last';
CREATE FUNCTION initial(p people) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN left(p.last, 1); END';
CREATE UNIQUE INDEX by_name ON people (full_name(people));
CREATE INDEX by_initial ON people (initial(people));
INSERT INTO people VALUES ('a', 1, 'b');
ALTER TABLE people DROP gone;
SELECT indexname FROM pg_indexes WHERE tablename = 'people' ORDER BY 1;
INSERT INTO people VALUES ('a', 'b'), ('a', 'c') ON CONFLICT DO NOTHING;
SET enable_seqscan = off;
SELECT * FROM people WHERE initial(people) = 'c' OR full_name(people) = 'ab' ORDER BY last;
RESET enable_seqscan;
DROP TABLE people CASCADE;
