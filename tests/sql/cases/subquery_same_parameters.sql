-- Rows with the same parameters may share one run of a correlated sub-query.
CREATE TABLE same_outer (id int, k int, t text, n numeric);
INSERT INTO same_outer
SELECT i, nullif(i * 7 % 13, 5), nullif(repeat('x', 70) || i % 3, repeat('x', 70) || 1), round(i % 2, i % 3)
FROM generate_series(1, 3000) i;
CREATE TABLE same_inner (k int, v text);
INSERT INTO same_inner SELECT i % 10, 'v' || i FROM generate_series(1, 40) i;
SELECT k, top, has, list, count(*)
FROM (SELECT k, (SELECT max(v) FROM same_inner i WHERE i.k = o.k) top,
             NOT EXISTS (SELECT FROM same_inner i WHERE i.k > o.k) has,
             ARRAY(SELECT v FROM same_inner i WHERE i.k IS NOT DISTINCT FROM o.k ORDER BY 1) list
      FROM same_outer o) s
GROUP BY 1, 2, 3, 4 ORDER BY 1;
-- Equal numerics of another scale, and texts that differ only at their end, are not the same.
SELECT (SELECT concat(n, '/', right(t, 1), '/', count(*)) FROM same_inner) shown, count(*)
FROM same_outer GROUP BY 1 ORDER BY 1;
-- A parameter of a query further out changes between batches.
SELECT a, (SELECT sum((SELECT count(*) FROM same_inner i WHERE i.k < o.k + a)) FROM same_outer o)
FROM generate_series(1, 3) a ORDER BY 1;
-- A volatile query runs for each row.
CREATE SEQUENCE same_runs;
SELECT count(DISTINCT (SELECT nextval('same_runs') + 0 * length(v) FROM same_inner i WHERE i.k = o.k LIMIT 1))
FROM same_outer o WHERE k = 1;
SELECT count(DISTINCT (SELECT random() + o.k)) FROM same_outer o WHERE k = 1;
SELECT (SELECT v FROM same_inner i WHERE i.k = o.k) FROM same_outer o;
DROP SEQUENCE same_runs;
DROP TABLE same_outer, same_inner;
