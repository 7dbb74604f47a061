-- Conditions narrow a selection of rows: AND, OR and NULL over several batches.
CREATE TABLE sel (n int, a int, b text, c boolean);
INSERT INTO sel SELECT n, nullif(n % 7, 3), nullif('w' || n % 5, 'w2'), CASE WHEN n % 3 > 0 THEN n % 3 = 1 END FROM generate_series(1, 5000) n;
SELECT count(*), sum(n) FROM sel WHERE a > 1 AND b <> 'w0' AND c;
SELECT count(*), sum(n) FROM sel WHERE a = 1 OR b = 'w0' OR c;
SELECT count(*), sum(n) FROM sel WHERE n > 100 AND ((a < 2 AND (c OR b = 'w1')) OR (a > 4 AND NOT c) OR b IS NULL);
SELECT count(*), sum(n) FROM sel WHERE NOT (a = 1 OR (c AND b = 'w4'));
SELECT count(*), sum(n) FROM sel WHERE a = 5 AND ((SELECT NULL::boolean) OR c OR (SELECT false));
SELECT count(*), sum(n) FROM sel WHERE c AND CASE a + 1 WHEN 2 THEN true WHEN 3 THEN b = 'w1' END;
-- Rows keep their order, whichever argument accepts them.
SELECT n FROM sel WHERE n = 30 OR n < 3 OR n = 20;
-- A later argument is not asked about rows that are decided.
SELECT count(*) FROM sel WHERE a = 0 OR 12 / a = 6;
SELECT count(*) FROM sel WHERE n > 0 OR 12 / a = 6;
SELECT count(*) FROM sel WHERE a <> 0 AND 12 / a = 6;
-- NULL decides the outermost AND, but neither an inner one nor an OR.
SELECT count(*) FROM sel WHERE c AND 6 / (n % 3) > 0;
SELECT count(*) FROM sel WHERE n < 0 OR (c AND 6 / (n % 3) > 0);
SELECT count(*) FROM sel WHERE c OR 6 / (n % 3) > 0;
-- The condition of a join.
SELECT count(*), count(y.n) FROM sel x LEFT JOIN sel y ON y.n = x.n + 1 AND ((x.c AND y.a = 2) OR x.b > y.b);
DROP TABLE sel;
