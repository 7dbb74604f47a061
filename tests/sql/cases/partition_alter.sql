-- What a partition has from its parent: indexes, keys, checks, foreign keys, columns; ATTACH and DETACH.
CREATE TABLE owner (id int PRIMARY KEY);
INSERT INTO owner VALUES (1), (2), (3), (15);
CREATE TABLE p (gone int, id serial, k int NOT NULL, v text, o int REFERENCES owner ON DELETE CASCADE,
                CONSTRAINT positive CHECK (k >= 0), PRIMARY KEY (id, k)) PARTITION BY RANGE (k);
ALTER TABLE p DROP COLUMN gone;
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10);
CREATE INDEX p_lower ON p (lower(v)) WHERE k > 1;
CREATE UNIQUE INDEX ON p (id);
ALTER TABLE p ADD UNIQUE (v);

-- A table with its columns in another order.
CREATE TABLE p2 (o int, extra int, v text, k int, id int NOT NULL);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
ALTER TABLE p2 DROP COLUMN extra;
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
ALTER TABLE p2 ALTER k SET NOT NULL;
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
ALTER TABLE p2 ADD CONSTRAINT positive CHECK (k > 0);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
ALTER TABLE p2 DROP CONSTRAINT positive, ADD CONSTRAINT positive CHECK (k >= 0);
CREATE INDEX own_lower ON p2 (lower(v)) WHERE k > 1;
INSERT INTO p2 VALUES (9, 'B', 20, 100);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (21);
UPDATE p2 SET o = 1;
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
UPDATE p2 SET k = 12;
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (5) TO (20);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (30) TO (40);
ALTER TABLE p ATTACH PARTITION p FOR VALUES FROM (30) TO (40);
ALTER TABLE p ATTACH PARTITION owner FOR VALUES FROM (30) TO (40);
ALTER TABLE owner ATTACH PARTITION p DEFAULT;
CREATE TABLE p3 PARTITION OF p FOR VALUES FROM (20) TO (30) PARTITION BY LIST (v);
CREATE TABLE p3 PARTITION OF p FOR VALUES FROM (20) TO (30) PARTITION BY LIST (id);
CREATE TABLE p3a PARTITION OF p3 DEFAULT;
\d p
\d p2
\d p3a
\d owner
SELECT * FROM pg_partition_tree('p_lower');

INSERT INTO p (k, v, o) VALUES (1, 'a', 1), (11, 'b', 2), (21, 'c', 3) RETURNING *;
INSERT INTO p VALUES (2, 11, 'again', 1);
INSERT INTO p VALUES (9, 11, 'x', 7);
INSERT INTO p VALUES (NULL, 11, 'x', 1);
INSERT INTO p VALUES (2, 11, 'again', 1), (4, 2, 'new', 1) ON CONFLICT (id, k) DO UPDATE SET v = p.v || excluded.v RETURNING tableoid::regclass, *;
INSERT INTO p VALUES (3, 21, 'again', 1) ON CONFLICT ON CONSTRAINT p_pkey DO NOTHING;
INSERT INTO p VALUES (2, 11) ON CONFLICT (id, k) DO UPDATE SET k = 1;
INSERT INTO p1 VALUES (1, 1) ON CONFLICT (id, k) DO UPDATE SET k = 11;
UPDATE p SET k = 13 WHERE id = 1 RETURNING *;
UPDATE p SET k = 3, o = 8 WHERE id = 1;
SELECT * FROM p WHERE lower(v) = 'b' AND k > 1;
DELETE FROM owner WHERE id = 3;
UPDATE owner SET id = 5 WHERE id = 2;
TRUNCATE owner;
DROP TABLE owner;
SELECT tableoid::regclass, * FROM p ORDER BY id;

-- Columns.
ALTER TABLE p ADD COLUMN n numeric DEFAULT 1.5 CHECK (n > 0), ADD COLUMN s serial;
ALTER TABLE p ALTER n TYPE int USING n * 2, ALTER n SET DEFAULT 7, ALTER v SET NOT NULL;
ALTER TABLE p ALTER v TYPE varchar(20);
ALTER TABLE p ALTER id TYPE int;
ALTER TABLE p RENAME n TO amount;
ALTER TABLE p RENAME CONSTRAINT positive TO not_negative;
ALTER TABLE p DROP COLUMN k;
ALTER TABLE p ALTER k TYPE bigint;
ALTER TABLE ONLY p ADD COLUMN x int;
ALTER TABLE ONLY p ADD CHECK (k < 99);
ALTER TABLE ONLY p ALTER o SET NOT NULL;
ALTER TABLE ONLY p DROP COLUMN s;
ALTER TABLE ONLY p RENAME s TO t;
ALTER TABLE p ADD CHECK (k < 13);
ALTER TABLE p ADD CONSTRAINT later CHECK (k < 13) NOT VALID;
ALTER TABLE p VALIDATE CONSTRAINT later;
ALTER TABLE p DROP CONSTRAINT later, DROP COLUMN s;
ALTER TABLE p1 ADD COLUMN x int;
ALTER TABLE p1 DROP COLUMN v;
ALTER TABLE p1 ALTER v TYPE text;
ALTER TABLE p1 ALTER v DROP NOT NULL;
ALTER TABLE p1 RENAME v TO w;
ALTER TABLE p1 DROP CONSTRAINT not_negative;
ALTER TABLE p1 DROP CONSTRAINT p1_pkey;
ALTER TABLE p1 DROP CONSTRAINT p_o_fkey;
ALTER TABLE p1 RENAME CONSTRAINT not_negative TO x;
DROP INDEX p1_pkey;
ALTER TABLE owner ALTER id TYPE bigint;
\d p2
SELECT * FROM p ORDER BY id;
SELECT conrelid::regclass, conname, conislocal, coninhcount, conparentid <> 0 FROM pg_constraint
    WHERE conrelid IN ('p'::regclass, 'p2'::regclass, 'p3a'::regclass) ORDER BY 1, 2;

-- Indexes ON ONLY, as pg_dump writes them.
CREATE INDEX p_o ON ONLY p (o);
CREATE INDEX p1_o ON p1 (o);
CREATE INDEX p2_o ON p2 (o);
CREATE INDEX p2_v ON p2 (v);
CREATE INDEX p3_o ON ONLY p3 (o);
CREATE INDEX p3a_o ON p3a (o);
ALTER INDEX p_o ATTACH PARTITION p1_o;
ALTER INDEX p_o ATTACH PARTITION p2_v;
ALTER INDEX p_o ATTACH PARTITION p3a_o;
ALTER INDEX p_o ATTACH PARTITION p2_o;
ALTER INDEX p_o ATTACH PARTITION p3_o;
SELECT indexrelid::regclass, indisvalid, pg_get_indexdef(indexrelid) FROM pg_index WHERE indexrelid::regclass::text ~ '_o$' ORDER BY 1;
ALTER INDEX p3_o ATTACH PARTITION p3a_o;
SELECT relname, relkind, indisvalid FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE relname ~ '_o$' ORDER BY 1;
DROP INDEX p_o, p_lower, p2_v;

-- DETACH leaves an ordinary table. DROP takes the partitions along.
ALTER TABLE p DETACH PARTITION p3a;
ALTER TABLE p DETACH PARTITION p2;
\d p2
UPDATE p2 SET k = k + 100;
DELETE FROM owner WHERE id = 1;
SELECT * FROM p2;
CREATE VIEW over_partition AS SELECT id FROM p3a;
CREATE VIEW over_parent AS SELECT id FROM ONLY p;
SELECT pg_get_viewdef('over_parent');
DROP VIEW over_parent;
DROP TABLE p;
DROP TABLE p CASCADE;
DROP TABLE p2;

-- A foreign key whose action moves the row.
CREATE TABLE c (k int REFERENCES owner ON UPDATE CASCADE) PARTITION BY RANGE (k);
CREATE TABLE c1 PARTITION OF c FOR VALUES FROM (0) TO (10);
CREATE SCHEMA elsewhere;
CREATE TABLE elsewhere.c2 PARTITION OF c FOR VALUES FROM (10) TO (20);
INSERT INTO c VALUES (15);
UPDATE owner SET id = 7 WHERE id = 15;
SELECT tableoid::regclass, * FROM c;
DROP SCHEMA elsewhere CASCADE;
TRUNCATE owner CASCADE;
SELECT count(*) FROM c;
DROP TABLE owner CASCADE;
INSERT INTO c VALUES (1);

-- Privileges and policies are those of the table that a statement names.
CREATE ROLE partition_user;
GRANT SELECT, INSERT, UPDATE, TRUNCATE ON c TO partition_user;
ALTER TABLE c ENABLE ROW LEVEL SECURITY;
CREATE POLICY even ON c USING (k % 2 = 0);
SET ROLE partition_user;
INSERT INTO c VALUES (2);
INSERT INTO c VALUES (3);
UPDATE c SET k = k + 2 RETURNING *;
SELECT * FROM c;
SELECT * FROM c1;
ALTER TABLE c DETACH PARTITION c1;
TRUNCATE c;
RESET ROLE;
DROP TABLE c;
DROP ROLE partition_user;

-- SET CONSTRAINTS reaches the keys of partitions, whatever their names.
CREATE TABLE later (a int UNIQUE DEFERRABLE INITIALLY DEFERRED) PARTITION BY LIST (a);
CREATE TABLE later1 PARTITION OF later FOR VALUES IN (1);
BEGIN;
SET CONSTRAINTS later_a_key IMMEDIATE;
INSERT INTO later VALUES (1), (1);
ROLLBACK;
DROP TABLE later;

-- Existing rows get the default of ADD COLUMN, not that of a SET DEFAULT behind it.
CREATE TABLE filled (a int) PARTITION BY LIST (a);
CREATE TABLE filled1 PARTITION OF filled FOR VALUES IN (1, 2);
INSERT INTO filled VALUES (1);
ALTER TABLE filled ADD b int DEFAULT 5, ALTER b SET DEFAULT 6, ADD c int, ALTER c SET DEFAULT 7;
INSERT INTO filled1 VALUES (2);
SELECT * FROM filled ORDER BY a;
DROP TABLE filled;

-- What a partition has of its own stays its own when a column gets another type.
CREATE TABLE target (b int PRIMARY KEY);
CREATE TABLE twice (a int, b int REFERENCES target, UNIQUE (a, b)) PARTITION BY LIST (a);
CREATE INDEX ON twice (b);
CREATE TABLE twice1 PARTITION OF twice FOR VALUES IN (1);
ALTER TABLE twice1 ADD CONSTRAINT own_key UNIQUE (a, b),
    ADD CONSTRAINT own_reference FOREIGN KEY (b) REFERENCES target;
CREATE INDEX own_index ON twice1 (b);
ALTER TABLE twice ALTER b TYPE bigint;
ALTER TABLE target ALTER b TYPE bigint;
SELECT conname, conislocal FROM pg_constraint WHERE conrelid = 'twice1'::regclass ORDER BY 1;
SELECT relname, relispartition FROM pg_class JOIN pg_index ON indexrelid = oid
    WHERE indrelid = 'twice1'::regclass ORDER BY 1;
DROP TABLE twice, target;

-- A key of a partition does not go silently with the index that it is attached to.
CREATE TABLE keyed (a int, b int) PARTITION BY LIST (a);
CREATE TABLE keyed1 PARTITION OF keyed (PRIMARY KEY (a, b)) DEFAULT;
CREATE UNIQUE INDEX keyed_index ON keyed (a, b);
ALTER TABLE keyed ALTER b TYPE bigint;
DROP INDEX keyed_index;
BEGIN;
DROP INDEX keyed_index CASCADE;
SELECT count(*) FROM pg_index WHERE indrelid = 'keyed1'::regclass;
ROLLBACK;
ALTER TABLE keyed DROP b;

-- ON CONFLICT passes by an index that some partitions still lack.
CREATE UNIQUE INDEX ON ONLY keyed (a);
INSERT INTO keyed VALUES (1) ON CONFLICT (a) DO NOTHING;
ALTER TABLE keyed ADD UNIQUE (a);
INSERT INTO keyed VALUES (1), (1) ON CONFLICT (a) DO NOTHING;
DROP TABLE keyed;

-- A key that the same statement adds takes over an equal one.
CREATE TABLE both_at_once (a int, b int) PARTITION BY LIST (a);
CREATE TABLE both1 PARTITION OF both_at_once (CONSTRAINT own_key UNIQUE (a, b)) DEFAULT;
ALTER TABLE both_at_once ALTER b TYPE bigint, ADD UNIQUE (a, b);
SELECT conname, conislocal FROM pg_constraint WHERE conrelid = 'both1'::regclass;

-- An index stays while a cursor reads it.
CREATE INDEX by_b ON both_at_once (b);
SET enable_seqscan = off;
BEGIN;
DECLARE reading CURSOR FOR SELECT * FROM both1 WHERE a = 1;
DROP INDEX by_b;
\set VERBOSITY sqlstate
ALTER TABLE both_at_once DROP CONSTRAINT both_at_once_a_b_key;
\set VERBOSITY default
ROLLBACK;
BEGIN;
DECLARE reading CURSOR FOR SELECT * FROM both1 WHERE b = 1;
DROP INDEX by_b;
ROLLBACK;
RESET enable_seqscan;

-- ONLY does not keep a key in the partitions.
ALTER TABLE ONLY both_at_once DROP CONSTRAINT both_at_once_a_b_key;
SELECT conname FROM pg_constraint WHERE conrelid = 'both1'::regclass;
DROP TABLE both_at_once;

-- A table goes with the type of a column that an expression of its key reads.
CREATE DOMAIN amount AS int;
CREATE TABLE halved (a amount) PARTITION BY RANGE ((a / 2));
CREATE TABLE halved1 PARTITION OF halved DEFAULT;
DROP DOMAIN amount;
DROP DOMAIN amount CASCADE;

-- A change of type completes the column's indexes that were made ON ONLY, also if no value changes.
CREATE TABLE half_done (a int, b varchar(5), c int) PARTITION BY LIST (a);
CREATE TABLE half1 PARTITION OF half_done DEFAULT PARTITION BY LIST (a);
CREATE TABLE half11 PARTITION OF half1 DEFAULT;
CREATE INDEX ON ONLY half_done (lower(b));
CREATE INDEX ON ONLY half_done (c);
ALTER TABLE ONLY half_done ADD UNIQUE (a, b);
ALTER TABLE ONLY half1 ADD UNIQUE (a, b);
ALTER INDEX half_done_a_b_key ATTACH PARTITION half1_a_b_key;
INSERT INTO half_done VALUES (1, 'x', 1), (1, 'x', 2);
ALTER TABLE half_done ALTER b TYPE varchar(9);
DELETE FROM half_done WHERE c = 2;
ALTER TABLE half_done ALTER b TYPE varchar(9);
SELECT relname, indisvalid, relispartition FROM pg_index JOIN pg_class ON oid = indexrelid
WHERE relname LIKE 'half%' ORDER BY 1;
DROP TABLE half_done;
