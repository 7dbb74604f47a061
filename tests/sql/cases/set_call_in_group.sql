-- A set-returning call that is grouped by is made once, whatever stands around it.
CREATE TABLE lists (id int, a int[]);
INSERT INTO lists VALUES (1, '{1,12,13}'), (2, '{14,25}');
SELECT unnest(a) / 10 + 1, count(*) FROM lists GROUP BY unnest(a) / 10 ORDER BY 1;
SELECT count(*) FROM lists GROUP BY unnest(a) / 10 ORDER BY -(unnest(a) / 10);
SELECT generate_series(1, unnest(a) / 10) FROM lists GROUP BY unnest(a) / 10 ORDER BY 1;
SELECT unnest(a) / 10 + 1, count(*) FROM lists GROUP BY ROLLUP (unnest(a) / 10) ORDER BY 1;
DROP TABLE lists;
