-- regnamespace and regrole read and show identifiers; the sizes of a table add up
CREATE SCHEMA "S";
SELECT '"S"'::regnamespace, 'PUBLIC'::regnamespace, '"postgres"'::regrole;
SELECT 'S'::regnamespace;
SELECT 'a.b'::regnamespace;
SELECT '"S".t'::regclass;
CREATE TABLE "S".t (i int PRIMARY KEY);
INSERT INTO "S".t VALUES (1);
SELECT pg_table_size('"S".t') + pg_indexes_size('"S".t') = pg_total_relation_size('"S".t'),
    pg_indexes_size('"S".t') = pg_table_size('"S".t_pkey'), pg_indexes_size('"S".t_pkey');
DROP SCHEMA "S" CASCADE;
