-- a prepared statement keeps its literals, and converts with the time zone of each run
SET TimeZone = 'UTC';
CREATE TABLE days (at timestamptz) PARTITION BY RANGE (at);
CREATE TABLE early PARTITION OF days FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
INSERT INTO days VALUES ('2019-12-31 15:00');
PREPARE q AS SELECT '2020-01-01'::timestamptz = '2020-01-01 00:00+00', '2020-01-01'::timestamptz::text, date '2020-01-02'::text,
    extract(hour FROM timestamptz '2020-01-01'), timestamptz '2020-03-01' - interval '1 month', date_trunc('day', timestamptz '2020-01-01');
PREPARE c AS SELECT date '2020-01-01'::timestamptz, (SELECT count(*) FROM days WHERE at = date '2020-01-01');
PREPARE d AS SELECT count(*) FROM days WHERE at = date '2020-01-01';
EXECUTE q;
EXECUTE c;
EXECUTE d;
SET TimeZone = 'Asia/Tokyo';
SET DateStyle = German;
EXECUTE q;
EXECUTE c;
EXECUTE d;
RESET ALL;
DEALLOCATE ALL;
DROP TABLE days;
-- a default may name a sequence of its own table
CREATE TABLE t (id serial, o int DEFAULT currval('t_id_seq'));
INSERT INTO t DEFAULT VALUES RETURNING *;
-- a WITH name that hides a table
CREATE VIEW v AS WITH t AS (SELECT 1 AS n) SELECT n, o.id FROM t, public.t o;
SELECT pg_get_viewdef('v');
DROP TABLE t CASCADE;
SELECT pg_advisory_xact_lock(1)::text = '';
-- privileges on partitions that CASCADE reaches, and on the default of a new column
CREATE ROLE small_owner;
CREATE TABLE p (id int PRIMARY KEY);
CREATE TABLE c (id int REFERENCES p) PARTITION BY LIST (id);
CREATE TABLE c1 PARTITION OF c DEFAULT;
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1';
REVOKE ALL ON FUNCTION f FROM PUBLIC;
ALTER TABLE p OWNER TO small_owner;
GRANT TRUNCATE ON c TO small_owner;
SET ROLE small_owner;
SET client_min_messages = warning;
TRUNCATE p CASCADE;
TRUNCATE c;
ALTER TABLE p ADD n int DEFAULT f();
RESET ROLE;
DROP TABLE c, p;
DROP FUNCTION f;
DROP ROLE small_owner;
-- the zeros inside a factor cost nothing
SET statement_timeout = '20s';
SELECT variance(9e65000 + g) FROM generate_series(1, 5) g;
-- the sums need not fit into a numeric
SELECT variance(9e131071 + g), stddev_pop(9e131071 + g) FROM generate_series(1, 5) g;
