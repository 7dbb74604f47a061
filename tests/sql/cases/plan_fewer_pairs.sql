-- Joins on an OR of equalities find their pairs by keys, and work that cannot change the result is left out.
-- The plans of PostgreSQL 15 differ, so only those of RustyDB are judged.
\pset format unaligned
\pset tuples_only on
CREATE TABLE a (id int, x int, y bigint, t text, n numeric, d date, kind text);
INSERT INTO a SELECT i, nullif(i % 400, 7), nullif(i * 7 % 900, 14), nullif(i % 300, 5)::text, i % 50 / 2.0, DATE '2020-01-01' + i % 500,
    CASE WHEN i % 300 > 0 THEN 'number' ELSE 'name' END FROM generate_series(1, 1300) i;
UPDATE a SET t = 'n' || id WHERE kind = 'name';
CREATE TABLE b (id int, x smallint, y int, t varchar(9), n numeric, d timestamp, same int);
INSERT INTO b SELECT i, nullif(i % 350, 9), nullif(i * 3 % 700, 12), 'n' || nullif(i % 700, 1), round(i % 90 / 2.0, 2), TIMESTAMP '2020-01-01' + i * INTERVAL '12 hours', 1
    FROM generate_series(1, 1200) i;
CREATE TABLE visit (id int PRIMARY KEY, guest int, day int, note text);
INSERT INTO visit SELECT i, nullif(i % 5, 4), nullif(i / 20, 30), 'v' || i FROM generate_series(1, 10000) i;
CREATE INDEX ON visit (guest, day);
CREATE INDEX ON visit (day);
CREATE VIEW last_visit AS SELECT DISTINCT ON (guest) * FROM visit ORDER BY guest, day DESC, id;
VACUUM ANALYZE a, b, visit;
CREATE FUNCTION judged(holds bool) RETURNS bool LANGUAGE sql AS $$ SELECT holds OR current_setting('rustydb.statement_memory', true) IS NULL $$;
CREATE FUNCTION plan_of(query text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
    RETURN plan;
END $$;
CREATE FUNCTION pairs(joined text, is_hashed bool DEFAULT true) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; query text := 'SELECT count(*), count(a.id), count(b.id), sum(a.id::bigint * b.id), max(b.t || a.t) FROM a ' || joined;
BEGIN
    EXECUTE format('SELECT q::text FROM (%s) q', query) INTO answer;
    RETURN concat(answer, ' ', judged((plan_of(query)::text LIKE '%"Hash Cond": "%) OR (%') = is_hashed));
END $$;
CREATE FUNCTION reading(most int, query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; read numeric;
BEGIN
    EXECUTE format('SELECT string_agg(q::text, '' '') FROM (%s) q', query) INTO answer;
    SELECT sum(m[1]::numeric * m[2]::numeric) INTO read
        FROM regexp_matches(plan_of(query)::text, '"Actual Rows": ([0-9.]+),[^{}]*"Actual Loops": ([0-9]+),[^{}]*"Relation Name": "visit"', 'g') m;
    RETURN concat(answer, ' ', judged(read <= most));
END $$;

\echo a pair that fits several arms comes once, and NULL fits nothing
SELECT pairs('JOIN b ON b.x = a.x OR a.y = b.y');
SELECT pairs('LEFT JOIN b ON b.x = a.x OR b.id = a.x OR b.y = a.y + 1');
SELECT pairs('RIGHT JOIN b ON (b.x = a.x OR b.y = a.y) AND a.id < b.id');
SELECT pairs('LEFT JOIN b ON b.id IN (a.x, a.id * 2)');
SELECT pairs('JOIN b ON a.y IN (b.y, b.id) OR b.t = a.t');
SELECT pairs('LEFT JOIN b ON b.x = a.x AND b.n = a.n OR b.y = a.y AND a.id % 2 = 0');
\echo equal values that are written differently, and more pairs for a row than a batch has
SELECT pairs('JOIN b ON b.n = a.n OR b.d = a.d');
SELECT pairs('LEFT JOIN b ON b.same = a.x OR b.id = a.id');
\echo a key that fails where its arm would not compute it
SELECT pairs('LEFT JOIN b ON a.kind = ''number'' AND b.id = a.t::int OR a.kind = ''name'' AND b.t = a.t');
SELECT pairs('JOIN b ON b.x <> 0 AND a.x = 1000 / b.x OR a.y = b.y');
SELECT pairs('JOIN b ON a.x = 1000 / b.x OR a.y = b.y');
CREATE TABLE odd AS SELECT i AS id, CASE i WHEN 150 THEN 'NaN' ELSE i::numeric END AS n FROM generate_series(1, 200) i;
SELECT count(*) FROM a LEFT JOIN odd ON odd.n <> 'NaN' AND a.x = odd.n::int OR a.id = odd.id;
DROP TABLE odd;
SELECT pairs('JOIN b ON b.id = 1 AND a.t = repeat(''1'', b.id * b.id) OR a.y = b.y', false);
\echo a cast can change a LIMIT
SELECT DISTINCT ON (id) id FROM a WHERE id = 1 LIMIT 2::bit(1)::int;
SELECT EXISTS (SELECT FROM b WHERE b.id = a.id LIMIT 2::bit(1)::int) FROM a WHERE id = 1;
\echo an arm without a key
SELECT pairs('JOIN b ON b.x = a.x OR b.y IS NULL', false);
SELECT pairs('JOIN b ON b.x NOT IN (a.x, a.id)', false);
SELECT pairs('JOIN b ON b.x = a.x OR b.y = a.y + (random() * 0)::int', false);
\echo the join runs again with other rows and other keys
SELECT g, (SELECT count(*) FROM a JOIN b ON b.x = a.x + g OR b.y + g = a.y WHERE b.id % 3 = g) FROM generate_series(0, 3) g;

\echo a DISTINCT ON with one value of its key
SELECT reading(50, 'SELECT * FROM last_visit WHERE guest = 2');
SELECT reading(100, 'SELECT g, (SELECT note FROM last_visit WHERE guest = g) FROM generate_series(3, 5) g');
SELECT DISTINCT ON (guest, day) id FROM visit WHERE guest = 1 AND day < 3 ORDER BY guest, day, id DESC;
SELECT DISTINCT ON (guest) id, count(*) OVER () FROM visit WHERE guest = 1 ORDER BY guest, id DESC LIMIT 5;
-- PostgreSQL 15 loses the total here.
SELECT judged(count(*) = 2) FROM (SELECT DISTINCT ON (guest) guest FROM visit WHERE guest = 1 GROUP BY ROLLUP (guest, day) ORDER BY guest, day) q;
SELECT DISTINCT ON (guest) id FROM visit WHERE guest = 1 OR guest = 2 ORDER BY guest, id;
SELECT DISTINCT ON (guest) guest FROM visit WHERE guest = 1;
SELECT DISTINCT ON (guest) id FROM visit WHERE guest = 1 ORDER BY guest, id OFFSET 1;
SELECT DISTINCT ON (guest) id FROM visit WHERE guest = 1 ORDER BY guest, id LIMIT 0;

\echo a LIMIT reads little more than the ties of its last row
SELECT reading(160, 'SELECT id FROM visit ORDER BY day, note LIMIT 2 OFFSET 98');

\echo EXISTS is asked before a costly join, and keeps no unused LEFT JOIN alive
SELECT reading(1, 'SELECT l.note FROM (SELECT DISTINCT ON (id) * FROM visit ORDER BY id, day) l JOIN visit v ON v.id = l.id + 1 OR v.id = l.id + 2 WHERE v.id = 3 AND NOT EXISTS (SELECT FROM b WHERE b.id = v.id)');
SELECT judged(plan_of('SELECT a.id FROM a LEFT JOIN visit ON visit.id = a.x WHERE EXISTS (SELECT FROM b WHERE b.y = a.y)')::text NOT LIKE '%visit%');
SELECT count(*) FROM a LEFT JOIN visit ON visit.id = a.x WHERE NOT EXISTS (SELECT FROM b WHERE b.y = a.y);
SELECT count(*) FROM a LEFT JOIN visit ON visit.id = a.x WHERE NOT EXISTS (SELECT FROM b WHERE b.y = visit.day);

DROP VIEW last_visit;
DROP TABLE a, b, visit;
DROP FUNCTION judged, plan_of, pairs, reading;
