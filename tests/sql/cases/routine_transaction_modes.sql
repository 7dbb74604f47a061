-- SET clauses of a routine that name a mode of the transaction
CREATE TABLE t (a int);
CREATE FUNCTION guarded(command text) RETURNS text LANGUAGE plpgsql SET transaction_read_only = on AS $$
BEGIN EXECUTE command; RETURN current_setting('transaction_read_only'); END $$;
CREATE PROCEDURE writes() LANGUAGE sql SET transaction_read_only = on AS 'INSERT INTO t VALUES (0)';
CALL writes();
INSERT INTO t SELECT n FROM generate_series(1, 2) n WHERE guarded('SELECT ' || n) = 'on';
BEGIN;
INSERT INTO t VALUES (3);
SELECT guarded('SELECT count(*) FROM t'), current_setting('transaction_read_only');
DO $$ BEGIN PERFORM guarded('DELETE FROM t'); EXCEPTION WHEN read_only_sql_transaction THEN INSERT INTO t VALUES (4); END $$;
COMMIT;
SELECT * FROM t ORDER BY 1;
SELECT guarded('SET transaction_read_only = off');
BEGIN READ ONLY;
SELECT guarded('SELECT 1');
DELETE FROM t;
ROLLBACK;
-- The other clauses can only repeat what holds.
CREATE FUNCTION f() RETURNS int LANGUAGE sql SET transaction_read_only = off SET transaction_isolation = 'read committed' AS 'SELECT 1';
SELECT f();
BEGIN READ ONLY;
SELECT f();
ROLLBACK;
BEGIN ISOLATION LEVEL REPEATABLE READ;
ALTER FUNCTION f SET transaction_isolation FROM CURRENT;
SELECT f();
COMMIT;
SELECT f();
SELECT pg_get_functiondef('f'::regproc);
ALTER FUNCTION f SET transaction_isolation = 'serializable';
ALTER FUNCTION f SET transaction_isolation = 'none';
ALTER FUNCTION f SET transaction_read_only = maybe;
ALTER FUNCTION f SET transaction_deferrable = off;
ALTER FUNCTION f RESET transaction_isolation SET transaction_deferrable TO DEFAULT;
SELECT f(), proconfig FROM pg_proc WHERE proname = 'f';
DROP ROUTINE guarded, writes, f;
DROP TABLE t;
