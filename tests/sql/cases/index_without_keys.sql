-- An index whose function gives no keys refuses the rows on which that function fails.
\set SHOW_CONTEXT never
SET client_min_messages = error;
CREATE FUNCTION fact(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql
  AS 'BEGIN RETURN CASE WHEN n < 2 THEN 1 ELSE n * public.fact(n - 1) END; END';
CREATE TABLE t (n int, wanted bool);
INSERT INTO t VALUES (3, true), (50, false);
CREATE INDEX ON t (wanted) WHERE fact(n) > 1;
CREATE INDEX ON t (fact(n), (n + 1)) WHERE wanted;
INSERT INTO t VALUES (4, true), (60, false);
INSERT INTO t VALUES (50, true);
UPDATE t SET wanted = true;
COPY t FROM STDIN;
50	t
\.
ALTER TABLE t ALTER n TYPE int USING n * 10;
SELECT * FROM t ORDER BY n;
CREATE TABLE parted (n int) PARTITION BY RANGE (n);
CREATE TABLE part PARTITION OF parted DEFAULT;
CREATE INDEX ON parted (fact(n));
INSERT INTO parted VALUES (5);
INSERT INTO parted VALUES (50);
DROP TABLE t, parted;
DROP FUNCTION fact;

-- The function is not called for a row that keeps its inputs, or that ON CONFLICT does not insert.
CREATE TABLE refused (n int);
CREATE FUNCTION picky(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
  AS 'BEGIN IF EXISTS (SELECT FROM public.refused WHERE n = $1) THEN RAISE ''% is refused'', $1; END IF; RETURN $1; END';
CREATE TABLE t (id int PRIMARY KEY, n int, note text, twice int GENERATED ALWAYS AS (n * 2) STORED);
CREATE INDEX ON t (picky(twice));
CREATE TABLE parted (id int PRIMARY KEY, n int, note text) PARTITION BY RANGE (id);
CREATE TABLE low (note text, n int, id int NOT NULL);
ALTER TABLE parted ATTACH PARTITION low FOR VALUES FROM (0) TO (10);
CREATE TABLE high PARTITION OF parted DEFAULT;
CREATE INDEX ON parted (picky(n));
INSERT INTO t VALUES (1, 1), (2, 5);
INSERT INTO parted VALUES (1, 2), (2, 5);
INSERT INTO refused VALUES (2);
UPDATE t SET note = 'a';
UPDATE t SET note = 'b', n = n;
UPDATE t SET n = 1;
INSERT INTO t VALUES (2, 1) ON CONFLICT DO NOTHING;
INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET note = 'c', n = excluded.n;
INSERT INTO t VALUES (2, 1) ON CONFLICT (id) DO UPDATE SET n = excluded.n;
INSERT INTO t VALUES (3, 1) ON CONFLICT DO NOTHING;
MERGE INTO t USING (VALUES (1)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET note = note || 'd';
SELECT * FROM t ORDER BY id;
UPDATE parted SET note = 'a', n = n;
UPDATE parted SET n = 2;
UPDATE parted SET id = 11 WHERE id = 1;
INSERT INTO parted VALUES (2, 2) ON CONFLICT (id) DO UPDATE SET note = 'b';
INSERT INTO parted VALUES (3, 2) ON CONFLICT (id) DO UPDATE SET note = 'b';
SELECT * FROM parted ORDER BY id;
DROP TABLE t, parted, refused;
DROP FUNCTION picky;
