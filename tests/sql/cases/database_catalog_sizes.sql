-- The sizes and row counts of a catalog are those of the session's database.
CREATE DATABASE small;
CREATE DATABASE large;
\set sizes 'SELECT pg_relation_size(oid) AS heap, pg_relation_size(''pg_attribute_relid_attnum_index'') AS index, relpages, reltuples, '
\set sizes :sizes 'pg_total_relation_size(''pg_largeobject'') AS objects FROM pg_class WHERE relname = ''pg_attribute'''
\c small
SELECT lo_from_bytea(1, 'a');
\c large
DO $$
BEGIN
    FOR n IN 1..20 LOOP
        EXECUTE format('CREATE TABLE t%s (%s)', n, (SELECT string_agg(format('c%s int', k), ',') FROM generate_series(1, 1000) k));
    END LOOP;
END $$;
SELECT lo_from_bytea(1, string_agg(sha512(k::text::bytea), '')) FROM generate_series(1, 16384) k;
VACUUM ANALYZE pg_attribute;
:sizes \gset large_
SELECT :large_reltuples > 20000, :large_objects > 1000000;
\c small
VACUUM ANALYZE pg_attribute;
SELECT heap BETWEEN 1 AND :large_heap / 2, index BETWEEN 1 AND :large_index / 2, relpages BETWEEN 1 AND :large_relpages / 2,
    reltuples BETWEEN 1 AND 10000, objects < 200000 FROM (:sizes) s;
SELECT n_live_tup < 10000 FROM pg_stat_sys_tables WHERE relname = 'pg_attribute';
\c postgres
ANALYZE pg_attribute;
SELECT reltuples BETWEEN 1 AND 10000, relpages BETWEEN 1 AND :large_relpages / 2, objects < 200000 FROM (:sizes) s;
DROP DATABASE small;
DROP DATABASE large;
