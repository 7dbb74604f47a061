-- List and hash partitions, and partitions of partitions. The hash is PostgreSQL's.
CREATE TABLE l (region text, n int, twice int GENERATED ALWAYS AS (n * 2) STORED) PARTITION BY LIST (region);
CREATE TABLE l_eu PARTITION OF l FOR VALUES IN ('fr', 'de', 'fr', 'it''s') PARTITION BY HASH (n);
CREATE TABLE l_none PARTITION OF l FOR VALUES IN (NULL, '');
CREATE TABLE l_us PARTITION OF l FOR VALUES IN ('us');
CREATE TABLE l_rest PARTITION OF l DEFAULT;
CREATE TABLE bad PARTITION OF l FOR VALUES IN ('uk', 'de');
CREATE TABLE bad PARTITION OF l FOR VALUES IN (NULL);
CREATE TABLE l_eu0 PARTITION OF l_eu FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE l_eu1 PARTITION OF l_eu FOR VALUES WITH (MODULUS 4, REMAINDER 1);
CREATE TABLE bad PARTITION OF l_eu FOR VALUES WITH (MODULUS 3, REMAINDER 1);
CREATE TABLE bad PARTITION OF l_eu FOR VALUES WITH (MODULUS 8, REMAINDER 5);
CREATE TABLE bad PARTITION OF l_eu FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE bad PARTITION OF l_eu FOR VALUES WITH (MODULUS 4, REMAINDER 4);
CREATE TABLE bad PARTITION OF l_eu FOR VALUES WITH (MODULUS 0, REMAINDER 0);
CREATE TABLE bad PARTITION OF l_eu DEFAULT;
INSERT INTO l SELECT 'de', generate_series(1, 8);
CREATE TABLE l_eu3 PARTITION OF l_eu FOR VALUES WITH (MODULUS 4, REMAINDER 3);
INSERT INTO l SELECT 'de', generate_series(1, 8);
INSERT INTO l VALUES (NULL, 1), ('', 2), ('us', 3), ('uk', 4), ('fr', NULL) RETURNING tableoid::regclass, *;
INSERT INTO l_eu0 VALUES ('us', 1);
UPDATE l_eu SET region = 'us';
UPDATE l_eu SET n = n + 1;
UPDATE l SET region = 'it''s', n = 7 WHERE region = 'uk' RETURNING tableoid::regclass, *;
SELECT tableoid::regclass, * FROM l ORDER BY 1, 2, 3;
SELECT * FROM pg_partition_tree('l');
SELECT relname, pg_get_expr(relpartbound, oid), regexp_replace(pg_get_partition_constraintdef(oid), '''\d+''', 'id')
    FROM pg_class WHERE relname ~ '^l_' ORDER BY 1;
\d+ l
DROP TABLE l;

CREATE TABLE h (i int2, j int8, t text, v varchar(9), c char(5), b bytea, u uuid, d date, s timestamptz, f bool)
    PARTITION BY HASH (i, j, t, v, c, b, u, d, s, f);
CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 3, REMAINDER 0);
CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 3, REMAINDER 1);
CREATE TABLE h2 PARTITION OF h FOR VALUES WITH (MODULUS 3, REMAINDER 2);
INSERT INTO h SELECT g - 20, (g - 20) * 3000000007, left(md5(g::text) || 'äö', g), nullif(g % 3, 0), g, sha256(g::text::bytea),
    md5(g::text)::uuid, date '1999-12-20' + g, timestamptz '1999-12-31' + g * interval '1 hour', g % 2 = 0 FROM generate_series(0, 40) g;
SELECT string_agg(right(tableoid::regclass::text, 1), '' ORDER BY i) FROM h;
DROP TABLE h;

CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE TABLE e (m mood) PARTITION BY LIST (m);
CREATE TABLE e_sad PARTITION OF e FOR VALUES IN ('sad');
ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';
INSERT INTO e VALUES ('blue');
SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname = 'e_sad';
DROP TYPE mood CASCADE;
