-- The extension intarray.
CREATE TABLE older (a int[] CHECK (a @> '{1}'));
CREATE EXTENSION intarray;
INSERT INTO older VALUES ('{1,NULL}');
SELECT a, #a, a # 3, sort(a), sort(a, 'Desc'), uniq(a), subarray(a, 2), subarray(a, -3, 2), a + 1, a - 3, a | 0
FROM (VALUES ('{}'::int[]), ('{3,3,-1,2,3}'), ('[0:2]={3,1,1}'), ('{{4,3},{3,1}}')) x (a);
SELECT a + b, a - b, a | b, a & b, a && b, a @> b, a <@ b, _int_same(a, b), _int_different(a, b)
FROM (VALUES ('{}'::int[], intset(1)), ('{3,1,3,2}', '{2,3}'), ('{1,2}', '{2,1}')) x (a, b);
SELECT sort('{1,NULL}');
SELECT sort('{1,2}', 'up');
SELECT q, '{1,2}' @@ q, q ~~ '{-3}' FROM unnest('{1&2,1|2|010,!(1|2)&-3,!!1}'::query_int[]) q;
SELECT '1 2'::text::query_int;
SELECT '2147483648'::text::query_int;
SELECT typsend FROM pg_type WHERE typname = 'query_int';
-- Indexes.
SELECT amopstrategy, amoplefttype::regtype, amoprighttype::regtype FROM pg_amop JOIN pg_opfamily f ON f.oid = amopfamily WHERE opfname = 'gin__int_ops' ORDER BY 1;
CREATE TABLE item (id int, a int[] CHECK (#a < 9), q query_int);
INSERT INTO item SELECT i, ARRAY[i % 100, i % 7, i] FROM generate_series(1, 3000) i;
INSERT INTO item VALUES (0, '{}', '1|2'), (-1, NULL, NULL);
CREATE INDEX ON item USING gin (id gin__int_ops);
CREATE INDEX item_gin ON item USING gin (a gin__int_ops);
CREATE INDEX item_set ON item (uniq(sort(a))) WHERE a @@ '5';
ANALYZE item;
SET enable_seqscan = off;
EXPLAIN (COSTS OFF) SELECT id FROM item WHERE a @@ '77&3';
SELECT q, (SELECT count(*) FROM item WHERE a @@ x.q) FROM unnest('{77&3,77|78,!3,77&!3,!(!77&!3)}'::query_int[]) x (q);
SELECT b, (SELECT count(*) FROM item WHERE a @> b), (SELECT count(*) FROM item WHERE a <@ b), (SELECT count(*) FROM item WHERE a && b),
    (SELECT count(*) FROM item WHERE a = b) FROM (VALUES ('{}'::int[]), ('{77,3}'), ('{1,1,1}')) x (b);
RESET enable_seqscan;
CREATE VIEW flat AS SELECT #a AS n, a | 4 AS more FROM item WHERE a @> '{2999}';
SET search_path = '';
SELECT * FROM public.flat;
SELECT pg_get_viewdef('public.flat');
SELECT indexdef FROM pg_indexes WHERE tablename = 'item' ORDER BY 1;
RESET search_path;
SELECT 3 - 1, 3 # 1, 'a' ~~ 'a', '{a}'::text[] @> '{a}';
DROP VIEW flat;
DROP TABLE item;
DROP EXTENSION intarray;
DROP TABLE older;
