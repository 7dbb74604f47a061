-- Hash indexes: what is accepted and shown, and that they find what a scan of the table finds.
CREATE TYPE hue AS ENUM ('red', 'blue');
CREATE DOMAIN code AS int;
CREATE TYPE pair AS (a int, b text);
CREATE TABLE h (n int, t text, v varchar(9), c char(4), x numeric, f real, e hue, d code, a int[], j jsonb, net cidr,
  i interval, p pair, r int4range, day date, m money, raw json);
INSERT INTO h SELECT g, 't' || g, 'v' || g, 'c' || g % 100, g / 4.0, g / 4.0, CASE WHEN g = 5 THEN hue 'blue' ELSE 'red' END, g, ARRAY[g, 1],
  jsonb_build_object('k', g), ('10.0.' || g % 256 || '.0/24')::cidr, g * interval '1 hour', ROW(g, 'p')::pair, int4range(g, g + 2), date '2020-01-01' + g
FROM generate_series(1, 300) g;
CREATE INDEX ON h USING hash (n) WITH (fillfactor = 80);
CREATE INDEX ON h USING hash (t);
CREATE INDEX ON h USING hash (v varchar_pattern_ops);
CREATE INDEX CONCURRENTLY ON h USING hash (c);
CREATE INDEX h_lower ON h USING hash (lower(t)) WHERE n > 0;
CREATE INDEX h_longer ON h USING hash ((a || 7));
SELECT format('CREATE INDEX ON h USING hash (%I)', c) FROM unnest('{x,f,e,d,a,j,net,i,p,r,day}'::text[]) c \gexec
ALTER INDEX h_t_idx SET (fillfactor = 50);
\d h
\d h_t_idx
\d h_lower
SELECT relname, relam, indclass FROM pg_class JOIN pg_index ON indexrelid = oid WHERE indrelid = 'h'::regclass ORDER BY 1;
SELECT c.oid, opcname, f.oid, opfname, opcintype::regtype, opcdefault, opckeytype
FROM pg_opclass c JOIN pg_opfamily f ON f.oid = opcfamily WHERE opcmethod = 405 AND opcname <> 'cid_ops' ORDER BY 1;
SELECT count(*), md5(string_agg(concat_ws(' ', amopfamily, amoplefttype, amoprighttype, amopstrategy, amopopr), ','
  ORDER BY amopfamily, amoplefttype, amoprighttype)) FROM pg_amop WHERE amopmethod = 405 AND amopfamily <> 2226;
\dAp hash integer_ops
SELECT amname, amhandler, ARRAY(SELECT p FROM unnest('{can_order,can_unique,can_multi_col,can_exclude,can_include}'::text[]) p
  WHERE pg_indexam_has_property(oid, p)) FROM pg_am WHERE amname IN ('btree', 'gin', 'hash', 'spgist') ORDER BY 1;
CREATE UNIQUE INDEX ON h USING hash (n);
CREATE INDEX ON h USING hash (n, t);
CREATE INDEX ON h USING hash (n DESC);
CREATE INDEX ON h USING hash (n NULLS FIRST);
CREATE INDEX ON h USING hash (n) INCLUDE (t);
CREATE INDEX ON h USING hash (m);
CREATE INDEX ON h USING hash (raw);
CREATE INDEX ON h USING hash (n text_ops);
CREATE INDEX ON h USING hash (n) WITH (fillfactor = 5);
CREATE INDEX ON h USING hash (n) WITH (deduplicate_items = on);
CLUSTER h USING h_n_idx;
-- A value of any length has an entry.
INSERT INTO h (n, t) SELECT 1000, string_agg(md5(g::text), '' ORDER BY g) FROM generate_series(1, 40000) g;
UPDATE h SET t = 'moved', n = -7 WHERE n = 7;
DELETE FROM h WHERE n = 8;
REINDEX INDEX h_t_idx;
REINDEX INDEX CONCURRENTLY h_n_idx;
ALTER TABLE h ALTER n TYPE bigint;
CREATE FUNCTION through_index(condition text, OUT used text, OUT answer text) LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE line text;
BEGIN
  FOR line IN EXECUTE 'EXPLAIN SELECT n FROM h WHERE ' || condition LOOP
    used := coalesce(used, substring(line FROM 'Index Scan \w+ (\w+)'));
  END LOOP;
  EXECUTE 'SELECT array_agg(n ORDER BY n) FROM h WHERE ' || condition INTO answer;
END $$;
SELECT c, (through_index(c)).* FROM unnest(ARRAY['n = 5', '5::int2 = n', 'n = 7', 'n = -7', 'n IN (8, 9, 9, NULL, 10)', 'n = ANY (''{3,4}'')',
  'n = 3 OR n = 4', 'n < 2', 't = ''moved''', 't IN (''t1'', ''t2'')', 't = ''t1''::varchar', 'v = ''v3''', 'v IN (''v3'', ''v4'')', 'c = ''c5  ''',
  't = (SELECT string_agg(md5(g::text), '''' ORDER BY g) FROM generate_series(1, 40000) g)', 'lower(t) = ''t9'' AND n > 0', 'a || 7 = ''{4,1,7}''',
  'x = 1.500', 'f = 1.5::float8', 'e = ''blue''', 'd = 9', 'd = 5000000000', 'd IN (1, 2)', 'a = ''{4,1}''', 'j = ''{"k": 4.0}''', 'net = inet ''10.0.3.0/24''',
  'i = ''1 day''', 'p = ROW(4, ''p'')::pair', 'r = ''[4,5]''', 'day = ''2020-01-03''', 'day = timestamptz ''2020-01-03''']) c;
SET enable_bitmapscan = off;
SELECT * FROM through_index('n = 5');
RESET enable_bitmapscan;
SELECT count(*) FROM h WHERE n = ANY (ARRAY(SELECT generate_series(200, 5200)));
CREATE EXTENSION citext;
ALTER TABLE h ADD name citext DEFAULT 'other';
UPDATE h SET name = 'Ann' WHERE n = 3;
CREATE INDEX ON h USING hash (name);
SELECT * FROM through_index('name = ''aNN''');
-- A partition's index is attached only if it has the parent's method.
CREATE TABLE hp (k int, t text) PARTITION BY LIST (k);
CREATE TABLE hp1 PARTITION OF hp FOR VALUES IN (1);
CREATE INDEX hp1_tree ON hp1 (t);
CREATE INDEX ON hp USING hash (t) WITH (fillfactor = 60);
CREATE INDEX ON hp USING spgist (t);
CREATE TABLE hp2 PARTITION OF hp FOR VALUES IN (2);
CREATE TABLE hp3 (LIKE hp INCLUDING INDEXES);
ALTER TABLE hp ATTACH PARTITION hp3 FOR VALUES IN (3);
CREATE INDEX hp_only ON ONLY hp USING spgist (t);
ALTER INDEX hp_only ATTACH PARTITION hp1_tree;
SELECT indexdef FROM pg_indexes WHERE tablename LIKE 'hp%' ORDER BY 1;
DROP TABLE h, hp;
DROP FUNCTION through_index;
DROP EXTENSION citext;
DROP TYPE hue, pair, code;
