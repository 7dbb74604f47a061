-- A prepared statement reads its literals anew after VACUUM or REINDEX of one of its tables.
CREATE TABLE t (a int PRIMARY KEY) WITH (autovacuum_enabled = off);
CREATE TABLE bare (a int) WITH (autovacuum_enabled = off);
CREATE TABLE other (a int PRIMARY KEY);
INSERT INTO t VALUES (1);
PREPARE p AS SELECT '2020-01-01'::timestamptz AT TIME ZONE 'UTC' FROM t LEFT JOIN bare ON true;
\pset tuples_only on
SET TimeZone = -1; VACUUM FULL other; REINDEX TABLE other; REINDEX TABLE bare; EXECUTE p;
SET TimeZone = -2; VACUUM t; EXECUTE p;
SET TimeZone = -3; ALTER TABLE other ADD b int; EXECUTE p;
SET TimeZone = -4; VACUUM FULL bare; EXECUTE p;
SET TimeZone = -5; VACUUM FULL bare; EXECUTE p;
SET TimeZone = -6; REINDEX INDEX t_pkey; EXECUTE p;
SET TimeZone = -7; REINDEX TABLE CONCURRENTLY t; EXECUTE p;
SET TimeZone = -8; BEGIN; REINDEX TABLE t; ROLLBACK; EXECUTE p;
SET TimeZone = -9; DROP TABLE other; EXECUTE p;
DROP TABLE t, bare;
