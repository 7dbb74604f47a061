-- What a READ ONLY transaction allows.
CREATE TABLE t (k int);
INSERT INTO t VALUES (1);
\set ON_ERROR_ROLLBACK on
BEGIN READ ONLY;
MERGE INTO t USING (VALUES (1), (2)) s (k) ON t.k = s.k WHEN MATCHED THEN DO NOTHING WHEN NOT MATCHED THEN DO NOTHING;
MERGE INTO t USING (VALUES (1)) s (k) ON t.k = s.k WHEN MATCHED THEN DO NOTHING WHEN NOT MATCHED THEN INSERT VALUES (2);
SELECT lo_from_bytea(7001, 'abc');
SELECT lo_put(7001, 1, 'x');
SELECT lowrite(lo_open(7001, 131072), 'y'), lo_truncate(0, 2);
COMMIT;
SET default_transaction_read_only = on;
MERGE INTO t USING (VALUES (1)) s (k) ON t.k = s.k WHEN MATCHED THEN DO NOTHING;
SELECT lo_get(7001), lo_unlink(7001);
RESET default_transaction_read_only;
DROP TABLE t;
-- CLUSTER may write, but the functions that its index calls may not.
CREATE TABLE sorted (n int);
CREATE TABLE calls (n int);
CREATE FUNCTION note(n int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('application_name') = 'writes' THEN INSERT INTO calls VALUES (n); END IF;
    RETURN n;
END$$;
CREATE FUNCTION key(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN note(n); END';
INSERT INTO sorted VALUES (2), (1);
SET client_min_messages = error;
CREATE INDEX by_key ON sorted (key(n));
RESET client_min_messages;
\set VERBOSITY sqlstate
BEGIN READ ONLY;
CLUSTER sorted USING by_key;
SET LOCAL application_name = 'writes';
CLUSTER sorted USING by_key;
COMMIT;
\set VERBOSITY default
SELECT count(*) FROM calls;
DROP TABLE sorted, calls;
DROP FUNCTION key, note;
