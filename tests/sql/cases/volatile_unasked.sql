-- Nothing is computed for rows and columns that nobody asks for.
CREATE TABLE part (id int PRIMARY KEY, kind int, name text);
INSERT INTO part SELECT i, i % 3, 'p' || i FROM generate_series(1, 7) i;
CREATE SEQUENCE calls;
WITH w AS (SELECT nextval('calls') FROM part) TABLE w LIMIT 2;
SELECT EXISTS (SELECT FROM part WHERE nextval('calls') > 0);
SELECT * FROM (SELECT kind, nextval('calls') FROM part) p WHERE kind = 2;
BEGIN;
DECLARE some_rows CURSOR FOR SELECT nextval('calls') FROM part;
FETCH 2 some_rows;
COMMIT;
SELECT count(nextval('calls')), count(nextval('calls')) FROM part;
SELECT nextval('calls'), (SELECT nextval('calls') WHERE id > 0) FROM part WHERE kind = 2;
SELECT count(*) FROM (SELECT 1 / kind FROM part UNION ALL SELECT 1) u;
SELECT 'one' FROM part WHERE 1 / kind = 1 HAVING true;
DROP SEQUENCE calls;
SELECT lastval();
DROP TABLE part;
