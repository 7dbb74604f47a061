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
