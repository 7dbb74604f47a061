-- DETACH CONCURRENTLY adds no CHECK that others imply. A CHECK lets NULL pass.
CREATE TABLE p (day date) PARTITION BY RANGE (day);
CREATE TABLE p1 PARTITION OF p (day NOT NULL, CHECK (day > '2025-03-01'), CHECK (day <= '2025-04-01'))
    FOR VALUES FROM ('2025-01-01') TO ('2026-01-01');
CREATE TABLE p2 PARTITION OF p (CHECK (day = '2026-03-01')) FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
CREATE TABLE p3 PARTITION OF p (day NOT NULL, CHECK (day BETWEEN '2027-01-01' AND '2028-01-01'))
    FOR VALUES FROM ('2027-01-01') TO ('2028-01-01');
CREATE TABLE q (k int NOT NULL) PARTITION BY LIST (k);
CREATE TABLE q1 PARTITION OF q (CHECK (k IN (1, 2))) FOR VALUES IN (1, 2, 3);
CREATE TABLE q2 PARTITION OF q (CHECK (k IN (4, 7))) FOR VALUES IN (4, 5);
ALTER TABLE p DETACH PARTITION p1 CONCURRENTLY;
ALTER TABLE p DETACH PARTITION p2 CONCURRENTLY;
ALTER TABLE p DETACH PARTITION p3 CONCURRENTLY;
ALTER TABLE q DETACH PARTITION q1 CONCURRENTLY;
ALTER TABLE q DETACH PARTITION q2 CONCURRENTLY;
SELECT conname FROM pg_constraint WHERE conname ~ '^[pq][0-9]_' ORDER BY 1;
DROP TABLE p, p1, p2, p3, q, q1, q2;

-- ALTER COLUMN TYPE completes an index without taking over those of the partitions.
CREATE TABLE p (k int, w varchar(5), n int) PARTITION BY LIST (k);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1) PARTITION BY LIST (n);
CREATE TABLE p11 PARTITION OF p1 DEFAULT;
CREATE INDEX older ON p11 (w);
CREATE INDEX p_w ON ONLY p (w);
ALTER TABLE ONLY p ADD UNIQUE (k, n, w);
ALTER TABLE p ALTER w TYPE text;
SELECT indexrelid::regclass::text, indisvalid, inhparent::regclass FROM pg_index LEFT JOIN pg_inherits ON inhrelid = indexrelid
    WHERE indrelid IN (SELECT relid FROM pg_partition_tree('p')) ORDER BY 1;
DROP TABLE p;

-- It also gives attached indexes the names of new ones.
CREATE TABLE p (k int, w varchar(5) NOT NULL, n int) PARTITION BY LIST (k);
CREATE TABLE p1 PARTITION OF p (CONSTRAINT own_key UNIQUE (k, w)) FOR VALUES IN (1);
CREATE INDEX own_lower ON p1 (lower(w), n) INCLUDE (k);
CREATE INDEX own_n ON p1 (n);
COMMENT ON INDEX own_n IS 'stays';
ALTER TABLE p ADD UNIQUE (k, w), ADD PRIMARY KEY (w, k);
CREATE INDEX ON p (lower(w), n) INCLUDE (k);
CREATE INDEX ON p (n);
ALTER TABLE p ALTER w TYPE varchar(9);
SELECT indexrelid::regclass::text, conname, obj_description(indexrelid) FROM pg_index LEFT JOIN pg_constraint ON conindid = indexrelid
    WHERE indrelid = 'p1'::regclass ORDER BY 1;
DROP TABLE p;
