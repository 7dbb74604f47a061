-- The extension ltree.
CREATE EXTENSION ltree;
-- Text and binary forms.
SELECT ''::ltree, 'Top.ä_1'::ltree, '!a*@%|b{01,}.*{0,65535}.c{,}.*{,2}.d{3,3}'::lquery, 'a*@|b&!!c|(d|e)'::ltxtquery;
SELECT ltree_send('a.b'), lquery_send('a.*'), ltxtq_send('a&b');
SELECT text2ltree('a..b');
SELECT text2ltree('a.');
SELECT text2ltree(repeat('a', 256));
SELECT text2ltree(repeat('a.', 65535) || 'a');
SELECT '!.a'::text::lquery;
SELECT '*{2,1}'::text::lquery;
SELECT '*{65536}'::text::lquery;
SELECT 'a &'::text::ltxtquery;
SELECT '(a'::text::ltxtquery;
-- Functions and operators.
SELECT subltree('a.b.c', 1, 2), subpath('a.b.c', -2), subpath('a.b.c', 0, -1), nlevel('a.b'), index('a.b.a.b', 'a.b', 1), ltree_cmp('a.b', 'a.c');
SELECT subpath('a', 1);
SELECT lca('a.b.c', 'a.b.d', 'a.b'), lca('{a.b.c,a.bb.c}'), lca('{}') IS NULL, 'a'::ltree || 'b', 'a'::text || ''::ltree;
SELECT lca('{a,NULL}');
SELECT p, p <@ 'a.b', p @> 'a.b', p ~ '*.!b{1,}', p ~ 'A@.b*.*', p ? '{a,*.c_x%}', p @ 'b & !a | x%'
FROM unnest('{"",a,a.b,a.bb,b.x_c,a.b.c}'::ltree[]) p ORDER BY p;
SELECT a @> 'a.b.c'::ltree, a ?<@ 'b', a ?~ '*.b', a ?@ 'z', '{b.*}'::lquery[] ^? a FROM (SELECT '{a.b,b.c}'::ltree[]) x (a);
SELECT text2ltree(repeat('a.', 2000) || 'b') ~ (repeat('*.a.', 200) || 'b')::lquery;
-- Patterns have no order.
SELECT 'a'::lquery = 'a'::lquery;
SELECT DISTINCT 'a'::lquery;
SELECT q FROM unnest('{a,b}'::ltxtquery[]) q ORDER BY q;
-- Tables.
CREATE TABLE node (path ltree PRIMARY KEY CHECK (path ? '{top.*}'), others ltree[] CHECK (others ~ '*'), q lquery, t ltxtquery);
INSERT INTO node SELECT ('top.n' || i % 3 || '.m' || i)::ltree, '{a}', '*.m7', 'n1 & m1*' FROM generate_series(1, 2000) i;
INSERT INTO node VALUES ('top.n1.m1');
INSERT INTO node VALUES ('other');
CREATE INDEX ON node (q);
CREATE INDEX node_parent ON node (subpath(path, 0, 2), lca(others)) WHERE path ~ '*.n1.*';
ANALYZE node;
EXPLAIN (COSTS OFF) SELECT q FROM node WHERE path = 'top.n1.m7';
SELECT * FROM node WHERE path > 'top.n1' ORDER BY path LIMIT 2;
SELECT subpath(path, 1, 1), count(*), count(*) FILTER (WHERE path ~ q), count(*) FILTER (WHERE path @ t) FROM node GROUP BY 1 ORDER BY 1;
CREATE VIEW found AS SELECT path, others ?@> 'a.b' AS above FROM node WHERE path ~ q;
CREATE SCHEMA trees;
ALTER EXTENSION ltree SET SCHEMA trees;
SELECT * FROM found;
SELECT pg_get_viewdef('found');
SELECT indexdef FROM pg_indexes WHERE tablename = 'node' ORDER BY 1;
SELECT typname, typsend FROM pg_type WHERE typnamespace = 'trees'::regnamespace AND typname !~ '^_|gist' ORDER BY 1;
DROP TYPE trees.lquery;
DROP VIEW found;
DROP TABLE node;
CREATE TABLE kept (t trees.ltxtquery);
DROP EXTENSION ltree;
DROP TABLE kept;
DROP EXTENSION ltree;
DROP SCHEMA trees;
