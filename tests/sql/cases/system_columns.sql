-- ctid, xmin and xmax as applications use them. Their numbers differ from PostgreSQL's, so few are shown.
SELECT '(1,2)'::tid, '( 4294967295, 65535)'::tid, '(-1,0)'::tid, '{"(0,1)",NULL}'::tid[], '(1,2)'::tid < '(2,1)', '(1,2)'::tid::text;
SELECT '(4294967296,1)'::tid;
SELECT '(1,65536)'::tid;
SELECT '(1,2'::tid;
SELECT '1,2'::tid;
SELECT ''::tid;
CREATE TABLE t (k int, v text);
INSERT INTO t VALUES (1, 'a'), (1, 'b'), (2, 'c'), (2, 'd'), (3, 'e'), (3, 'f') RETURNING ctid, xmax, k;
SELECT ctid, pg_typeof(ctid), pg_typeof(xmin), v FROM t ORDER BY ctid DESC;
SELECT v FROM t WHERE ctid = '(0,2)';
SELECT v FROM t WHERE ctid IN ('(0,3)', '(0,1)', '(0,3)', '(0,0)', '(0,999)', '(4294967295,1)', NULL);
SELECT v FROM t WHERE ctid = ANY (NULL) OR ctid IS NULL;
SELECT v FROM t WHERE ctid > '(0,4)' AND ctid < '(1,0)';
SELECT a.v, b.ctid FROM t a LEFT JOIN t b ON b.ctid = a.ctid AND b.k = 2 ORDER BY 1;
SELECT k, min(ctid), max(ctid), count(DISTINCT ctid) FROM t GROUP BY k ORDER BY k;
SELECT v, (SELECT count(*) FROM t i WHERE i.ctid < t.ctid), (SELECT ctid) FROM t ORDER BY v;
CREATE TABLE kept AS SELECT ctid AS place, v FROM t;
CREATE UNIQUE INDEX ON kept (place);
SELECT t.v FROM kept JOIN t ON t.ctid = place WHERE place = '(0,5)';

-- duplicates and batches
BEGIN;
DELETE FROM t a USING t b WHERE a.k = b.k AND a.ctid < b.ctid RETURNING a.ctid, a.v;
ROLLBACK;
BEGIN;
DELETE FROM t WHERE ctid NOT IN (SELECT min(ctid) FROM t GROUP BY k) RETURNING v;
ROLLBACK;
BEGIN;
DELETE FROM t WHERE ctid IN (SELECT ctid FROM t ORDER BY v LIMIT 2);
DELETE FROM t WHERE ctid = ANY (ARRAY(SELECT ctid FROM t ORDER BY v LIMIT 1 FOR UPDATE SKIP LOCKED)) RETURNING v;
WITH batch AS (SELECT ctid FROM t WHERE k = 3 FOR UPDATE) UPDATE t SET k = 4 FROM batch WHERE t.ctid = batch.ctid;
SELECT * FROM t ORDER BY v;
ROLLBACK;

-- names
SELECT ctid FROM t, kept;
SELECT ctid FROM (SELECT * FROM t) s;
SELECT ctid FROM t GROUP BY k;
CREATE VIEW plain AS SELECT * FROM t;
SELECT xmin FROM plain;
DELETE FROM plain WHERE ctid = '(0,1)';
CREATE VIEW versioned AS SELECT ctid AS place, xmin AS version, v FROM t;
SELECT pg_get_viewdef('versioned');
SELECT place, v FROM versioned WHERE place = '(0,1)' AND version = (SELECT xmin FROM t WHERE v = 'b');
UPDATE versioned SET v = 'z' WHERE place = '(0,6)' RETURNING v, version = pg_current_xact_id()::xid;
DROP TABLE t;
CREATE ROLE reader;
GRANT SELECT (v) ON t TO reader;
SET ROLE reader;
SELECT ctid FROM t;
RESET ROLE;
DROP TABLE t, kept CASCADE;
DROP ROLE reader;

-- optimistic locking
CREATE TABLE doc (id int PRIMARY KEY, body text, tags int[] DEFAULT '{1}');
CREATE INDEX ON doc USING gin (tags);
INSERT INTO doc VALUES (1, 'a') RETURNING xmin AS first \gset
UPDATE doc SET body = body WHERE id = 1 AND xmin = :'first' RETURNING xmin AS second \gset
SELECT xmin = :'first', xmin = :'second', xmin::text::int > 2 FROM doc;
UPDATE doc SET body = 'stale' WHERE id = 1 AND xmin = :'first';
SELECT id FROM doc FOR UPDATE;
BEGIN;
UPDATE doc SET body = 'undone';
ROLLBACK;
SET client_min_messages = warning;
VACUUM (FULL) doc;
RESET client_min_messages;
SET enable_seqscan = off;
SELECT xmin = :'second' FROM doc WHERE id = 1 UNION ALL SELECT xmin = :'second' FROM doc WHERE tags @> '{1}';
RESET enable_seqscan;
INSERT INTO doc VALUES (1, 'b'), (2, 'c') ON CONFLICT (id) DO UPDATE SET body = excluded.body
    RETURNING id, xmax = 0, xmax::text::int > 0, xmin = pg_current_xact_id()::xid;
INSERT INTO doc VALUES (2), (3) ON CONFLICT DO NOTHING RETURNING id, doc.xmax;
INSERT INTO doc SELECT generate_series(4, 9);
SELECT count(*) FROM doc GROUP BY xmin::text ORDER BY 1;
DELETE FROM doc WHERE id = 9 RETURNING xmin = (SELECT xmin FROM doc WHERE id = 8);

-- An update gives a row another ctid, so a statement with the former one finds nothing.
CREATE TABLE sheet (id int PRIMARY KEY, v int, tags int[] DEFAULT '{1}');
CREATE INDEX ON sheet USING gin (tags);
INSERT INTO sheet VALUES (1, 0) RETURNING ctid AS first \gset
UPDATE sheet SET v = 1 WHERE ctid = :'first' RETURNING ctid AS second \gset
UPDATE sheet SET v = 2 WHERE ctid = :'first';
DELETE FROM sheet WHERE ctid::text = :'first';
BEGIN;
UPDATE sheet SET v = 3 WHERE ctid = :'second' RETURNING ctid AS undone \gset
UPDATE sheet SET v = 4 WHERE ctid = :'undone' RETURNING ctid IN (:'first', :'second', :'undone');
ROLLBACK;
SELECT v FROM sheet WHERE ctid IN (:'first', :'second', :'undone');
INSERT INTO sheet VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET v = 5 RETURNING ctid AS third \gset
SET enable_seqscan = off;
SELECT ctid = :'third', ctid = :'second' FROM sheet WHERE id = 1 UNION ALL SELECT ctid = :'third', ctid = :'second' FROM sheet WHERE tags @> '{1}';
RESET enable_seqscan;
DO $$
DECLARE place tid := (SELECT ctid FROM sheet); former tid;
BEGIN
    FOR i IN 1 .. 300 LOOP
        former := place;
        UPDATE sheet SET v = v + 1 WHERE ctid = place RETURNING ctid INTO STRICT place;
        ASSERT place <> former;
    END LOOP;
END $$;
SELECT v FROM sheet;
TRUNCATE sheet;

-- A savepoint has an id of its own, which shares the fate of its rows.
BEGIN;
SAVEPOINT a;
SAVEPOINT b;
INSERT INTO sheet VALUES (1) RETURNING xmin AS released \gset
RELEASE b;
INSERT INTO sheet VALUES (2);
SAVEPOINT c;
INSERT INTO sheet VALUES (0) RETURNING xmin AS undone \gset
ROLLBACK TO c;
INSERT INTO sheet VALUES (2) ON CONFLICT (id) DO UPDATE SET id = 3 RETURNING xmax = xmin;
RELEASE a;
INSERT INTO sheet VALUES (4);
DO $$ BEGIN INSERT INTO sheet VALUES (5); EXCEPTION WHEN unique_violation THEN NULL; END $$;
SELECT id, xmin = pg_current_xact_id()::xid, rank() OVER (ORDER BY xmin::text::int8) FROM sheet ORDER BY id;
SELECT txid_current() >> 32 << 32 AS epoch \gset
SELECT txid_status(:epoch + :released), txid_status(:epoch + :undone);
SELECT count(*) FROM txid_snapshot_xip(txid_current_snapshot()) id WHERE id = :epoch + :released;
COMMIT;
SELECT txid_status(:epoch + :released), txid_status(:epoch + :undone);
DROP TABLE sheet;

-- transaction ids
BEGIN;
SELECT txid_current_if_assigned(), pg_current_xact_id_if_assigned();
UPDATE doc SET body = 'd' WHERE id = 1;
SELECT txid_current_if_assigned() = txid_current(), pg_current_xact_id_if_assigned()::text = txid_current()::text;
SELECT id FROM doc WHERE xmin = pg_current_xact_id()::xid;
SELECT backend_xid = pg_current_xact_id()::xid FROM pg_stat_activity WHERE pid = pg_backend_pid();
SELECT txid_current() AS earlier \gset
COMMIT;
BEGIN READ ONLY;
SELECT txid_current() > :earlier, txid_current() = txid_current();
COMMIT;
DROP TABLE doc;

-- partitions
CREATE TABLE parted (k int, v text) PARTITION BY LIST (k);
CREATE TABLE one PARTITION OF parted FOR VALUES IN (1);
CREATE TABLE rest PARTITION OF parted DEFAULT;
INSERT INTO parted VALUES (1, 'a'), (2, 'b'), (3, 'c') RETURNING tableoid::regclass, ctid;
SELECT v FROM parted WHERE ctid = '(0,1)' ORDER BY v;
UPDATE parted SET k = 1 WHERE v = 'c' RETURNING tableoid::regclass, ctid;
DELETE FROM parted WHERE (tableoid, ctid) IN (SELECT tableoid, ctid FROM parted WHERE v = 'b') RETURNING v;
DROP TABLE parted;
