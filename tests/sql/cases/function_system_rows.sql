-- Functions that return rows of system relations, as monitoring tools define them.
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

RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA sr CASCADE;
