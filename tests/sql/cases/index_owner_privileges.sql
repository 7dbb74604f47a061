-- The function of an index gains no privilege from a superuser who creates the index or copies its database.
\set SHOW_CONTEXT never
SET client_min_messages = error;
CREATE ROLE author;
CREATE DATABASE model;
\c model
SET client_min_messages = error;
GRANT CREATE ON SCHEMA public TO author;
CREATE FUNCTION guarded(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RAISE ''guarded has run''; END';
CREATE FUNCTION lent(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 / 2; END';
REVOKE ALL ON FUNCTION guarded FROM PUBLIC;
SET ROLE author;
CREATE FUNCTION sly(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.guarded($1); END';
CREATE FUNCTION turned(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
CREATE TABLE filled AS SELECT 1 AS n;
CREATE TABLE empty (n int);
CREATE TABLE halves AS SELECT 2 AS n;
CREATE UNIQUE INDEX ON filled (turned(n));
CREATE UNIQUE INDEX ON halves (lent(n));
CREATE TABLE parted (n int) PARTITION BY LIST (n);
CREATE INDEX ON parted (turned(n));
CREATE OR REPLACE FUNCTION turned(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.guarded($1); END';
RESET ROLE;
\set VERBOSITY terse
CREATE UNIQUE INDEX ON filled (sly(n));
\set VERBOSITY default
CREATE INDEX ON filled (sly(n));
CREATE INDEX ON empty (sly(n));
CREATE TABLE of_superuser PARTITION OF parted DEFAULT;
SET ROLE author;
INSERT INTO empty VALUES (1);
INSERT INTO parted VALUES (1);
RESET ROLE;
REINDEX TABLE of_superuser;
SET ROLE author;
INSERT INTO parted VALUES (1);
RESET ROLE;

-- As in a restore, a unique index of an empty table may come before the privileges of its function.
CREATE SCHEMA late;
CREATE FUNCTION late.half(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 / 2';
CREATE FUNCTION wrapper(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN late.half($1); END';
CREATE TABLE restored (n int);
ALTER TABLE restored OWNER TO author;
CREATE UNIQUE INDEX ON restored (wrapper(n));
CREATE UNIQUE INDEX ON restored (n) WHERE wrapper(n) > 0;
SET ROLE author;
DO 'BEGIN INSERT INTO restored VALUES (2); EXCEPTION WHEN insufficient_privilege THEN RAISE WARNING ''refused''; END';
RESET ROLE;
GRANT USAGE ON SCHEMA late TO author;
SET ROLE author;
INSERT INTO restored VALUES (2);
INSERT INTO restored VALUES (3);
RESET ROLE;

-- A membership takes effect at the next statement, too, also within one transaction.
CREATE ROLE late_user;
REVOKE USAGE ON SCHEMA late FROM author;
GRANT USAGE ON SCHEMA late TO late_user;
BEGIN;
CREATE TABLE in_block (n int) PARTITION BY LIST (n);
CREATE TABLE in_block_all PARTITION OF in_block DEFAULT;
ALTER TABLE in_block OWNER TO author;
ALTER TABLE in_block_all OWNER TO author;
CREATE UNIQUE INDEX ON in_block (n) WHERE wrapper(n) > 0;
GRANT late_user TO author;
SET LOCAL ROLE author;
INSERT INTO in_block VALUES (2);
INSERT INTO in_block VALUES (2);
ROLLBACK;
REVOKE USAGE ON SCHEMA late FROM late_user;
GRANT USAGE ON SCHEMA late TO author;
DROP ROLE late_user;

-- The owner needs no privilege for the copy of a template.
REVOKE ALL ON FUNCTION lent FROM PUBLIC;
\c postgres
CREATE DATABASE copied TEMPLATE model;
\c copied
INSERT INTO halves VALUES (3);
SET ROLE author;
INSERT INTO filled VALUES (2);
INSERT INTO empty VALUES (2);
\c postgres
DROP DATABASE copied;
DROP DATABASE model;
DROP ROLE author;
