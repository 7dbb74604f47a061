-- A statement of PL/pgSQL keeps its first meaning until an object changes that it uses.
\set VERBOSITY sqlstate
CREATE TABLE used (id int);
INSERT INTO used VALUES (1), (NULL);
CREATE TABLE declared (id int);
CREATE ROLE first_meaning_guest;
GRANT ALL ON used TO first_meaning_guest;
CREATE FUNCTION same(numeric) RETURNS numeric LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
-- The months of a statement without objects, one with a table, and one with a function.
CREATE FUNCTION months() RETURNS text LANGUAGE plpgsql AS $$
DECLARE r declared%ROWTYPE; a int; b int; c int; nulls int;
BEGIN
    a := extract(month FROM date '01/02/2020');
    SELECT extract(month FROM date '01/02/2020') INTO b FROM used;
    c := same(extract(month FROM date '01/02/2020'));
    SELECT count(*) INTO nulls FROM used WHERE id = NULL;
    RETURN concat_ws(' ', a, b, c, nulls, extract(epoch FROM timestamptz '1970-01-02')::int);
END $$;
CREATE FUNCTION german() RETURNS text LANGUAGE plpgsql SET DateStyle = German AS 'BEGIN RETURN months(); END';
\set MDY 'SET DateStyle = MDY; SET TimeZone = UTC; SET transform_null_equals = off;'
\set DMY 'SET DateStyle = DMY; SET TimeZone = ''Asia/Tokyo''; SET transform_null_equals = on;'
:MDY SELECT months(), german();
:DMY SELECT months();
CREATE TABLE apart (id int);
SELECT months();
SELECT lo_unlink(lo_create(0));
SET enable_seqscan = off;
SET extra_float_digits = 0;
SELECT months();
RESET enable_seqscan;
BEGIN;
ALTER TABLE apart ADD v int;
SELECT months();
ROLLBACK;
SELECT months();
ALTER TABLE declared ADD v int;
SELECT months();
SET ROLE first_meaning_guest;
SELECT months();
RESET ROLE;
-- More functions than a session keeps parsed.
DO $$
BEGIN
    FOR i IN 1..40 LOOP
        EXECUTE format('CREATE FUNCTION one_of_many_%s() RETURNS int LANGUAGE plpgsql AS ''BEGIN RETURN 1; END''', i);
        EXECUTE format('SELECT one_of_many_%s()', i);
    END LOOP;
    FOR i IN 1..40 LOOP
        EXECUTE format('DROP FUNCTION one_of_many_%s', i);
    END LOOP;
END $$;
SELECT months();

-- These have it read anew.
ALTER TABLE used ADD v int;
SELECT months();
CREATE OR REPLACE FUNCTION same(numeric) RETURNS numeric LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
SELECT months();
ALTER FUNCTION months COST 100;
SELECT months();
:MDY BEGIN;
ALTER TABLE used ADD w int;
ROLLBACK;
SELECT months();
SET search_path = pg_catalog, public;
SELECT months();
:DMY RESET search_path;
SELECT months();
ALTER TABLE used ENABLE ROW LEVEL SECURITY;
CREATE POLICY everyone ON used USING (true);
SELECT months();
:MDY SET ROLE first_meaning_guest;
SELECT months();
:DMY RESET ROLE;
SELECT months();
:MDY CREATE SCHEMA more;
SELECT months();

-- Only the first temporary table changes the search path, also for a prepared statement.
PREPARE month AS SELECT extract(month FROM date '01/02/2020');
EXECUTE month;
:DMY CREATE TABLE apart_too (id int);
EXECUTE month;
CREATE TEMP TABLE own (id int);
SELECT months();
EXECUTE month;
:MDY DROP TABLE own;
SELECT months();
EXECUTE month;
CREATE TEMP TABLE own (id int);
SELECT months();
EXECUTE month;
DROP TABLE own;

-- A function that is called in the transaction that makes it, a trigger, and DO.
BEGIN;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN NEW.id := NEW.id + extract(month FROM date '01/02/2020'); RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE INSERT ON apart FOR EACH ROW EXECUTE FUNCTION stamp();
INSERT INTO apart VALUES (10) RETURNING *;
COMMIT;
:DMY INSERT INTO apart VALUES (20) RETURNING *;
ALTER TABLE apart ADD v text DEFAULT 'new';
INSERT INTO apart VALUES (30) RETURNING *;
:MDY DO $$
BEGIN
    FOR i IN 1..2 LOOP
        INSERT INTO apart_too VALUES (extract(month FROM date '01/02/2020'));
        SET DateStyle = DMY;
        EXECUTE format('ALTER TABLE declared ADD c%s int', i);
    END LOOP;
END $$;
TABLE apart_too;

RESET ALL;
DEALLOCATE month;
DROP SCHEMA more;
DROP TABLE used, declared, apart, apart_too;
DROP FUNCTION months, german, same, stamp;
DROP ROLE first_meaning_guest;
