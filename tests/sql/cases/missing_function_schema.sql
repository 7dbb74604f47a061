-- The error for a missing function has the schema that the call names.
CREATE SCHEMA s;
CREATE FUNCTION s.g(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
SELECT s.f(1);
SELECT s.g(1, 2);
SELECT s.g(a => 1);
SELECT pg_catalog.lower(1);
CALL s.p(1);
DROP FUNCTION s.f(int);
CREATE AGGREGATE a (int) (sfunc = s.f, stype = int);
DROP FUNCTION s.g;
DROP SCHEMA s;
