-- A volatile condition is tested where PostgreSQL tests it. calls() counts the calls and starts anew.
CREATE TABLE a (k int, v int);
CREATE TABLE b (y int);
INSERT INTO a SELECT i, i % 4 FROM generate_series(1, 12) i;
INSERT INTO b SELECT i % 3 FROM generate_series(1, 9) i;
ANALYZE a, b;
CREATE SEQUENCE s;
CREATE FUNCTION calls() RETURNS bigint LANGUAGE sql AS $$ SELECT nextval('s') - setval('s', 1, false) $$;
-- It precedes the EXISTS and IN of its own WHERE, unless these stay cheaper or earlier terms.
SELECT count(*) FROM a WHERE EXISTS (SELECT FROM b WHERE y = v) AND nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM a WHERE NOT EXISTS (SELECT FROM b WHERE y = v) AND nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM a WHERE v IN (SELECT y FROM b) AND nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM a, b WHERE v IN (SELECT c.y FROM b c WHERE c.y = k) AND nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM a WHERE v IN (SELECT y FROM b WHERE k < 7) AND nextval('s') % 3 = 0;
SELECT calls();
-- It follows those of a sub-query. A semi join tests it for each pair until one passes.
SELECT count(*) FROM (SELECT k FROM a WHERE EXISTS (SELECT FROM b WHERE y > v)) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM (SELECT k FROM a WHERE EXISTS (SELECT FROM b WHERE y = v AND y < k)) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM (SELECT k FROM a WHERE NOT EXISTS (SELECT FROM b WHERE y > v)) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM (SELECT k FROM a WHERE v IN (SELECT y FROM b)) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT n, (SELECT count(*) FROM (SELECT k FROM a WHERE EXISTS (SELECT FROM b WHERE y > v)) z WHERE nextval('s') % n = 0) FROM generate_series(2, 3) n;
SELECT calls();
-- It goes into HAVING, and into the arms of UNION and INTERSECT.
SELECT count(*) FROM (SELECT v FROM a GROUP BY v HAVING (SELECT v) > 1) z WHERE nextval('s') > 0;
SELECT calls();
SELECT count(*) FROM (SELECT v FROM a GROUP BY v HAVING (SELECT v) > 1) z WHERE nextval('s') + v > 0;
SELECT calls();
SELECT * FROM (SELECT k FROM a WHERE EXISTS (SELECT a.k FROM b)) z WHERE nextval('s') < 0;
SELECT calls();
-- A term with a value of a query further out stays above a volatile join.
SELECT count(*) FROM b o, LATERAL (SELECT FROM (SELECT o.y FROM a, LATERAL (SELECT a.k FROM b WHERE nextval('s') > 0) l) x
    WHERE nextval('s') > x.y * 0) z;
SELECT calls() > 0;
-- A job queue locks one job.
CREATE TABLE jobs (id int PRIMARY KEY, s text);
INSERT INTO jobs SELECT i, 'new' FROM generate_series(1, 1000) i;
ANALYZE jobs;
BEGIN;
SELECT * FROM (SELECT * FROM jobs ORDER BY id) z WHERE pg_try_advisory_xact_lock(id) LIMIT 1;
SELECT count(*) FROM pg_locks WHERE locktype = 'advisory';
COMMIT;
DROP TABLE jobs;
SELECT count(*) FROM (SELECT v FROM a UNION SELECT y FROM b) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT count(*) FROM (SELECT v FROM a INTERSECT SELECT y FROM b) z WHERE nextval('s') % 3 = 0;
SELECT calls();
SELECT * FROM (SELECT k, nextval('s') FROM a) z WHERE (nextval('s') + k) % 3 = 0;
SELECT calls();
-- It stays above DISTINCT, a window, a set-returning call, EXCEPT and LIMIT.
SELECT count(*) FROM (SELECT DISTINCT v FROM a) z WHERE nextval('s') % 3 = 0;
SELECT count(*), max(n) FROM (SELECT count(*) OVER () AS n FROM a) z WHERE nextval('s') % 3 = 0;
SELECT count(*) FROM (SELECT generate_series(1, 2) FROM a) z WHERE nextval('s') % 3 = 0;
SELECT count(*) FROM (SELECT v FROM a EXCEPT SELECT y FROM b) z WHERE nextval('s') % 3 = 0;
SELECT count(*) FROM (SELECT v FROM a LIMIT 5) z WHERE nextval('s') % 3 = 0;
SELECT calls();
-- A sub-query that has one value for all rows runs once.
SELECT count(*) FROM (SELECT v FROM a UNION SELECT y FROM b) z WHERE (SELECT nextval('s')) > v;
SELECT count(*) FROM (SELECT v FROM a UNION SELECT y FROM b) z WHERE (SELECT nextval('s')) > 0;
SELECT calls();
-- An IN list with columns costs its operand several times.
SELECT count(*) FROM a WHERE k + 1 IN (2, 4, v) AND nextval('s') % 3 = 0;
SELECT calls();
-- A volatile sub-query of a target does not wait for the sort, and only a whole target is a key.
DELETE FROM a WHERE k > 3;
SELECT (SELECT nextval('s') * k) + 1 FROM a ORDER BY (SELECT nextval('s') * k);
SELECT (SELECT nextval('s') + k), nextval('s') FROM a ORDER BY k DESC;
SELECT (SELECT nextval('s') + k) FROM a ORDER BY k DESC LIMIT 1;
SELECT DISTINCT ON (k % 2) k, (SELECT max(nextval('s')) FROM b WHERE y = k) FROM a ORDER BY k % 2, k;
SELECT calls();
SELECT (SELECT nextval('s') + k), rank() OVER (ORDER BY (SELECT nextval('s') + k)) FROM a;
SELECT (SELECT nextval('s') + k) + 1, rank() OVER (ORDER BY (SELECT nextval('s') + k)) FROM a;
SELECT rank() OVER (ORDER BY (SELECT nextval('s') + k)), count(*) OVER (PARTITION BY (SELECT nextval('s') + k)) FROM a;
SELECT calls();
SELECT (SELECT nextval('s') * 0 + k) + nextval('s') * 0 FROM a GROUP BY k ORDER BY (SELECT nextval('s') * 0 + k);
SELECT calls();
-- GREATEST and LEAST count as a call when terms are ordered by their cost.
SELECT count(*) FROM a WHERE greatest(k, v) + 1 > 6 AND nextval('s') > 0;
SELECT calls();
-- The key of an unused window is computed.
SELECT k FROM a WINDOW w AS (ORDER BY nextval('s'));
SELECT nextval('s') + 1 FROM a WINDOW w AS (ORDER BY nextval('s'));
SELECT nextval('s') + 1, count(*) OVER () FROM a WINDOW w AS (PARTITION BY nextval('s'));
SELECT k FROM a WINDOW w AS (ORDER BY nextval('s')) ORDER BY k LIMIT 1;
SELECT DISTINCT k / 4 FROM a WINDOW w AS (ORDER BY nextval('s'));
SELECT k FROM (SELECT k, rank() OVER (ORDER BY nextval('s')) FROM a) z;
SELECT EXISTS (SELECT k FROM a WINDOW w AS (ORDER BY nextval('s')));
SELECT calls();
-- In a generic plan, expressions with different parameters differ whatever the values are.
SET plan_cache_mode = force_generic_plan;
PREPARE ranked(int, int) AS SELECT (nextval('s') + $1) * 2, rank() OVER (ORDER BY nextval('s') + $2) FROM a;
EXECUTE ranked(1, 1);
SELECT calls();
DEALLOCATE ranked;
RESET plan_cache_mode;
DROP FUNCTION calls;
DROP TABLE a, b;
DROP SEQUENCE s;
