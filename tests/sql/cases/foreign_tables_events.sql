-- What event triggers are told about foreign tables, and how these go with a schema or an owner.
CREATE FUNCTION made() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
  FOR r IN SELECT * FROM pg_event_trigger_ddl_commands() LOOP RAISE NOTICE '%: % %', r.command_tag, r.object_type, r.object_identity; END LOOP;
END $$;
CREATE FUNCTION gone() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
  FOR r IN SELECT * FROM pg_event_trigger_dropped_objects() ORDER BY object_type COLLATE "C", object_identity COLLATE "C" LOOP
    RAISE NOTICE 'gone: % % % %', r.object_type, r.object_identity, r.original, r.normal;
  END LOOP;
END $$;
CREATE FOREIGN DATA WRAPPER w;
CREATE SERVER s FOREIGN DATA WRAPPER w;
CREATE SCHEMA far;
CREATE EVENT TRIGGER made ON ddl_command_end EXECUTE FUNCTION made();
CREATE EVENT TRIGGER gone ON sql_drop EXECUTE FUNCTION gone();
CREATE FOREIGN TABLE f (a int, b int CHECK (b > 0)) SERVER s;
ALTER FOREIGN TABLE f OPTIONS (a '1');
ALTER FOREIGN TABLE f DROP b;
ALTER FOREIGN TABLE f RENAME a TO c;
COMMENT ON FOREIGN TABLE f IS 'x';
DROP FOREIGN TABLE f;
CREATE FOREIGN TABLE far.f (a int) SERVER s;
DROP SCHEMA far CASCADE;
CREATE FOREIGN TABLE f (a int) SERVER s;
DROP SERVER s CASCADE;
DROP EVENT TRIGGER made, gone;
DROP FOREIGN DATA WRAPPER w;
DROP FUNCTION made, gone;
