-- Runs first. A checkpoint and the full backup follow. The variable volume is the location of a tablespace.
CREATE TABLE every_type (id int PRIMARY KEY, b boolean, i2 smallint, i4 integer, i8 bigint, f4 real, f8 double precision,
    n numeric, np numeric(12,3), t text, vc varchar(20), c char(5), nm name, ch "char", by bytea, d date, ts timestamp,
    tz timestamptz, o oid, rt regtype, rp regproc, rn regnamespace, rr regrole);
INSERT INTO every_type VALUES
    (1, true, -32768, -2147483648, -9223372036854775808, '-Infinity', 'NaN', -1234567890123456789012345.000000001, 12.345,
     E'tab\tline\nback\\slash é 日本 😀', 'vc', 'ab', 'a_name', 'x', '\x00ff10', '0001-01-01', '1999-12-31 23:59:59.999999',
     '2024-02-29 12:00:00+00', 4294967295, 'integer', 'now', 'public', 'postgres'),
    (2, false, 32767, 2147483647, 9223372036854775807, 1.5e38, 4.9e-324, 'NaN', -0.001, '', '', '', '', 'y', '\x', 'infinity',
     '-infinity', 'infinity', 0, 'text', 'version', 'pg_catalog', 'postgres');
INSERT INTO every_type (id) VALUES (3);
CREATE TABLE every_array (id int PRIMARY KEY, b boolean[], i2 smallint[], i4 integer[], i8 bigint[], f4 real[],
    f8 double precision[], n numeric[], t text[], vc varchar[], c char(2)[], nm name[], ch "char"[], by bytea[], d date[],
    ts timestamp[], tz timestamptz[], o oid[]);
INSERT INTO every_array VALUES (1, '{t,f,NULL}', '{1,-2}', '{1,NULL,3}', '{9000000000}', '{1.5}', '{2.25,NaN}', '{1.10,NULL}',
    '{"a b",NULL,"q\"x",""}', '{v}', '{ab}', '{n}', '{c}', '{"\\x01"}', '{2020-01-02}', '{"2020-01-02 03:04:05"}',
    '{"2020-01-02 03:04:05+00"}', '{7}');
INSERT INTO every_array (id, i4, t) VALUES (2, '{}', '{}');
CREATE SEQUENCE tickets START 100 INCREMENT 7 MINVALUE 10 MAXVALUE 100000 CYCLE;
CREATE TABLE orders (id serial PRIMARY KEY, code text NOT NULL UNIQUE, ticket bigint DEFAULT nextval('tickets'),
    amount numeric(10,2) DEFAULT 0, day date, note text DEFAULT 'none');
CREATE INDEX orders_day ON orders (day DESC NULLS LAST, amount);
CREATE UNIQUE INDEX orders_ticket ON orders (ticket);
INSERT INTO orders (code, amount, day) SELECT 'c' || g, g * 1.25, CASE WHEN g % 50 <> 0 THEN date '2020-01-01' + g % 400 END
    FROM generate_series(1, 1500) g;
UPDATE orders SET note = 'updated' WHERE id % 7 = 0;
DELETE FROM orders WHERE id % 11 = 0;
ALTER TABLE orders ADD COLUMN added int DEFAULT 42;
CREATE TABLE emptied (a int);
INSERT INTO emptied VALUES (1);
CREATE TABLE dropped (a int PRIMARY KEY);
CREATE SCHEMA more;
CREATE TYPE more.mood AS ENUM ('low', 'high');
ALTER TYPE more.mood ADD VALUE 'mid' BEFORE 'high';
CREATE TYPE more.pair AS (a int, b text);
CREATE DOMAIN more.positive AS int CHECK (VALUE > 0);
CREATE TYPE more.span AS RANGE (subtype = float8);
CREATE TABLE more.types (id int PRIMARY KEY, iv interval, u uuid, tm time, tt timetz, bt bit(3), vb varbit, j json, jb jsonb,
    jp jsonpath, ip inet, ci cidr, mac macaddr, mac8 macaddr8, mo money, lsn pg_lsn, pt point, tv tsvector, tq tsquery,
    r4 int4range, rn numrange, rt tstzrange, mr int4multirange, e more.mood, p more.pair, d more.positive, sp more.span,
    grid int[], x8 xid8);
INSERT INTO more.types VALUES (1, '1 year 2 days 03:04:05.6', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '23:59:59.999999',
    '01:02:03+05:30', B'101', B'110011001', '{"b": 1,  "a": 2}', '{"b": [1, 2.50, null, true], "a": {"c": "é"}}', '$.a ? (@ > 1)',
    '2001:db8::1/64', '10.0.0.0/8', '08:00:2b:01:02:03', '08:00:2b:01:02:03:04:05', '12.34', '16/B374D848', '(1.5,-2)',
    'a:1A fat:2 cat:3', 'fat & !rat', '[1,5)', '(1.5,)', '[2020-01-01 00:00+00,2021-01-01 00:00+00)', '{[1,3),[7,9)}', 'mid',
    '(1,"x y")', 5, '[0.5,2.5]', '[0:1][1:2]={{1,2},{NULL,4}}', '77');
INSERT INTO more.types (id) VALUES (2);
CREATE INDEX types_keys ON more.types (iv, u, tt, vb, jb, ip, r4, e, p, grid);
CREATE TABLE more.long_values (id int PRIMARY KEY, t text, b bytea, plain text);
ALTER TABLE more.long_values ALTER plain SET STORAGE EXTERNAL;
INSERT INTO more.long_values VALUES (1, repeat('packed ', 1000), NULL, NULL), (2, repeat('long and packed ', 100000), NULL, repeat('p', 20000));
INSERT INTO more.long_values SELECT 3, NULL, decode(string_agg(md5(g::text), '' ORDER BY g), 'hex'), NULL FROM generate_series(1, 600) g;
CREATE TABLE more.docs (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, doc jsonb, tags text[], words tsvector, name text,
    twice int GENERATED ALWAYS AS (id * 2) STORED, gone text, CHECK (name <> ''));
INSERT INTO more.docs (doc, tags, words, name, gone) SELECT jsonb_build_object('k', g % 10, 'in', jsonb_build_array(g)),
    ARRAY['t' || g % 5], ('w' || g % 7)::tsvector, 'Näme' || g, 'x' FROM generate_series(1, 300) g;
ALTER TABLE more.docs DROP COLUMN gone;
CREATE INDEX docs_doc ON more.docs USING gin (doc);
CREATE INDEX docs_path ON more.docs USING gin (doc jsonb_path_ops);
CREATE INDEX docs_tags ON more.docs USING gin (tags);
CREATE INDEX docs_words ON more.docs USING gin (words);
CREATE UNIQUE INDEX docs_lower ON more.docs (lower(name)) INCLUDE (twice) WHERE id > 5;
CREATE TABLE more.child (id int, doc int REFERENCES more.docs ON DELETE CASCADE, u int UNIQUE NULLS NOT DISTINCT,
    PRIMARY KEY (id) DEFERRABLE);
INSERT INTO more.child VALUES (1, 1, NULL), (2, 2, 2);
CREATE TABLE more.by_range (d date, v int, PRIMARY KEY (d, v)) PARTITION BY RANGE (d);
CREATE TABLE more.by_range_2020 PARTITION OF more.by_range FOR VALUES FROM (MINVALUE) TO ('2021-01-01');
CREATE TABLE more.by_range_rest PARTITION OF more.by_range DEFAULT;
CREATE TABLE more.by_list (k text, v int) PARTITION BY LIST (k);
CREATE TABLE more.by_list_a PARTITION OF more.by_list FOR VALUES IN ('a', NULL);
CREATE TABLE more.by_list_b PARTITION OF more.by_list FOR VALUES IN ('b') PARTITION BY HASH (v);
CREATE TABLE more.by_list_b0 PARTITION OF more.by_list_b FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE more.by_list_b1 PARTITION OF more.by_list_b FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO more.by_range SELECT date '2020-12-01' + g, g FROM generate_series(1, 60) g;
INSERT INTO more.by_list SELECT (ARRAY['a', 'b', NULL])[g % 3 + 1], g FROM generate_series(1, 60) g;
CREATE FUNCTION more.plus(a int, b int DEFAULT 1) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a + b';
CREATE FUNCTION more.fact(n int) RETURNS numeric LANGUAGE plpgsql AS $$ BEGIN IF n < 2 THEN RETURN 1; END IF; RETURN n * more.fact(n - 1); END $$;
CREATE AGGREGATE more.total(int) (sfunc = more.plus, stype = int, initcond = '0');
CREATE OPERATOR more.<+> (leftarg = int, rightarg = int, function = more.plus);
CREATE VIEW more.summary AS SELECT doc ->> 'k' AS k, count(*) AS n, more.total(id) AS ids FROM more.docs GROUP BY 1;
CREATE MATERIALIZED VIEW more.frozen AS SELECT count(*) AS n FROM orders;
CREATE ROLE readers;
CREATE ROLE alice LOGIN PASSWORD 'fixture' IN ROLE readers CONNECTION LIMIT 7;
ALTER ROLE alice SET statement_timeout = '9s';
GRANT USAGE ON SCHEMA more TO readers;
GRANT SELECT (id, name) ON more.docs TO readers;
ALTER DEFAULT PRIVILEGES IN SCHEMA more GRANT SELECT ON TABLES TO readers;
ALTER TABLE more.docs ENABLE ROW LEVEL SECURITY;
CREATE POLICY few ON more.docs TO readers USING (id <= 3);
COMMENT ON TABLE more.docs IS 'a comment';
SELECT lo_from_bytea(70000, convert_to(repeat('large ', 1000), 'UTF8'));
CREATE DOMAIN more.base AS int DEFAULT 1;
CREATE DOMAIN more.derived AS more.base;
CREATE DOMAIN more.own AS more.base DEFAULT 7;
CREATE TABLE more.defaults (b more.base, d more.derived, o more.own);
INSERT INTO more.defaults DEFAULT VALUES;
CREATE TABLESPACE volume LOCATION :'volume';
CREATE TABLE more.placed (id int PRIMARY KEY USING INDEX TABLESPACE volume, words text) TABLESPACE volume;
INSERT INTO more.placed SELECT g, 'row ' || g FROM generate_series(1, 500) g;
ANALYZE;
CREATE SNAPSHOT early;
