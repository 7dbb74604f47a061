-- a volatile call below LIMIT runs for no row after the last one wanted
CREATE TABLE t AS SELECT generate_series(1, 50) AS i;
CREATE SEQUENCE s;
SELECT i FROM t WHERE pg_try_advisory_lock(i) LIMIT 1;
SELECT pg_advisory_unlock(1), pg_advisory_unlock(2);
SELECT i FROM t WHERE nextval('s') % 3 = 0 LIMIT 2 FOR UPDATE;
SELECT * FROM (SELECT i, nextval('s') AS n FROM t) x WHERE n % 2 = 0 LIMIT 1;
SELECT * FROM generate_series(1, 2) g,
    LATERAL (SELECT * FROM generate_series(g, 9) h WHERE nextval('s') > h LIMIT 1) x;
SELECT 0 UNION ALL SELECT nextval('s') FROM t LIMIT 2;
SELECT currval('s');
DROP TABLE t;
DROP SEQUENCE s;
