-- Ranges of ctids. Blocks hold other rows than in PostgreSQL, so results are compared with those of a whole scan.
CREATE TABLE t (id int PRIMARY KEY, k int, v text);
INSERT INTO t SELECT n, n % 7, 'row ' || n FROM generate_series(1, 3000) n;
UPDATE t SET v = repeat(md5(v), 500) WHERE id % 500 = 0;
UPDATE t SET k = k + 1 WHERE id % 3 = 0;
UPDATE t SET k = k + 1 WHERE id % 9 = 0;
DELETE FROM t WHERE id BETWEEN 600 AND 1400;
CREATE INDEX ON t (k);
ANALYZE t;
EXPLAIN (COSTS OFF) SELECT v FROM t WHERE ctid >= '(1,0)' AND ctid < '(2,0)' AND v <> '';
EXPLAIN (COSTS OFF) DELETE FROM t WHERE ctid BETWEEN '(1,0)' AND '(2,0)';
CREATE TABLE whole AS SELECT ctid AS place, * FROM t;
CREATE TABLE bounds AS SELECT place AS b FROM whole WHERE id % 333 = 0
    UNION VALUES ('(0,0)'::tid), ('(1,0)'), ('(2,65535)'), ('(4294967295,65535)'), (NULL);
-- Each pair of bounds gives the right rows, in the order of their ctids.
SELECT count(*) FROM bounds l, bounds h
WHERE ARRAY(SELECT (id, v) FROM t WHERE ctid >= l.b AND ctid < h.b)
        <> ARRAY(SELECT (id, v) FROM whole WHERE place >= l.b AND place < h.b ORDER BY place)
    OR ARRAY(SELECT id FROM t WHERE h.b >= ctid AND l.b < ctid AND k = 3 ORDER BY id)
        <> ARRAY(SELECT id FROM whole WHERE h.b >= place AND l.b < place AND k = 3 ORDER BY id);
SELECT count(*) FROM t WHERE ctid > '(0,0)';
SELECT count(*) FROM t WHERE ctid < '(0,0)';
SELECT count(*) FROM t WHERE ctid <= '(4294967295,65535)';
SELECT count(*) FROM t WHERE ctid > '(4294967295,65535)';
SELECT count(*) FROM t WHERE ctid >= (SELECT min(ctid) FROM t) AND ctid <= (SELECT max(ctid) FROM t);
SELECT count(*), count(DISTINCT id) FROM generate_series(0, 99) n
    JOIN t ON ctid >= format('(%s,0)', n)::tid AND ctid < format('(%s,0)', n + 1)::tid;
SET plan_cache_mode = force_generic_plan;
PREPARE part (tid, tid) AS SELECT count(*) FROM t WHERE ctid BETWEEN $1 AND $2;
EXECUTE part('(0,0)', '(1000,0)');
EXECUTE part('(0,1)', '(0,2)');
EXECUTE part(NULL, '(1000,0)');
RESET plan_cache_mode;
-- A backfill up to the table's size.
ALTER TABLE t ADD copy int;
DO $$ BEGIN
    FOR n IN 0 .. pg_relation_size('t') / current_setting('block_size')::int BY 2 LOOP
        UPDATE t SET copy = id WHERE ctid >= format('(%s,0)', n)::tid AND ctid < format('(%s,0)', n + 2)::tid AND copy IS NULL;
    END LOOP;
END $$;
SELECT count(*), count(copy) FROM t;
DELETE FROM t WHERE ctid >= '(0,0)' AND ctid < '(1000,0)' AND id > 10;
SELECT count(*) FROM t;
CREATE TABLE p (id int) PARTITION BY HASH (id);
CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE p1 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO p SELECT generate_series(1, 20);
SELECT count(*) FROM p WHERE ctid > '(0,1)' AND ctid <= '(0,4)';
DROP TABLE t, whole, bounds, p;
