-- Rows as arguments of SQL functions, and their fields in the body.
CREATE TYPE pair AS (a int, b text);
CREATE TYPE other AS (a int, b text);
CREATE FUNCTION label(p pair) RETURNS text LANGUAGE sql AS 'SELECT p.b || label.p.a';
CREATE VIEW labels AS SELECT label((1, 'x'));
TABLE labels;
\set VERBOSITY sqlstate
SELECT label((1, 'x', 2));

-- An ambiguous call is refused.
CREATE FUNCTION label(p other) RETURNS text LANGUAGE sql AS 'SELECT p.b';
SELECT label((1, 'x'));
SELECT label((1, 'x')::other), * FROM labels;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION which(positive) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION which(value int) RETURNS int LANGUAGE sql AS 'SELECT 2::positive';
SELECT which(-1), which(1::positive);
SELECT which('1');

-- A function with the name of a type does not hide the cast.
CREATE FUNCTION text(pair) RETURNS int LANGUAGE sql AS 'SELECT 1';
SELECT text(7);

CREATE FUNCTION twice() RETURNS int LANGUAGE sql LANGUAGE plpgsql AS 'SELECT 1';
DROP VIEW labels;
DROP FUNCTION label(pair), label(other), which(positive), which(int), text(pair);
DROP TYPE pair, other, positive;
