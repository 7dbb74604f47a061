-- operators.sql: four queries for each kind of operator, over the tables of operators.sh.
-- SPDX-License-Identifier: Apache-2.0

-- scan: count
SELECT count(*) FROM facts;
-- scan: sum of integers
SELECT sum(k) FROM facts;
-- scan: sum of numerics
SELECT sum(price) FROM facts;
-- scan: arithmetic
SELECT sum(x * 2 + g), sum(price * g) FROM facts;
-- filter: few rows
SELECT count(*) FROM facts WHERE k = 77;
-- filter: two conditions, four aggregates
SELECT count(*), min(v), max(v), avg(x) FROM facts WHERE g < 50 AND k > 10000;
-- filter: LIKE
SELECT count(*) FROM facts WHERE label LIKE '%99%';
-- filter: a list, or a numeric
SELECT count(*) FROM facts WHERE g IN (3, 14, 15, 92) OR price > 990;
-- group: 100 groups
SELECT g, count(*), sum(v) FROM facts GROUP BY g ORDER BY g;
-- group: 100,000 groups
SELECT max(n), max(total) FROM (SELECT count(*) AS n, sum(g) AS total FROM facts GROUP BY k) groups;
-- group: by text
SELECT max(n) FROM (SELECT count(*) AS n FROM facts GROUP BY label) groups;
-- group: count(DISTINCT)
SELECT count(DISTINCT k) FROM facts;
-- join: with 100,000 rows, grouped
SELECT w, sum(v) FROM facts JOIN kinds USING (k) GROUP BY w ORDER BY w;
-- join: EXISTS
SELECT count(*) FROM facts f WHERE EXISTS (SELECT 1 FROM kinds d WHERE d.k = f.k AND d.w = 3);
-- join: outer
SELECT count(name) FROM facts f LEFT JOIN kinds d ON d.k = f.k AND d.w < 5;
-- join: with a million rows
SELECT sum(a.g + b.g) FROM facts a JOIN facts b ON a.id = b.v;
-- sort: two integers
SELECT g, v FROM facts ORDER BY g, v OFFSET 999995;
-- sort: text
SELECT label FROM facts ORDER BY label COLLATE "C" OFFSET 999995;
-- sort: numeric
SELECT price FROM facts ORDER BY price OFFSET 999995;
-- sort: the first ten
SELECT id, v FROM facts ORDER BY v DESC, id LIMIT 10;
