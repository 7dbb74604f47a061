-- Foreign keys that refer to a partitioned table.
CREATE VIEW keys AS SELECT c.conrelid::regclass AS "table", c.conname, c.confrelid::regclass, c.conindid::regclass, c.confkey,
    p.conname AS parent, c.conislocal, c.coninhcount, c.condeferred
    FROM pg_constraint c LEFT JOIN pg_constraint p ON p.oid = c.conparentid WHERE c.contype = 'f' ORDER BY c.conrelid::regclass::text, 2;
CREATE TABLE pk (id int PRIMARY KEY, note text) PARTITION BY RANGE (id);
CREATE TABLE pk1 PARTITION OF pk FOR VALUES FROM (0) TO (10);
CREATE TABLE pk2 PARTITION OF pk FOR VALUES FROM (10) TO (20) PARTITION BY RANGE (id);
CREATE TABLE pk21 PARTITION OF pk2 FOR VALUES FROM (10) TO (15);
INSERT INTO pk VALUES (1), (2), (3), (11), (12);
CREATE TABLE fk (a int);
INSERT INTO fk VALUES (1), (11), (4), (NULL);
ALTER TABLE fk ADD FOREIGN KEY (a) REFERENCES pk;
ALTER TABLE fk ADD FOREIGN KEY (a) REFERENCES pk NOT VALID;
ALTER TABLE fk VALIDATE CONSTRAINT fk_a_fkey;
DELETE FROM fk WHERE a = 4;
ALTER TABLE fk VALIDATE CONSTRAINT fk_a_fkey;
CREATE TABLE pk22 (gone int, note text, id int NOT NULL);
ALTER TABLE pk22 DROP gone;
INSERT INTO pk22 (id) VALUES (16), (17);
ALTER TABLE pk2 ATTACH PARTITION pk22 FOR VALUES FROM (15) TO (20);
CREATE TABLE pk3 PARTITION OF pk DEFAULT;
TABLE keys;
\d fk
\d pk22
INSERT INTO fk VALUES (16), (2);
INSERT INTO fk VALUES (18);
UPDATE fk SET a = 99;
DELETE FROM pk WHERE id = 1;
DELETE FROM pk22 WHERE id = 16;
UPDATE pk2 SET id = 19 WHERE id = 16;
UPDATE pk SET id = 5 WHERE id = 16;
UPDATE pk2 SET id = 14 WHERE id = 16;
INSERT INTO pk VALUES (16) ON CONFLICT (id) DO UPDATE SET id = 19;
UPDATE pk SET id = 5 WHERE id = 17;
UPDATE pk SET note = 'n';

-- What would take a partition's keys away.
TRUNCATE pk;
TRUNCATE pk21;
DROP TABLE pk1;
\set VERBOSITY sqlstate
DROP TABLE pk;
DROP TABLE pk2;
ALTER TABLE pk DROP CONSTRAINT pk_pkey;
\set VERBOSITY default
ALTER TABLE fk DROP CONSTRAINT fk_a_fkey1;
ALTER TABLE fk ALTER CONSTRAINT fk_a_fkey3 DEFERRABLE;
ALTER TABLE pk DETACH PARTITION pk1;
ALTER TABLE pk2 DETACH PARTITION pk22 CONCURRENTLY;
DELETE FROM fk WHERE a = 11;
ALTER TABLE pk DETACH PARTITION pk2;
DELETE FROM fk WHERE a = 16;
ALTER TABLE pk DETACH PARTITION pk2;
TABLE keys;
INSERT INTO fk VALUES (11);
ALTER TABLE pk ATTACH PARTITION pk2 FOR VALUES FROM (10) TO (20);
INSERT INTO fk VALUES (11);
DELETE FROM pk21;

-- Deferred.
ALTER TABLE fk ALTER CONSTRAINT fk_a_fkey DEFERRABLE;
BEGIN;
SET CONSTRAINTS fk_a_fkey DEFERRED;
DELETE FROM pk WHERE id = 11;
UPDATE pk SET id = 13 WHERE id = 1;
INSERT INTO fk VALUES (30);
INSERT INTO pk VALUES (1), (11), (30);
COMMIT;
ALTER TABLE fk ALTER CONSTRAINT fk_a_fkey INITIALLY DEFERRED;
BEGIN;
UPDATE pk SET id = 14 WHERE id = 1;
COMMIT;
TRUNCATE pk3 CASCADE;
DROP TABLE pk21 CASCADE;
TABLE keys;
CREATE TABLE pk21 PARTITION OF pk2 FOR VALUES FROM (10) TO (15);
DROP TABLE fk;

-- Actions, also when a row moves. A key that refers to the partition itself sees a deletion.
TRUNCATE pk;
INSERT INTO pk VALUES (0), (1), (2), (3), (4), (16);
CREATE TABLE fk (c int REFERENCES pk ON DELETE CASCADE ON UPDATE CASCADE, n int REFERENCES pk ON DELETE SET NULL ON UPDATE SET NULL,
    d int DEFAULT 0 REFERENCES pk ON DELETE SET DEFAULT ON UPDATE SET DEFAULT, r int REFERENCES pk ON UPDATE RESTRICT,
    leaf int REFERENCES pk1 ON DELETE SET NULL ON UPDATE CASCADE);
INSERT INTO fk VALUES (1, 1, 1, 4, 1), (2, 3, 3, 4, 2), (16, 2, 2, 4, 3);
UPDATE pk SET id = 17 WHERE id = 1;
UPDATE pk SET id = 18 WHERE id = 4;
UPDATE pk2 SET id = 10 WHERE id = 16;
MERGE INTO pk USING (VALUES (2)) v (id) ON pk.id = v.id WHEN MATCHED THEN UPDATE SET id = 50;
TABLE fk ORDER BY c;
DELETE FROM pk WHERE id IN (3, 17);
TABLE fk ORDER BY c;
CREATE TABLE middle (a int REFERENCES pk2);
UPDATE pk SET id = 9 WHERE id = 10;
DROP TABLE middle, pk, fk;

-- Both tables are partitioned, and the key has two columns.
CREATE TABLE pk (k int, name varchar(5), UNIQUE (name, k)) PARTITION BY HASH (k);
CREATE TABLE pk0 PARTITION OF pk FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE pk1 PARTITION OF pk FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE fk (k int, name varchar(5), CONSTRAINT two FOREIGN KEY (k, name) REFERENCES pk (k, name) ON UPDATE CASCADE)
    PARTITION BY LIST (k);
CREATE TABLE fk1 PARTITION OF fk FOR VALUES IN (1);
CREATE TABLE fk2 PARTITION OF fk DEFAULT;
INSERT INTO pk VALUES (1, 'a'), (2, 'b');
INSERT INTO fk VALUES (1, 'a'), (2, 'b');
UPDATE pk SET k = 3 WHERE k = 1;
SELECT tableoid::regclass, * FROM fk ORDER BY k;
ALTER TABLE fk DETACH PARTITION fk2;
TABLE keys;
DELETE FROM pk WHERE k = 2;
ALTER TABLE fk ATTACH PARTITION fk2 DEFAULT;
ALTER TABLE pk DETACH PARTITION pk0;
ALTER TABLE pk ALTER name TYPE text USING upper(name);
ALTER TABLE pk ALTER name TYPE text USING lower(name);
ALTER TABLE fk ALTER name TYPE text USING lower(name);
TABLE keys;
DELETE FROM pk;
INSERT INTO fk VALUES (1, 'x');
\! pg_dump -t 'pk*' -t 'fk*' >"$SCRATCH"; grep 'FOREIGN KEY' "$SCRATCH"
DROP TABLE fk, pk;
\! psql -X -q -o /dev/null <"$SCRATCH"
TABLE keys;
DELETE FROM pk0;
\set VERBOSITY sqlstate
ALTER TABLE pk DROP name;
\set VERBOSITY default
ALTER TABLE fk DROP name;
TABLE keys;
DROP TABLE pk, fk;

-- A table that refers to itself.
CREATE TABLE tree (id int, up int) PARTITION BY RANGE (id);
CREATE TABLE tree1 PARTITION OF tree FOR VALUES FROM (0) TO (10);
INSERT INTO tree VALUES (1, NULL), (2, 1);
ALTER TABLE tree ADD PRIMARY KEY (id), ADD FOREIGN KEY (up) REFERENCES tree ON UPDATE CASCADE;
CREATE TABLE tree2 PARTITION OF tree FOR VALUES FROM (10) TO (20);
INSERT INTO tree VALUES (11, 2), (12, 11);
DELETE FROM tree WHERE id = 2;
UPDATE tree SET id = 13 WHERE id = 1;
ALTER TABLE tree ALTER up TYPE bigint;
TABLE tree ORDER BY id;
UPDATE tree SET up = NULL WHERE id = 2;
ALTER TABLE tree DETACH PARTITION tree2;
UPDATE tree SET up = NULL WHERE id = 12;
ALTER TABLE tree DETACH PARTITION tree2;
DELETE FROM tree;
ALTER TABLE tree ATTACH PARTITION tree2 FOR VALUES FROM (10) TO (20);
SELECT "table", confrelid, parent FROM keys ORDER BY "table"::text, confrelid::text;
DROP TABLE tree;

-- An index that some partitions lack does not serve.
CREATE TABLE pk (id int NOT NULL) PARTITION BY LIST (id);
CREATE TABLE pk1 PARTITION OF pk DEFAULT;
ALTER TABLE ONLY pk ADD PRIMARY KEY (id);
CREATE TABLE fk (a int REFERENCES pk);
CREATE TABLE fk (a int REFERENCES pk (id));
DROP TABLE pk;
DROP VIEW keys;

-- A key that refers to one partition does not lose its index with a column of the parent.
CREATE TABLE wide (a int, b int, c int, UNIQUE (a) INCLUDE (b)) PARTITION BY LIST (a);
CREATE TABLE wide1 PARTITION OF wide FOR VALUES IN (1);
CREATE TABLE wide2 PARTITION OF wide FOR VALUES IN (2);
ALTER TABLE wide2 ADD FOREIGN KEY (c) REFERENCES wide1 (a);
ALTER TABLE wide ALTER b TYPE bigint;
\set VERBOSITY sqlstate
ALTER TABLE wide DROP b;
\set VERBOSITY default
ALTER TABLE wide DROP b CASCADE;
SELECT conname FROM pg_constraint WHERE conname LIKE 'wide%';

-- A key from the column goes with it, also where it refers to that column.
ALTER TABLE wide ADD UNIQUE (a, c);
ALTER TABLE wide ADD FOREIGN KEY (c, a) REFERENCES wide (a, c);
ALTER TABLE wide2 ADD FOREIGN KEY (a, c) REFERENCES wide1 (a, c);
ALTER TABLE wide DROP c;
SELECT conname FROM pg_constraint WHERE conname LIKE 'wide%';
DROP TABLE wide;
