-- Aggregates over polymorphic types, and polymorphic functions as their steps.
CREATE SCHEMA pa;
SET search_path = pa;
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE t (id int, g int, s varchar(5), n numeric, m mood, p positive, a int[], r int4range);
INSERT INTO t VALUES (1, 1, NULL, 1.5, 'low', 3, '{1,2}', '[1,3)'), (2, 1, 'b', 2.5, 'high', 4, '{3}', '[7,9)'),
                     (3, 2, 'c', NULL, NULL, 5, NULL, NULL), (4, 2, 'D', 9, 'low', NULL, '{}', '[2,4)');

-- The first value becomes the state of a strict step.
CREATE FUNCTION keep(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT IMMUTABLE AS 'SELECT $1';
CREATE AGGREGATE earliest(anyelement) (SFUNC = keep, STYPE = anyelement, PARALLEL = safe);
SELECT g, earliest(s ORDER BY id), earliest(n ORDER BY id DESC), earliest(m ORDER BY id), earliest(a ORDER BY id),
       earliest(p ORDER BY id), earliest(t ORDER BY id) FROM t GROUP BY g ORDER BY g;
SELECT pg_typeof(earliest(s)), pg_typeof(earliest(p)), pg_typeof(earliest(a)), earliest(id) FROM t WHERE false;
SELECT id, earliest(s) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t ORDER BY id;
SELECT earliest(ROW(id, s) ORDER BY id DESC), earliest(DISTINCT g) FILTER (WHERE id > 2) FROM t;
SELECT earliest(x ORDER BY id) FROM (SELECT id, g, s FROM t) x;
SELECT earliest('a');
SELECT earliest(NULL);

-- An aggregate for the very type goes first.
CREATE AGGREGATE earliest(numeric) (SFUNC = numeric_add, STYPE = numeric);
SELECT earliest(n), earliest(s ORDER BY id) FROM t;
SELECT earliest(id) FROM t;
DROP AGGREGATE earliest(numeric);

-- The state is an array, and a final function gives an element or a fixed type.
CREATE FUNCTION push(anyarray, anyelement) RETURNS anyarray LANGUAGE plpgsql AS 'BEGIN RETURN $1 || $2; END';
CREATE FUNCTION middle(anyarray) RETURNS anyelement LANGUAGE sql
    AS 'SELECT x FROM unnest($1) x ORDER BY 1 OFFSET cardinality($1) / 2 LIMIT 1';
CREATE AGGREGATE gather (BASETYPE = anyelement, SFUNC = push, STYPE = anyarray, INITCOND = '{}');
CREATE AGGREGATE median(anyelement) (SFUNC = push, STYPE = anyarray, FINALFUNC = middle);
CREATE AGGREGATE how_many(anyelement) (SFUNC = push, STYPE = anyarray, FINALFUNC = cardinality, INITCOND = '{}');
SELECT gather(s ORDER BY id), gather(m ORDER BY id), gather(p ORDER BY id), median(id), median(n), how_many(r) FROM t;
SELECT gather(id), median(s), how_many(m) FROM t WHERE false;
SELECT gather(a) FROM t;

-- The elements of an array keep their domain.
SELECT push(ARRAY[p], p), push('{}', p), pg_typeof(middle(ARRAY[p])) FROM t WHERE id = 1;
SELECT push(x, x[1]), push(x, middle(x)) FROM (SELECT array_agg(p) x FROM t WHERE id = 1) s;
SELECT push(x, e) FROM (SELECT ARRAY[p] x FROM t WHERE id = 1) s, unnest(x) e;
CREATE FUNCTION last_of(VARIADIC anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT $1[cardinality($1)]';
CREATE FUNCTION first_of(anycompatiblearray, anycompatible) RETURNS anycompatible LANGUAGE sql AS 'SELECT coalesce($1[1], $2)';
SELECT last_of(p, p), pg_typeof(last_of(p)), pg_typeof(first_of(ARRAY[p], p)), first_of(ARRAY[p], 1.5) FROM t WHERE id = 1;
SELECT push(ARRAY[1::positive], (-1)::positive);

-- Built-in steps.
CREATE AGGREGATE collect(anycompatible) (SFUNC = array_append, STYPE = anycompatiblearray, INITCOND = '{}');
CREATE AGGREGATE flatten(anycompatiblearray) (SFUNC = array_cat, STYPE = anycompatiblearray);
CREATE AGGREGATE hull(anyrange) (SFUNC = range_merge, STYPE = anyrange);
SELECT collect(s ORDER BY id), collect(m ORDER BY id), flatten(a ORDER BY id), hull(r) FROM t;
SELECT collect(p ORDER BY id), pg_typeof(collect(p)), collect(t ORDER BY id) FROM t WHERE id < 3;
SELECT flatten(id) FROM t;
CREATE AGGREGATE positives(positive) (SFUNC = array_append, STYPE = positive[]);
SELECT positives(p ORDER BY id), pg_typeof(positives(p)) FROM t;

-- A fixed state, several parameters, and an aggregate of fixed types with polymorphic steps.
CREATE FUNCTION add_length(int, anyelement) RETURNS int LANGUAGE sql STRICT AS 'SELECT $1 + length($2::text)';
CREATE AGGREGATE width_of(anyelement) (SFUNC = add_length, STYPE = int, INITCOND = 0);
CREATE FUNCTION pick(anyelement, anyelement, bool) RETURNS anyelement LANGUAGE sql AS 'SELECT CASE WHEN $3 THEN $2 ELSE $1 END';
CREATE AGGREGATE picked(anyelement, bool) (SFUNC = pick, STYPE = anyelement);
CREATE AGGREGATE text_median(text) (SFUNC = push, STYPE = text[], FINALFUNC = middle);
SELECT width_of(n), width_of(a), picked(s, id = 3), picked(n, 'no'), text_median(lower(s)) FROM t;

-- INITCOND is read for each call.
CREATE AGGREGATE or_seven(anyelement) (SFUNC = keep, STYPE = anyelement, INITCOND = '7');
SELECT or_seven(id), or_seven(s) FROM t;
SELECT or_seven(m) FROM t;

CREATE VIEW v AS SELECT g, earliest(s ORDER BY id), gather(n ORDER BY id), median('x'::text) FROM t GROUP BY g;
SELECT * FROM v ORDER BY g;
SELECT pg_get_viewdef('v');
SELECT p.oid::regprocedure, prorettype::regtype, aggtransfn, aggfinalfn, aggtranstype::regtype, agginitval
FROM pg_proc p JOIN pg_aggregate ON aggfnoid = p.oid WHERE pronamespace = 'pa'::regnamespace AND proname <> 'hull' ORDER BY proname;
DROP FUNCTION add_length;

-- Definitions that do not fit.
CREATE AGGREGATE bad(int) (SFUNC = push, STYPE = anyarray);
CREATE AGGREGATE bad(anyelement) (SFUNC = array_append, STYPE = anyarray);
CREATE AGGREGATE bad(anyelement) (SFUNC = int4pl, STYPE = int);
CREATE AGGREGATE bad(anyelement) (SFUNC = add_length, STYPE = int);
CREATE AGGREGATE bad(anyelement) (SFUNC = add_length, STYPE = int, INITCOND = 'x');
CREATE AGGREGATE bad(text) (SFUNC = push, STYPE = int[]);
CREATE AGGREGATE bad(anyelement) (SFUNC = keep, STYPE = anyelement, FINALFUNC = middle);

RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA pa CASCADE;
