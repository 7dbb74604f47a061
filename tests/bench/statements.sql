-- statements.sql: the input of statements.sh. A paragraph that begins with "row:" is measured, and any other makes tables.
-- "values:" gives the parameters of a row. "before:" has steps of other sessions, which end after each round. With "made:", the
-- paragraph is a query that gives the text to measure.

CREATE TABLE u (id int PRIMARY KEY, e text UNIQUE);
INSERT INTO u SELECT g, 'e' || g FROM generate_series(1, 20000) g;
CREATE TABLE o (id bigint PRIMARY KEY, a int, b int, t int, s text);
INSERT INTO o SELECT g, g % 20000, g * 7 % 20000, g, md5(g::text) FROM generate_series(1, 200000) g;
CREATE TABLE i AS SELECT id o, 1 q FROM o;
CREATE INDEX ON o (a); CREATE INDEX ON o (b); CREATE INDEX ON o (t); CREATE INDEX ON o (s text_pattern_ops); CREATE INDEX ON i (o);
CREATE FUNCTION eq(int, int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT $1 = $2';
CREATE FUNCTION os() RETURNS SETOF o STABLE LANGUAGE sql AS 'SELECT * FROM o';
CREATE TABLE docs (id int, s text, j jsonb);
INSERT INTO docs SELECT g, long, jsonb_build_object('text', long)
    FROM generate_series(1, 3000) g, LATERAL (SELECT string_agg(md5((g * 1000 + n)::text), '') long FROM generate_series(1, 470) n) l;
CREATE TABLE moments AS SELECT timestamp '2020-01-01' + g * interval '1 hour' AS at FROM generate_series(1, 20000) g;
CREATE TABLE jobs (id int PRIMARY KEY, is_done bool NOT NULL DEFAULT false);
INSERT INTO jobs SELECT generate_series(1, 150000);
CREATE INDEX ON jobs (id) WHERE NOT is_done;
CREATE TABLE sink (id int, s text, n numeric);
CREATE TABLE by_time (t int, v int) PARTITION BY RANGE (v);
CREATE TABLE by_key (id int PRIMARY KEY, v int) PARTITION BY RANGE (id)

DO $$ BEGIN
    FOR n IN 0..99 LOOP
        EXECUTE format('CREATE TABLE by_time%s PARTITION OF by_time FOR VALUES FROM (%s) TO (%s)', n, n, n + 1);
    END LOOP;
    FOR n IN 0..999 LOOP
        EXECUTE format('CREATE TABLE by_key%s PARTITION OF by_key FOR VALUES FROM (%s) TO (%s)', n, n * 10, n * 10 + 10);
    END LOOP;
    FOR n IN 1..14 LOOP
        EXECUTE format('CREATE TABLE d%s AS SELECT g id, g + %s v FROM generate_series(0, 20000) g; ALTER TABLE d%s ADD PRIMARY KEY (id)', n, n, n);
    END LOOP;
END $$;
INSERT INTO by_time SELECT g, g % 100 FROM generate_series(1, 100000) g;
CREATE INDEX ON by_time (t);
INSERT INTO by_key SELECT g, g FROM generate_series(0, 9999) g;
PREPARE look_up(int) AS SELECT v FROM by_key WHERE id = $1

VACUUM ANALYZE

UPDATE jobs SET is_done = true WHERE id <= 20000

-- row: PL/pgSQL, 5,000 assignments to elements
DO $$ DECLARE a int[]; BEGIN FOR k IN 1..5000 LOOP a[k] := k; END LOOP; END $$

-- row: PL/pgSQL, 5,000 elements of a jsonb
DO $$ DECLARE j jsonb := (SELECT jsonb_agg(g) FROM generate_series(1, 5000) g); s text;
BEGIN FOR k IN 0..4999 LOOP s := j ->> k; END LOOP; END $$

-- row: PL/pgSQL, 100,000 sums
DO $$ DECLARE s bigint := 0; BEGIN FOR k IN 1..100000 LOOP s := s + k; END LOOP; END $$

-- row: a scalar SQL function
SELECT * FROM o WHERE eq(a, 7) ORDER BY id

-- row: a set-returning SQL function
SELECT * FROM os() WHERE id = 7

-- row: a join with a group
SELECT * FROM o JOIN (SELECT o k, sum(q) FROM i GROUP BY 1) x ON k = id WHERE id = 7

-- row: a left join of a join
SELECT * FROM u LEFT JOIN (o JOIN i ON i.o = o.id) ON a = u.id WHERE e = 'e7' ORDER BY o.id

-- row: a join behind a left join
SELECT * FROM o LEFT JOIN i ON i.o = o.id JOIN u ON u.id = a WHERE e = 'e7' ORDER BY o.id

-- row: a page in an order of two columns
SELECT * FROM o ORDER BY t DESC, id DESC LIMIT 20

-- row: the first rows of a cursor
BEGIN; DECLARE c CURSOR FOR SELECT * FROM o JOIN u ON u.id = a ORDER BY t; FETCH 20 FROM c; COMMIT

-- row: DISTINCT ON with a LIMIT
SELECT DISTINCT ON (a) * FROM o ORDER BY a, t LIMIT 20

-- row: groups with a LIMIT
SELECT u.id, count(o.id) FROM u LEFT JOIN o ON a = u.id GROUP BY 1 ORDER BY 1 LIMIT 20

-- row: a window with a LIMIT
SELECT row_number() OVER (ORDER BY id), id FROM o LIMIT 20

-- row: a list of 2,000 values
SELECT count(*) FROM u WHERE id + 0 = ANY (ARRAY(SELECT generate_series(1, 4000, 2)))

-- row: OR over two indexes
SELECT * FROM o WHERE a = 7 OR b = 7 ORDER BY id

-- row: LIKE with a parameter
-- values: ["abc%"]
SELECT * FROM o WHERE s LIKE $1 ORDER BY id

-- row: an optional filter
-- values: ["7"]
SELECT * FROM o WHERE $1::int IS NULL OR a = $1 ORDER BY id

-- row: a list of composite keys
SELECT * FROM o WHERE (a, b) IN ((1, 7), (2, 14)) ORDER BY id

-- row: a costly column below a LIMIT
SELECT id, (SELECT sum(t) FROM o WHERE a = u.id) FROM u ORDER BY length(e), id LIMIT 20

-- row: long values that are only counted
SELECT count(s), count(*) FILTER (WHERE j IS NOT NULL) FROM docs

-- row: the newest rows of a join of 15 tables
SELECT o.id, d1.v, d14.v FROM o JOIN d1 ON d1.id = a JOIN d2 ON d2.id = b JOIN d3 ON d3.id = a JOIN d4 ON d4.id = b JOIN d5 ON d5.id = a
    JOIN d6 ON d6.id = b JOIN d7 ON d7.id = a JOIN d8 ON d8.id = b JOIN d9 ON d9.id = a JOIN d10 ON d10.id = b JOIN d11 ON d11.id = a
    JOIN d12 ON d12.id = b JOIN d13 ON d13.id = a JOIN d14 ON d14.id = b ORDER BY t DESC LIMIT 20

-- row: the head of a queue behind 20,000 finished jobs
SELECT id FROM jobs WHERE NOT is_done ORDER BY id LIMIT 5 FOR UPDATE SKIP LOCKED

-- row: to_char() of 20,000 dates
SELECT max(to_char(at, 'YYYY-MM-DD')) FROM moments

-- row: a count over an index range
SELECT count(*) FROM o WHERE b < 1000

-- row: a left join that is not used
SELECT count(*) FROM i LEFT JOIN o ON id = i.o

-- row: the newest rows of 100 partitions
SELECT * FROM by_time ORDER BY t DESC LIMIT 10

-- row: a prepared look-up in 1,000 partitions
EXECUTE look_up(4711)

-- row: pg_type by name
SELECT typlen FROM pg_type WHERE typname = 'o'

-- row: the types of a table's columns
SELECT attname, typname FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 'o'::regclass AND attnum > 0 ORDER BY attnum

-- row: ADD and DROP COLUMN
ALTER TABLE sink ADD x int; ALTER TABLE sink DROP x

CREATE TABLE priced AS SELECT (g::bigint * 7919 % 200003 / 4.0)::numeric(12, 2) price, repeat(md5(g::text), 20) pad FROM generate_series(1, 200000) g;
CREATE INDEX ON priced (price)

VACUUM ANALYZE priced

-- row: a sum over an index of numerics
SELECT sum(price) FROM priced WHERE price < 5000

-- row: a count of 15,000 rows by an index of a large table
SELECT count(*) FROM priced WHERE price < 3750

CREATE TABLE versions (id int PRIMARY KEY, v int);
CREATE INDEX ON versions (v);
CREATE PROCEDURE add_versions() LANGUAGE plpgsql AS $$ BEGIN FOR n IN 1..1000 LOOP UPDATE versions SET v = v + 1; COMMIT; END LOOP; END $$;
CREATE PROCEDURE hold() LANGUAGE sql AS 'SELECT count(*) FROM versions';
CREATE TABLE loaded (id int, s text, n numeric);
CREATE SEQUENCE round;
DO $$ BEGIN
    FOR n IN 1..40 LOOP
        EXECUTE format('PREPARE join%s(int) AS SELECT o.id, d.v + %s FROM o JOIN u ON u.id = a JOIN d%s d ON d.id = b WHERE o.id = $1', n, n, 1 + n % 14);
        EXECUTE format('PREPARE change%s(int) AS UPDATE d%s SET v = v + %s WHERE id = $1 + %s', n, 1 + n % 14, n, 100 * n);
    END LOOP;
END $$

-- row: VACUUM of one row with 2,000 versions
-- before: [["w", "TRUNCATE versions; INSERT INTO versions VALUES (1, 0)"], ["a", "BEGIN ISOLATION LEVEL REPEATABLE READ; CALL hold()"], ["w", "CALL add_versions()"], ["b", "BEGIN ISOLATION LEVEL REPEATABLE READ; CALL hold()"], ["w", "CALL add_versions()"], ["a", "COMMIT"]]
VACUUM versions

-- row: a DDL, and 40 prepared joins of other tables
-- made: one text
SELECT 'BEGIN; ALTER TABLE sink ALTER n SET DEFAULT ' || nextval('round') || '; COMMIT;' ||
    (SELECT string_agg(format('EXECUTE join%s(7)', n), '; ') FROM generate_series(1, 40) n)

-- row: a DDL, and 40 prepared changes of other tables
-- made: one text
SELECT 'BEGIN; ALTER TABLE sink ALTER n SET DEFAULT ' || nextval('round') || '; COMMIT;' ||
    (SELECT string_agg(format('EXECUTE change%s(7)', n), '; ') FROM generate_series(1, 40) n)

-- row: an INSERT of 1,000 literal rows
-- made: with new values each time
SELECT 'INSERT INTO loaded VALUES ' || string_agg(format('(%s, %L, %s.5)', id, md5(id::text), id), ', ')
    FROM (SELECT nextval('round') AS id FROM generate_series(1, 1000)) new
