-- Defaults of parameters that call functions of users.
CREATE TABLE calls (n int);
CREATE FUNCTION next_n() RETURNS int LANGUAGE sql AS 'INSERT INTO calls SELECT count(*) + 1 FROM calls RETURNING n';
CREATE FUNCTION tenfold(n int DEFAULT next_n() + 0) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n * 10';
SELECT tenfold(), tenfold(7) FROM generate_series(1, 2);
ALTER FUNCTION next_n RENAME TO another_n;
SELECT pg_get_function_arguments('tenfold'::regproc), tenfold();
SELECT refobjid::regproc FROM pg_depend WHERE objid = 'tenfold'::regproc AND refclassid = 'pg_proc'::regclass;
CREATE TABLE generated (n int GENERATED ALWAYS AS (tenfold()) STORED);
DROP FUNCTION another_n;
DROP FUNCTION another_n CASCADE;
CREATE FUNCTION again(n int DEFAULT 1) RETURNS int LANGUAGE sql AS 'SELECT n';
CREATE OR REPLACE FUNCTION again(n int DEFAULT again(2)) RETURNS int LANGUAGE sql AS 'SELECT n';
SELECT again();
DROP FUNCTION again;
DROP TABLE calls;
