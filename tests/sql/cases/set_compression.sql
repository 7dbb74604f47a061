-- ALTER COLUMN .. SET COMPRESSION.
CREATE TABLE packed (t text, n int);
CREATE VIEW methods AS SELECT attname, attcompression FROM pg_attribute WHERE attrelid = 'packed'::regclass AND attnum > 0;
ALTER TABLE packed ALTER t SET COMPRESSION lz4, ALTER n SET COMPRESSION default;
SELECT * FROM methods ORDER BY 1;
ALTER TABLE packed ALTER t SET COMPRESSION default;
SELECT * FROM methods ORDER BY 1;
ALTER TABLE packed ALTER t SET COMPRESSION lz4;
ALTER TABLE packed ALTER t TYPE int USING 1;
SELECT * FROM methods ORDER BY 1;
ALTER TABLE packed ALTER n SET COMPRESSION lz4;
ALTER TABLE packed ALTER absent SET COMPRESSION lz4;
ALTER TABLE packed ADD b bytea;
ALTER TABLE packed ALTER b SET COMPRESSION zip;
ALTER TABLE methods ALTER attname SET COMPRESSION lz4;
DROP VIEW methods;
DROP TABLE packed;
-- A new column may name its method.
CREATE TABLE born (a text COMPRESSION lz4, b jsonb COMPRESSION default, c int) PARTITION BY LIST (c);
CREATE TABLE born_1 PARTITION OF born FOR VALUES IN (1);
ALTER TABLE born ADD d bytea COMPRESSION lz4 DEFAULT 'x';
CREATE TABLE elder (a text, b text COMPRESSION lz4);
CREATE TABLE heir (a text COMPRESSION lz4, b text) INHERITS (elder);
ALTER TABLE elder ADD e text COMPRESSION lz4;
SELECT attrelid::regclass::text, attname, attcompression FROM pg_attribute
WHERE attrelid = ANY ('{born,born_1,elder,heir}'::regclass[]) AND attnum > 0 ORDER BY 1, 2;
CREATE TABLE unborn (a int COMPRESSION lz4);
ALTER TABLE born ADD f int COMPRESSION lz4;
DROP TABLE born, heir, elder;
