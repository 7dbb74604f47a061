-- attndims counts the brackets of a declaration, from which tools rebuild the column's type.
CREATE TABLE t (plain int, list int[], grid text[][], sized int[2][3][4], standard int ARRAY, flattened int[][], widened int[]);
ALTER TABLE t ADD added numeric(4, 1)[][], ALTER flattened TYPE text, ALTER widened TYPE int[][];
CREATE TYPE pair AS (a int[][], b int);
ALTER TYPE pair ALTER ATTRIBUTE b TYPE int[][][], ADD ATTRIBUTE c text[][];
CREATE TEMP TABLE own (grid int[][]);
CREATE INDEX t_grid ON t (grid);
CREATE VIEW seen AS SELECT grid FROM t;
SELECT attrelid::regclass::text, attname, attndims FROM pg_attribute
WHERE attrelid::regclass::text IN ('t', 'pair', 'own', 'seen') AND attnum > 0 ORDER BY 1, attnum;
DROP VIEW seen;
DROP TABLE t, own;
DROP TYPE pair;
-- A column that takes its type from a name or from another column has none. An index has those of its table.
CREATE DOMAIN grid AS int[][];
CREATE DOMAIN list AS int ARRAY;
CREATE DOMAIN bare AS _int4;
CREATE DOMAIN nested AS grid;
CREATE DOMAIN grids AS grid[][][];
CREATE DOMAIN words AS text[][] COLLATE "C";
ALTER DOMAIN grid SET DEFAULT '{}';
SELECT typname, typndims FROM pg_type WHERE typname IN ('grid', '_grid', 'list', 'bare', 'nested', 'grids', 'words') ORDER BY 1;
CREATE TABLE source (a int[][], b _int4, c grid, d int[], gone _text);
ALTER TABLE source DROP gone, ALTER d TYPE _int8;
CREATE INDEX source_index ON source (a, b, (a || 1)) INCLUDE (d);
CREATE TABLE queried AS SELECT a, ARRAY[1] AS b FROM source;
CREATE MATERIALIZED VIEW kept AS SELECT a FROM source;
CREATE INDEX kept_index ON kept (a);
CREATE TABLE alike (LIKE source, own int[]);
CREATE TABLE heir (a int[][][] DEFAULT '{}', own int[][]) INHERITS (source);
ALTER TABLE source ADD later int[][], ALTER b TYPE int8[][][];
CREATE TABLE whole (n int, a int[][]) PARTITION BY LIST (n);
CREATE TABLE part PARTITION OF whole DEFAULT;
ALTER TABLE whole ADD later int[][];
CREATE TYPE shape AS (a int[][], b _int4);
CREATE TABLE typed OF shape;
CREATE TEMP TABLE own AS SELECT a FROM source;
SELECT attrelid::regclass::text, array_agg(attndims ORDER BY attnum) FROM pg_attribute
WHERE attrelid::regclass::text IN ('source', 'source_index', 'queried', 'kept', 'kept_index', 'alike', 'heir', 'part', 'shape', 'typed', 'own')
    AND attnum > 0 GROUP BY 1 ORDER BY 1;
SELECT count(*) FROM pg_attribute WHERE attndims < 0;
SELECT attndims FROM pg_attribute WHERE attrelid = 'pg_class'::regclass AND attname = 'reloptions';
DROP MATERIALIZED VIEW kept;
DROP TABLE heir, source, queried, alike, whole, typed, own;
DROP TYPE shape;
DROP DOMAIN grids, nested, grid, list, bare, words;
