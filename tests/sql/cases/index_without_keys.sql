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
