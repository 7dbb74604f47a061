-- The current role, and who may change roles.
CREATE USER ann;
CREATE ROLE crew ROLE ann;
CREATE ROLE chief CREATEROLE;
PREPARE who AS SELECT session_user, current_user, current_setting('role'), current_setting('is_superuser');
SET SESSION AUTHORIZATION ann;
SET ROLE chief;
SET ROLE nobody;
SET ROLE crew;
RESET ALL;
EXECUTE who;
BEGIN;
SET LOCAL ROLE NONE;
SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
EXECUTE who;
COMMIT;
EXECUTE who;
BEGIN;
RESET SESSION AUTHORIZATION;
EXECUTE who;
ROLLBACK;
EXECUTE who;
SET SESSION AUTHORIZATION chief;
CREATE ROLE x SUPERUSER;
CREATE ROLE x BYPASSRLS;
CREATE ROLE x IN ROLE postgres;
ALTER ROLE chief SUPERUSER;
ALTER ROLE postgres PASSWORD 'x';
DROP ROLE postgres;
CREATE ROLE x ADMIN crew;
SELECT pg_cancel_backend(pg_backend_pid());
DISCARD ALL;
SELECT current_user;
\c - ann
SET SESSION AUTHORIZATION postgres;
SET ROLE postgres;
SELECT set_config('role', 'postgres', false);
SELECT set_config('session_authorization', 'postgres', true);
SET log_min_duration_statement = -1;
SHOW is_superuser;
CREATE ROLE y;
DROP ROLE x;
ALTER ROLE x RENAME TO y;
ALTER ROLE ann CREATEROLE;
ALTER ROLE crew PASSWORD 'x';
ALTER ROLE SESSION_USER PASSWORD 'x';
GRANT chief TO ann;
GRANT x TO chief;
SELECT set_config('role', 'x', false);
SELECT current_user;
\c -reuse-previous=on options=--role=crew
RESET ROLE;
SELECT current_user;
\c -reuse-previous=on "user=postgres options=--role=none"
-- defaults of settings
ALTER ROLE ann SET search_path = 'a b', public;
ALTER ROLE ann SET temp_file_limit = '1GB';
ALTER ROLE ann SET work_mem = 'much';
ALTER ROLE ann SET work_mem = '5MB';
ALTER ROLE ann IN DATABASE postgres SET work_mem = '6MB';
ALTER DATABASE postgres SET app.site = 'north';
ALTER DATABASE postgres CONNECTION LIMIT 70;
SELECT datconnlimit FROM pg_database WHERE datname = 'postgres';
ALTER DATABASE postgres CONNECTION LIMIT -2;
ALTER DATABASE postgres CONNECTION LIMIT 1.5;
ALTER DATABASE postgres CONNECTION LIMIT 1 CONNECTION LIMIT 2;
ALTER DATABASE nowhere CONNECTION LIMIT 1;
ALTER DATABASE postgres WITH CONNECTION LIMIT DEFAULT;
SELECT datconnlimit FROM pg_database WHERE datname = 'postgres';
COMMENT ON ROLE ann IS 'a user';
\drds
\du+ ann
\c - ann
SELECT current_setting(s) FROM unnest('{search_path,work_mem,app.site}'::text[]) s;
ALTER ROLE ann RESET temp_file_limit;
ALTER ROLE chief RESET ALL;
ALTER ROLE ALL RESET ALL;
ALTER DATABASE postgres CONNECTION LIMIT 1;
ALTER DATABASE postgres RESET ALL;
ALTER ROLE ann RESET ALL;
SELECT rolconfig FROM pg_roles WHERE rolname = 'ann';
-- temporary tables go, whichever role is current
BEGIN;
CREATE TEMP TABLE kept (a serial PRIMARY KEY) ON COMMIT DELETE ROWS;
CREATE TEMP TABLE gone () ON COMMIT DROP;
INSERT INTO kept DEFAULT VALUES;
SET ROLE crew;
COMMIT;
TABLE kept;
DISCARD TEMP;
\c - postgres
ALTER DATABASE postgres RESET ALL;
DROP ROLE ann, crew, chief, x;
