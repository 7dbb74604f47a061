-- A scan whose filter drops most rows decodes the other columns only for the rows that are left.
CREATE TABLE sparse (id int, a text, b numeric, c text, d int, e text, f text, g text, h text, i int);
INSERT INTO sparse
SELECT n, 'a' || n, n / 7.0, CASE WHEN n % 1000 > 50 THEN repeat('c', n % 150) END, n % 97, 'e', 'f' || n % 9, '', 'h', nullif(n % 5, 0)
FROM generate_series(1, 8000) n;
ALTER TABLE sparse ADD added text DEFAULT 'old';
-- Long values lie among the later rows.
INSERT INTO sparse
SELECT n, 'a' || n, n, CASE WHEN n % 485 = 0 THEN repeat(md5(n::text), 900) ELSE 'c' END, n % 97, 'e', 'f', 'g', 'h', 1, 'new'
FROM generate_series(8001, 11000) n;
SELECT count(*), md5(string_agg(s::text, ',' ORDER BY id)) FROM sparse s WHERE d = 0;
SELECT count(*), sum(b), max(added), sum(length(c)) FROM sparse WHERE f = 'f3' AND i IS NULL OR id = 9700;
SELECT count(*), min(a) FROM sparse WHERE added = 'new' AND c LIKE '%0%';
SELECT count(*) FROM sparse WHERE id = 7777;
SELECT count(*) FROM sparse WHERE id < 0;
SELECT count(DISTINCT ctid), min(tableoid::regclass::text) FROM sparse WHERE i = 4 AND d < 9;
SELECT count(*) FROM sparse WHERE d = 1 AND 1 / (id - 7761) < 1;
DELETE FROM sparse WHERE d = 3;
UPDATE sparse SET e = 'changed' WHERE d = 4;
SELECT count(*), sum(id) FROM sparse WHERE e <> 'e' OR d = 3;
DROP TABLE sparse;
