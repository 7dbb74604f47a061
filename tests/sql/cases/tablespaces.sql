-- Tablespaces: the statements, the clauses, privileges and catalogs. RustyDB also names each node's outcome in a notice.
SET client_min_messages = warning;
\set first `d=$(mktemp -d /tmp/tablespace.XXXXXX); chown postgres $d 2>/dev/null; mkdir $d/lost+found; echo $d`
\set second `d=$(mktemp -d /tmp/tablespace.XXXXXX); chown postgres $d 2>/dev/null; echo $d`
\setenv FIRST :first
\setenv SECOND :second
CREATE ROLE keeper;
CREATE ROLE guest;
GRANT CREATE ON SCHEMA public TO keeper, guest;
CREATE TABLESPACE one LOCATION 'relative';
CREATE TABLESPACE one LOCATION '';
CREATE TABLESPACE one LOCATION '/it''s';
CREATE TABLESPACE pg_one LOCATION :'first';
CREATE TABLESPACE one OWNER nobody_at_all LOCATION :'first';
\set VERBOSITY terse
CREATE TABLESPACE one LOCATION '/no/such/directory';
\set VERBOSITY default
BEGIN;
CREATE TABLESPACE one LOCATION :'first';
ROLLBACK;
SET ROLE guest;
CREATE TABLESPACE one LOCATION :'first';
RESET ROLE;
CREATE TABLESPACE one LOCATION :'first';
CREATE TABLESPACE one LOCATION :'second';
\set VERBOSITY sqlstate
CREATE TABLESPACE again LOCATION :'first';
\set VERBOSITY default
CREATE TABLESPACE two OWNER keeper LOCATION :'second';
SELECT spcname, pg_get_userbyid(spcowner), spcacl, pg_tablespace_location(oid) IN (:'first', :'second') FROM pg_tablespace ORDER BY 1;
\db pg_*
-- the clauses
CREATE TABLE t (id int PRIMARY KEY USING INDEX TABLESPACE two, n int, words text) TABLESPACE one;
CREATE INDEX t_n ON t (n) TABLESPACE one;
CREATE INDEX t_sum ON t ((n + 1)) TABLESPACE two;
CREATE INDEX t_words ON t (words);
INSERT INTO t SELECT g, g % 7, repeat('x', g % 50) FROM generate_series(1, 2000) g;
CREATE TABLE copied TABLESPACE two AS SELECT * FROM t;
CREATE MATERIALIZED VIEW m TABLESPACE two AS SELECT count(*) FROM t;
CREATE TABLE refused (n int) TABLESPACE nowhere;
CREATE TABLE refused (n int) TABLESPACE pg_global;
CREATE INDEX ON t (n) TABLESPACE nowhere;
\d t
CREATE VIEW places AS SELECT relname, spcname FROM pg_class c LEFT JOIN pg_tablespace s ON s.oid = reltablespace
    WHERE relnamespace = 'public'::regnamespace AND relkind <> 'v' ORDER BY relname;
SELECT tablename, tablespace FROM pg_tables WHERE schemaname = 'public' ORDER BY 1;
SELECT indexname, tablespace FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1;
SELECT matviewname, tablespace FROM pg_matviews;
SELECT pg_tablespace_size('one') >= pg_relation_size('t'), pg_tablespace_size('pg_default') > 0;
SELECT pg_tablespace_size('nowhere');
-- relations stay where they are when they are rewritten
ALTER TABLE t ALTER n TYPE bigint, ADD more int DEFAULT 3;
REINDEX TABLE t;
REFRESH MATERIALIZED VIEW m;
TRUNCATE copied;
TABLE places;
-- moves
BEGIN;
ALTER TABLE t SET TABLESPACE two;
ROLLBACK;
ALTER TABLE t SET TABLESPACE one;
ALTER TABLE t SET TABLESPACE nowhere;
ALTER TABLE t SET TABLESPACE pg_global;
ALTER TABLE places SET TABLESPACE two;
BEGIN;
ALTER INDEX t_pkey SET TABLESPACE one;
INSERT INTO t VALUES (0, 0, 'between two moves');
ALTER TABLE copied SET TABLESPACE pg_default;
COMMIT;
ALTER MATERIALIZED VIEW m SET TABLESPACE one;
REINDEX (TABLESPACE two) INDEX t_words;
CREATE TABLE bare (n int);
REINDEX (TABLESPACE nowhere) TABLE bare;
DROP TABLE bare;
CREATE TABLE model (a int PRIMARY KEY USING INDEX TABLESPACE one, b int UNIQUE, c int CHECK (c > 0));
CREATE INDEX ON model (c) TABLESPACE two;
CREATE TABLE alike (LIKE model INCLUDING ALL);
SELECT indexname, tablespace FROM pg_indexes WHERE tablename = 'alike' ORDER BY 1;
DROP TABLE model, alike;
INSERT INTO t VALUES (0, 0, 'the key still holds');
SELECT count(*), sum(n) FROM t WHERE id < 100;
TABLE places;
-- the default
SET default_tablespace = nowhere;
SET default_tablespace = two;
CREATE TABLE by_default (id int PRIMARY KEY);
CREATE TABLE named (id int) TABLESPACE pg_default;
CREATE TEMP TABLE passing (id int);
CREATE TEMP TABLE passing_there (id int) TABLESPACE one;
SELECT tablename, tablespace FROM pg_tables WHERE tablename IN ('named', 'passing', 'passing_there') ORDER BY 1;
SELECT * FROM places WHERE relname LIKE 'by_default%';
RESET default_tablespace;
DROP TABLE by_default, named, passing, passing_there;
-- partitions go where their parent says, and each can move alone
CREATE TABLE parted (n int) PARTITION BY RANGE (n) TABLESPACE one;
CREATE INDEX parted_n ON parted (n) TABLESPACE two;
CREATE TABLE parted_1 PARTITION OF parted FOR VALUES FROM (0) TO (10);
CREATE TABLE parted_2 PARTITION OF parted FOR VALUES FROM (10) TO (20) TABLESPACE two;
INSERT INTO parted SELECT generate_series(0, 19);
ALTER TABLE parted SET TABLESPACE pg_default;
ALTER TABLE parted ADD UNIQUE (n) USING INDEX TABLESPACE one;
CREATE TABLE parted_3 PARTITION OF parted DEFAULT;
ALTER TABLE parted ADD m int;
CREATE INDEX parted_m ON parted (m);
SET default_tablespace = two;
ALTER TABLE parted ALTER m TYPE bigint;
RESET default_tablespace;
ALTER TABLE parted_2 SET TABLESPACE one;
SELECT * FROM places WHERE relname LIKE 'parted%';
DROP TABLE parted;
-- privileges
SET ROLE guest;
CREATE TABLE refused (n int) TABLESPACE two;
SELECT pg_tablespace_size('two');
ALTER TABLESPACE two RENAME TO mine;
ALTER TABLESPACE two OWNER TO guest;
DROP TABLESPACE two;
SET ROLE keeper;
GRANT CREATE ON TABLESPACE two TO guest;
SET ROLE guest;
CREATE TABLE allowed (n int) TABLESPACE two;
ALTER TABLE allowed SET TABLESPACE one;
SELECT has_tablespace_privilege('two', 'CREATE'), has_tablespace_privilege('one', 'CREATE');
DROP TABLE allowed;
RESET ROLE;
ALTER TABLESPACE two RENAME TO one;
ALTER TABLESPACE two RENAME TO pg_two;
ALTER TABLESPACE two RENAME TO other;
SELECT spcname, spcacl FROM pg_tablespace WHERE spcname = 'other';
DROP OWNED BY keeper;
DROP ROLE keeper;
ALTER TABLESPACE other OWNER TO guest;
DROP ROLE keeper;
-- dropping
DROP TABLESPACE other;
DROP TABLESPACE pg_default;
DROP TABLESPACE nowhere;
DROP VIEW places;
DROP TABLE t, copied CASCADE;
BEGIN;
DROP TABLESPACE other;
ROLLBACK;
DROP TABLESPACE other;
DROP TABLESPACE one;
DROP OWNED BY guest;
DROP ROLE guest;
SELECT spcname FROM pg_tablespace ORDER BY 1;
\! ls "$FIRST"; ls "$SECOND"; rm -r "$FIRST" "$SECOND"
