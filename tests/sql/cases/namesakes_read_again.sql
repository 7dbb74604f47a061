-- A definition keeps its function when its text is read again, also beside a built-in one.
CREATE FUNCTION make_interval(days int) RETURNS interval IMMUTABLE LANGUAGE sql
    AS $$SELECT interval '1 year'$$;
CREATE FUNCTION max(anyelement) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 7';
CREATE FUNCTION abs(anyelement) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 0';
CREATE TABLE t (n int, CHECK (public.make_interval(days => n) > '100 days'),
    CHECK (public.max(n) = 7));
CREATE UNIQUE INDEX one_row ON t (public.abs(n));
INSERT INTO t VALUES (1);
ALTER TABLE t ALTER n TYPE int USING n + 1;
INSERT INTO t VALUES (3);
CREATE TABLE copied (LIKE t INCLUDING ALL);
INSERT INTO copied VALUES (1);
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'copied'::regclass ORDER BY 1;

-- So does the call of a built-in function.
CREATE TABLE checked (s text CHECK (length(s) < 3));
CREATE VIEW earlier AS SELECT lag(n) OVER (), min(n) FROM t GROUP BY n;
CREATE FUNCTION length(text, int DEFAULT 0) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 0';
CREATE FUNCTION min(VARIADIC int[]) RETURNS int LANGUAGE sql AS 'SELECT 0';
CREATE AGGREGATE lag(int) (SFUNC = int4pl, STYPE = int);
SET search_path = public, pg_catalog;
ALTER TABLE checked ALTER s TYPE text USING s || '';
INSERT INTO checked VALUES ('long');
SELECT pg_get_viewdef('earlier');
RESET search_path;

DROP VIEW earlier;
DROP TABLE t, copied, checked;
DROP AGGREGATE public.lag(int);
DROP FUNCTION public.make_interval, public.max, public.abs, public.length, public.min;
