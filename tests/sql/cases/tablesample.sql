CREATE TABLE crowd (id int PRIMARY KEY, name text);
INSERT INTO crowd SELECT n, 'n' || n FROM generate_series(1, 20000) n;
SELECT count(*) FROM crowd TABLESAMPLE SYSTEM (100);
SELECT count(*), min(id) FROM crowd TABLESAMPLE BERNOULLI (0);
SELECT max(id) FROM crowd TABLESAMPLE SYSTEM (0);
SELECT count(*) BETWEEN 1600 AND 2400 FROM crowd TABLESAMPLE BERNOULLI (10);
SELECT count(*) BETWEEN 3000 AND 17000 FROM crowd TABLESAMPLE SYSTEM (50) REPEATABLE (1);
SELECT count(*) FROM crowd a JOIN crowd b TABLESAMPLE BERNOULLI (0) USING (id) WHERE a.id < 5;
SELECT a.id, b.id FROM crowd a LEFT JOIN crowd b TABLESAMPLE BERNOULLI (0) USING (id) WHERE a.id = 1;
SELECT share, (SELECT count(*) FROM crowd TABLESAMPLE BERNOULLI (share)) FROM (VALUES (0), (100)) v (share);

-- A seed repeats a sample; without one, each execution draws anew.
CREATE FUNCTION drawn(seed float8) RETURNS int[] LANGUAGE sql
    AS 'SELECT array_agg(id ORDER BY id) FROM crowd TABLESAMPLE BERNOULLI (1) REPEATABLE (seed)';
SELECT drawn(1) = drawn(1), drawn(1) = drawn(2);
PREPARE draw AS SELECT md5(array_agg(id ORDER BY id)::text) AS ids FROM crowd TABLESAMPLE BERNOULLI (1);
EXECUTE draw \gset first_
EXECUTE draw \gset second_
SELECT :'first_ids' = :'second_ids' AS same;

CREATE VIEW some_of AS SELECT c.id FROM crowd c TABLESAMPLE SYSTEM (2 * 50) REPEATABLE (7);
SELECT pg_get_viewdef('some_of');
SELECT count(*) FROM some_of;
CREATE TABLE parted (id int) PARTITION BY HASH (id);
CREATE TABLE part PARTITION OF parted FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO parted VALUES (1), (2);
SELECT count(*) FROM parted TABLESAMPLE BERNOULLI (0) UNION ALL SELECT count(*) FROM parted TABLESAMPLE BERNOULLI (100);
SELECT id FROM crowd TABLESAMPLE BERNOULLI (100) WHERE id = 3 FOR UPDATE;

CREATE ROLE sampler;
GRANT SELECT (id) ON crowd TO sampler;
SET ROLE sampler;
SELECT count(id) FROM crowd TABLESAMPLE SYSTEM (100);
RESET ROLE;

SELECT id FROM crowd TABLESAMPLE SYSTEM (101);
SELECT id FROM crowd TABLESAMPLE SYSTEM (NULL);
SELECT id FROM crowd TABLESAMPLE SYSTEM (1) REPEATABLE (NULL);
SELECT id FROM crowd TABLESAMPLE SYSTEM (1, 2);
SELECT id FROM crowd TABLESAMPLE SYSTEM (true);
SELECT id FROM crowd TABLESAMPLE lottery (1);
SELECT id FROM some_of TABLESAMPLE SYSTEM (1);
CREATE VIEW none_of AS SELECT id FROM crowd TABLESAMPLE SYSTEM (0);
DELETE FROM none_of;
UPDATE none_of SET id = -id;
DROP VIEW some_of, none_of;
DROP TABLE crowd, parted;
DROP FUNCTION drawn;
DROP ROLE sampler;
