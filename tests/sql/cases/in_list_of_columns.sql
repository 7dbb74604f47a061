-- A value of an IN list that reads a column is compared by its own "=". Only the others get a common type.
CREATE TABLE m (v varchar, c char(4), t text, f float4, i int, b bigint, at timestamp, tz timestamptz);
INSERT INTO m VALUES ('a ', 'a', 'a ', 16777216, 16777217, 16777217, '2020-01-01', '2020-01-01 00:00+00');
SELECT v IN (c, c), c IN (t, t), f IN (i, i), i IN (b, b), i IN (f, b), at IN (tz, tz) FROM m;
SELECT v NOT IN (c, c), c NOT IN (t, t), f NOT IN (i, i), f NOT IN (i, NULL), f NOT IN (i, 1, 2) FROM m;
SELECT f IN (i, 16777217), f IN (i, 16777217, 1), c IN (c || 'x', 'a '::text), t IN (c, 'a ', 'b') FROM m;
SELECT 'a ' IN (c, t), 'a' IN (t, v), '16777217' IN (f, f), '16777217' IN (i, b) FROM m;
SELECT 'b ' IN (c, 'b'), '01' IN (i, '1'), '01' IN (i, '1', '2'), '01' IN (i, 1, '2') FROM m;
\echo a column of an outer query counts as a constant
SELECT (SELECT f IN (m.i, m.i)), (SELECT f IN (i, i) FROM m), f IN ((SELECT m.i), (SELECT m.i)) FROM m;
\echo parameters get their types from the same comparisons
ALTER TABLE m ADD s int2 DEFAULT 2, ADD n numeric DEFAULT 1.5, ADD d date DEFAULT '2020-01-01';
PREPARE p1 AS SELECT s IN (n, 1, $1) FROM m;
PREPARE p2 AS SELECT $1 IN (b, 1, 2), $2 IN (f, 1, 2) FROM m;
PREPARE p3 AS SELECT $1 IN (c, t, 'x', 'y'), $2 NOT IN (v, t), $3 IN (at, tz::timestamp) FROM m;
PREPARE p4 AS SELECT v IN ($1, $2), v IN (c, $3), s IN (b, $4) FROM m;
PREPARE p5 AS SELECT d IN (timestamp '2021-01-01', $1), d IN (timestamp '2021-01-01', '2020-01-01 10:00') FROM m;
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY name;
EXECUTE p1 (1.6);
EXECUTE p2 (16777217, 16777217);
EXECUTE p3 ('a  ', 'a', '2020-01-01');
EXECUTE p4 ('a', 'b', 'b', 1.6);
EXECUTE p5 ('2020-01-01 10:00');
DEALLOCATE ALL;
\echo definitions keep that meaning
CREATE VIEW mv AS SELECT v IN (c, c) AS x, f IN (i, 1, 2) AS y FROM m;
ALTER TABLE m ADD CHECK (c NOT IN (t, t)), ADD g bool GENERATED ALWAYS AS (f IN (i, b)) STORED;
INSERT INTO m SELECT v, c, t, f, i, b FROM m;
SELECT * FROM mv;
SELECT g FROM m;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'm'::regclass;
DROP TABLE m CASCADE;
-- A member that reads a column is computed only for the rows that no earlier member has matched.
SELECT i, i IN (0, 4 / i), i NOT IN (0, 4 / i), i IN (4 / i, 0, 7), i IN (nullif(i, 1), 4 / i, NULL)
  FROM generate_series(0, 3) i;
SELECT i IN (4 / i, 0) FROM generate_series(0, 3) i;
SELECT 2 IN (4 / i, 1 + 1) FROM generate_series(0, 1) i;
CREATE SEQUENCE members;
SELECT i IN (i % 2, nextval('members') + i) FROM generate_series(0, 3) i;
SELECT nextval('members');
DROP SEQUENCE members;
