-- Two values of IN (sub-query) lead to their rows in rising order.
CREATE TABLE few (id int PRIMARY KEY, name text UNIQUE);
INSERT INTO few VALUES (1, 'd'), (2, 'c'), (3, 'b'), (4, 'a');
SELECT id FROM few WHERE id IN (SELECT id FROM few ORDER BY id DESC LIMIT 2 OFFSET 1);
SELECT id FROM few WHERE id IN (SELECT id FROM few ORDER BY id DESC LIMIT 2 OFFSET 1) LIMIT 2 OFFSET 1;
SELECT id FROM few WHERE name IN (SELECT name FROM few ORDER BY id LIMIT 2);
DROP TABLE few;
