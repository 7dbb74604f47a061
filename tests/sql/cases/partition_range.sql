-- Range partitions: bounds, routing, the default partition, rows that move, and the catalogs.
CREATE TABLE m (id int NOT NULL, day date, note text DEFAULT 'none', CHECK (id > 0)) PARTITION BY RANGE (day);
INSERT INTO m VALUES (1, '2024-01-01');
CREATE TABLE m_2024 PARTITION OF m FOR VALUES FROM ('2024-01-01') TO ('2025-01-01');
CREATE TABLE m_old PARTITION OF m FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
CREATE TABLE m_2025 PARTITION OF m (note DEFAULT 'new' NOT NULL, CONSTRAINT small CHECK (id < 100)) FOR VALUES FROM ('2025-01-01') TO ('2026-01-01');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2024-06-01') TO ('2027-01-01');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2023-06-01') TO ('2024-01-02');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2030-01-01') TO ('2030-01-01');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM (NULL) TO ('2030-01-01');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM (1) TO (2);
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('x') TO ('y');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM (day) TO (MAXVALUE);
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ((SELECT 1)) TO (MAXVALUE);
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2030-01-01', 1) TO (MAXVALUE);
CREATE TABLE bad PARTITION OF m FOR VALUES IN ('2030-01-01');
CREATE TABLE bad PARTITION OF m (nothing NOT NULL) DEFAULT;
CREATE TABLE bad PARTITION OF m_old DEFAULT;
CREATE TEMP TABLE bad PARTITION OF m DEFAULT;
CREATE TABLE bad (a int) PARTITION BY RANGE (b);
CREATE TABLE bad (a int) PARTITION BY MAGIC (a);
CREATE TABLE bad (a int, b int) PARTITION BY LIST (a, b);
CREATE TABLE bad (a int) PARTITION BY RANGE ((a + random()));
CREATE TABLE bad (a int) PARTITION BY RANGE ((42));
CREATE TABLE bad (a int, b int GENERATED ALWAYS AS (a * 2) STORED) PARTITION BY RANGE (b);
CREATE TABLE bad (a int) PARTITION BY RANGE (a) WITH (fillfactor = 50);
CREATE TABLE bad (a int CHECK (a > 0) NO INHERIT) PARTITION BY RANGE (a);

-- Routing.
INSERT INTO m VALUES (1, '2024-01-01'), (2, '2025-01-01'), (3, '1999-05-05'), (4, '2024-12-31') RETURNING tableoid::regclass, *;
INSERT INTO m VALUES (5, '2022-01-01');
INSERT INTO m VALUES (5, NULL);
INSERT INTO m VALUES (0, '2024-02-02');
INSERT INTO m VALUES (NULL, '2024-02-02');
INSERT INTO m VALUES (100, '2025-02-02');
INSERT INTO m VALUES (5, '2025-02-02', NULL);
INSERT INTO m_2025 VALUES (5, '2025-02-02');
INSERT INTO m_2025 VALUES (6, '2024-02-02');
COPY m FROM STDIN;
6	2024-03-03	a
7	2025-03-03	b
8	2024-03-04	c
\.
COPY m FROM STDIN;
9	2024-03-03	a
10	2025-03-03	b
11	2021-03-04	c
\.
COPY m_2024 FROM STDIN;
9	2025-03-03	a
\.
COPY m TO STDOUT;
COPY (SELECT * FROM m ORDER BY id) TO STDOUT;
SELECT tableoid::regclass, count(*) FROM m GROUP BY 1 ORDER BY 1;
SELECT tableoid, count(*) FROM m;
SELECT count(*) FROM ONLY m;

-- The default partition.
CREATE TABLE m_rest PARTITION OF m DEFAULT;
CREATE TABLE bad PARTITION OF m DEFAULT;
INSERT INTO m VALUES (20, '2022-01-01'), (21, NULL);
INSERT INTO m_rest VALUES (22, '2024-01-01');
CREATE TABLE bad PARTITION OF m FOR VALUES FROM ('2022-01-01') TO ('2023-01-01');
CREATE TABLE m_2023 PARTITION OF m FOR VALUES FROM ('2023-01-01') TO ('2024-01-01');

-- UPDATE moves rows, with their long values.
UPDATE m SET note = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 2000) g) WHERE id = 1;
UPDATE m SET day = day + 366 WHERE id IN (1, 2, 3) RETURNING tableoid::regclass, id, day, md5(note);
UPDATE m_2024 SET day = '2025-01-01';
UPDATE m SET day = '2025-06-06', id = 200 WHERE id = 4;
UPDATE ONLY m SET id = 0;
TRUNCATE m_2024;
DELETE FROM m WHERE id > 20 OR day < '2001-01-01' RETURNING tableoid::regclass, id;
SELECT tableoid::regclass, id, day, md5(note) FROM m ORDER BY id FOR UPDATE;
MERGE INTO m USING (VALUES (2, date '2023-02-02'), (5, NULL), (30, '2024-04-04')) v (id, day) ON m.id = v.id
    WHEN MATCHED AND v.day IS NULL THEN DELETE WHEN MATCHED THEN UPDATE SET day = v.day
    WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.day);
SELECT tableoid::regclass, id, day FROM m ORDER BY id;

-- Catalogs.
\d+ m
\d+ m_2025
\d m_rest
SELECT relname, relkind, relispartition, relhassubclass, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid),
       pg_get_partition_constraintdef(oid) FROM pg_class WHERE relname ~ '^m($|_)' ORDER BY 1;
SELECT inhrelid::regclass, inhparent::regclass, inhseqno, inhdetachpending FROM pg_inherits ORDER BY 1;
SELECT partrelid::regclass, partstrat, partnatts, partdefid::regclass, partattrs, partclass, partcollation FROM pg_partitioned_table;
SELECT * FROM pg_partition_tree('m');
SELECT pg_partition_root('m_old'), pg_partition_root('pg_class'), (SELECT array_agg(a) FROM pg_partition_ancestors('m_old') a);
SELECT tablename FROM pg_tables WHERE tablename ~ '^m($|_)' ORDER BY 1;
SELECT table_name, table_type FROM information_schema.tables WHERE table_name IN ('m', 'm_old') ORDER BY 1;
\dP
TRUNCATE ONLY m;
TRUNCATE m;
SELECT count(*) FROM m;
DROP TABLE m_rest, m, m_old;

-- Keys of several columns, and expressions.
CREATE TABLE k (a int, b text) PARTITION BY RANGE (a, lower(b));
CREATE TABLE k1 PARTITION OF k FOR VALUES FROM (MINVALUE, MINVALUE) TO (1, 'm');
CREATE TABLE k2 PARTITION OF k FOR VALUES FROM (1, 'm') TO (1, MAXVALUE);
CREATE TABLE k3 PARTITION OF k FOR VALUES FROM (2, MINVALUE) TO (5, 'c');
CREATE TABLE kd PARTITION OF k DEFAULT;
CREATE TABLE bad PARTITION OF k FOR VALUES FROM (MAXVALUE, 'a') TO (MAXVALUE, MAXVALUE);
INSERT INTO k VALUES (-5, 'z'), (1, 'L'), (1, 'M'), (2, ''), (5, 'b'), (5, 'C'), (1, NULL) RETURNING tableoid::regclass, *;
SELECT relname, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid), pg_get_partition_constraintdef(oid)
    FROM pg_class WHERE relname ~ '^k.?$' ORDER BY 1;
DROP TABLE kd;
INSERT INTO k VALUES (9, 'X');
DROP TABLE k;
