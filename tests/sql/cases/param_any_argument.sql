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
-- WHERE and RETURNING come before SET, and OFFSET comes before LIMIT.
CREATE TABLE note (id int, name text, body jsonb);
INSERT INTO note VALUES (1, 'a');
PREPARE by_id AS UPDATE note SET body = jsonb_build_object('id', $1) WHERE id = $1 RETURNING body;
EXECUTE by_id(1);
PREPARE by_name AS UPDATE note SET name = concat($1, '!') WHERE name = $1 RETURNING name;
EXECUTE by_name('a');
PREPARE page AS SELECT id FROM note LIMIT length(concat($1)) OFFSET $1;
EXECUTE page(0);
PREPARE nested AS UPDATE note SET id = (SELECT 2 LIMIT length(concat($1))) RETURNING id + $1;
EXECUTE nested(5);
PREPARE refused AS UPDATE note SET name = concat($1) WHERE id = $2;
PREPARE refused AS SELECT concat($1), concat($1);
PREPARE counted AS SELECT count(DISTINCT $1);
PREPARE windowed AS SELECT sum(1) OVER (ORDER BY concat($1)), $1::int;
CREATE TYPE span AS RANGE (subtype = float8);
CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql RETURN $1 * 2;
CREATE FUNCTION total(VARIADIC int[]) RETURNS int LANGUAGE sql RETURN $1[1] + $1[2];
CREATE AGGREGATE add_up(int) (sfunc = int4pl, stype = int);
CREATE OPERATOR ## (rightarg = int, function = twice);
PREPARE own AS SELECT span($1, $2), twice($3), total($4, $5), add_up($6), ## $7, rank($8) WITHIN GROUP (ORDER BY 2);
EXECUTE own(1, 2, 3, 4, 5, 6, 7, 8);
-- In EXPLAIN, a later place gives the type. pgbench sends the variable as a parameter.
\! echo 'EXPLAIN SELECT concat(:n) FROM note WHERE id = $1' | pgbench -n -t 1 -M extended -D n=1 -f - untyped 2>&1 | grep -E 'processed|ERROR'
\c postgres
DROP DATABASE untyped;
