-- What a role that may write, but not read, needs and is shown.
CREATE ROLE writer;
CREATE TYPE pair AS (x int, y int);
CREATE TABLE t (id int PRIMARY KEY, list int[], p pair, n int CHECK (n > 0), secret text DEFAULT 'hidden');
INSERT INTO t VALUES (1, '{1,2}', '(1,2)', 1);
GRANT INSERT, UPDATE, SELECT (id) ON t TO writer;
SET ROLE writer;
UPDATE t SET list[1] = 5, list[3] = 7, p.y = 9;
UPDATE t SET list[1] = list[2];
UPDATE t SET list[n] = 1;
UPDATE t SET n = 0;
INSERT INTO t (n, id) VALUES (0, 2);
INSERT INTO t VALUES (2, '{}', NULL, 0);
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 0;
MERGE INTO t USING (SELECT 1 AS k) s ON id = k WHEN MATCHED THEN UPDATE SET n = 0;
COPY t (id, n) FROM STDIN;
2	0
\.
RESET ROLE;
TABLE t;
-- With policies, no row is shown. The WHERE of ON CONFLICT comes before the policy.
GRANT SELECT ON t TO writer;
ALTER TABLE t ENABLE ROW LEVEL SECURITY;
CREATE POLICY every ON t USING (true);
CREATE POLICY high ON t AS RESTRICTIVE TO writer USING (n > 1) WITH CHECK (true);
SET ROLE writer;
INSERT INTO t (id, n) VALUES (2, 0);
INSERT INTO t (id, n) VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = 3 WHERE t.n > 5;
INSERT INTO t (id, n) VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = 3 WHERE NULL;
INSERT INTO t (id, n) VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = t.secret::int WHERE t.n < 5 RETURNING *;
RESET ROLE;
REVOKE ALL ON t FROM writer;
SET ROLE writer;
DROP OWNED BY writer;
RESET ROLE;
SELECT policyname FROM pg_policies;
DROP TABLE t;
DROP TYPE pair;
-- Grants on system relations are shown and dumped.
GRANT SELECT ON pg_authid TO writer;
REVOKE SELECT ON pg_language FROM PUBLIC;
SELECT relname, relacl FROM pg_class WHERE relname IN ('pg_authid', 'pg_language') ORDER BY 1;
\! pg_dump | grep -E '^(GRANT|REVOKE).* TABLE '
ALTER ROLE writer RENAME TO author;
SELECT relacl FROM pg_class WHERE relname = 'pg_authid';
ALTER ROLE author RENAME TO writer;
DROP ROLE writer;
DROP OWNED BY writer;
GRANT SELECT ON pg_language TO PUBLIC;
\! pg_dump | grep -E '^(GRANT|REVOKE).* TABLE '
DROP ROLE writer;
