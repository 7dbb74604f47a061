-- The forms that find a user's operator by its name: IN, BETWEEN, CASE, NULLIF, IS DISTINCT FROM, USING and rows.
CREATE SCHEMA op;
SET search_path = op;
CREATE FUNCTION eq(json, json) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT nullif($1::jsonb, ''0'') = $2::jsonb';
CREATE FUNCTION ne(json, json) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT $1::jsonb <> $2::jsonb';
CREATE FUNCTION le(json, json) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT $1::jsonb <= $2::jsonb';
CREATE FUNCTION ge(json, json) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT $1::jsonb >= $2::jsonb';
CREATE FUNCTION lt(json, json) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT $1::jsonb < $2::jsonb';
CREATE FUNCTION gt(json, json) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT $1::jsonb > $2::jsonb';
CREATE OPERATOR = (FUNCTION = eq, LEFTARG = json, RIGHTARG = json);
CREATE OPERATOR <> (FUNCTION = ne, LEFTARG = json, RIGHTARG = json);
CREATE OPERATOR <= (FUNCTION = le, LEFTARG = json, RIGHTARG = json);
CREATE OPERATOR >= (FUNCTION = ge, LEFTARG = json, RIGHTARG = json);
CREATE OPERATOR < (FUNCTION = lt, LEFTARG = json, RIGHTARG = json);
CREATE OPERATOR > (FUNCTION = gt, LEFTARG = json, RIGHTARG = json);
CREATE TABLE t (n int, j json, k json);
INSERT INTO t VALUES (1, '1', '1.0'), (2, '2', '5'), (3, NULL, '3'), (4, '4', NULL), (5, NULL, NULL), (6, '0', '0');
SELECT n, j IN ('1.0', '4'), j NOT IN ('1.0', '4'), j IN (k), j IN ('2', k, '4'), j NOT IN (k, NULL) FROM t ORDER BY 1;
SELECT n, j BETWEEN '1' AND k, j NOT BETWEEN '2' AND '3', j BETWEEN SYMMETRIC k AND '2' FROM t ORDER BY 1;
SELECT n, CASE j WHEN k THEN 'k' WHEN '2.0' THEN 'two' ELSE 'other' END, nullif(j, k), j IS DISTINCT FROM k, j IS NOT DISTINCT FROM k,
    j IS DISTINCT FROM NULL, (n, j) IS DISTINCT FROM (1, k) FROM t ORDER BY 1;
SELECT a.n, b.n FROM t a JOIN (SELECT n, k AS j FROM t) b USING (j) ORDER BY 1;
SELECT a.n, b.n FROM t a LEFT JOIN t b ON b.n = a.n + 4 WHERE b.j IS DISTINCT FROM '0' ORDER BY 1;
PREPARE p AS SELECT n FROM t WHERE j IN ($1, $2) OR nullif(k, $3) IS NULL ORDER BY 1;
EXECUTE p ('1', '2', '3');

-- Rows of more than one field need a B-tree class.
SELECT n, ROW(j) = ROW(k), ROW(j) < ROW(k), ROW(j) IN (ROW(k), ROW('2'::json)), ROW(j) = (SELECT '2'::json), ROW('ab') ~~ ROW('a%') FROM t ORDER BY 1;
SELECT (n, j) = (1, k) FROM t;
SELECT (j, n) <= (k, 1) FROM t;
SELECT (n, j) IN ((1, k), (2, k)) FROM t;
SELECT (n, j) IN (SELECT n, k FROM t) FROM t;
SELECT (1, 2) + (3, 4);

-- How often the operands and the operator run.
CREATE FUNCTION told(int, text) RETURNS bool LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '% with %', $1, $2; RETURN $1::text = $2; END$$;
CREATE OPERATOR = (FUNCTION = told, LEFTARG = int, RIGHTARG = text);
CREATE SEQUENCE s;
CREATE FUNCTION next() RETURNS int LANGUAGE plpgsql AS $$BEGIN RETURN nextval('op.s'); END$$;
SELECT CASE next() WHEN '0'::text THEN 'a' WHEN 7 THEN 'b' WHEN '1'::text THEN 'c' WHEN '2'::text THEN 'd' END;
SELECT nullif(next(), next()::text);
SELECT next() IS DISTINCT FROM next()::text;
SELECT next() IN ('0'::text, '7'::text, '8'::text);
SELECT to_json(next()) IN ('1', '2', '8');
SELECT to_json(next()) BETWEEN '9' AND '9';
SELECT nullif(1, NULL::text), NULL::int IS DISTINCT FROM 'a'::text, currval('s');

-- Other results than boolean, a built-in function, and a polymorphic one.
CREATE FUNCTION gap(date, int) RETURNS int LANGUAGE sql AS 'SELECT $2';
CREATE OPERATOR = (FUNCTION = gap, LEFTARG = date, RIGHTARG = int);
CREATE OPERATOR >= (FUNCTION = gap, LEFTARG = date, RIGHTARG = int);
\set VERBOSITY sqlstate
SELECT current_date IN (1, 2);
SELECT current_date BETWEEN 1 AND current_date;
SELECT CASE current_date WHEN 1 THEN 1 END;
SELECT nullif(current_date, 1);
SELECT current_date IS DISTINCT FROM 1;
SELECT ROW(current_date) = ROW(1);
\set VERBOSITY default
CREATE OPERATOR = (FUNCTION = jsonb_exists, LEFTARG = jsonb, RIGHTARG = text);
CREATE FUNCTION has(anyarray, anynonarray) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT $2 = ANY ($1)';
CREATE OPERATOR = (FUNCTION = has, LEFTARG = anyarray, RIGHTARG = anynonarray);
CREATE VIEW w AS SELECT CASE d WHEN 'x'::text THEN 1 WHEN e THEN 2 END AS a, nullif(d, e) AS b, d IS DISTINCT FROM e AS c, d IN (e, 'y'::text) AS d,
    nullif(ARRAY[e], e) AS e, CASE ARRAY[e] WHEN e THEN 3 END AS f FROM (VALUES ('{"a": 1}'::jsonb, 'a'::text), ('{}', 'b')) r (d, e);
TABLE w;
DROP OPERATOR = (jsonb, text);

CREATE FUNCTION folded(text, int) RETURNS bool LANGUAGE sql IMMUTABLE AS $$SELECT lower($1) = chr($2)$$;
CREATE OPERATOR = (FUNCTION = folded, LEFTARG = text, RIGHTARG = int);
CREATE VIEW collated AS SELECT CASE s WHEN 228 THEN 1 END AS a, CASE s COLLATE "C" WHEN 228 THEN 1 END AS b, nullif(s COLLATE "C", 228) AS c,
    s COLLATE "C" IN (228) AS d FROM (VALUES ('Ä')) r (s);
TABLE collated;

-- Definitions keep their operators, whatever the search path is.
CREATE VIEW v AS SELECT n, j IN ('1', '4') AS a, j NOT IN (k, '4') AS b, j BETWEEN '1' AND k AS c, CASE j WHEN k THEN 1 WHEN '2' THEN 2 ELSE 0 END AS d,
    nullif(j, k) AS e, (j IS DISTINCT FROM k) IS NULL AS f, ROW(j) < ROW(k) AS g FROM t;
CREATE VIEW only_case AS SELECT CASE n WHEN 'x'::text THEN 1 END FROM t;
CREATE VIEW no_call AS SELECT j IS DISTINCT FROM NULL AS d FROM t;
CREATE TABLE c (j json CHECK (j IS DISTINCT FROM '7'), g int GENERATED ALWAYS AS (CASE j WHEN '1' THEN 1 ELSE 0 END) STORED, CHECK (nullif(j, '8') IS NOT NULL));
CREATE INDEX ON t ((CASE j WHEN '1' THEN 1 WHEN k THEN 2 END)) WHERE j BETWEEN '1' AND '3';
CREATE FUNCTION body(a json) RETURNS json RETURN CASE a WHEN '1' THEN nullif(a, '1.0') ELSE a END;
SELECT pg_get_viewdef('v'), pg_get_viewdef('v', true), pg_get_viewdef('only_case'), pg_get_viewdef('no_call');
SELECT indexdef FROM pg_indexes WHERE schemaname = 'op';
RESET search_path;
SELECT pg_get_viewdef('op.v');
SELECT * FROM op.v ORDER BY 1;
SELECT op.body('1'), op.body('2');
CREATE TABLE op.copy (LIKE op.c INCLUDING ALL);
INSERT INTO op.copy VALUES ('1.0'), ('2') RETURNING *;
INSERT INTO op.copy VALUES ('7.0');
INSERT INTO op.copy VALUES ('8.0');
DROP OPERATOR op.= (int, text);
DROP VIEW op.v;
DROP TABLE op.c, op.copy;
DROP INDEX op.t_case_idx;
DROP OPERATOR op.= (json, json);
SET client_min_messages = warning;
DROP SCHEMA op CASCADE;
