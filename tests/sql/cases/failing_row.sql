-- A bad row fails the statement only if it is asked for.
CREATE TABLE reading (i int PRIMARY KEY, raw text, pattern text);
INSERT INTO reading SELECT i, CASE i WHEN 700 THEN 'x' ELSE i::text END, CASE i WHEN 4 THEN '(' ELSE '.' END
FROM generate_series(1, 900) i;
SELECT i FROM reading WHERE 10 / (i - 5) < 0 LIMIT 4;
SELECT i FROM reading WHERE 10 / (i - 5) < 0 LIMIT 5;
SELECT i FROM reading WHERE 10 / (i - 5) > 0 LIMIT 1;
SELECT i FROM reading WHERE 10 / (i - 1) > 0 LIMIT 1;
SELECT i FROM reading WHERE raw::int > 697 LIMIT 2;
SELECT count(*) FROM reading WHERE raw::int > 697;
SELECT i FROM reading WHERE raw ~ pattern LIMIT 3;
SELECT EXISTS (SELECT FROM generate_series(1, 9) g WHERE 1 / (g - 2) < 0);
SELECT g, (SELECT i FROM reading WHERE 9 / (g - i) > 4 LIMIT 1) FROM generate_series(2, 4) g;
SELECT (SELECT i FROM reading WHERE 1 / (i - 2) < 0);
-- The first bad row decides the error.
SELECT 1 / (i - 701), raw::int FROM reading;
DELETE FROM reading WHERE 10 / (i - 5) < 0;
BEGIN;
DECLARE parts CURSOR FOR SELECT 12 / (4 - i) FROM reading;
FETCH 3 parts;
FETCH parts;
ROLLBACK;
DROP TABLE reading;
