-- Statements with thousands of arms of UNION, or of sub-queries.
CREATE FUNCTION each(pattern text, glue text, high int) RETURNS text LANGUAGE sql
    RETURN (SELECT string_agg(format(pattern, n), glue ORDER BY n) FROM generate_series(1, high) n);
CREATE FUNCTION answer(query text) RETURNS text LANGUAGE plpgsql AS
    'DECLARE r record; BEGIN EXECUTE query INTO r; RETURN r; END';
CREATE TABLE t AS SELECT n AS id FROM generate_series(1, 3) n;
SELECT answer('SELECT count(*), md5(string_agg(a::text, '''')) FROM (' || each('SELECT %s AS a', ' UNION ALL ', 3000) || ') s');
SELECT answer('SELECT count(*) FROM (' || each('SELECT %s / 3', ' UNION ', 1000) || ') s');
SELECT answer('SELECT cardinality(ARRAY[' || each('(SELECT %s)', ', ', 3000) || '])');
-- types are chosen from left to right
SELECT answer('SELECT count(a), sum(a) FROM (SELECT 1 AS a UNION ALL ' || each('SELECT NULL', ' UNION ALL ', 50) || ' UNION ALL ' || each('SELECT %s.5', ' UNION ALL ', 50) || ') s');
-- duplicates are dropped only up to the last UNION
SELECT answer('SELECT count(*) FROM (' || each('SELECT %s %% 5', ' UNION ALL ', 50) || ' UNION SELECT 9 UNION ALL ' || each('SELECT 1', ' UNION ALL ', 50) || ') s');
SELECT answer('SELECT count(*), min(a) FROM ((' || each('SELECT %s AS a', ' UNION ALL ', 50) || ' ORDER BY 1 DESC LIMIT 3) UNION ALL ' || each('SELECT 99', ' UNION ALL ', 50) || ') s');
-- arms that read an outer query, WITH queries, and the last round of a recursion
SELECT answer('SELECT array_agg((SELECT sum(a) FROM (' || each('SELECT (SELECT o.id * %s + i.id) AS a FROM t i WHERE i.id <= o.id', ' UNION ALL ', 70) || ') s WHERE a > 9) ORDER BY id) FROM t o');
SELECT answer('SELECT array_agg((WITH w AS (SELECT o.id * 100 AS x) ' || each('SELECT x + %s FROM w', ' UNION ', 70) || ' ORDER BY 1 OFFSET o.id LIMIT 1) ORDER BY id) FROM t o');
SELECT answer('WITH RECURSIVE r (a) AS (' || each('SELECT %s', ' UNION ALL ', 70) || ' UNION ALL SELECT a * 2 FROM r WHERE a < 100) SELECT count(*), sum(a) FROM r');
DROP TABLE t;
DROP FUNCTION each, answer;
