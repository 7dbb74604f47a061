-- A volatile field of a row comparison is computed once.
CREATE SEQUENCE tick;
SELECT (nextval('tick'), i) < (2, 3) FROM generate_series(1, 3) i;
SELECT (5, 1, i) <= (nextval('tick'), 1, 2) FROM generate_series(1, 3) i;
SELECT (nullif(nextval('tick'), 7), 1) > (1.5, 0);
CREATE VIEW ticks AS SELECT (nextval('tick'), i) <= (9, 2) AS early FROM generate_series(1, 3) i;
TABLE ticks;
SELECT currval('tick');
DROP SEQUENCE tick CASCADE;
