-- The index of ON CONFLICT is looked for when a function is called, not when it is created.
CREATE TABLE t (n int);
CREATE FUNCTION atomic_add(a int) RETURNS void BEGIN ATOMIC INSERT INTO t VALUES (a) ON CONFLICT (n) DO NOTHING; END;
CREATE FUNCTION quoted_add(a int) RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (a) ON CONFLICT (n) DO UPDATE SET n = 2';
\set VERBOSITY sqlstate
SELECT atomic_add(1);
SELECT quoted_add(1);
CREATE UNIQUE INDEX ON t (n);
SELECT atomic_add(1), atomic_add(1), quoted_add(1);
TABLE t;
DROP FUNCTION atomic_add, quoted_add;
DROP TABLE t;
