-- Row locks in an IN, volatile calls in a select list, lists with casts and rows as arguments leave the planner its choices.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE job (id int PRIMARY KEY, state text, owner int, due int, note text);
INSERT INTO job SELECT n, CASE WHEN n % 1000 = 0 THEN 'new' ELSE 'done' END, n / 10, n / 2, repeat('x', 200) FROM generate_series(1, 20000) n;
CREATE INDEX ON job (owner);
CREATE INDEX ON job (due);
CREATE INDEX ON job (id DESC) WHERE state IN ('new', 'failed');
CREATE TABLE step (job int PRIMARY KEY, note text);
INSERT INTO step SELECT id, note FROM job WHERE id % 2 = 0;
CREATE TABLE owner (id int PRIMARY KEY, name text UNIQUE);
INSERT INTO owner SELECT n, 'o' || n FROM generate_series(0, 2000) n;
VACUUM ANALYZE job, step, owner;
CREATE SEQUENCE calls;
CREATE FUNCTION reads_little(query text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::int + (plan #>> '{0,Plan,Shared Read Blocks}')::int < 300;
END $$;

\echo the reader of a queue finds its rows by their keys
SELECT reads_little($$UPDATE job SET state = 'taken' WHERE id IN (SELECT id FROM job WHERE state = 'new' ORDER BY id DESC LIMIT 2 FOR UPDATE SKIP LOCKED)$$);
SELECT reads_little($$WITH c AS (SELECT id FROM job WHERE state = 'new' ORDER BY id DESC LIMIT 2 FOR UPDATE) UPDATE job SET state = 'taken' WHERE id IN (SELECT id FROM c)$$);
SELECT reads_little($$DELETE FROM job WHERE id IN (SELECT id FROM job WHERE state = 'new' AND pg_try_advisory_xact_lock(id) ORDER BY id DESC LIMIT 1)$$);
SELECT id, state FROM job WHERE id % 1000 = 0 AND id > 14000 ORDER BY id;

\echo such an IN locks all its rows before the first one changes, and runs once
UPDATE step SET note = 'next' WHERE job IN (SELECT job + 2 FROM step WHERE job <= 3000 ORDER BY job LIMIT 1500 FOR UPDATE);
SELECT count(*) FROM step WHERE note = 'next';
SELECT (SELECT count(*) FROM job WHERE owner <= o.id AND id IN (SELECT nextval('calls') FROM owner WHERE id < 3)) FROM owner o WHERE o.id < 3;

\echo volatile calls in the select list
ALTER SEQUENCE calls RESTART;
SELECT reads_little($$SELECT s.note, nextval('calls') FROM job j LEFT JOIN step s ON s.job = j.id JOIN owner o ON o.id = j.owner WHERE o.name = 'o7'$$);
SELECT reads_little($$SELECT nextval('calls') FROM job ORDER BY due, id DESC LIMIT 3$$);
SELECT reads_little($$SELECT owner, count(*), nextval('calls') FROM job GROUP BY 1 ORDER BY 1 LIMIT 3$$);
SELECT id, nextval('calls') FROM job ORDER BY due, id DESC LIMIT 3 OFFSET 1;
SELECT owner, count(*), nextval('calls') FROM job GROUP BY 1 ORDER BY 1 LIMIT 2;
SELECT currval('calls');

\echo lists with casts
SELECT reads_little($$SELECT note FROM job WHERE '{7}'::smallint[]::int[] IS NULL OR owner = ANY ('{7}'::smallint[]::int[])$$);
SELECT count(*) FROM job WHERE id + 0 = ANY ('{1,2,3,4,5,6,7,8,9,NULL}'::smallint[]::numeric[]);
SELECT count(*) FROM job WHERE id = ANY ('{1,70000}'::int[]::smallint[]);
SELECT reads_little($$SELECT note FROM job WHERE state = ANY ('{failed,new}')$$);
SELECT count(*) FROM job WHERE state = ANY ('{new,taken}');

\echo a row as the argument of a function in SQL
CREATE FUNCTION is_of(j job, who int) RETURNS bool STABLE LANGUAGE sql AS 'SELECT j.owner = who OR j.id = who';
SELECT reads_little('SELECT note FROM job j WHERE is_of(j, 7)');
SELECT o.id, is_of(j, 2) FROM owner o LEFT JOIN job j ON j.id = o.id WHERE o.id < 3 ORDER BY 1;
SELECT is_of(j, 2), count(*) FROM job j WHERE id < 3 GROUP BY j HAVING is_of(j, 0) ORDER BY 1;

\echo an IN runs once, also for several partitions and for the rounds of a recursion
CREATE TABLE split (id int, half int) PARTITION BY LIST (half);
CREATE TABLE split_0 PARTITION OF split FOR VALUES IN (0);
CREATE TABLE split_1 PARTITION OF split FOR VALUES IN (1);
INSERT INTO split SELECT n, n % 2 FROM generate_series(1, 10) n;
DELETE FROM split WHERE (id, half) IN (SELECT id, half FROM split ORDER BY id LIMIT 2 FOR UPDATE);
SELECT min(id), count(*) FROM split;
ALTER SEQUENCE calls RESTART;
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n IN (SELECT nextval('calls') FROM split)) SELECT count(*) FROM r;
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n + 8 < (SELECT nextval('calls') + 2)) SELECT count(*) FROM r;
SELECT currval('calls');

DROP TABLE split;
DROP FUNCTION is_of, reads_little;
DROP SEQUENCE calls;
DROP TABLE job, step, owner;
