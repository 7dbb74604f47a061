-- A polymorphic function keeps a domain beside a literal in definitions, too.
CREATE DOMAIN word AS text CHECK (VALUE <> '');
CREATE DOMAIN short AS varchar(5) CHECK (VALUE <> '');
CREATE TABLE t (
    a word[] DEFAULT array_append(ARRAY['q'::word], 'x') CHECK (pg_typeof(array_remove(a, 'x')) = 'word[]'::regtype),
    kind text DEFAULT pg_typeof(array_append(ARRAY['q'::word], 'x')),
    g word[] GENERATED ALWAYS AS (array_append(a, 'y')) STORED,
    s short[]);
CREATE UNIQUE INDEX appended ON t (array_append(a, 'x'));
CREATE INDEX dumped ON t ((a || '{z}'::word[]));
CREATE INDEX partial ON t (kind) WHERE array_remove(a, 'x') = a;
CREATE INDEX cut ON t (array_append(s, 'x'));
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 't'::regclass ORDER BY adnum;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass;
\d appended
INSERT INTO t DEFAULT VALUES RETURNING *;
INSERT INTO t DEFAULT VALUES ON CONFLICT (array_append(a, 'x')) DO NOTHING;
INSERT INTO t (a, kind, s) SELECT ARRAY[g::text], g, ARRAY[g::text] FROM generate_series(1, 2000) g;
REINDEX TABLE t;
ANALYZE t;
CREATE FUNCTION index_of(condition text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN EXECUTE 'EXPLAIN (FORMAT json) SELECT FROM t WHERE ' || condition INTO plan; RETURN plan -> 0 -> 'Plan' ->> 'Index Name'; END $$;
SET enable_bitmapscan = off;
SELECT index_of($$array_append(a, 'x') = '{7,x}'$$), index_of($$a || '{z}'::word[] = '{7,z}'$$),
    index_of($$kind = '7' AND array_remove(a, 'x') = a$$), index_of($$array_append(s, 'x') = '{7,x}'$$);
SELECT kind FROM t WHERE array_append(a, 'x') = '{7,x}';
DROP FUNCTION index_of;
DROP TABLE t;
CREATE TABLE t (a word[]) PARTITION BY LIST (array_append(a, 'x'));
CREATE TABLE t1 PARTITION OF t FOR VALUES IN ('{a,x}');
CREATE TABLE t2 PARTITION OF t DEFAULT;
INSERT INTO t VALUES ('{a}'), ('{b}') RETURNING tableoid::regclass;
SELECT pg_get_partkeydef('t'::regclass);
DROP TABLE t;
DROP DOMAIN word, short;
-- The domain rounds or pads the literal.
CREATE DOMAIN price AS numeric(5, 2) CHECK (VALUE > 0);
CREATE DOMAIN code AS char(4);
CREATE TABLE t (p price[], c code[]);
CREATE UNIQUE INDEX i ON t (array_append(p, '1.234'));
INSERT INTO t VALUES ('{1}', '{a}') RETURNING array_append(p, '1.234')::text, array_append(c, 'ab')::text;
INSERT INTO t VALUES ('{1}') ON CONFLICT (array_append(p, '1.234')) DO NOTHING;
DROP TABLE t;
DROP DOMAIN price, code;
