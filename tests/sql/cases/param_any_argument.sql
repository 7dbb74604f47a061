-- An argument of the type "any" does not give a parameter its type.
CREATE DATABASE untyped;
\c untyped
PREPARE refused AS SELECT concat($1, $2);
PREPARE refused AS SELECT format($1, $2);
PREPARE refused AS SELECT jsonb_build_object('a', $1);
PREPARE refused AS SELECT count($1);
PREPARE refused AS SELECT json_object_agg('a', $1);
PREPARE refused AS SELECT num_nulls(1, $1);
PREPARE typed AS SELECT $1 + 1, concat($1, $2::text), concat_ws($3, 'a', 'b'), 'x' || $4, quote_literal($5);
EXECUTE typed(1, 'two', '-', 'y', 'z');
PREPARE declared(text) AS SELECT concat($1, '!');
EXECUTE declared('a');
CREATE TYPE span AS RANGE (subtype = float8);
CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql RETURN $1 * 2;
CREATE FUNCTION total(VARIADIC int[]) RETURNS int LANGUAGE sql RETURN $1[1] + $1[2];
CREATE AGGREGATE add_up(int) (sfunc = int4pl, stype = int);
CREATE OPERATOR ## (rightarg = int, function = twice);
PREPARE own AS SELECT span($1, $2), twice($3), total($4, $5), add_up($6), ## $7, rank($8) WITHIN GROUP (ORDER BY 2);
EXECUTE own(1, 2, 3, 4, 5, 6, 7, 8);
\c postgres
DROP DATABASE untyped;
