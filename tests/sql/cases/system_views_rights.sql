-- what pg_stats, pg_sequences and information_schema show to an owner and to a role with few privileges
CREATE ROLE viewer;
CREATE TABLE parent (a int, b int, c int, PRIMARY KEY (a, b) INCLUDE (c), UNIQUE NULLS NOT DISTINCT (c) DEFERRABLE);
CREATE TABLE child (id serial CHECK (id > x), x int, y int, secret text,
    FOREIGN KEY (x, y) REFERENCES parent (b, a) MATCH FULL ON DELETE CASCADE ON UPDATE SET NULL);
CREATE VIEW plain AS SELECT a FROM parent WHERE a > 0 WITH LOCAL CHECK OPTION;
CREATE VIEW counted AS SELECT count(*) FROM parent;
CREATE TEMP TABLE own (i int);
INSERT INTO child (secret) VALUES ('s'), ('s'), ('t'), ('u');
ANALYZE child;
GRANT SELECT (id, x) ON child TO viewer;
GRANT DELETE ON parent TO viewer;
GRANT SELECT ON plain TO viewer;
SELECT pg_relation_is_updatable('plain', false), pg_relation_is_updatable('counted', true), pg_column_is_updatable('plain', 0::int2, true);
SELECT table_type FROM information_schema.tables WHERE table_name = 'own';
SELECT * FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 3;
SELECT * FROM information_schema.views WHERE table_schema = 'public' ORDER BY 3;
SELECT regexp_replace(constraint_name, '^\d+_\d+', ''), table_name, constraint_type, is_deferrable, nulls_distinct
    FROM information_schema.table_constraints WHERE table_schema = 'public' ORDER BY 2, 1;
SELECT * FROM information_schema.key_column_usage WHERE table_schema = 'public' ORDER BY 3, 8;
SELECT * FROM information_schema.constraint_column_usage WHERE table_schema = 'public' ORDER BY 7, 4;
SELECT * FROM information_schema.referential_constraints ORDER BY 3;
SELECT * FROM pg_sequences;
SELECT attname, null_frac, n_distinct, most_common_vals, most_common_freqs, histogram_bounds, correlation
    FROM pg_stats WHERE tablename = 'child' ORDER BY 1;
SET ROLE viewer;
SELECT * FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 3;
SELECT * FROM information_schema.views WHERE table_schema = 'public' ORDER BY 3;
SELECT regexp_replace(constraint_name, '^\d+_\d+', ''), table_name, constraint_type, is_deferrable, nulls_distinct
    FROM information_schema.table_constraints WHERE table_schema = 'public' ORDER BY 2, 1;
SELECT * FROM information_schema.key_column_usage WHERE table_schema = 'public' ORDER BY 3, 8;
SELECT * FROM information_schema.constraint_column_usage WHERE table_schema = 'public' ORDER BY 7, 4;
SELECT * FROM information_schema.referential_constraints ORDER BY 3;
SELECT * FROM pg_sequences;
SELECT attname, null_frac, n_distinct, most_common_vals, most_common_freqs, histogram_bounds, correlation
    FROM pg_stats WHERE tablename = 'child' ORDER BY 1;
-- a condition does not see the values of hidden columns
SELECT count(*) FROM pg_stats WHERE schemaname = 'public' AND (most_common_vals::text || '')::int > 0;
RESET ROLE;
ALTER TABLE child ENABLE ROW LEVEL SECURITY;
SET ROLE viewer;
SELECT count(*) FROM pg_stats WHERE tablename = 'child';
RESET ROLE;
DROP VIEW plain, counted;
DROP TABLE child, parent, own;
DROP ROLE viewer;
