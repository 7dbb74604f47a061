-- Sizes need no USAGE on a schema. That of a database needs CONNECT or pg_read_all_stats.
CREATE ROLE measurer;
CREATE SCHEMA closed;
CREATE TABLE closed.measured (a int PRIMARY KEY);
INSERT INTO closed.measured VALUES (1);
CREATE VIEW closed.shown AS TABLE closed.measured;
GRANT SELECT ON closed.shown TO measurer;
SET ROLE measurer;
-- Nor does information_schema.
SELECT table_name, is_updatable FROM information_schema.views WHERE table_schema = 'closed';
SELECT relname, pg_relation_size(oid) > 0 AS own, pg_indexes_size(oid) > 0 AS indexes
FROM pg_class WHERE relname LIKE 'measured%' ORDER BY 1;
SELECT pg_database_size(current_database()) > 0 AS measured;
RESET ROLE;
BEGIN;
REVOKE CONNECT ON DATABASE postgres FROM PUBLIC;
SET ROLE pg_read_all_stats;
SELECT pg_database_size('postgres') > 0 AS measured;
SET ROLE measurer;
SELECT pg_database_size('postgres') > 0 AS measured;
ROLLBACK;
DROP VIEW closed.shown;
DROP TABLE closed.measured;
DROP SCHEMA closed;
DROP ROLE measurer;
