-- Aggregates in pg_temp.
CREATE FUNCTION pg_temp.step(text, int) RETURNS text LANGUAGE sql AS 'SELECT concat($1, $2)';
CREATE FUNCTION pg_temp.back(text, int) RETURNS text LANGUAGE sql AS 'SELECT substr($1, 2)';
CREATE FUNCTION framed(text) RETURNS text LANGUAGE sql AS $$SELECT '<' || $1 || '>'$$;
CREATE AGGREGATE pg_temp.digits(int) (SFUNC = pg_temp.step, STYPE = text, FINALFUNC = framed,
    MSFUNC = pg_temp.step, MINVFUNC = pg_temp.back, MSTYPE = text);
CREATE AGGREGATE pg_temp.top(ORDER BY int) (SFUNC = int4larger, STYPE = int);
SELECT pg_temp.digits(n ORDER BY n DESC), pg_temp.top() WITHIN GROUP (ORDER BY n) FROM generate_series(1, 3) n;
SELECT pg_temp.digits(n) OVER (ORDER BY n ROWS 1 PRECEDING) FROM generate_series(1, 3) n;
SELECT digits(1);
SELECT proname, aggkind, aggfinalfn FROM pg_aggregate JOIN pg_proc ON oid = aggfnoid WHERE pronamespace = pg_my_temp_schema() ORDER BY 1;
CREATE TEMP VIEW v AS SELECT pg_temp.digits(7);
TABLE v;
\set VERBOSITY sqlstate
DROP FUNCTION framed;
DROP FUNCTION pg_temp.back;
DROP AGGREGATE pg_temp.digits(int);
BEGIN;
DROP AGGREGATE pg_temp.top(ORDER BY int);
ROLLBACK;
SELECT pg_temp.top() WITHIN GROUP (ORDER BY 1);
DISCARD TEMP;
SELECT pg_temp.digits(1);
DROP FUNCTION framed;
