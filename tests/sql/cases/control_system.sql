-- pg_control_system() gives one row, to any role.
SELECT * FROM pg_control_system() LIMIT 0;
SELECT * FROM pg_control_system() \gdesc
SELECT prorettype::regtype, proretset, provolatile, proisstrict, proargnames FROM pg_proc WHERE oid = 3441;
CREATE ROLE onlooker;
SET ROLE onlooker;
SELECT count(*) FROM pg_control_system();
SELECT (pg_control_system()).system_identifier IS NOT DISTINCT FROM system_identifier AS same FROM pg_control_system();
SELECT pg_control_system(1);
RESET ROLE;
DROP ROLE onlooker;
