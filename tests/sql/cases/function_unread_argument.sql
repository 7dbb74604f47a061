-- A body that takes the place of its call computes only the arguments that it reads.
CREATE SEQUENCE counter;
CREATE FUNCTION pick(bool, bigint, bigint) RETURNS bigint LANGUAGE sql
  AS 'SELECT CASE WHEN $1 THEN $2 END';
CREATE FUNCTION twice(bigint) RETURNS bigint LANGUAGE sql AS 'SELECT $1 + $1';
SELECT pick(false, nextval('counter'), (SELECT nextval('counter')));
SELECT pick(true, nextval('counter'), nextval('counter')), twice(nextval('counter'));
SELECT pick(true, max(nextval('counter')), 0) FROM generate_series(1, 2);
DROP FUNCTION pick, twice;
DROP SEQUENCE counter;
