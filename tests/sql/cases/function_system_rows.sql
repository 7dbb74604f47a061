-- Functions that take or return rows of system relations, as monitoring tools define them.
CREATE SCHEMA sr;
SET search_path = sr;
CREATE FUNCTION activity() RETURNS SETOF pg_stat_activity LANGUAGE sql SECURITY DEFINER
    AS 'SELECT * FROM pg_catalog.pg_stat_activity';
CREATE FUNCTION role_of(name) RETURNS pg_catalog.pg_roles LANGUAGE sql AS 'SELECT r FROM pg_roles r WHERE rolname = $1';
CREATE FUNCTION own_tables() RETURNS SETOF information_schema.tables LANGUAGE plpgsql AS $$
DECLARE
    one information_schema.tables;
BEGIN
    RETURN QUERY SELECT * FROM information_schema.tables WHERE table_schema = 'sr';
    FOR one IN SELECT * FROM information_schema.tables WHERE table_schema = 'sr' LOOP
        RETURN NEXT one;
    END LOOP;
END $$;
CREATE VIEW mine AS SELECT state, (role_of(usename)).rolsuper FROM activity() WHERE pid = pg_backend_pid();
SELECT * FROM mine;
SELECT table_name, table_type FROM own_tables();
SELECT pg_typeof(r), r.rolname, to_jsonb(r) -> 'rolsuper' FROM role_of('postgres') r;
SELECT pg_get_viewdef('mine');
SELECT proname, prorettype::regtype, pg_get_function_result(oid) FROM pg_proc WHERE pronamespace = 'sr'::regnamespace ORDER BY 1;
CREATE FUNCTION bad() RETURNS SETOF pg_roles LANGUAGE sql AS 'SELECT rolname FROM pg_roles';

CREATE FUNCTION label(c pg_class) RETURNS text LANGUAGE sql STABLE AS 'SELECT c.relkind::text || c.relname';
CREATE FUNCTION label(pg_roles) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN $1.rolname; END';
CREATE FUNCTION schema_of(n pg_namespace, OUT name name, OUT same pg_namespace) LANGUAGE sql AS 'SELECT n.nspname, n';
SELECT label(c), c.label FROM pg_class c WHERE oid = 'mine'::regclass;
SELECT label(r.*), label(role_of(rolname)) FROM pg_roles r WHERE rolname = 'postgres';
SELECT s.name, (s.same).nspname FROM pg_namespace n, schema_of(n) s WHERE nspname = 'sr';
SELECT n, label(c) FROM generate_series(1, 1) n LEFT JOIN pg_class c ON false;
DO $$ DECLARE c pg_class; BEGIN RAISE NOTICE '%', label(c); SELECT * INTO c FROM pg_class WHERE oid = 'mine'::regclass; RAISE NOTICE '%', label(c); END $$;
SELECT oid::regprocedure, pg_get_function_arguments(oid) FROM pg_proc WHERE proname = 'label' ORDER BY 2;
SELECT 'label(pg_class)'::regprocedure;
COMMENT ON FUNCTION label(pg_class) IS 'kind and name';
GRANT EXECUTE ON FUNCTION label(pg_catalog.pg_class) TO PUBLIC;
DROP FUNCTION label(pg_class);

RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA sr CASCADE;
