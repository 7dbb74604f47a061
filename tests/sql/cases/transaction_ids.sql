-- Snapshots as values.
SELECT '10:20:10,14,14,15'::pg_snapshot, '7:7:'::txid_snapshot, '3:9:4,'::pg_snapshot, '{5:8:6}'::pg_snapshot[];
SELECT '20:10:'::pg_snapshot;
SELECT '0:10:'::pg_snapshot;
SELECT '10:20'::pg_snapshot;
SELECT '10:20:20'::txid_snapshot;
SELECT '10:20:15,11'::pg_snapshot;
SELECT '10:20:11;12'::pg_snapshot;
SELECT '10:20:'::pg_snapshot = '10:20:'::pg_snapshot;
CREATE TABLE marks (new pg_snapshot, old txid_snapshot);
INSERT INTO marks VALUES ('10:16:10,13,14', '5000000001:5000000009:5000000004');
SELECT pg_snapshot_xmin(new), pg_snapshot_xmax(new), pg_snapshot_xip(new), txid_snapshot_xmin(old), txid_snapshot_xmax(old),
    txid_snapshot_xip(old) FROM marks;
SELECT n, pg_visible_in_snapshot(n::text::xid8, new), txid_visible_in_snapshot(n + 4999999990, old)
    FROM marks, generate_series(9, 16) n ORDER BY n;
SELECT DISTINCT new FROM marks;

-- Outcomes.
INSERT INTO marks DEFAULT VALUES RETURNING txid_current() AS written \gset
SELECT txid_current() AS empty \gset
BEGIN;
INSERT INTO marks DEFAULT VALUES RETURNING txid_current() AS undone \gset
ROLLBACK;
SELECT txid_status(:written), txid_status(:empty), pg_xact_status(:'undone'), pg_xact_status(pg_current_xact_id());
SELECT txid_status(0), txid_status(1), txid_status(2);
SELECT txid_status(9000000000000000000);
BEGIN;
SELECT txid_visible_in_snapshot(:written, txid_current_snapshot()), age(pg_current_xact_id()::xid);
SELECT pg_visible_in_snapshot(pg_current_xact_id(), pg_current_snapshot());
SELECT age(:'written'::xid8::xid) - age(:'undone'::xid8::xid) >= 2, age('2'::xid);
COMMIT;

-- What monitors ask.
SELECT pg_typeof(datfrozenxid), pg_typeof(datminmxid), age(datfrozenxid) < 200000000, mxid_age(datminmxid) < 200000000
    FROM pg_database WHERE datname = current_database();
CREATE VIEW ages AS SELECT relname, relfrozenxid, age(relfrozenxid) AS age FROM pg_class WHERE relkind = 'r';
SELECT pg_typeof(relfrozenxid), age < 200000000 FROM ages WHERE relname = 'marks';
SELECT to_jsonb(c) ? 'relfrozenxid', (c).relname FROM pg_class c WHERE oid = 'marks'::regclass;
DROP VIEW ages;
DROP TABLE marks;
