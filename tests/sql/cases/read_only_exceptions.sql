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
