-- An aggregate is found behind a function of an earlier schema that fits less well.
CREATE SCHEMA early;
CREATE SCHEMA late;
CREATE FUNCTION early.concat(date) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE AGGREGATE late.concat(text) (SFUNC = textcat, STYPE = text);
CREATE FUNCTION early.lag(bigint) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE AGGREGATE late.lag(int) (SFUNC = int4pl, STYPE = int);
SET search_path = early, late;
SELECT concat(n::text) FROM generate_series(1, 3) n;
SELECT concat(DISTINCT n::text) FROM generate_series(1, 3) n;
SELECT lag(n) OVER (ORDER BY n) FROM generate_series(1, 3) n;
RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA early, late CASCADE;
