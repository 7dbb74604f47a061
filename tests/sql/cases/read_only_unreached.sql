-- A READ ONLY transaction refuses a function that writes only when it is called.
CREATE SEQUENCE s;
CREATE TABLE t AS SELECT 1 AS k;
CREATE VIEW v AS SELECT 1 AS k;
BEGIN READ ONLY;
SELECT nextval('s') FROM t WHERE k = 2;
SELECT CASE WHEN k = 2 THEN setval('s', 5) END, CASE WHEN k = 2 THEN lo_unlink(1) END FROM t;
COPY (SELECT nextval('s') FROM t WHERE k = 2) TO STDOUT;
SELECT nextval('s') FROM t;
ROLLBACK;
SET default_transaction_read_only = on;
SELECT nextval('s') FROM t WHERE k = 2;
SELECT setval('s', 5) FROM t;
SELECT k FROM t WHERE false FOR UPDATE;
\set VERBOSITY sqlstate
SELECT k FROM v FOR UPDATE;
\set VERBOSITY default
SELECT is_called FROM s FOR UPDATE;
SELECT k FROM (SELECT 1 AS k) z FOR UPDATE;
RESET default_transaction_read_only;
SELECT nextval('s');
DROP VIEW v;
DROP TABLE t;
DROP SEQUENCE s;
