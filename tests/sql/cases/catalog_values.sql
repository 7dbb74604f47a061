-- Values of catalog columns that tools read: of keys, types, index columns and sequences.
CREATE EXTENSION citext;
CREATE EXTENSION hstore;
CREATE EXTENSION pg_trgm;
CREATE TYPE mood AS ENUM ('glad');
CREATE TYPE pair AS (a int, b int[]);
CREATE TYPE span AS RANGE (subtype = float8);
CREATE DOMAIN size AS int CHECK (VALUE > 0);
CREATE DOMAIN sizes AS bigint[];
CREATE TABLE t (id serial PRIMARY KEY, b bigint, v varchar(9), n numeric UNIQUE, m mood UNIQUE, day date UNIQUE, word citext UNIQUE,
    list text[] UNIQUE, doc jsonb, pairs pair[], mac macaddr, code text COLLATE "C", UNIQUE (v, b), CHECK (true));
CREATE TABLE f (s size REFERENCES t, b smallint, v text, n int REFERENCES t (n), m mood REFERENCES t (m), at timestamp REFERENCES t (day),
    word citext REFERENCES t (word), list text[] REFERENCES t (list), FOREIGN KEY (b, v) REFERENCES t (b, v));
SELECT conname, conkey, ARRAY(SELECT concat(oprleft::regtype, oprname, oprright::regtype)
    FROM unnest(conpfeqop || conppeqop || conffeqop) WITH ORDINALITY u (op, no) JOIN pg_operator o ON o.oid = op ORDER BY no)
FROM pg_constraint WHERE conrelid = 'f'::regclass OR conname IN ('t_check', 't_pkey', 'size_check') ORDER BY 1;
SELECT to_jsonb(c) -> 'conpfeqop' FROM pg_constraint c WHERE conname = 'f_s_fkey';
SELECT conpfeqop, conkey, relpages FROM (SELECT) one LEFT JOIN pg_constraint ON false LEFT JOIN pg_class ON false;
CREATE VIEW seen AS SELECT conname, conkey, conpfeqop FROM pg_constraint;
SELECT * FROM seen WHERE conname = 'f_s_fkey';
SELECT pg_get_viewdef('seen');
-- A key that is made for a partition can be inherited, and one that was attached cannot.
CREATE TABLE p (id int PRIMARY KEY, k int REFERENCES t) PARTITION BY LIST (id);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE TABLE p2 (id int PRIMARY KEY, k int REFERENCES t);
ALTER TABLE p ATTACH PARTITION p2 DEFAULT;
ALTER TABLE p ADD UNIQUE (k, id);
SELECT conrelid::regclass::text, conname, connoinherit FROM pg_constraint WHERE conrelid::regclass::text ~ '^p\d?$' ORDER BY 1, 2;
SELECT typname, typtype, typcategory, typbyval, typalign, typstorage, typanalyze, typndims FROM pg_type
WHERE typname ~ '^_?(mood|pair|span|span_multirange|size|sizes|t|record|tsvector|int2vector|macaddr8?|tid|anyarray|unknown)$' ORDER BY 1;
CREATE INDEX t_gin ON t USING gin (doc, list, v gin_trgm_ops, (v::varchar(5)) gin_trgm_ops, hstore(code, v));
CREATE INDEX t_hash ON t USING hash (v);
CREATE INDEX t_code ON t (code, v COLLATE "C") INCLUDE (word);
SELECT attrelid::regclass::text, attname, atttypid::regtype, attcollation FROM pg_attribute
WHERE attrelid::regclass::text IN ('t_gin', 't_hash', 't_code') ORDER BY 1, attnum;
INSERT INTO t (v, code) VALUES ('one', 'seventeen');
SET enable_seqscan = off;
SELECT id FROM t WHERE v::varchar(5) LIKE '%one%' AND hstore(code, v) ? 'seventeen';
RESET enable_seqscan;
SELECT attrelid::regclass::text, attname, attndims, attalign, attbyval FROM pg_attribute
WHERE attrelid::regclass::text IN ('t', 'pair', 'seen') AND attname IN ('b', 'list', 'pairs', 'mac', 'conkey') ORDER BY 1, 2;
SELECT relname, relpages, reltuples, relfilenode = 0, pg_relation_size(oid), pg_total_relation_size(oid), pg_indexes_size(oid)
FROM pg_class WHERE relname IN ('t_id_seq', 'pair', 'seen') ORDER BY 1;
DROP VIEW seen;
DROP TABLE p, f, t;
DROP TYPE mood, pair, span, size, sizes;
DROP EXTENSION citext, hstore, pg_trgm;
