-- NEW of a generated column is computed from the other columns of NEW.
CREATE TABLE item (a int, b int DEFAULT 10, total int GENERATED ALWAYS AS (a + b) STORED);
CREATE TABLE seen (before int, after int);
CREATE RULE added AS ON INSERT TO item DO INSERT INTO seen VALUES (NULL, NEW.total);
CREATE RULE changed AS ON UPDATE TO item DO INSERT INTO seen VALUES (OLD.total, NEW.total);
CREATE RULE capped AS ON UPDATE TO item WHERE NEW.total > 100 DO INSTEAD NOTHING;
INSERT INTO item VALUES (1), (2);
UPDATE item SET a = (SELECT a * 50);
SELECT * FROM item ORDER BY a;
SELECT * FROM seen ORDER BY after;
DROP TABLE item, seen;
