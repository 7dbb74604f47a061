-- A large jsonb gets offsets when it is stored. It stays the value that a function computes without them.
CREATE FUNCTION doc(n int) RETURNS jsonb IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
    RETURN jsonb_build_object('a', (SELECT jsonb_agg(g % 7) FROM generate_series(1, n) g), 'z', '{"x": {"y": 1.0}}'::jsonb,
                              'o', (SELECT jsonb_object_agg('k' || g, g % 2 = 0) FROM generate_series(1, n / 2) g));
END $$;
CREATE TABLE t (id int, j jsonb);
INSERT INTO t SELECT n, doc(n) FROM unnest('{10, 96, 97, 160, 161, 1000, 20000}'::int[]) n;
SELECT id, j -> 'a' -> 95, j -> 'a' -> -1, j -> 'a' -> id, j #> '{o,k48}', j -> 'o' ? 'k0', j -> 'o' ?& '{k1,k17,k80}', j['z']['x'] FROM t ORDER BY id;
SELECT id, j @> '{"o": {"k1": false, "k2": true, "k33": false, "k80": true}}', j @> doc(96), doc(id) @> j, j @? '$.o.k49',
       jsonb_path_query_array(j, '$.a[15 to 17, last]') FROM t ORDER BY id;
SELECT count(*) FROM t, generate_series(1, 1100) n
    WHERE id < 2000 AND (j -> 'o' -> ('k' || n) = to_jsonb(n % 2 = 0)) AND j -> 'a' -> (n - 1) = to_jsonb(n % 7);
SELECT bool_and(j = doc(id)), bool_and(j::text = doc(id)::text), bool_and(j <= doc(id) AND j < doc(id + 2)), bool_and(ARRAY[j] = ARRAY[doc(id)]),
       bool_and(pg_column_size(j -> 'a') = pg_column_size(doc(id) -> 'a')), bool_and(jsonb_set(j, '{a,90}', '0') = jsonb_set(doc(id), '{a,90}', '0')),
       bool_and(jsonb_path_query_array(j, '$.z.x.keyvalue()') = jsonb_path_query_array(doc(id), '$.z.x.keyvalue()')) FROM t;
CREATE VIEW both_forms AS SELECT id, j FROM t UNION ALL SELECT id, doc(id) FROM t;
SELECT count(*), count(DISTINCT j), (SELECT count(*) FROM (SELECT FROM both_forms GROUP BY j) g) FROM both_forms;
SELECT count(*) FROM both_forms a JOIN both_forms b USING (j);
-- Keys and terms
DELETE FROM t WHERE id > 161;
CREATE UNIQUE INDEX whole ON t (j);
CREATE INDEX part ON t USING hash ((j -> 'o'));
CREATE INDEX terms ON t USING gin (j);
CREATE INDEX paths ON t USING gin ((j -> 'z') jsonb_path_ops);
SET enable_seqscan = off;
SELECT id FROM t WHERE j = doc(160);
SELECT id FROM t WHERE j -> 'o' = doc(160) -> 'o' ORDER BY id;
SELECT id FROM t WHERE j @> '{"o": {"k80": true}, "z": {"x": {"y": 1}}}' AND j ? 'z' ORDER BY id;
SELECT id FROM t WHERE j @> (SELECT j FROM t WHERE id = 160) ORDER BY id;
RESET enable_seqscan;
INSERT INTO t VALUES (0, doc(160)) ON CONFLICT DO NOTHING;
INSERT INTO t SELECT * FROM t ON CONFLICT DO NOTHING;
CREATE TABLE parted (j jsonb) PARTITION BY LIST (j);
CREATE TABLE parted0 PARTITION OF parted FOR VALUES IN (doc(160));
CREATE TABLE parted1 PARTITION OF parted DEFAULT;
INSERT INTO parted SELECT j FROM both_forms;
SELECT count(*) FROM parted0;
-- The other form is no change of a key or of a row, but other digits are.
CREATE TABLE child (j jsonb REFERENCES t (j) ON UPDATE SET NULL);
INSERT INTO child VALUES (doc(160));
UPDATE t SET j = doc(id);
SELECT j IS NULL FROM child;
UPDATE t SET j = jsonb_set(j, '{z,x,y}', '1.00');
SELECT j IS NULL FROM child;
CREATE TYPE pair AS (n int, j jsonb);
CREATE TYPE span AS RANGE (SUBTYPE = jsonb);
CREATE TABLE quiet (j jsonb, a jsonb[], p pair, s span);
INSERT INTO quiet SELECT j -> 'o' -> 'none', ARRAY[NULL, j -> 'o'], (1, j -> 'o')::pair, NULL FROM t WHERE id = 160;
CREATE TRIGGER quiet BEFORE UPDATE ON quiet FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
ALTER TABLE quiet ALTER j SET STORAGE PLAIN, ALTER a SET STORAGE PLAIN, ALTER p SET STORAGE PLAIN, ALTER s SET STORAGE PLAIN;
UPDATE quiet SET j = t.j -> 'o', s = span(t.j -> 'o', NULL) FROM t WHERE id = 160;
UPDATE quiet SET j = doc(160) -> 'o', a = ARRAY[NULL, doc(160) -> 'o'], p = (1, doc(160) -> 'o'), s = span(doc(160) -> 'o', NULL);
UPDATE quiet SET p = (2, doc(160) -> 'o');
UPDATE quiet SET a = ARRAY[NULL, doc(160) -> 'o' || '{"k80": false}'];
DROP VIEW both_forms;
DROP TABLE t, child, parted, quiet;
DROP TYPE pair, span;
DROP FUNCTION doc;
