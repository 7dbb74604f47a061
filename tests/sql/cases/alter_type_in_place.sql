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
