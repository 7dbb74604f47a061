-- A number of buckets or an offset fails only for a row that needs it.
CREATE TABLE numbers (id int PRIMARY KEY);
INSERT INTO numbers SELECT generate_series(1, 6);
SELECT id, ntile(12 / (5 - id)) OVER (ORDER BY id) FROM numbers;
SELECT id, ntile(12 / (5 - id)) OVER (PARTITION BY id / 5 ORDER BY id) FROM numbers;
SELECT id, lead(id, 4 / (5 - id)) OVER w, nth_value(id, 4 / (5 - id)) OVER w
  FROM numbers WINDOW w AS (ORDER BY id) LIMIT 3;
SELECT id, lead(id, 4 / (5 - id)) OVER (ORDER BY id) FROM numbers LIMIT 5;
DROP TABLE numbers;
