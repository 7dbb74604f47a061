-- These changes of type leave the rows in place, so they keep their xmin.
CREATE TABLE t (v varchar(5), n numeric(5, 2) UNIQUE, s timestamp(2), b varbit(3));
INSERT INTO t VALUES ('abc', 1.25, '2020-01-01 10:00:00.25', '101');
CREATE TABLE written AS SELECT xmin::text AS x FROM t;
ALTER TABLE t ALTER v TYPE varchar(9) USING v::varchar(9), ALTER n TYPE numeric(9, 2), ALTER s TYPE timestamp(4), ALTER b TYPE varbit(5);
INSERT INTO t VALUES ('abcdefghi', 1234567.25, '2020-01-01 10:00:00.12345', '10101');
SELECT t.*, t.xmin::text = x AS is_same FROM t, written ORDER BY n;
ALTER TABLE t ALTER v TYPE text USING v::varchar(2), ALTER n TYPE numeric(12, 1), ALTER s TYPE timestamp(0);
SELECT t.*, t.xmin::text = x AS is_same FROM t, written ORDER BY n;
DROP TABLE t, written;
-- So do these, although the indexes and keys are made again.
CREATE DOMAIN label AS varchar(5);
CREATE DOMAIN short_label AS text CHECK (length(VALUE) < 9);
CREATE TABLE t (v varchar(4) PRIMARY KEY, d short_label, s timestamp UNIQUE, i interval day, j interval second(2), c cidr, w text, b bit(3));
CREATE TABLE child (v varchar(4) REFERENCES t);
CREATE INDEX ON t (upper(w));
INSERT INTO t VALUES ('abc', 'de', '2020-01-01 10:00', '2 days', '1.25 s', '10.0.0.0/8', 'é', '101');
INSERT INTO child VALUES ('abc');
ALTER TABLE t ADD late text DEFAULT 'added';
CREATE TABLE written AS SELECT xmin::text AS x FROM t;
SET TimeZone = 'Etc/UTC';
ALTER TABLE t ALTER v TYPE label, ALTER d TYPE text, ALTER s TYPE timestamptz, ALTER i TYPE interval minute, ALTER j TYPE interval(4),
    ALTER c TYPE inet, ALTER w TYPE text COLLATE "C", ALTER b TYPE varbit, ALTER late TYPE text COLLATE "C";
SELECT t.*, t.xmin::text = x AS is_same FROM t, written;
SET enable_seqscan = off;
SELECT v FROM t WHERE upper(w) = 'é';
SELECT v FROM t WHERE s = '2020-01-01 11:00+01';
RESET enable_seqscan;
INSERT INTO t (v) VALUES ('abc');
DELETE FROM t;
-- Each of these changes or checks the values.
CREATE FUNCTION rewrites(change text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE 'ALTER TABLE t ALTER ' || change;
    RAISE EXCEPTION '%', (SELECT t.xmin::text <> x FROM t, written);
EXCEPTION WHEN raise_exception THEN
    RETURN SQLERRM;
END$$;
SET TimeZone = 'Europe/London';
SELECT change, rewrites(change) FROM unnest(ARRAY['s TYPE timestamp', 'd TYPE short_label', 'd TYPE label', 'v TYPE varchar(4)',
    'i TYPE interval hour', 'j TYPE interval(3)', 'j TYPE interval minute', 'c TYPE cidr', 'b TYPE bit(3)', 'w TYPE name']) change;
RESET TimeZone;
DROP FUNCTION rewrites;
DROP TABLE t, child, written;
DROP DOMAIN label, short_label;
