-- What the catalogs say of built-in objects, of running loops and of inheritance trees.
SELECT relname, relacl FROM pg_class WHERE relname IN ('pg_class', 'pg_class_oid_index', 'pg_authid', 'pg_roles', 'pg_proc', 'columns') ORDER BY 1;
SELECT initprivs FROM pg_init_privs WHERE objoid IN ('pg_class'::regclass, 'information_schema.columns'::regclass);
SELECT privilege_type FROM information_schema.table_privileges WHERE table_name = 'pg_type' AND grantee = 'PUBLIC';
SELECT proname, proleakproof, procost, prorows FROM pg_proc
    WHERE proname IN ('int4eq', 'texteq', 'numeric_eq', 'int4pl', 'jsonb_each', 'pg_table_is_visible', 'aclexplode') ORDER BY 1;
SELECT pg_get_functiondef('int4eq'::regproc);
SELECT parameter_name, parameter_default FROM information_schema.parameters WHERE specific_name ~ '^jsonb_set_lax_' ORDER BY ordinal_position;
CREATE FUNCTION with_default(OUT a int, b int, c text DEFAULT 'x') LANGUAGE sql AS 'SELECT 1';
SELECT n, pg_get_function_arg_default('with_default'::regproc, n), pg_get_function_arg_default(0, n) FROM generate_series(0, 4) n;
DROP FUNCTION with_default;

DO $$
DECLARE i int; k int; r record; c refcursor;
BEGIN
    FOR i IN SELECT 1 LOOP
        FOR k IN EXECUTE 'SELECT 2' LOOP
            FOR r IN SELECT name, statement, is_holdable, is_scrollable FROM pg_cursors WHERE length(statement) < 20 ORDER BY 1 LOOP
                RAISE NOTICE '%', r;
            END LOOP;
        END LOOP;
    END LOOP;
    BEGIN
        FOR i IN SELECT 0 LOOP k := 1 / i; END LOOP;
    EXCEPTION WHEN division_by_zero THEN
        OPEN c FOR SELECT 3;
        RAISE NOTICE '%', (SELECT array_agg(name) FROM pg_cursors);
    END;
END $$;

CREATE TABLE granted AS SELECT 'postgres=r/postgres'::aclitem AS item FROM generate_series(1, 2);
ANALYZE granted;
SELECT most_common_vals FROM pg_stats WHERE tablename = 'granted';
DROP TABLE granted;

CREATE TABLE vehicle (wheels int);
CREATE TABLE truck (payload int, wheels int) INHERITS (vehicle);
CREATE INDEX ON vehicle (wheels) WHERE wheels = 2;
INSERT INTO vehicle VALUES (2), (2), (3);
INSERT INTO truck SELECT 6, 1 FROM generate_series(1, 5);
ANALYZE vehicle;
ALTER TABLE vehicle ALTER wheels SET (n_distinct_inherited = 7);
ANALYZE vehicle;
SELECT tablename, inherited, n_distinct, most_common_vals, most_common_freqs FROM pg_stats WHERE tablename IN ('vehicle', 'truck') ORDER BY 1, 2;
SELECT relname, reltuples FROM pg_class WHERE relname ~ '^vehicle' ORDER BY 1;
DROP TABLE truck, vehicle;
