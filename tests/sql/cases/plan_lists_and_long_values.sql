-- Lists on several columns of an index, and long values that pass windows and DISTINCT ON unread.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE FUNCTION reads_little(query text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::int + (plan #>> '{0,Plan,Shared Read Blocks}')::int < 200;
END $$;
CREATE TABLE cell (a int, b int, c text, d int, note text);
INSERT INTO cell SELECT n % 4, n / 4 % 500, 'c' || n / 2000, n, repeat('x', 200) FROM generate_series(0, 19999) n;
CREATE INDEX ON cell (a, b DESC, c, d);
VACUUM ANALYZE cell;
SELECT reads_little($$SELECT note FROM cell WHERE a IN (1, 2) AND b IN (7, 9) AND c = ANY ('{c1,c3}')$$);
SELECT a, b, c, d FROM cell WHERE a IN (2, 1, 2) AND b IN (7, NULL, 9, 600) AND c = ANY ('{c3,c1}') ORDER BY a, b DESC, c;
SELECT a, b, c FROM cell WHERE a IN (2, 1) AND b IN (7, 9) AND c IN ('c3', 'c1') ORDER BY a DESC, b, c DESC LIMIT 5;
SELECT count(*), sum(d) FROM cell WHERE a IN (2, 1) AND b = 7 AND c IN ('c3', 'c1') AND d > 3000;
SELECT count(*) FROM cell WHERE a IN (2, 1) AND b = ANY ('{NULL}');
SELECT count(*), sum(d) FROM cell WHERE b IN (7, 9) AND c IN ('c3', 'c1');
SELECT count(*), sum(d) FROM cell WHERE a > 1 AND b = 7;
SELECT n, (SELECT sum(d) FROM cell WHERE a IN (n, 3) AND b IN (n, 8)) FROM generate_series(1, 2) n;

CREATE TABLE page (id int PRIMARY KEY, book int, body text);
INSERT INTO page SELECT n, n % 3, (SELECT string_agg(md5(n % 150 || '.' || k), '') FROM generate_series(1, 600) k) FROM generate_series(1, 300) n;
INSERT INTO page VALUES (301, 3, NULL), (302, 4, 'short');
CREATE FUNCTION digest_of(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE one record; digest text := '';
BEGIN
    FOR one IN EXECUTE query LOOP digest := md5(digest || one::text); END LOOP;
    RETURN digest;
END $$;
CREATE TABLE asked (query text);
INSERT INTO asked VALUES ('SELECT id, body, count(*) OVER () FROM page ORDER BY book, id LIMIT 3'),
    ('SELECT DISTINCT ON (book) id, body FROM page ORDER BY book, id DESC'),
    ('SELECT id, body FROM (SELECT *, row_number() OVER (PARTITION BY book ORDER BY id) AS n FROM page) p WHERE n = 1 ORDER BY id');
SELECT reads_little(query), digest_of(query) FROM asked;
INSERT INTO asked VALUES ('SELECT DISTINCT ON (body) id, body FROM page ORDER BY body, id'),
    ('SELECT id, body, count(*) OVER (PARTITION BY body), lag(body) OVER (ORDER BY id) FROM page ORDER BY id'),
    ('SELECT id, body, max(length(body)) OVER (ORDER BY id), rank() OVER (ORDER BY book) FROM page, generate_series(1, 8) ORDER BY id LIMIT 20'),
    ('SELECT id, body, rank() OVER (ORDER BY book) FROM page, generate_series(1, 80) ORDER BY id LIMIT 20');
SET work_mem = '64kB';
SELECT digest_of(query) FROM asked;
DROP FUNCTION reads_little, digest_of;
DROP TABLE cell, page, asked;
