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

-- An index over the rows of its table outlasts a column that it does not name.
CREATE TABLE shrinks (id int, gone int, named int);
CREATE INDEX stays ON shrinks (id) WHERE shrinks IS NOT NULL;
CREATE INDEX goes ON shrinks (id) WHERE shrinks IS NULL AND named > 0;
ALTER TABLE shrinks DROP gone, DROP named;
SELECT indexname FROM pg_indexes WHERE tablename = 'shrinks';
INSERT INTO shrinks VALUES (1), (2);
DROP TABLE shrinks;

-- So does one that gives the rows to a function.
CREATE TABLE people (first text, gone int, last text);
CREATE FUNCTION full_name(people) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT $1.first || $1.last';
CREATE FUNCTION initial(p people) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN left(p.last, 1); END';
CREATE INDEX by_name ON people (full_name(people));
CREATE INDEX by_initial ON people (initial(people));
INSERT INTO people VALUES ('a', 1, 'b');
ALTER TABLE people DROP gone;
SELECT indexname FROM pg_indexes WHERE tablename = 'people' ORDER BY 1;
INSERT INTO people VALUES ('a', 'c');
SET enable_seqscan = off;
SELECT * FROM people WHERE initial(people) = 'c' OR full_name(people) = 'ab' ORDER BY last;
RESET enable_seqscan;
DROP TABLE people CASCADE;

-- The type of a key gets fields whose values still hold a dropped attribute.
CREATE TYPE worn AS (k int, gone int);
CREATE DOMAIN worn_list AS worn[];
CREATE TYPE wrapper AS (w worn);
CREATE TABLE earlier (v worn, list worn_list, wrapped wrapper[]);
INSERT INTO earlier VALUES ('(1,5)', '[2:4]={"(1,5)",NULL,"(,6)"}', ARRAY[ROW('(1,5)')::wrapper]), (NULL, '{}', '{}');
ALTER TYPE worn DROP ATTRIBUTE gone;
CREATE TYPE key_type AS (a int);
CREATE TABLE keyed (x key_type PRIMARY KEY);
CREATE FUNCTION key_of(e earlier) RETURNS key_type IMMUTABLE LANGUAGE sql AS 'SELECT 1';
CREATE INDEX computed ON earlier (key_of(earlier));
ALTER TYPE key_type ADD ATTRIBUTE v worn, ADD ATTRIBUTE list worn_list, ADD ATTRIBUTE wrapped wrapper[];
CREATE OR REPLACE FUNCTION key_of(e earlier) RETURNS key_type IMMUTABLE LANGUAGE sql AS 'SELECT 1, e.v, e.list, e.wrapped';
REINDEX INDEX computed;
INSERT INTO keyed SELECT ROW(1, v, list, wrapped)::key_type FROM earlier;
INSERT INTO keyed SELECT x::text::key_type FROM keyed ON CONFLICT DO NOTHING;
SELECT * FROM keyed ORDER BY 1;
SET enable_seqscan = off;
SELECT (SELECT count(*) FROM earlier e WHERE key_of(e) = k.x) FROM keyed k;
SELECT (SELECT count(*) FROM keyed k WHERE k.x = ROW(1, v, list, wrapped)::key_type) FROM earlier;
RESET enable_seqscan;
DROP TABLE keyed, earlier CASCADE;
DROP TYPE key_type, wrapper, worn_list, worn;

-- A variable outlives a rolled-back change of its type.
CREATE TYPE brief AS (a int);
CREATE TABLE briefs (x brief PRIMARY KEY, list brief[] UNIQUE, note text);
INSERT INTO briefs VALUES ('(1)', '{(1)}');
SET enable_seqscan = off;
DO $$DECLARE k brief; list brief[]; BEGIN
  BEGIN
    ALTER TYPE brief ADD ATTRIBUTE b int;
    k := ROW(1, 5);
    list := ARRAY[k];
    RAISE EXCEPTION 'undo';
  EXCEPTION WHEN raise_exception THEN NULL; END;
  INSERT INTO briefs VALUES (k, NULL, 'twice') ON CONFLICT DO NOTHING;
  INSERT INTO briefs VALUES ('(2)', list, 'twice') ON CONFLICT DO NOTHING;
  UPDATE briefs SET note = 'found' WHERE x = k;
END$$;
RESET enable_seqscan;
SELECT * FROM briefs;
CREATE TYPE pair AS (k int, g int);
CREATE TYPE holder AS (j pair);
CREATE TABLE pairs AS SELECT '(1,5)'::pair AS v;
CREATE TABLE holders (x holder);
DO $$DECLARE k holder; BEGIN
  BEGIN
    ALTER TYPE pair DROP ATTRIBUTE g;
    k := (SELECT ROW(v)::holder FROM pairs);
    RAISE EXCEPTION 'undo';
  EXCEPTION WHEN raise_exception THEN NULL; END;
  INSERT INTO holders VALUES (k);
END$$;
SELECT * FROM holders;

-- An attribute that is newer than the statement is stored.
CREATE FUNCTION grown() RETURNS brief[] LANGUAGE plpgsql AS $$BEGIN
  ALTER TYPE brief ADD ATTRIBUTE c int;
  RETURN ARRAY[ROW(3, 7)::brief];
END$$;
INSERT INTO briefs VALUES ('(3)', grown());
SELECT list FROM briefs WHERE (x).a = 3;
DROP FUNCTION grown();
DROP TABLE briefs, pairs, holders;
DROP TYPE brief, holder, pair;
