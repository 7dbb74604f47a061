-- A row without columns is NULL where an outer join has left it out.
\pset null NULL
CREATE TABLE bare ();
INSERT INTO bare DEFAULT VALUES;
CREATE TABLE side (n int);
INSERT INTO side VALUES (1), (2);
SELECT n, bare, bare::text, row_to_json(bare), pg_typeof(bare), (SELECT bare) AS below FROM side LEFT JOIN bare ON n = 1 ORDER BY n;
SELECT * FROM side LEFT JOIN bare b ON n = 1 WHERE b::text IS NULL;
SELECT count(b), count(*) FROM bare b RIGHT JOIN side ON n = 1;
SELECT b, count(*) FROM side LEFT JOIN bare b ON n = 1 GROUP BY b ORDER BY b;
SELECT n, s FROM side FULL JOIN (SELECT) s ON false ORDER BY n;
SELECT n, s FROM side LEFT JOIN LATERAL (SELECT WHERE n = 2) s ON true ORDER BY n;
SELECT n, s::bare FROM side LEFT JOIN (SELECT) s ON n = 1 ORDER BY n;
WITH w AS (SELECT) SELECT n, w FROM side LEFT JOIN w ON n = 1 ORDER BY n;
SELECT n, b FROM side LEFT JOIN bare b ON n = 1 ORDER BY n FOR UPDATE OF side;
UPDATE side SET n = side.n FROM side o LEFT JOIN bare b ON o.n = 1 WHERE o.n = side.n AND o.n = 2 RETURNING b;
MERGE INTO side m USING side o LEFT JOIN bare b ON o.n = 1 ON m.n = o.n WHEN MATCHED AND b::text IS NULL THEN DELETE;
MERGE INTO side m USING (VALUES (2)) o (n) LEFT JOIN (SELECT) s ON false ON m.n = o.n WHEN NOT MATCHED AND s::text IS NULL THEN INSERT VALUES (o.n);
CREATE VIEW joined AS SELECT n, b::text, s::text FROM side LEFT JOIN bare b ON n = 1 LEFT JOIN LATERAL (SELECT WHERE n = 2) s ON true;
SELECT * FROM joined ORDER BY n;
-- The table's privileges and policies still count.
CREATE ROLE bare_reader;
GRANT SELECT ON side, joined TO bare_reader;
SET ROLE bare_reader;
SELECT b FROM side LEFT JOIN bare b ON true;
SELECT * FROM joined ORDER BY n;
RESET ROLE;
GRANT SELECT ON bare TO bare_reader;
ALTER TABLE bare ENABLE ROW LEVEL SECURITY;
SET ROLE bare_reader;
SELECT b FROM side LEFT JOIN bare b ON true;
RESET ROLE;
-- A table whose columns were dropped.
CREATE TABLE emptied (a int);
INSERT INTO emptied VALUES (1);
ALTER TABLE emptied DROP a;
SELECT n, emptied FROM side LEFT JOIN emptied ON n = 1 ORDER BY n;
DROP VIEW joined;
DROP TABLE bare, side, emptied;
DROP ROLE bare_reader;
