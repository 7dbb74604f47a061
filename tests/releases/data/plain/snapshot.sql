-- Reads a snapshot. A restored directory has none.
SELECT snapshot_name FROM v_snapshots;
SELECT count(*), sum(amount) FROM orders AS OF SNAPSHOT early;
SELECT id, md5(t) FROM more.long_values AS OF SNAPSHOT early ORDER BY id;
