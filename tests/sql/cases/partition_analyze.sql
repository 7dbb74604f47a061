-- ANALYZE keeps statistics of a partitioned table as a whole.
CREATE TABLE p (gone int, k int, w text) PARTITION BY RANGE (k);
ALTER TABLE p DROP gone;
CREATE VIEW counts AS SELECT c.relname, reltuples, relpages < 0 AS pageless, analyze_count, last_analyze IS NOT NULL AS analyzed
    FROM pg_class c JOIN pg_stat_user_tables ON relid = oid WHERE c.relname ~ '^p[0-9]*$' ORDER BY 1;
CREATE VIEW stats AS SELECT tablename, attname, inherited, null_frac, avg_width, n_distinct, most_common_vals::text,
    most_common_freqs, histogram_bounds::text, correlation FROM pg_stats WHERE tablename IN ('p', 'p1', 'p2') ORDER BY 1, 2;
ANALYZE p;
TABLE counts;
CREATE TABLE p1 (w text, k int);
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES FROM (0) TO (4);
CREATE TABLE p2 PARTITION OF p DEFAULT PARTITION BY RANGE (k);
CREATE TABLE p21 PARTITION OF p2 DEFAULT;
INSERT INTO p SELECT k, CASE WHEN k < 6 THEN 'a' END FROM generate_series(0, 7) k;
ANALYZE p (k);
TABLE stats;
ALTER TABLE p ALTER w SET (n_distinct = 5, n_distinct_inherited = 7);
ANALYZE VERBOSE p2 (k);
VACUUM ANALYZE p;
TABLE stats;
TABLE counts;
SELECT n_live_tup, n_mod_since_analyze, seq_scan, vacuum_count FROM pg_stat_user_tables WHERE relname = 'p';
DROP TABLE p1, p2;
ANALYZE p;
TABLE counts;
DROP VIEW counts, stats;
DROP TABLE p;
