-- MERGE: its actions in their order, constraints, and what it refuses.
CREATE TABLE stock (item text PRIMARY KEY DEFAULT 'other', n int CHECK (n >= 0), no int GENERATED ALWAYS AS IDENTITY, twice int GENERATED ALWAYS AS (n * 2) STORED);
CREATE TABLE notes (item text REFERENCES stock ON DELETE CASCADE);
CREATE TABLE moves (item text, n int);
INSERT INTO stock VALUES ('a', 5), ('b', 2), ('c', 1);
INSERT INTO notes VALUES ('a'), ('b');
INSERT INTO moves VALUES ('a', 1), ('b', -2), ('c', 0), ('d', 4), ('e', -1);
MERGE INTO stock s USING moves m ON s.item = m.item
WHEN MATCHED AND m.n = 0 THEN DO NOTHING
WHEN MATCHED AND s.n + m.n = 0 THEN DELETE
WHEN NOT MATCHED AND n > 0 THEN INSERT VALUES (item, n)
WHEN MATCHED THEN UPDATE SET n = s.n + (SELECT m.n);
TABLE stock ORDER BY 1;
TABLE notes;
PREPARE put(text, int) AS WITH m AS (SELECT $1 AS i, $2 AS d) MERGE INTO stock USING m ON item = i
WHEN MATCHED THEN UPDATE SET n = n + d WHEN NOT MATCHED THEN INSERT (n, item) VALUES (d, i);
EXECUTE put('z', 1);
EXECUTE put('z', 1);
EXECUTE put('z', 1);
EXECUTE put('z', -9);
MERGE INTO stock USING (SELECT) m ON false WHEN NOT MATCHED THEN INSERT DEFAULT VALUES;
MERGE INTO stock s USING (SELECT item, n + 1 AS k FROM moves JOIN notes USING (item) WHERE n > 0) m ON s.item = m.item WHEN MATCHED THEN UPDATE SET n = k;
TABLE stock ORDER BY 1;
MERGE INTO stock USING moves ON true WHEN MATCHED THEN DELETE;
MERGE INTO stock USING moves ON true WHEN MATCHED THEN DELETE WHEN MATCHED THEN DO NOTHING;
MERGE INTO stock USING stock ON true WHEN MATCHED THEN DELETE;
MERGE INTO stock USING moves ON true WHEN MATCHED AND count(*) > 1 THEN DELETE;
MERGE INTO stock USING moves ON false WHEN NOT MATCHED THEN INSERT (no) VALUES (1);
MERGE INTO notes USING (VALUES ('q')) m (i) ON item = i WHEN NOT MATCHED THEN INSERT VALUES (i);
MERGE INTO stock USING generate_series(1, 3000) g ON item = g::text WHEN NOT MATCHED THEN INSERT VALUES (g, g);
MERGE INTO stock USING generate_series(2001, 5000) g ON item = g::text WHEN NOT MATCHED THEN INSERT VALUES (g, 1) WHEN MATCHED THEN UPDATE SET n = 0;
SELECT count(*), sum(twice) FROM stock;
BEGIN READ ONLY;
EXECUTE put('z', 1);
ROLLBACK;
DROP TABLE notes, stock, moves;
