-- Functions of users in partition keys.
CREATE FUNCTION bucket(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$
BEGIN
    IF n < 0 THEN RAISE 'no bucket for %', n; END IF;
    WHILE n = 999 LOOP END LOOP;
    RETURN n % 3;
END $$;
CREATE FUNCTION initial(s text, n int DEFAULT 1) RETURNS text LANGUAGE sql AS 'SELECT left(s, n)';
CREATE TABLE t (n int, s text) PARTITION BY LIST (bucket(n));
CREATE TABLE t0 PARTITION OF t FOR VALUES IN (0);
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1) PARTITION BY RANGE (initial(s));
CREATE TABLE t1a PARTITION OF t1 FOR VALUES FROM ('a') TO ('n');
CREATE TABLE t1n PARTITION OF t1 DEFAULT;
SELECT pg_get_partkeydef('t'::regclass), pg_get_partkeydef('t1'::regclass);
SELECT pg_get_partition_constraintdef('t1'::regclass);
INSERT INTO t VALUES (3, 'x'), (4, 'b'), (7, 'z');
COPY t FROM STDIN;
6	c
\.
INSERT INTO t VALUES (5, 'x');
INSERT INTO t0 VALUES (1, 'x');
UPDATE t SET n = 1 WHERE n = 6;
SELECT tableoid::regclass, * FROM t ORDER BY n;
ALTER TABLE t ADD UNIQUE (n);
ALTER TABLE t DROP COLUMN n;

-- A function that fails or loops costs only its statement.
INSERT INTO t VALUES (9, 'x'), (-1, 'x');
SET statement_timeout = '200ms';
\set VERBOSITY sqlstate
INSERT INTO t VALUES (999, 'x');
\set VERBOSITY default
RESET statement_timeout;

-- A condition on the key prunes.
CREATE FUNCTION scanned(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
        RETURN QUERY SELECT (regexp_matches(line, 'Scan on (\w+).*actual'))[1];
    END LOOP;
END $$;
SELECT scanned('SELECT * FROM t WHERE bucket(n) = 0');
SELECT scanned('SELECT * FROM t WHERE bucket(n) = bucket(4) AND initial(s) = ''c''');

-- ATTACH and a new partition beside the default one check the rows.
CREATE TABLE t2 (s text, n int);
INSERT INTO t2 VALUES ('x', 2), ('x', 3);
ALTER TABLE t ATTACH PARTITION t2 FOR VALUES IN (2);
DELETE FROM t2 WHERE n = 3;
ALTER TABLE t ATTACH PARTITION t2 FOR VALUES IN (2);
CREATE TABLE t1z PARTITION OF t1 FOR VALUES FROM ('z') TO (MAXVALUE);
ALTER TABLE t DETACH PARTITION t2 CONCURRENTLY;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't2'::regclass;
DROP TABLE t2;

-- The writer needs EXECUTE.
CREATE ROLE key_writer;
GRANT INSERT ON t TO key_writer;
REVOKE EXECUTE ON FUNCTION bucket FROM PUBLIC;
SET ROLE key_writer;
INSERT INTO t VALUES (12, 'x');
RESET ROLE;
DROP OWNED BY key_writer;
DROP ROLE key_writer;

-- The table depends on the function, and follows its name and body.
ALTER FUNCTION bucket RENAME TO slot;
SELECT pg_get_partkeydef('t'::regclass);
\! pg_dump -t 't*' -f "$SCRATCH" && grep '^PARTITION BY' "$SCRATCH"
CREATE OR REPLACE FUNCTION slot(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 0';
INSERT INTO t VALUES (10, 'x') RETURNING tableoid::regclass;
SELECT pg_describe_object(classid, objid, objsubid), deptype FROM pg_depend
    WHERE refobjid = 'slot'::regproc;
DROP FUNCTION slot;
DROP FUNCTION initial CASCADE;
SELECT tableoid::regclass, * FROM t ORDER BY n;
DROP FUNCTION slot CASCADE;

-- A function that reads a table, an operator and a cast.
CREATE TABLE regions (id int, name text);
INSERT INTO regions VALUES (1, 'north');
CREATE FUNCTION region(int) RETURNS text IMMUTABLE LANGUAGE sql
    AS 'SELECT name FROM regions WHERE id = $1';
CREATE FUNCTION gap(int, int) RETURNS int IMMUTABLE RETURN abs($1 - $2);
CREATE OPERATOR <-> (FUNCTION = gap, LEFTARG = int, RIGHTARG = int);
CREATE FUNCTION day(int) RETURNS date IMMUTABLE RETURN date '2000-01-01' + $1;
CREATE CAST (int AS date) WITH FUNCTION day;
CREATE TABLE h (n int) PARTITION BY HASH (region(n), (n <-> 5), (n::date));
CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE h1 (n int);
INSERT INTO h1 VALUES (1), (2), (3), (4), (5), (6);
ALTER TABLE h ATTACH PARTITION h1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
TRUNCATE h1;
ALTER TABLE h ATTACH PARTITION h1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO h SELECT generate_series(1, 6);
SELECT pg_get_partkeydef('h'::regclass), tableoid::regclass, n FROM h ORDER BY n;
DROP OPERATOR <-> (int, int);
DROP TABLE h, regions;
DROP CAST (int AS date);

-- A function that writes into the table whose row it places.
CREATE FUNCTION echo(n int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
    IF n BETWEEN 1 AND 2 THEN INSERT INTO e VALUES (n + 1); END IF;
    IF n = 7 THEN DROP TABLE e1; END IF;
    IF n = 8 THEN INSERT INTO e VALUES (n); END IF;
    RETURN n % 2;
END $$;
CREATE FUNCTION liar(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN echo($1); END';
CREATE TABLE e (n int) PARTITION BY LIST (liar(n));
CREATE TABLE e0 PARTITION OF e FOR VALUES IN (0);
CREATE TABLE e1 PARTITION OF e FOR VALUES IN (1);
INSERT INTO e VALUES (1);
SELECT DISTINCT tableoid::regclass, n FROM e ORDER BY n;
\set VERBOSITY sqlstate
INSERT INTO e VALUES (8);
INSERT INTO e VALUES (5), (7);
\set VERBOSITY default
DROP TABLE e;

-- What cannot be a key.
CREATE FUNCTION moody(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
CREATE FUNCTION many(int) RETURNS SETOF int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
CREATE TABLE bad (n int) PARTITION BY LIST (moody(n));
CREATE TABLE bad (n int) PARTITION BY LIST (many(n));
CREATE TABLE bad (n int) PARTITION BY LIST (gap(1, 2));
DROP OPERATOR <-> (int, int);
DROP FUNCTION scanned, region, gap, day, echo, liar, moody, many;
