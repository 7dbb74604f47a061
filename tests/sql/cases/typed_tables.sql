CREATE TYPE pet AS (id int, name varchar(9));
CREATE TABLE pets OF pet (PRIMARY KEY (id), name WITH OPTIONS NOT NULL DEFAULT 'Rex');
CREATE TABLE puppies () INHERITS (pets);
INSERT INTO pets VALUES (1);
\d pets
CREATE TABLE wrong OF pets;
CREATE TABLE wrong OF pet (age WITH OPTIONS NOT NULL);
ALTER TABLE pets ADD age int;
ALTER TABLE pets DROP name;
ALTER TABLE pets ALTER name TYPE text;
ALTER TABLE pets RENAME name TO called;

ALTER TYPE pet ADD ATTRIBUTE age int;
ALTER TYPE pet ADD ATTRIBUTE age int CASCADE;
ALTER TYPE pet RENAME ATTRIBUTE name TO called;
ALTER TYPE pet RENAME ATTRIBUTE name TO called CASCADE;
ALTER TYPE pet ALTER ATTRIBUTE id TYPE bigint CASCADE, DROP ATTRIBUTE age CASCADE;
SELECT *, pg_typeof(id) FROM pets;
SELECT * FROM puppies;

CREATE TABLE strays (id bigint, called text);
ALTER TABLE strays OF pet;
ALTER TABLE strays NOT OF;
ALTER TABLE strays ALTER called TYPE varchar(9);
ALTER TABLE strays OF pet;
DROP TABLE puppies;
DROP TYPE pet;
ALTER TABLE strays NOT OF;
DROP TYPE pet CASCADE;
DROP TABLE strays;

-- The row of a typed table converts to its type.
CREATE TYPE spot AS (x int, y text);
CREATE TABLE spots OF spot;
CREATE FUNCTION x_of(spot) RETURNS int LANGUAGE sql AS 'SELECT $1.x';
INSERT INTO spots VALUES (1, 'a');
SELECT s::spot, pg_typeof(s::spot), x_of(s), s.x_of FROM spots s;
DROP FUNCTION x_of;
DROP TABLE spots;
DROP TYPE spot;
