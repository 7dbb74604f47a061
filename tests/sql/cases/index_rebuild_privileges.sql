-- A rebuild or a copy of an index computes keys with the privileges of the table's owner, whoever runs it.
CREATE ROLE indexer;
CREATE SCHEMA own AUTHORIZATION indexer;
CREATE FUNCTION guarded(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + 777; END';
REVOKE ALL ON FUNCTION guarded FROM PUBLIC;
SET ROLE indexer;
CREATE FUNCTION own.key(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
CREATE TABLE own.t (n int);
INSERT INTO own.t VALUES (1);
CREATE UNIQUE INDEX ON own.t (own.key(n));
CREATE TABLE own.p (n int) PARTITION BY LIST (n);
CREATE INDEX ON own.p (own.key(n));
CREATE TABLE own.p1 AS SELECT 1 AS n;
CREATE OR REPLACE FUNCTION own.key(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
  AS 'BEGIN RETURN public.guarded($1); END';
RESET ROLE;
\set VERBOSITY terse
REINDEX TABLE own.t;
ALTER TABLE own.t ALTER n TYPE int USING n + 0;
ALTER TABLE own.p ATTACH PARTITION own.p1 DEFAULT;
GRANT EXECUTE ON FUNCTION guarded TO indexer;
REINDEX TABLE own.t;
SET client_min_messages = error;
DROP SCHEMA own CASCADE;
DROP FUNCTION guarded;
DROP ROLE indexer;
