-- Terms that all arms of an OR share are taken out of it.
\pset format unaligned
CREATE TABLE arms AS SELECT n, nullif(n % 5, 0) AS s, nullif(n % 4, 0) AS k FROM generate_series(1, 40) n;
SELECT count(*), sum(a.n * b.n) FROM arms a JOIN arms b ON (a.s = b.s AND a.k = 1) OR (b.k = 2 AND a.s = b.s);
SELECT count(*), sum(a.n * b.n) FROM arms a FULL JOIN arms b ON (a.s = b.s AND a.k = 1) OR (a.s = b.s AND b.k = 2);
SELECT count(*), sum(a.n * b.n) FROM arms a LEFT JOIN arms b ON (a.k = 1 AND a.s = b.s) OR (a.k = 1 AND b.k = 2);
SELECT sum(n) FROM arms a WHERE NOT EXISTS (SELECT FROM arms b WHERE a.n = b.n AND ((a.k = 1 AND b.s = 1) OR (a.k = 1 AND b.s = 2)));
SELECT sum(n) FROM arms WHERE (s = 1 AND k = 1) OR s = 1;
SELECT sum(n) FROM arms WHERE (s = 1 AND k = 1) OR (s = 1 AND k = 2) OR k = 3;
SELECT sum(n) FROM arms WHERE (s, k) IN ((1, 1), (1, NULL), (1, 3));
SELECT sum(n) FROM arms WHERE (k <> 1 AND 6 / (k - 1) = 3) OR (k <> 1 AND s = 2);
CREATE SEQUENCE calls;
SELECT count(*) FROM arms WHERE (nextval('calls') < 0 AND n > 0) OR (nextval('calls') < 0 AND n < 99);
SELECT currval('calls');
DROP SEQUENCE calls;
DROP TABLE arms;
