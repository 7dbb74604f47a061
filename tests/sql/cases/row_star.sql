-- t.* inside a row that is assigned or compared with a query.
CREATE TABLE pair (a int PRIMARY KEY, b text);
INSERT INTO pair VALUES (1, 'x'), (2, NULL);
INSERT INTO pair VALUES (1, 'y') ON CONFLICT (a) DO UPDATE SET (a, b) = ROW(excluded.*) RETURNING *;
UPDATE pair SET (b, a) = ROW(v.*, '3') FROM (VALUES ('z')) v WHERE a = 1 RETURNING pair.*;
UPDATE pair SET (a, b) = ROW((pair).*);
UPDATE pair SET (a, b) = ROW(pair.*, 1);
SELECT a, ROW(p.*) IN (TABLE pair), ROW(p.*, 1) < (SELECT 3, 'a', 1) FROM pair p ORDER BY a;
SELECT a FROM pair p WHERE ROW(p.*) IN (SELECT 3, 'z');
DROP TABLE pair;
