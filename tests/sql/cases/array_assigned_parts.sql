-- A slice that is assigned takes the dimensions that it does not name as a whole.
CREATE TABLE t AS SELECT '{{1,2},{3,4},{5,6}}'::int[] AS a;
UPDATE t SET a[1:1] = '{{8,9}}' RETURNING a;
UPDATE t SET a[2:] = a[1:2] RETURNING a;
UPDATE t SET a[1:2] = '{1,2,3}';
UPDATE t SET a[4:4] = '{{1,2}}';
UPDATE t SET a[1:1][1:1][1:1] = '{1}';
-- PL/pgSQL assigns to a part of a parameter that has only its number.
CREATE TYPE pair AS (k int, list int[]);
CREATE FUNCTION f(int[], pair, jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    $1[2] := 9;
    $1[3:4] := $1[1:2];
    $2.k := 5;
    $2.list[2] := $1[2];
    $3['a'] := '1';
    RETURN concat_ws(' ', $1, $2, $3);
END $$;
SELECT f('{1,2}', (1, '{7}'), '{}');
DROP FUNCTION f;
DROP TYPE pair;
DROP TABLE t;
