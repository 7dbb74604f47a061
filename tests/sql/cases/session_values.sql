-- setseed() gives PostgreSQL's series, whatever runs in between.
SELECT setseed(0.25);
SELECT random() FROM generate_series(1, 3);
SELECT setseed(-1), random();
-- The statements of one text share their time, also across transactions.
CREATE TABLE moment (at timestamptz);
INSERT INTO moment VALUES (statement_timestamp()) \; SELECT pg_sleep(0.01) \; BEGIN \; COMMIT \; BEGIN \; INSERT INTO moment VALUES (statement_timestamp()), (now()) \; COMMIT;
SELECT count(*), count(DISTINCT at) FROM moment;
-- A prepared statement keeps its literals until one of its tables changes.
SET TimeZone = 'UTC';
PREPARE kept AS SELECT '2020-01-01'::timestamptz = '2020-01-01 00:00+00', '01/02/2020'::date = '2020-01-02', '2020-01-01 23:00+00'::timestamptz::date = '2020-01-01'
FROM moment LIMIT 1;
EXECUTE kept;
SET TimeZone = 'Asia/Tokyo';
SET DateStyle = 'DMY';
EXECUTE kept;
CREATE TABLE unrelated ();
EXECUTE kept;
ALTER TABLE moment ADD other int;
EXECUTE kept;
RESET TimeZone;
RESET DateStyle;
DEALLOCATE kept;
DROP TABLE moment, unrelated;
-- setval() of another sequence does not change lastval().
CREATE SEQUENCE one;
CREATE SEQUENCE other;
SELECT nextval('one'), setval('other', 50), lastval();
DROP SEQUENCE one, other;
