-- A routine has up to 100 input parameters.
SELECT string_agg('p' || i || ' int' || CASE WHEN i > 97 THEN ' DEFAULT ' || i ELSE '' END, ', ') AS parameters,
       string_agg('int', ',') AS types, string_agg(i::text, ', ') FILTER (WHERE i <= 97) AS arguments FROM generate_series(1, 100) i \gset
CREATE FUNCTION wide(:parameters) RETURNS text LANGUAGE sql AS 'SELECT concat_ws('' '', p1, $9, p40, p98, p100)';
CREATE PROCEDURE noisy(:parameters) LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '% % %', p9, $70, p100; END$$;
SELECT wide(:arguments), wide(:arguments, p100 => -1), wide(:arguments, 0, 0, 0);
CALL noisy(:arguments);
SELECT pronargs, pronargdefaults, proargtypes[99]::regtype FROM pg_proc WHERE oid = ('wide(' || :'types' || ')')::regprocedure;
CREATE VIEW seen AS SELECT wide(:arguments, p99 => 1);
SELECT *, right(pg_get_viewdef('seen'), 40) FROM seen;
CREATE FUNCTION too_wide(first int, :parameters) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION ninth(int, int, int, int, int, int, int, int, text) RETURNS text LANGUAGE sql AS 'SELECT ''text''';
CREATE FUNCTION ninth(int, int, int, int, int, int, int, int, VARIADIC int[]) RETURNS text LANGUAGE sql AS 'SELECT $9::text';
SELECT ninth(1, 2, 3, 4, 5, 6, 7, 8, 'x'), ninth(1, 2, 3, 4, 5, 6, 7, 8, 9), ninth(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
GRANT EXECUTE ON FUNCTION wide(:types) TO PUBLIC;
DROP VIEW seen;
DROP FUNCTION wide(:types), ninth(int, int, int, int, int, int, int, int, text), ninth(int, int, int, int, int, int, int, int, int[]);
DROP PROCEDURE noisy;
