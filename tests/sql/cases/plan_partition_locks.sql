-- A prepared look-up among many partitions is planned with its key, so it locks one of them.
\pset format unaligned
CREATE TABLE many (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
DO $$ BEGIN
    FOR n IN 0..119 LOOP
        EXECUTE format('CREATE TABLE many%s PARTITION OF many FOR VALUES FROM (%s) TO (%s)', n, n, n + 1);
    END LOOP;
END $$;
INSERT INTO many SELECT g, -g FROM generate_series(0, 119) g;
ANALYZE many;
PREPARE look_up(int) AS SELECT v FROM many WHERE id = $1;
SELECT 'EXECUTE look_up(' || g || ')' FROM generate_series(1, 7) g \gexec
BEGIN;
EXECUTE look_up(77);
SELECT relname FROM pg_locks JOIN pg_class c ON c.oid = relation WHERE relkind = 'r' AND relname LIKE 'many%';
COMMIT;
DROP TABLE many;
