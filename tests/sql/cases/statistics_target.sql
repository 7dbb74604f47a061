-- ANALYZE keeps as many values as the column's target, or the setting, says.
CREATE TABLE part (id int PRIMARY KEY, kind int, name text);
INSERT INTO part SELECT i, i % 3, 'p' || i FROM generate_series(1, 7) i;
ALTER TABLE part ALTER id SET STATISTICS 2, ALTER name SET STATISTICS 0;
SET default_statistics_target = 1;
ANALYZE part;
SELECT attname, most_common_vals, histogram_bounds FROM pg_stats WHERE tablename = 'part' ORDER BY 1;
DROP TABLE part;
