-- ON CONFLICT finds a partial index whose predicate is grouped or negated in another way
CREATE TABLE spelled (id int, a int, b int);
CREATE UNIQUE INDEX spelled_index ON spelled (id) WHERE NOT (a BETWEEN 1 AND 2 AND b = 1);
INSERT INTO spelled VALUES (1, 0, 0) ON CONFLICT (id) WHERE NOT (a BETWEEN 1 AND 2 AND b = 1) DO NOTHING;
INSERT INTO spelled VALUES (1, 0, 0) ON CONFLICT (id) WHERE a < 1 OR a > 2 OR b <> 1 DO NOTHING;
INSERT INTO spelled VALUES (1, 0, 0) ON CONFLICT (id) WHERE a <= 1 OR b <> 1 DO NOTHING;
DROP INDEX spelled_index;
CREATE UNIQUE INDEX spelled_index ON spelled (id) WHERE (a BETWEEN 1 AND 2 AND b = 1) OR a IS NOT NULL;
INSERT INTO spelled VALUES (2, 1, 1) ON CONFLICT (id) WHERE (a BETWEEN 1 AND 2 AND b = 1) OR a IS NOT NULL DO NOTHING;
INSERT INTO spelled VALUES (2, 1, 1) ON CONFLICT (id) WHERE NOT a IS NULL DO NOTHING;
INSERT INTO spelled VALUES (2, 1, 1) ON CONFLICT (id) WHERE a IS NULL DO NOTHING;
CREATE UNIQUE INDEX ON spelled (b) WHERE a <> 1;
INSERT INTO spelled VALUES (3, 0, 0) ON CONFLICT (b) WHERE a NOT IN (2, 1) DO NOTHING;
INSERT INTO spelled VALUES (3, 0, 0) ON CONFLICT (b) WHERE a NOT IN (2, 3) DO NOTHING;
-- a constant that decides an AND or OR keeps the other operand from failing
SELECT id FROM spelled WHERE 1 / a = 1 OR true ORDER BY id;
SELECT id FROM spelled WHERE id = 9 OR (1 / a = 1 AND false);
DROP TABLE spelled;
