-- A new partition takes over how its parent's columns are stored. An attached one keeps its own way.
CREATE TABLE p (gone int, k int, a text, b text, c text) PARTITION BY LIST (k);
ALTER TABLE p DROP gone, ALTER a SET STORAGE EXTERNAL, ALTER b SET COMPRESSION lz4;
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE TABLE p2 (k int, a text, b text, c text);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES IN (2);
SELECT attrelid::regclass, attname, attstorage, attcompression FROM pg_attribute
WHERE attrelid IN ('p1'::regclass, 'p2'::regclass) AND attnum > 1 ORDER BY 1, 2;
INSERT INTO p SELECT k, repeat('x', 10000) FROM generate_series(1, 2) k;
SELECT k, length(a) FROM p ORDER BY k;
DROP TABLE p;
-- SET LOGGED and SET UNLOGGED leave a partitioned table as it is.
CREATE TABLE kept (k serial PRIMARY KEY) PARTITION BY LIST (k);
CREATE UNLOGGED TABLE kept_un (k int) PARTITION BY LIST (k);
ALTER TABLE kept SET UNLOGGED;
ALTER TABLE kept_un SET LOGGED;
SELECT relname, relpersistence FROM pg_class WHERE relname ~ '^kept' ORDER BY 1;
DROP TABLE kept, kept_un;
