-- Functions over the row types of tables and views.
CREATE TABLE pets (id int, gone int, name varchar(9));
INSERT INTO pets VALUES (1, 0, 'Rex'), (2, 0, 'Tom');
CREATE FUNCTION pets_from(int) RETURNS SETOF pets LANGUAGE sql AS 'SELECT * FROM pets WHERE id >= $1 ORDER BY id';
CREATE FUNCTION pet(int) RETURNS pets LANGUAGE sql AS 'SELECT p FROM pets p WHERE id = $1';
CREATE FUNCTION label(p pets) RETURNS text LANGUAGE sql AS 'SELECT p.id || p.name';
SELECT *, label(p), p.label, pet(id + 1) FROM pets_from(1) p;
PREPARE labels AS SELECT label(pet(1)), pet(2)::text;
EXECUTE labels;
ALTER TABLE pets DROP gone, ADD legs int;
EXECUTE labels;
ALTER TABLE pets ALTER id TYPE numeric;
EXECUTE labels;
CREATE VIEW named AS SELECT name FROM pets_from(2);
ALTER TABLE pets ADD tail bool;
SELECT * FROM pets_from(1), named;
ALTER TABLE pets DROP name;
\! pg_dump --schema-only | grep '^CREATE'
DROP VIEW named;
DROP TABLE pets;
DROP TABLE pets CASCADE;
-- Each place of a signature is a dependency.
CREATE VIEW one AS SELECT 1 AS a;
CREATE FUNCTION takes(one[]) RETURNS int LANGUAGE sql AS 'SELECT 1';
DROP VIEW one CASCADE;
CREATE TABLE one (a int);
CREATE FUNCTION gives(OUT int, OUT one) LANGUAGE sql AS 'SELECT 1, NULL::one';
DROP TABLE one CASCADE;
-- A cascade through tables, columns and functions.
SET client_min_messages = warning;
CREATE SCHEMA zoo CREATE TABLE a (n int) CREATE TABLE b (n int);
CREATE FUNCTION first_a() RETURNS zoo.a LANGUAGE sql AS 'SELECT 1';
CREATE TABLE outside (n int DEFAULT (first_a()).n CHECK (n <> (first_a()).n), b zoo.b, a zoo.a);
CREATE FUNCTION outer_rows() RETURNS SETOF outside LANGUAGE sql AS 'TABLE outside';
BEGIN;
DROP TABLE zoo.a, zoo.b CASCADE;
ROLLBACK;
DROP SCHEMA zoo CASCADE;
SELECT * FROM outer_rows();
ALTER TABLE outside ADD CHECK (n > 0);
DROP TABLE outside CASCADE;
SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace;
