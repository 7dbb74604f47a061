-- The text of a view means what the view means.
CREATE SCHEMA again;
SET search_path = again;
CREATE TABLE t (i int, k text);
INSERT INTO t VALUES (1, 'x');
CREATE TYPE wrap AS (inside t);
CREATE VIEW v1 AS SELECT (x.e).value FROM (SELECT jsonb_each('{"a": 1}') e) x;
SELECT pg_get_viewdef('v1') AS shown \gset
:shown
CREATE VIEW v2 AS SELECT ROW(t.*::t)::wrap AS w FROM t;
SELECT pg_get_viewdef('v2') AS shown \gset
:shown
CREATE VIEW v3 AS SELECT (VALUES (t)) AS w FROM t;
SELECT pg_get_viewdef('v3') AS shown \gset
:shown
CREATE VIEW v4 AS SELECT row_to_json(x.*) FROM (t JOIN t u USING (i, k)) x;
SELECT pg_get_viewdef('v4') AS shown \gset
:shown
CREATE VIEW v5 AS SELECT row_to_json(j) FROM t LEFT JOIN (t a JOIN t b USING (i, k)) j ON true;
SELECT pg_get_viewdef('v5') AS shown \gset
:shown
CREATE VIEW v6 AS SELECT count(a) a, count(b) b FROM (SELECT k a, k b FROM t GROUP BY ROLLUP (1, 2)) p;
-- PostgreSQL's own text loses the second key.
SELECT CASE WHEN current_setting('rustydb.statement_memory', true) IS NULL THEN 'TABLE v6;' ELSE pg_get_viewdef('v6') END AS shown \gset
:shown
CREATE VIEW smallest AS SELECT interval '-2147483648 months -2147483648 days -9223372036854775808 us';
TABLE smallest;
-- Only equal keys that are written out share an index.
CREATE TABLE keys (a int UNIQUE, b int, UNIQUE (a), UNIQUE (a) INCLUDE (b));
ALTER TABLE keys ADD UNIQUE (a), ADD PRIMARY KEY (a);
CREATE TABLE copied (LIKE keys INCLUDING ALL);
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'again'::regnamespace ORDER BY 1;
-- Constants hold what they name.
CREATE SEQUENCE s;
CREATE TABLE checked (a int CHECK (a < nextval('s')), b oid CHECK (b <> 'copied'::regclass));
SELECT classid::regclass, deptype FROM pg_depend WHERE refobjid = 's'::regclass;
DROP SEQUENCE s;
DROP SEQUENCE s CASCADE;
DROP TABLE copied;
CREATE SCHEMA named;
CREATE VIEW naming AS SELECT 'named'::regnamespace;
DROP SCHEMA named;
DROP SCHEMA named CASCADE;
-- Type modifiers pass through expressions.
CREATE TABLE sized (n numeric(4, 1), l varchar(3)[]);
CREATE TABLE derived AS SELECT nullif(n, 1), l[1] AS one, l[1:2], ARRAY[n] FROM sized;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'derived'::regclass AND attnum > 0 ORDER BY attnum;
-- Tables and types share their names.
\set VERBOSITY terse
CREATE TYPE mood AS ENUM ();
CREATE TABLE mood ();
ALTER TABLE sized RENAME TO mood;
CREATE INDEX mood ON sized (n);
SET client_min_messages = warning;
DROP SCHEMA again CASCADE;
