-- Children get the columns and CHECKs of their parents, and ALTER TABLE keeps them alike.
CREATE VIEW columns AS SELECT attrelid::regclass::text, attname, atttypid::regtype, attnotnull, attislocal, attinhcount
    FROM pg_attribute WHERE attrelid::regclass::text ~ '^[a-d]$' AND attnum > 0 AND NOT attisdropped ORDER BY 1, attnum;
CREATE VIEW checks AS SELECT conrelid::regclass::text, conname, convalidated, conislocal, coninhcount
    FROM pg_constraint WHERE conrelid::regclass::text ~ '^[a-d]$' AND contype = 'c' ORDER BY 1, 2;
CREATE TABLE a (x int DEFAULT 1 CHECK (x > 0), y text, CONSTRAINT mine CHECK (x < 9) NO INHERIT);
CREATE TABLE b (y text NOT NULL, z int, CONSTRAINT a_x_check CHECK (x > 0)) INHERITS (a);
CREATE TABLE c (x int DEFAULT 2) INHERITS (a);
CREATE TABLE d () INHERITS (b, c);
CREATE TABLE d (x bigint) INHERITS (b, c);
CREATE TABLE d () INHERITS (b, b);
CREATE TABLE d () INHERITS (checks);
CREATE TABLE d (x int DEFAULT 3) INHERITS (c, b);
TABLE columns;
TABLE checks;
SELECT inhrelid::regclass, inhparent::regclass, inhseqno FROM pg_inherits ORDER BY 1, 3;
SELECT objid::regclass, refobjid::regclass, deptype FROM pg_depend
    WHERE classid = 'pg_class'::regclass AND refclassid = classid AND objid = 'd'::regclass ORDER BY 2;
\d+ b
\d d
INSERT INTO d (y) VALUES ('d');
ALTER TABLE ONLY a ADD z int;
ALTER TABLE a ADD z text;
ALTER TABLE a ADD z int CHECK (z > 0), ADD n serial;
ALTER TABLE a ADD CONSTRAINT later CHECK (x < 3) NOT VALID;
ALTER TABLE a VALIDATE CONSTRAINT later;
ALTER TABLE ONLY a ADD CHECK (x < 100);
ALTER TABLE b DROP CONSTRAINT later;
ALTER TABLE b DROP x;
ALTER TABLE b ALTER x TYPE bigint;
ALTER TABLE b RENAME x TO w;
ALTER TABLE ONLY a RENAME x TO w;
ALTER TABLE a RENAME x TO w;
ALTER TABLE a RENAME CONSTRAINT later TO small;
SET client_min_messages = warning;
ALTER TABLE a ALTER w TYPE bigint USING w - 1, ALTER y SET DEFAULT 'y', ADD PRIMARY KEY (w);
RESET client_min_messages;
ALTER TABLE a VALIDATE CONSTRAINT small;
INSERT INTO d DEFAULT VALUES;
TABLE a;
TABLE columns;
TABLE checks;
ALTER TABLE a DROP y, DROP n, DROP CONSTRAINT a_x_check;
ALTER TABLE ONLY a DROP CONSTRAINT small;
TABLE columns;
TABLE checks;
ALTER TABLE a INHERIT d;
ALTER TABLE d INHERIT b;
ALTER TABLE d NO INHERIT a;
ALTER TABLE c NO INHERIT a;
ALTER TABLE a RENAME w TO v;
ALTER TABLE a ALTER w TYPE int;
ALTER TABLE c DROP CONSTRAINT a_z_check;
ALTER TABLE c INHERIT a;
TABLE columns;
TABLE checks;
CREATE TABLE parted (w bigint NOT NULL, z int) PARTITION BY LIST (w);
CREATE TABLE wrong () INHERITS (parted);
CREATE TABLE wrong () INHERITS (a) PARTITION BY LIST (w);
ALTER TABLE parted ATTACH PARTITION a DEFAULT;
CREATE TEMP TABLE t1 (n int);
CREATE TABLE wrong () INHERITS (t1);
CREATE TEMP TABLE t2 () INHERITS (t1);
INSERT INTO t2 VALUES (1);
TABLE t1;
DROP TABLE t1 CASCADE;
CREATE VIEW of_child AS SELECT z FROM d;
DROP TABLE b;
DROP TABLE a, b CASCADE;
SELECT count(*) FROM pg_inherits;
DROP TABLE c, parted;
DROP VIEW columns, checks;

-- ANALYZE notices that the last child or partition has gone.
CREATE TABLE bereft (n int);
CREATE TABLE blessed (n int);
CREATE TABLE emptied (n int) PARTITION BY LIST (n);
CREATE TABLE heir () INHERITS (bereft, blessed);
CREATE TABLE part PARTITION OF emptied DEFAULT;
ALTER TABLE heir NO INHERIT bereft;
DROP TABLE part;
SELECT relname, relhassubclass FROM pg_class WHERE relname IN ('bereft', 'blessed', 'emptied') ORDER BY 1;
ANALYZE bereft, blessed, emptied;
SELECT relname, relhassubclass FROM pg_class WHERE relname IN ('bereft', 'blessed', 'emptied') ORDER BY 1;
DROP TABLE heir, bereft, blessed, emptied;
