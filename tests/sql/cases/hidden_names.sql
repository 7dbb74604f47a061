-- What a definition is made from keeps its meaning when another object hides its name.
CREATE TABLE stock AS SELECT 1 AS a;
CREATE UNIQUE INDEX ON stock (a);
CREATE TEMP TABLE stock AS TABLE stock;
TABLE stock;
DROP TABLE stock;
CREATE TEMP TABLE stock (LIKE stock INCLUDING ALL);
INSERT INTO stock VALUES (2), (2);
CREATE TEMP TABLE twin (a int);
CREATE TABLE twin (LIKE public.stock INCLUDING ALL);
INSERT INTO public.twin VALUES (2), (2);
DROP TABLE stock, twin, public.stock, public.twin;
CREATE TYPE shade AS ENUM ('dark');
CREATE TABLE tag (a text CHECK (length(a) < 3) DEFAULT upper('x'), s shade DEFAULT 'dark', c bpchar DEFAULT 'any');
CREATE SCHEMA front;
CREATE TYPE front.shade AS ENUM ('light');
CREATE FUNCTION front.length(text) RETURNS int LANGUAGE sql AS 'SELECT 0';
CREATE FUNCTION front.upper(text) RETURNS text LANGUAGE sql AS $$SELECT 'no'$$;
SET search_path = front, pg_catalog, public;
ALTER TABLE tag ALTER a TYPE varchar(9);
CREATE TABLE label (LIKE tag INCLUDING ALL);
INSERT INTO label VALUES ('long');
INSERT INTO label DEFAULT VALUES RETURNING *;
\d label
SET client_min_messages = warning;
DROP SCHEMA front CASCADE;
DROP TABLE tag;
DROP TYPE shade;
