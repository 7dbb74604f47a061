-- Indexes serve ANY with other operators than "=", regular expressions and jsonpaths.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
CREATE EXTENSION pg_trgm;
CREATE FUNCTION reads_little(query text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::int + (plan #>> '{0,Plan,Shared Read Blocks}')::int < 200;
END $$;
CREATE TABLE tree (id int PRIMARY KEY, name text, doc jsonb, note text);
INSERT INTO tree SELECT n, 'no ' || n, jsonb_build_object('n', n), repeat('x', 300) FROM generate_series(1, 10000) n;
INSERT INTO tree SELECT -n, name FROM unnest('{red oak,Red Elm,redd oak,re oak,oakwood,oak,ΟΔΟΣ 7,oak.tree,A1234}'::text[]) WITH ORDINALITY t (name, n);
UPDATE tree SET doc = (ARRAY['{"a": [{"b": 5.0, "c": "x"}, {"b": [-6]}]}', '{"a": {"b": null, "c": true}}', '[5]', '{"a": {"k": {"b": 5}}}', '5']::jsonb[])[-id] WHERE id < 0;
CREATE INDEX ON tree USING gin (name gin_trgm_ops);
CREATE INDEX ON tree USING gin (doc jsonb_path_ops);
VACUUM ANALYZE tree;
CREATE TABLE asked (test text);
INSERT INTO asked VALUES ($$name LIKE ANY (ARRAY['%oak%', '%Elm%'])$$), ($$name ILIKE ANY ('{%ELM%,NULL,%wood}')$$),
    ($$doc @> ANY (ARRAY['{"n": 7}', '{"n": 9}']::jsonb[])$$), ($$name ~ '^red+ oak'$$), ($$name ~* 'RED\s(elm)?'$$),
    ($$doc @? '$.n ? (@ == 7)'$$), ($$doc @@ '$.n > 0 && 7 == $.n'$$),
    ($$id IN (SELECT t.id FROM tree t LEFT JOIN (SELECT DISTINCT id + 1 AS n FROM tree) d ON d.n = t.id + 2 WHERE t.id = 5)$$);
SELECT test, reads_little('SELECT note FROM tree WHERE ' || test) FROM asked;
INSERT INTO asked SELECT format('name ~* %L', regex) FROM unnest(ARRAY['redd? oak', 'redd* oak', 'redd{0,1} oak', 'oak(wood)?$', 'oak(?:wood)*$',
    'elm|oakw', '[]xyz r]ed oak', '[[:alpha:]xyz]ed oak', '\x411234', '(?x) o a k w', '***=oak.tree', 'oakx(?#no)?$', 'oak\.tree', 'οδοσ', 'oak(?!wood)', '']) regex;
INSERT INTO asked VALUES ($$id < ANY ('{-8,-7}')$$), ($$name LIKE ANY ('{}')$$), ($$id = 5 OR name LIKE ANY ('{%wood%}')$$), ($$name NOT LIKE ALL ('{no %,%oak%}')$$);
INSERT INTO asked SELECT format('doc %s %L', sign, path) FROM unnest('{@?,@@}'::text[]) sign, unnest(ARRAY['$.a[*] ? (@.b == 5 && @.c == "x")', '$.a.b == -6',
    '$.a.b == null', 'exists($.a ? (@.c == true))', '$ == 5', '$.a.*.b == 5', '$.** ? (@.b == 5)', '$.a ? (@.b == 5 || @.c == true)', '!($.a.b == 5)',
    '$.a.size() == 2', 'strict $.a[0].b == 5e0', '$.a ? ($.a.c == "x").b == -6']) path;
CREATE FUNCTION found_by(test text) RETURNS text LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE ids text;
BEGIN
    EXECUTE 'SELECT count(*) || '' '' || sum(id) FROM tree WHERE ' || test INTO ids;
    RETURN ids;
END $$;
SELECT test, found_by(test) FROM asked;
DROP FUNCTION reads_little, found_by;
DROP TABLE tree, asked;
DROP EXTENSION pg_trgm;
