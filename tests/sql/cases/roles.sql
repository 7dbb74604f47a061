-- Roles, their attributes, passwords and memberships.
CREATE ROLE r_crew;
CREATE USER r_ann SUPERUSER CREATEDB PASSWORD 'anchor' VALID UNTIL '2040-05-06' IN ROLE r_crew;
CREATE GROUP r_deck NOINHERIT CREATEROLE REPLICATION BYPASSRLS CONNECTION LIMIT 3 ADMIN r_ann ROLE r_crew SYSID 7;
PREPARE attributes AS SELECT rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication,
  rolbypassrls, rolconnlimit, left(rolpassword, 19), length(rolpassword), rolvaliduntil FROM pg_authid WHERE rolname ~ '^r_' ORDER BY 1;
PREPARE members AS SELECT roleid::regrole::text, member::regrole::text, grantor::regrole, admin_option
  FROM pg_auth_members WHERE roleid >= 16384 ORDER BY 1, 2;
EXECUTE attributes;
EXECUTE members;
SELECT usename, length(passwd) FROM pg_shadow ORDER BY 1;
SELECT groname, cardinality(grolist) FROM pg_group WHERE groname ~ '^r_' ORDER BY 1;
-- psql lists memberships in no order, so only one is shown.
BEGIN;
REVOKE r_deck FROM r_ann;
\du r_ann
ROLLBACK;
-- mistakes
CREATE ROLE r_crew;
CREATE ROLE pg_mine;
CREATE ROLE r_bad LOGIN NOLOGIN;
CREATE ROLE r_bad CONNECTION LIMIT -2;
CREATE ROLE r_bad VALID UNTIL 'soon';
CREATE ROLE r_bad IN ROLE r_none;
ALTER ROLE r_bad LOGIN;
ALTER ROLE pg_database_owner LOGIN;
ALTER ROLE r_ann RENAME TO r_crew;
ALTER ROLE postgres RENAME TO r_boss;
DROP ROLE CURRENT_USER;
DROP ROLE postgres;
DROP ROLE pg_database_owner;
CREATE SCHEMA s AUTHORIZATION r_none;
SELECT has_table_privilege('r_none', 'pg_class', 'SELECT');
-- membership
GRANT r_ann TO r_deck;
GRANT r_ann TO r_ann;
GRANT r_crew TO PUBLIC;
GRANT r_crew (a) TO r_ann;
GRANT pg_database_owner TO r_ann;
GRANT r_crew TO r_ann;
GRANT r_crew TO r_ann, CURRENT_USER WITH ADMIN OPTION GRANTED BY r_deck;
REVOKE ADMIN OPTION FOR r_deck FROM r_ann;
ALTER GROUP r_deck DROP USER r_crew;
REVOKE r_deck FROM r_crew;
EXECUTE members;
-- changes
ALTER ROLE r_ann NOCREATEDB PASSWORD '' VALID UNTIL 'infinity';
ALTER ROLE r_deck RENAME TO r_bridge;
BEGIN;
DROP ROLE r_crew;
EXECUTE members;
ROLLBACK;
EXECUTE attributes;
\c - r_ann
SELECT current_user, session_user, pg_has_role('r_ann', 'r_crew', 'MEMBER');
DROP ROLE r_ann;
\c - postgres
DROP ROLE IF EXISTS r_none, r_ann, r_crew, r_bridge;
SELECT count(*) FROM pg_auth_members WHERE roleid >= 16384;
