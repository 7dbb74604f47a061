-- The row types of temporary tables and views.
CREATE TEMP TABLE t (a int, b text);
INSERT INTO t VALUES (1, 'x'), (2, NULL);
SELECT pg_typeof(t), pg_typeof(ARRAY[t]) FROM t LIMIT 1;
SELECT (unnest(array_agg(t ORDER BY a))).* FROM t;
SELECT (x[1]).a FROM (SELECT array_agg(t ORDER BY a) AS x FROM t) s;
SELECT (jsonb_populate_record(t, '{"b": "y"}')).* FROM t ORDER BY 1;
SELECT jsonb_populate_record(NULL::t, '{"a": 3}'), ROW(4, 'z')::t, ('(5,v)'::pg_temp.t).b, '{"(6,w)"}'::_t;
SELECT 't'::regtype, to_regtype('t[]'), format_type('t'::regtype, NULL);
SELECT y.typname, y.typtype, a.typname, a.typelem = y.oid
FROM pg_class c JOIN pg_type y ON y.oid = c.reltype JOIN pg_type a ON a.oid = y.typarray WHERE c.oid = 't'::regclass;
SELECT deptype FROM pg_depend WHERE objid = 't[]'::regtype AND refobjid = 't'::regtype;
CREATE TEMP VIEW v AS SELECT a FROM t;
SELECT pg_typeof(v), '(7)'::v FROM v LIMIT 1;

-- A temporary table hides a permanent type, and each new one has its own fields.
CREATE TYPE hidden AS (permanent int);
SELECT to_json(ROW(1)::hidden);
PREPARE fields AS SELECT to_json(ROW(1)::hidden);
BEGIN;
CREATE TEMP TABLE hidden (first int) ON COMMIT DROP;
SELECT to_json(ROW(1)::hidden);
COMMIT;
BEGIN;
CREATE TEMP TABLE hidden (second int);
SELECT to_json(ROW(1)::hidden);
ALTER TABLE hidden RENAME second TO third;
SELECT to_json(ROW(1)::hidden);
ROLLBACK;
SELECT to_json(ROW(1)::hidden);
DROP TYPE hidden;
-- A call by a type's name finds only permanent types.
CREATE DOMAIN email AS text;
CREATE TYPE span AS RANGE (subtype = int);
CREATE TEMP TABLE email (a int);
CREATE TEMP TABLE span (a int);
SELECT pg_typeof(email('a')) = 'public.email'::regtype, span(1, 2);
DROP TABLE email, span;
DROP TYPE email, span;

-- Routines.
CREATE FUNCTION pg_temp.all_rows() RETURNS SETOF t LANGUAGE sql AS 'SELECT * FROM t ORDER BY a';
CREATE FUNCTION pg_temp.first_a(t[]) RETURNS int LANGUAGE sql AS 'SELECT ($1[1]).a';
SELECT * FROM pg_temp.all_rows();
SELECT pg_temp.first_a(ARRAY(SELECT pg_temp.all_rows()));
CREATE FUNCTION staged(n int) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TEMP TABLE stage AS SELECT %s AS c%s', n, n);
    DECLARE shown text := (SELECT to_json(array_agg(s)) FROM stage s);
    BEGIN
        DROP TABLE stage;
        RETURN shown;
    END;
END $$;
SELECT staged(n) FROM generate_series(1, 3) n;
DO $$
DECLARE one t; many t[];
BEGIN
    FOR one IN SELECT * FROM t ORDER BY a LOOP many := many || one; END LOOP;
    RAISE NOTICE '% %', pg_typeof(many), many;
END $$;
CREATE FUNCTION copies() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE b text;
BEGIN
    EXECUTE 'SELECT ($1).b' INTO b USING NEW;
    RAISE NOTICE '% %', pg_typeof(NEW), b;
    RETURN jsonb_populate_record(NEW, '{"b": "changed"}');
END $$;
CREATE TRIGGER copies BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION copies();
INSERT INTO t VALUES (3, 'new') RETURNING t;

-- Temporary objects depend on the type.
CREATE TEMP TABLE u AS SELECT a, t AS whole, ARRAY[t] AS list FROM t;
SELECT (whole).b, list FROM u ORDER BY a;
ALTER TABLE u DROP list;
ALTER TABLE t ALTER b TYPE varchar(9);
ALTER TABLE t ADD c int;
SELECT whole FROM u ORDER BY a;
ALTER TABLE t ADD self t;
COMMENT ON TYPE t IS 'a row';
SELECT obj_description('t'::regtype, 'pg_type');
DROP TYPE t;
DROP VIEW v;
DROP FUNCTION pg_temp.all_rows, pg_temp.first_a;
DROP TABLE t;
DROP TABLE t CASCADE;
SELECT * FROM u ORDER BY a;
BEGIN;
CREATE TEMP TABLE brief (a int) ON COMMIT DROP;
ALTER TABLE u ADD held brief;
CREATE FUNCTION pg_temp.of_brief(brief) RETURNS int LANGUAGE sql AS 'SELECT 1';
COMMIT;
SELECT * FROM u ORDER BY a;
SELECT count(*) FROM pg_proc WHERE proname = 'of_brief';
CREATE TEMP TABLE outer_one (inner_one u);
CREATE FUNCTION pg_temp.of_u(u) RETURNS outer_one LANGUAGE sql AS 'SELECT ROW($1)::outer_one';
SELECT pg_temp.of_u(u) FROM u ORDER BY a;
DISCARD TEMP;
SELECT to_regtype('u'), count(*) FROM pg_proc WHERE proname = 'of_u';
DROP FUNCTION staged, copies;
