-- The extension bloom.
CREATE TABLE b (n int, m int, t text, v varchar(9), big bigint);
CREATE INDEX ON b USING bloom (n);
CREATE SCHEMA aside;
CREATE EXTENSION bloom SCHEMA aside;
INSERT INTO b SELECT g, g % 7, 't' || g % 11, nullif('v' || g % 3, 'v0') FROM generate_series(1, 500) g;
CREATE INDEX b_all ON b USING bloom (n, m, t aside.text_ops, v) WITH (length = 512, col1 = 3, col32 = 4095);
ALTER INDEX b_all SET (col2 = 5);
ALTER INDEX b_all SET (col3 = 0.6, col4 = '1e2');
ALTER INDEX b_all SET (col3 = 0.4);
ALTER INDEX b_all SET (length = many);
ALTER INDEX b_all RESET (col3, col4);
\d b
\d b_all
SELECT amname, amtype, pg_indexam_has_property(oid, 'can_multi_col'), pg_describe_object(2601, oid, 0) FROM pg_am WHERE amname = 'bloom';
SELECT pg_describe_object(classid, objid, 0) FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
WHERE extname = 'bloom' AND deptype = 'e' AND classid <> 'pg_proc'::regclass ORDER BY 1;
SET search_path = public, aside;
\dAc bloom
\dAo bloom
RESET search_path;
CREATE UNIQUE INDEX ON b USING bloom (n);
CREATE INDEX ON b USING bloom (n DESC);
CREATE INDEX ON b USING bloom (n) INCLUDE (m);
CREATE INDEX ON b USING bloom (big);
CREATE INDEX ON b USING bloom (n) WITH (length = 4097);
CREATE INDEX ON b USING bloom (n) WITH (col2 = 0);
CREATE INDEX ON b USING bloom (n) WITH (col33 = 1);
CREATE INDEX ON b USING bloom (n) WITH (col = 1);
CREATE INDEX ON b USING bloom (n) WITH (fillfactor = 50);
UPDATE b SET m = 100 WHERE n = 14;
SET enable_seqscan = off;
EXPLAIN (COSTS OFF) SELECT n FROM b WHERE m = 0 AND t = 't3';
SELECT n FROM b WHERE m = 0 AND t = 't3' ORDER BY 1;
SELECT n FROM b WHERE v = 'v1' AND m IN (1, 2) AND t = 't3' ORDER BY 1;
SELECT n FROM b WHERE m = 100;
SELECT count(*) FROM b WHERE v IS NULL AND m = 1;
RESET enable_seqscan;
DROP INDEX b_all;
CREATE INDEX ON b USING bloom (t);
DROP EXTENSION bloom;
DROP EXTENSION bloom CASCADE;
SELECT count(*) FROM pg_am WHERE amname = 'bloom';
DROP TABLE b;
DROP SCHEMA aside;
