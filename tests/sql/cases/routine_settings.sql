-- SET clauses of routines: their scope, their catalog entries, and who may give them.
SET timezone = 'UTC';
CREATE FUNCTION tokyo(t timestamptz) RETURNS text LANGUAGE sql SET timezone = 'Asia/Tokyo' SET search_path = public, "A b" SET app.who TO 'it''s=me'
  AS $$SELECT concat_ws(' ', t, '2020-01-01'::timestamptz = t, current_setting('app.who'))$$;
PREPARE both_zones AS SELECT tokyo(t), t::text, tokyo(t + '1 day') FROM (VALUES ('2019-12-31 15:00+00'::timestamptz), ('2021-01-01')) v (t);
EXECUTE both_zones;
SET timezone = 'America/Lima';
EXECUTE both_zones;
SELECT current_setting('app.who'), proconfig, pg_get_functiondef(oid) FROM pg_proc WHERE proname = 'tokyo';
ALTER FUNCTION tokyo SET TIME ZONE 'Europe/Rome' RESET search_path SET datestyle = German, DMY SET work_mem FROM CURRENT RESET work_mem;
EXECUTE both_zones;
SELECT proconfig FROM pg_proc WHERE proname = 'tokyo';
ALTER FUNCTION tokyo RESET ALL SET search_path FROM CURRENT;
SELECT proconfig FROM pg_proc WHERE proname = 'tokyo';
ALTER FUNCTION tokyo SET no_such = 1;
ALTER FUNCTION tokyo SET work_mem = 'much';
RESET timezone;
-- SET LOCAL of the same setting ends with the call, and SET does not.
CREATE FUNCTION runs(statement text) RETURNS text LANGUAGE plpgsql SET lock_timeout = '1s' SET app.x = 'clause' AS $$
BEGIN EXECUTE statement; RETURN current_setting('lock_timeout') || ' ' || current_setting('app.x'); END$$;
BEGIN;
SELECT runs('SET LOCAL lock_timeout = ''2s'''), current_setting('lock_timeout');
SELECT runs('SET LOCAL app.y = ''other'''), current_setting('app.y');
SELECT runs('SELECT runs(''SET LOCAL app.x = 1'')'), current_setting('app.x');
SAVEPOINT s;
SELECT runs('SET lock_timeout = ''3s'''), current_setting('lock_timeout');
ROLLBACK TO s;
SHOW lock_timeout;
SELECT runs('SET lock_timeout = ''4s''');
COMMIT;
SELECT current_setting('lock_timeout'), current_setting('app.x'), current_setting('app.y');
RESET lock_timeout;
DO $$BEGIN PERFORM runs('SELECT 1 / 0'); EXCEPTION WHEN others THEN RAISE NOTICE '%', current_setting('lock_timeout'); END$$;
CREATE PROCEDURE quiet() LANGUAGE plpgsql SET client_min_messages = warning SET statement_timeout = 1 AS $$BEGIN RAISE NOTICE 'unheard'; PERFORM pg_sleep(0.02); PERFORM 1; END$$;
CALL quiet();
CREATE FUNCTION conflict(a int) RETURNS int LANGUAGE plpgsql SET plpgsql.variable_conflict = use_column AS $$BEGIN RETURN (SELECT a FROM (VALUES (7)) v (a)); END$$;
SELECT conflict(1);
-- Settings of superusers need a superuser at the definition and at the call.
CREATE ROLE routine_settings;
GRANT CREATE ON SCHEMA public TO routine_settings;
CREATE FUNCTION replica() RETURNS text LANGUAGE sql SET session_replication_role = replica AS $$SELECT current_setting('session_replication_role')$$;
CREATE FUNCTION sign_in(who text) RETURNS text LANGUAGE sql SECURITY DEFINER AS $$SELECT set_config('app.user', who, false)$$;
CREATE FUNCTION turn() RETURNS text LANGUAGE sql SECURITY DEFINER AS $$SELECT set_config('role', 'none', false)$$;
SET ROLE routine_settings;
SELECT replica();
CREATE FUNCTION mine() RETURNS int LANGUAGE sql SET session_replication_role = replica AS 'SELECT 1';
CREATE FUNCTION mine() RETURNS int LANGUAGE sql SET app.z = 1 AS 'SELECT 1';
SELECT sign_in('ann'), current_setting('app.user');
SELECT turn();
RESET ROLE;
ALTER FUNCTION replica SECURITY DEFINER;
SET ROLE routine_settings;
SELECT replica(), current_setting('session_replication_role');
RESET ROLE;
DROP ROUTINE tokyo, runs, quiet, conflict, replica, sign_in, turn;
DROP OWNED BY routine_settings;
DROP ROLE routine_settings;
