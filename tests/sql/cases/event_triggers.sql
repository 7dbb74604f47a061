-- Event triggers: their definitions, and when they fire.
CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '% %', tg_event, tg_tag; END$$;
CREATE FUNCTION veto() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no % here', tg_tag; RETURN; END$$;
CREATE FUNCTION plain() RETURNS int LANGUAGE sql AS 'SELECT 1';
\set SHOW_CONTEXT never
CREATE FUNCTION bad() RETURNS event_trigger LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(a int) RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
SELECT tell();
\set SHOW_CONTEXT errors
SELECT * FROM pg_event_trigger_ddl_commands();
SELECT * FROM pg_event_trigger_dropped_objects();
CREATE EVENT TRIGGER e ON lunch EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION plain();
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION nothing();
CREATE EVENT TRIGGER e ON sql_drop WHEN colour IN ('red') EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER e ON sql_drop WHEN tag IN ('drop anchor') EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER e ON sql_drop WHEN tag IN ('drop role') EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER e ON sql_drop WHEN tag IN ('drop table') AND tag IN ('drop view') EXECUTE FUNCTION tell();

CREATE EVENT TRIGGER b_start ON ddl_command_start EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER b_start ON ddl_command_start EXECUTE FUNCTION tell();
CREATE EVENT TRIGGER a_end ON ddl_command_end EXECUTE PROCEDURE tell();
CREATE EVENT TRIGGER c_drop ON sql_drop WHEN tag IN ('drop table', 'DROP INDEX') EXECUTE FUNCTION tell();
COMMENT ON EVENT TRIGGER c_drop IS 'tables and indexes';
SELECT evtname, evtevent, evtfoid::regproc, evtenabled, evttags, obj_description(oid, 'pg_event_trigger')
    FROM pg_event_trigger ORDER BY 1;
SELECT pg_describe_object(refclassid, refobjid, refobjsubid), deptype FROM pg_depend
    WHERE classid = 'pg_event_trigger'::regclass;
CREATE TABLE t (id int);
CREATE TABLE t (id int);
CREATE TABLE u AS SELECT 1;
SELECT 1 INTO v;
CREATE INDEX CONCURRENTLY i ON t (id);
DROP INDEX CONCURRENTLY i;
TRUNCATE t;
ANALYZE t;
REINDEX TABLE t;
CREATE ROLE evt_user;
COMMENT ON ROLE evt_user IS 'silent';
CREATE DATABASE evt_db;
GRANT CONNECT ON DATABASE evt_db TO evt_user;
DROP DATABASE evt_db;
GRANT SELECT ON t TO evt_user;
DO 'BEGIN DROP TABLE u; END';
DROP TABLE IF EXISTS u;

-- Modes
ALTER EVENT TRIGGER b_start DISABLE;
ALTER EVENT TRIGGER c_drop ENABLE REPLICA;
ALTER EVENT TRIGGER a_end ENABLE ALWAYS;
ALTER TABLE t ADD a int;
SET session_replication_role = replica;
DROP TABLE v;
RESET session_replication_role;

-- Owners
SET ROLE evt_user;
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION tell();
ALTER EVENT TRIGGER a_end DISABLE;
DROP EVENT TRIGGER a_end;
CREATE TEMP TABLE own ();
DROP TABLE own;
RESET ROLE;
ALTER EVENT TRIGGER a_end OWNER TO evt_user;
ALTER ROLE evt_user SUPERUSER;
ALTER EVENT TRIGGER a_end OWNER TO evt_user;
ALTER EVENT TRIGGER a_end RENAME TO c_drop;
ALTER EVENT TRIGGER a_end RENAME TO owned;
ALTER EVENT TRIGGER a_end RENAME TO owned;
REVOKE ALL ON t FROM evt_user;
DROP ROLE evt_user;
DROP OWNED BY evt_user;
DROP ROLE evt_user;

-- An error in a trigger undoes the command.
CREATE EVENT TRIGGER guard ON sql_drop EXECUTE FUNCTION veto();
ALTER TABLE t DROP a;
ALTER TABLE t ALTER a TYPE bigint, ALTER a SET DEFAULT 1;
ALTER TABLE t ALTER a SET DEFAULT 2;
SELECT * FROM t;
DROP EVENT TRIGGER guard, missing;
DROP EVENT TRIGGER IF EXISTS guard, missing;

-- A trigger may change definitions, which fires triggers in turn.
CREATE FUNCTION protect() RETURNS event_trigger LANGUAGE plpgsql AS $$DECLARE r record; BEGIN
    FOR r IN SELECT * FROM pg_event_trigger_ddl_commands() WHERE command_tag = 'CREATE TABLE' LOOP
        EXECUTE format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', r.object_identity);
    END LOOP;
    RAISE NOTICE '%', (SELECT string_agg(command_tag, ', ') FROM pg_event_trigger_ddl_commands());
END$$;
CREATE EVENT TRIGGER protect ON ddl_command_end EXECUTE FUNCTION protect();
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT 1;
CREATE TABLE secret (id int PRIMARY KEY);
SELECT relrowsecurity FROM pg_class WHERE relname = 'secret';
ROLLBACK;
DROP FUNCTION protect();
DROP FUNCTION protect() CASCADE;

-- The objects of a command have their present names, and dropped ones are left out.
CREATE FUNCTION undo() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN
    ALTER TABLE brief RENAME TO briefer;
    RAISE NOTICE 'renamed: %', (SELECT array_agg(object_identity) FROM pg_event_trigger_ddl_commands());
    DROP TABLE briefer;
    RAISE NOTICE 'dropped: %', (SELECT array_agg(object_identity) FROM pg_event_trigger_ddl_commands());
END$$;
CREATE EVENT TRIGGER undo ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION undo();
CREATE TABLE brief (id int PRIMARY KEY);
DROP FUNCTION undo() CASCADE;
DROP FUNCTION tell, veto, plain CASCADE;
DROP TABLE t;
SELECT count(*) FROM pg_event_trigger;
