-- Conditions that become bounds of an index.
\pset format unaligned
SET enable_bitmapscan = off;
SET random_page_cost = 1;
CREATE TABLE events AS SELECT n AS id, n % 3 AS tenant, date '1980-01-01' + n AS day, timestamp '1980-01-01' + n * interval '1 day' AS made,
  n::real AS score, n % 1000 = 0 AS urgent, nullif(n, 7) AS owner, n::varchar AS code FROM generate_series(1, 5000) n;
CREATE INDEX ON events (tenant, id);
CREATE INDEX ON events (day);
CREATE INDEX ON events (made);
CREATE INDEX ON events (score);
CREATE INDEX ON events (urgent);
CREATE INDEX ON events (owner);
CREATE INDEX ON events (lower(code));
ANALYZE events;
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE made > now() - interval '1 day';
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE made < now() - interval '1 day';
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE made < date '1980-01-05';
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE day > now();
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE score = 1.5;
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE tenant = 1 AND id = ANY ('{1,4}');
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE lower(code) = ANY ('{1,2}');
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE urgent;
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE NOT urgent;
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE owner IS NULL;
CREATE INDEX seventh ON events (id) WHERE code = '7';
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE code = '7' AND id = 7 \g | grep -c seventh
CREATE INDEX either ON events (id) WHERE (id < 9 AND code = '1') OR (id < 9 AND tenant = 2);
EXPLAIN (COSTS OFF) SELECT * FROM events WHERE (id < 9 AND code = '1') OR (id < 9 AND tenant = 2) \g | grep -c either
DROP TABLE events;
