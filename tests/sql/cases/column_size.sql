-- pg_column_size() gives PostgreSQL's sizes, except of values that are stored compressed or outside their row.
SELECT pg_column_size('abc'), pg_column_size(''::text), pg_column_size('abc'::bytea), pg_column_size('x'::name), pg_column_size(B'101010101');
SELECT n, pg_column_size(n + 0) FROM unnest('{0,1,9999,10000,1.5,-123456.789,1e300,1e-70,NaN,Infinity}'::numeric[]) n;
SELECT pg_column_size('{}'::int[]), pg_column_size('{1,2,3}'::int2[]), pg_column_size('{1,NULL}'::int8[]), pg_column_size('{{1},{2}}'::int[]),
  pg_column_size('{a,bcdef,""}'::text[]), pg_column_size('{1.5,20000}'::numeric[]), pg_column_size('{t,f,t}'::bool[]),
  pg_column_size('{10:00+1,11:00+1}'::timetz[]), pg_column_size('1 2 3'::int2vector), pg_column_size(ARRAY[ROW(1, 'a'::text)]);
SELECT j, pg_column_size(j::jsonb) FROM (VALUES ('null'), ('"abc"'), ('1.5'), ('[]'), ('{}'), ('["a", 1, true]'), ('{"a": "b", "cc": 12345}'),
  ('{"k": [1, {"x": null}, "yz", []], "long key": {"n": 0.001}}')) v (j);
SELECT pg_column_size(ROW()), pg_column_size(ROW(1, 'a')), pg_column_size(ROW(true, 1::int8, 'ab'::text, 1::int2)), pg_column_size(ROW(NULL::int, 1.5)),
  pg_column_size(ROW(1, 2, 3, 4, 5, 6, 7, 8, NULL)), pg_column_size(ROW(true, repeat('x', 200))), pg_column_size(ROW(true, ROW(1), ARRAY[1]));
SELECT pg_column_size('10.0.0.1'::inet), pg_column_size('::/0'::cidr), pg_column_size('a:1,2 bcd ef:3'::tsvector), pg_column_size(''::tsvector);
SELECT pg_column_size('empty'::int4range), pg_column_size(int8range(1, NULL)), pg_column_size(numrange(1.5, 20000)), pg_column_size('{}'::int4multirange),
  pg_column_size('{[1,2),[5,)}'::int8multirange), pg_column_size('{[1,2),[5,6.5)}'::nummultirange);
SELECT p, pg_column_size(p::jsonpath) FROM (VALUES ('$'), ('strict $.a.bcd[*].*'), ('$[1, 2 to last].**{2}.size()'), ('-$.a + 1.5 * $var'), ('$.a.datetime()'),
  ('$ ? (@.a like_regex "^x" flag "i" && !(@.b == true || exists (@.c)))'), ('($.a starts with "b") is unknown'), ('$.datetime("HH24") > null'), ('(-1).abs()')) v (p);
-- A short value of a table has one byte for its length.
CREATE DOMAIN label AS text;
CREATE TYPE mood AS ENUM ('calm');
CREATE TABLE sized (i int, t text, v varchar(9), n numeric, a int[], j jsonb, l label, m mood);
INSERT INTO sized VALUES (1, 'abc', 'abc', 1.5, '{1}', '{"a": 1}', 'abc', 'calm'), (2, repeat('x', 126), '', 0, '{}', '1', NULL, NULL);
INSERT INTO sized VALUES (3, repeat('x', 127));
SELECT pg_column_size(i), pg_column_size(t), pg_column_size(t || ''), pg_column_size(v::text), pg_column_size(n), pg_column_size(a), pg_column_size(j),
  pg_column_size(l), pg_column_size(m), pg_column_size(sized), (SELECT pg_column_size(t)) FROM sized ORDER BY i;
CREATE VIEW sizes AS SELECT pg_column_size(u) AS size, pg_column_size('ab') AS literal FROM (SELECT t FROM sized) s (u);
SELECT sum(size), min(literal) FROM sizes;
DROP VIEW sizes;
DROP TABLE sized;
DROP TYPE label, mood;
-- A long value counts as the table has compressed it.
CREATE TABLE long_values (packed text, apart text, noise bytea);
ALTER TABLE long_values ALTER apart SET STORAGE EXTERNAL;
INSERT INTO long_values SELECT repeat('ab', n), repeat('ab', n), (SELECT string_agg(sha256(int4send(i)), '') FROM generate_series(1, 100) i)
  FROM unnest('{2000,100000}'::int[]) n;
SELECT pg_column_size(packed) BETWEEN 10 AND length(packed) / 50 AS packed, pg_column_size(packed || '') - length(packed) AS computed,
  pg_column_size(apart) >= length(apart) AS apart, pg_column_size(noise) >= length(noise) AS noise FROM long_values;
DROP TABLE long_values;
-- The size of a long value depends on the storage, but not on the plan.
CREATE EXTENSION hstore;
SELECT pg_column_size(''::hstore), pg_column_size('a=>1,bc=>NULL'::hstore), pg_column_size('cat & !(do:* | ox)'::tsquery);
CREATE FUNCTION words(n int) RETURNS text LANGUAGE sql RETURN (SELECT left(string_agg(left(md5((i::int8 * i % 83)::text), i % 9 + 1) || 'é', ' '), n) FROM generate_series(1, n) i);
CREATE FUNCTION noise(n int) RETURNS text LANGUAGE sql RETURN (SELECT left(string_agg(md5(i::text), ''), n) FROM generate_series(1, n / 32 + 1) i);
CREATE TABLE wide (id int, gone text, a text, b varchar, c bytea, e text, m text);
ALTER TABLE wide DROP gone, ALTER e SET STORAGE EXTERNAL, ALTER m SET STORAGE MAIN;
INSERT INTO wide SELECT n, repeat('x', n), '', '', '', '' FROM unnest('{1400,1995,1996,1997,2100,70000,900000}'::int[]) n;
INSERT INTO wide SELECT -n, words(n), repeat('ab', n / 3), noise(n / 2)::bytea, words(n / 4), words(n / 5) FROM unnest('{100,700,800,1000,1500,3000,9000,60000}'::int[]) n;
INSERT INTO wide VALUES (1, noise(1900), repeat('y', 120), NULL, NULL, NULL), (2, repeat('x', 100), NULL, NULL, NULL, noise(3000)), (3, NULL, NULL, NULL, NULL, noise(9000));
CREATE TABLE direct AS SELECT id, pg_column_size(a) AS sa, pg_column_size(b) AS sb FROM wide;
CREATE INDEX ON wide (id);
SELECT id, pg_column_size(a) < id / 20, pg_column_size(b), pg_column_size(m) FROM wide WHERE id > 2000 ORDER BY id;
SELECT count(*), bool_and(sb = pg_column_size(b)), bool_and(sa = (SELECT pg_column_size(w.a))) FROM wide w JOIN direct USING (id);
SELECT count(*) FROM direct d LEFT JOIN wide w ON w.id = abs(d.id) WHERE pg_column_size(a) = sa;
SELECT count(*) FROM direct d, LATERAL (SELECT a FROM wide w WHERE w.id = d.id LIMIT 1) s WHERE pg_column_size(a) = sa;
SELECT pg_column_size(a) < 2000 FROM wide WHERE id = 70000 GROUP BY a;
SELECT n = sa FROM wide JOIN direct USING (id), abs(pg_column_size(a)) n WHERE id = -9000;
SELECT pg_column_size(a) = sa FROM wide JOIN direct USING (id) WHERE id = 70000 OR id = 2100 FOR UPDATE;
WITH w AS MATERIALIZED (SELECT b, a FROM wide WHERE id = 70000) SELECT pg_column_size(a) < 2000, pg_column_size(b) FROM w;
SELECT bool_and(pg_column_size(a) = sa) FROM (SELECT id, a FROM wide ORDER BY -id LIMIT 12 OFFSET 5) s JOIN direct USING (id);
SELECT sum(pg_column_size(b)) - (SELECT sum(sb) FROM direct) FROM (SELECT b FROM wide UNION ALL SELECT 'ab') s;
SELECT pg_column_size(a) < 2000 FROM (SELECT a FROM wide WHERE id = 1400 UNION SELECT a FROM wide WHERE id = 70000) s ORDER BY 1;
CREATE VIEW firsts AS SELECT DISTINCT ON (id / 1000) id, b, row_number() OVER (ORDER BY id) AS n FROM wide ORDER BY id / 1000, id;
SELECT id, n, (SELECT pg_column_size(b)) = sb FROM direct JOIN firsts USING (id) ORDER BY id;
DROP VIEW firsts;
UPDATE wide w SET a = 'ab' FROM direct d WHERE d.id = w.id AND d.id = 70000 AND pg_column_size(a) = sa RETURNING pg_column_size(a) < 7;
DELETE FROM wide w USING direct d WHERE d.id = w.id AND d.id = -9000 AND pg_column_size(a) = sa RETURNING d.id;
CREATE TABLE parted (id int, a text) PARTITION BY LIST (id);
CREATE TABLE one PARTITION OF parted FOR VALUES IN (1);
CREATE TABLE two (a text, id int);
ALTER TABLE parted ATTACH PARTITION two FOR VALUES IN (2);
INSERT INTO parted VALUES (1, repeat('x', 9000)), (2, words(90000)), (2, 'ab'), (1, NULL);
SELECT id, pg_column_size(a) FROM parted WHERE pg_column_size(a) > 0 EXCEPT (SELECT id, pg_column_size(a) FROM one UNION SELECT id, pg_column_size(a) FROM two);
DROP TABLE direct, parted;
CREATE TABLE nested (id int, j jsonb, n numeric[], t text[], i int8[], h hstore, v tsvector);
INSERT INTO nested SELECT n, jsonb_object_agg('key' || i, jsonb_build_array(i / -7.0, i % 2 = 0, NULL, words(i % 9))), array_agg(i % 5 * 1.5), array_agg(nullif(words(i % 7), '')),
  array_agg(i), hstore(array_agg('k' || i), array_agg(words(i % 9))), string_agg('word' || i || ':' || i, ' ')::tsvector
  FROM unnest('{2,5}'::int[]) n, generate_series(1, n) i GROUP BY n;
SELECT id, pg_column_size(j), pg_column_size(n), pg_column_size(t), pg_column_size(i), pg_column_size(h), pg_column_size(v) FROM nested ORDER BY id;
DROP TABLE wide, nested;
DROP FUNCTION words, noise;
DROP EXTENSION hstore;
