-- table.column%TYPE in the signature of a routine stands for the type that the column has now.
CREATE SCHEMA shop;
CREATE DOMAIN shop.code AS text CHECK (VALUE <> '');
CREATE TABLE shop.item (id int, name varchar(5), code shop.code, tags text[], gone int);
ALTER TABLE shop.item DROP gone;
CREATE TYPE shop.pair AS (a numeric(5, 2), b date);
CREATE VIEW shop.names AS SELECT name FROM shop.item;
INSERT INTO shop.item VALUES (1, 'one', 'a', '{x}'), (2, 'two', 'b', '{y,z}');
SET search_path = shop;
CREATE FUNCTION name_of(wanted item.id%TYPE) RETURNS shop.names.name%TYPE LANGUAGE plpgsql AS
    $$ BEGIN RETURN (SELECT name FROM item WHERE id = wanted) || ' is longer'; END $$;
CREATE FUNCTION codes() RETURNS SETOF item.code%TYPE LANGUAGE sql AS 'SELECT code FROM item';
CREATE FUNCTION rows_of(pair.a%TYPE DEFAULT 1.234) RETURNS TABLE (n item.id%TYPE, t item.tags%TYPE)
    LANGUAGE sql AS 'SELECT id, tags FROM item WHERE id > $1';
CREATE PROCEDURE next_of(INOUT n item.id%TYPE, VARIADIC more item.tags%TYPE) LANGUAGE plpgsql AS
    'BEGIN n := n + cardinality(more); END';
CREATE FUNCTION kind_of(pg_class.relname%TYPE, OUT kind pg_class.relkind%TYPE) LANGUAGE sql AS
    'SELECT relkind FROM pg_class WHERE relname = $1';
SELECT name_of(2), kind_of('names');
SELECT * FROM codes();
SELECT * FROM rows_of();
CALL next_of(1, 'a', 'b');
SELECT proname, pg_get_function_arguments(oid), pg_get_function_result(oid) FROM pg_proc
    WHERE pronamespace = 'shop'::regnamespace ORDER BY 1;
CREATE FUNCTION bad(nothing.id%TYPE) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(item.gone%TYPE) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS nowhere.item.id%TYPE LANGUAGE sql AS 'SELECT 1';
-- Other statements find the routine by it, and the routine does not depend on the column.
SET client_min_messages = warning;
COMMENT ON FUNCTION name_of(item.id%TYPE) IS 'a name';
GRANT EXECUTE ON FUNCTION name_of(item.id%TYPE) TO PUBLIC;
ALTER FUNCTION name_of(item.id%TYPE) RENAME TO called;
CREATE AGGREGATE total(item.id%TYPE) (SFUNC = int4pl, STYPE = item.id%TYPE);
SELECT total(id) FROM item;
ALTER TABLE item ALTER id TYPE bigint;
DROP FUNCTION called(item.id%TYPE);
DROP FUNCTION IF EXISTS called(nothing.id%TYPE), called(item.gone%TYPE), called(nowhere.item.id%TYPE);
DROP FUNCTION rows_of(pair.a%TYPE);
SELECT called(1);
DROP SCHEMA shop CASCADE;
