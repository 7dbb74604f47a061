-- A strict call with a constant NULL does not compute its other arguments.
CREATE SEQUENCE s;
CREATE FUNCTION in_sql(a bigint, b int) RETURNS bigint STRICT LANGUAGE sql AS 'SELECT coalesce(a, b)';
CREATE FUNCTION in_pl(a bigint, b int DEFAULT NULL) RETURNS bigint STRICT LANGUAGE plpgsql AS 'BEGIN RETURN a; END';
CREATE FUNCTION lax(a bigint, b int) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN a; END';
CREATE FUNCTION listed(VARIADIC a bigint[]) RETURNS bigint STRICT LANGUAGE plpgsql AS 'BEGIN RETURN a[1]; END';
SELECT nextval('s') + NULL, in_sql(nextval('s'), NULL), in_pl(nextval('s')), to_char(nextval('s'), NULL),
       setval(NULL, nextval('s')), nextval('s') + in_pl(1) * 2, nextval('s') + NULL::text::int,
       (SELECT nextval('s') + i) + NULL, in_pl(1 / (i - 1), NULL)
  FROM generate_series(1, 2) i;
SELECT count(*) FROM generate_series(1, 2) i WHERE i + nextval('s') = NULL;
DO $$DECLARE x int := nextval('s') + NULL; BEGIN x := in_pl(nextval('s'), NULL); END$$;
SELECT nextval('s');
-- The NULL may be computed from constants.
SELECT nextval('s') + nullif(2, 2), nextval('s') + coalesce(NULL::int, NULL), nextval('s') + greatest(NULL::int, NULL),
       nextval('s') + CASE WHEN 1 < 2 THEN NULL ELSE i END, nextval('s') + (NULL AND true)::int, nextval('s') + (1 IN (2, NULL))::int
  FROM generate_series(1, 2) i;
SELECT nextval('s') + nullif(2, 3);
SELECT nextval('s') + nullif(2, 4);
SELECT nextval('s') + nullif(2, 2);
SELECT nextval('s') + nullif(2, 5);
-- Nor does an operand fail that is not needed. Each text may find the plan of the one before it.
SELECT 1 / i + nullif(2, 2), 1 / i - lower(coalesce('(,4]'::int4range, int4range(i, 9))),
       lower(greatest('empty'::int4range, '(,4]')) - 1 / i, 1 / i + nullif(least(3, NULL, 2), 2),
       1 / i + coalesce(i + NULL, NULL)
  FROM generate_series(0, 1) i;
SELECT 1 / i + nullif(greatest(1, 2), 2) FROM generate_series(0, 1) i;
SELECT 1 / i + nullif(greatest(1, 3), 3) FROM generate_series(0, 1) i;
SELECT 1 / i + nullif(greatest(4, 3), 3) FROM generate_series(0, 1) i;
SELECT 1 / i + nullif(greatest(4, 3), 3) FROM generate_series(1, 1) i;
SELECT 1 / i + nullif(greatest(4, 5), 5) FROM generate_series(0, 1) i;
-- These are no strict calls of a NULL.
SELECT lax(nextval('s'), NULL), listed(nextval('s'), NULL), (ARRAY[nextval('s')])[NULL],
       jsonb_extract_path(to_jsonb(nextval('s')), NULL);
SELECT nextval('s');
-- A call that returns a record is made.
CREATE FUNCTION two(a bigint, b int, OUT x bigint, OUT y int) STRICT LANGUAGE sql AS 'SELECT a, b';
SELECT two(nextval('s'), NULL), nextval('s');
DROP FUNCTION in_sql, in_pl, lax, listed, two;
DROP SEQUENCE s;
