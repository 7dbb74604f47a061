-- Statements that need a few rows of large tables touch a few pages, and give the right rows.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE reader (id int PRIMARY KEY, mail text UNIQUE, note text);
INSERT INTO reader SELECT n, 'm' || n, repeat('x', 200) FROM generate_series(1, 8000) n;
CREATE TABLE loan (id bigint PRIMARY KEY, giver int, taker int, day int, code text, tags int[], note text, UNIQUE (day, id));
INSERT INTO loan SELECT n, n % 8000, nullif(n * 7 % 8000, 5), n / 3, md5(n::text), ARRAY[n], repeat('x', 200) FROM generate_series(1, 16000) n;
CREATE INDEX ON loan (giver);
CREATE INDEX ON loan (taker);
CREATE INDEX ON loan (code text_pattern_ops);
CREATE INDEX ON loan USING gin (tags);
CREATE TABLE fee (loan bigint, cents int, note text);
INSERT INTO fee SELECT id, id % 9, note FROM loan;
CREATE INDEX ON fee (loan);
CREATE INDEX ON fee (cents, loan);
CREATE TABLE visit (id int, day int, note text) PARTITION BY HASH (id);
CREATE TABLE visit_0 PARTITION OF visit FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE visit_1 (note text, day int, id int);
ALTER TABLE visit ATTACH PARTITION visit_1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO visit SELECT id, id / 5, note FROM reader;
CREATE INDEX ON visit (day);
CREATE INDEX ON visit (id);
CREATE VIEW amounts AS SELECT id, giver AS amount FROM loan UNION ALL SELECT loan, cents FROM fee;
VACUUM ANALYZE reader, loan, fee, visit;
CREATE FUNCTION few(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; plan json; pages bigint;
BEGIN
    EXECUTE format('SELECT string_agg(q::text, '' '') FROM (%s) q', query) INTO answer;
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    pages := (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
    RETURN concat(answer, CASE WHEN pages > 150 THEN ', from many pages' END);
END $$;

\echo several indexes for one scan
SELECT few('SELECT id FROM loan WHERE giver = 77 OR taker = 77 OR id = 77 ORDER BY id + 0');
SELECT few('SELECT id FROM loan WHERE taker IS NULL OR tags @> ''{9}'' OR id BETWEEN 3 AND 6 AND giver % 2 = 0 ORDER BY id + 0');
SELECT few('SELECT id FROM loan WHERE (day, id) IN ((1, 3), (1, 9), (2, 6), (1, 3), (NULL, 4)) ORDER BY id + 0');
SELECT few('SELECT loan.id FROM reader LEFT JOIN loan ON giver = reader.id OR taker = reader.id WHERE mail IN (''m7'', ''m8000'') ORDER BY 1');
SELECT few('SELECT id FROM visit WHERE id = 77 OR day = 3 ORDER BY id + 0');
SELECT few('SELECT id FROM loan WHERE (77 IS NULL OR giver = 77) AND (NULL::int IS NULL OR taker = NULL) ORDER BY id + 0');

\echo joins to outer joins, groups and unions
SELECT few('SELECT cents FROM loan LEFT JOIN fee ON fee.loan = loan.id JOIN reader ON reader.id = giver WHERE mail = ''m7'' ORDER BY 1');
SELECT few('SELECT cents FROM reader LEFT JOIN (loan JOIN fee ON fee.loan = loan.id) ON giver = reader.id WHERE mail IN (''m7'', ''m8000'') ORDER BY 1');
SELECT few('SELECT total FROM loan JOIN (SELECT loan, sum(cents) AS total FROM fee GROUP BY 1) f ON f.loan = id WHERE id = 7');
SELECT few('SELECT total FROM loan JOIN (SELECT loan, sum(cents) AS total FROM fee GROUP BY 1) f ON f.loan = id WHERE giver = 7 ORDER BY 1');
SELECT few('SELECT amount FROM reader JOIN amounts USING (id) WHERE mail = ''m77'' ORDER BY 1');
SELECT few('SELECT (SELECT sum(amount) FROM loan JOIN amounts USING (id) WHERE giver = reader.id) FROM reader WHERE id < 3 ORDER BY id');
SELECT few('SELECT count(*) FROM generate_series(1, 900) n LEFT JOIN loan ON loan.id = n LEFT JOIN reader ON reader.id = giver');
SELECT count(*) FROM generate_series(1, 9) n LEFT JOIN loan ON day = n;

\echo the first rows
SELECT few('SELECT id FROM loan ORDER BY giver DESC, id DESC LIMIT 5');
SELECT few('SELECT id FROM loan ORDER BY taker DESC, code LIMIT 3 OFFSET 1');
SELECT few('SELECT day, count(*) FROM loan GROUP BY day ORDER BY day LIMIT 3');
SELECT few('SELECT reader.id, count(giver) FROM reader LEFT JOIN loan ON giver = reader.id GROUP BY 1 ORDER BY 1 DESC LIMIT 3');
SELECT few('SELECT id, rank() OVER (PARTITION BY day ORDER BY code) FROM loan ORDER BY day, id LIMIT 4');
SELECT few('SELECT id FROM visit ORDER BY id DESC LIMIT 2 OFFSET 1');
SELECT few('SELECT id FROM visit ORDER BY day DESC, id LIMIT 4');
SELECT few('SELECT max(id), min(day) FROM visit');
SELECT few('SELECT id FROM amounts ORDER BY id DESC LIMIT 3');
SELECT few('SELECT id FROM loan UNION ALL SELECT loan FROM fee ORDER BY 1 LIMIT 3');
SELECT few('SELECT mail FROM amounts JOIN reader USING (id) ORDER BY id, amount LIMIT 3');
SELECT few('SELECT n FROM (SELECT day, count(*) AS n FROM loan GROUP BY day) d ORDER BY day DESC LIMIT 3');
SELECT few('SELECT cents FROM loan LEFT JOIN fee ON fee.loan = loan.id JOIN reader ON reader.id = giver ORDER BY loan.id LIMIT 3');
SELECT few('SELECT cents FROM loan LEFT JOIN fee ON fee.loan = loan.id WHERE 7 IS NULL OR fee.loan = 7');
SELECT taker FROM loan UNION ALL (SELECT id FROM reader ORDER BY id DESC LIMIT 2) UNION ALL SELECT NULL ORDER BY 1 DESC LIMIT 7;
SELECT few('SELECT max(loan) FROM fee WHERE cents = 2');
SELECT DISTINCT ON (day) id FROM loan ORDER BY day, code LIMIT 3;
SELECT day FROM loan ORDER BY day FETCH FIRST 3 ROWS WITH TIES;
SELECT id FROM loan ORDER BY giver, id DESC LIMIT 3 FOR UPDATE SKIP LOCKED;
-- These read many segments.
SELECT md5(string_agg(q::text, '')) FROM (SELECT day, sum(id) FROM loan GROUP BY day HAVING sum(id) % 2 = 0 ORDER BY day LIMIT 30) q;
SELECT md5(string_agg(q::text, '')) FROM (SELECT id FROM loan ORDER BY day DESC, code LIMIT 700) q;
SELECT (SELECT id FROM loan WHERE day > n ORDER BY day, code LIMIT 1 OFFSET 4) FROM generate_series(1, 3) n;

\echo plans that see their parameters
CREATE FUNCTION loans(of_giver int, like_code text, most int) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
    RETURN (SELECT string_agg(id::text, ' ' ORDER BY id) FROM (SELECT id FROM loan
        WHERE (of_giver IS NULL OR giver = of_giver) AND (like_code IS NULL OR code LIKE like_code || '%') LIMIT most) l);
END $$;
SELECT loans(NULL, NULL, 0), loans(1, 'x', 9);
SELECT few('SELECT loans(77, NULL, 9)');
SELECT few('SELECT loans(NULL, ''abc'', NULL)');
SET plan_cache_mode = force_generic_plan;
SELECT few('SELECT loans(77, NULL, 9)');
RESET plan_cache_mode;

\echo functions in SQL
CREATE FUNCTION same(a int, b int) RETURNS bool IMMUTABLE STRICT LANGUAGE sql AS 'SELECT a = b';
CREATE FUNCTION gives(l loan, who int) RETURNS bool STABLE LANGUAGE sql RETURN same(who, l.giver);
CREATE FUNCTION given(who int) RETURNS SETOF loan STABLE LANGUAGE sql AS 'SELECT * FROM loan WHERE who IS NULL OR same(giver, who)';
CREATE FUNCTION either(int, int) RETURNS int STRICT LANGUAGE sql AS 'SELECT coalesce($1, $2)';
CREATE FUNCTION twice(bigint) RETURNS bigint LANGUAGE sql AS 'SELECT $1 + $1';
CREATE FUNCTION steps(n int) RETURNS int LANGUAGE sql AS 'SELECT CASE WHEN n = 0 THEN 0 ELSE 1 + steps(n - 1) END';
CREATE FUNCTION taken(int) RETURNS TABLE (id bigint) STABLE LANGUAGE sql AS 'SELECT id FROM loan WHERE taker = $1';
CREATE SEQUENCE ticket;
SELECT few('SELECT id FROM loan WHERE same(giver, 77) ORDER BY id + 0');
SELECT few('SELECT day FROM given(NULL) WHERE id = 77');
SELECT few('SELECT g.id FROM (SELECT * FROM given(77)) g ORDER BY g.id + 0');
SELECT few('SELECT g.id FROM reader, taken(reader.id) g WHERE mail = ''m7'' ORDER BY g.id + 0');
SELECT count(*) FROM loan WHERE gives(loan, 3);
SELECT either(NULL, 1), twice(nextval('ticket')), steps(5);
\set SHOW_CONTEXT never
CREATE ROLE few_pages_guest;
SET ROLE few_pages_guest;
SELECT count(*) FROM given(1);
RESET ROLE;
REVOKE ALL ON FUNCTION same FROM PUBLIC;
SET ROLE few_pages_guest;
SELECT same(1, 1);
RESET ROLE;
DROP ROLE few_pages_guest;
DROP SEQUENCE ticket;
DROP FUNCTION gives, given, same, either, twice, steps, taken;

\echo a join to a key with a constant added
SELECT few('SELECT loan.id FROM reader JOIN loan ON reader.id = loan.id OR reader.id = loan.id + 1 WHERE mail = ''m70'' ORDER BY 1 LIMIT 5');
SELECT few('SELECT reader.id FROM loan JOIN reader ON reader.id - 2 = loan.id OR -3 + reader.id = giver WHERE day = 20 ORDER BY 1 LIMIT 5');
SELECT few('SELECT amounts.id FROM reader JOIN amounts ON reader.id = amounts.id + 1 WHERE mail = ''m70'' ORDER BY 1 LIMIT 1');
CREATE TABLE edge (small int, large bigint);
INSERT INTO edge VALUES (-2147483648, -9223372036854775808), (2147483647, 9223372036854775807), (NULL, NULL), (7, 9);
ANALYZE edge;
SELECT large, id FROM edge LEFT JOIN loan ON id + 1 = large OR id - 1 = large OR giver + 1 = small OR giver - 1 = small ORDER BY 1, 2;
DROP TABLE edge;

\echo long lists
PREPARE listed(int[]) AS SELECT count(*) FILTER (WHERE taker = ANY ($1)), count(*) FILTER (WHERE taker <> ALL ($1)),
    count(*) FILTER (WHERE (id = ANY ($1)) IS NULL), count(*) FILTER (WHERE (taker = ANY ($1)) IS NULL) FROM loan;
EXECUTE listed('{1,2,2,70}');
EXECUTE listed('{1,NULL}');
EXECUTE listed('{}');
EXECUTE listed(NULL);
SELECT count(*) FROM loan WHERE taker NOT IN (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 5000000000);
SELECT count(*) FROM reader WHERE mail || '' IN ('m1', 'm2', 'm3', 'm4', 'm5', 'm6', 'm7', 'm8', 'm9', 'm', NULL);
SELECT count(*) FROM reader WHERE id / 2.0 IN (1, 1.50, 2.000, 4, 5, 6, 7, 8, 9, 0.1, 'NaN');

\echo an argument that looks like another value of the body
CREATE FUNCTION rolled(int) RETURNS TABLE (one int, given int) STABLE LANGUAGE sql
    AS 'SELECT * FROM (SELECT 1, $1 FROM reader GROUP BY ROLLUP ($1)) sums';
SELECT * FROM rolled(1) ORDER BY given;
DROP FUNCTION few, loans, rolled;
DROP VIEW amounts;
DROP TABLE reader, loan, fee, visit;
