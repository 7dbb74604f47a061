-- ANALYZE collects statistics of the expressions of indexes, and the planner uses them.
CREATE TABLE t (id int PRIMARY KEY, s varchar, doc jsonb, n int);
INSERT INTO t SELECT g, CASE WHEN g % 10 < 8 THEN 'common' ELSE 'rare' || g END, jsonb_build_object('state', CASE WHEN g % 4 > 0 THEN 'done' WHEN g > 8 THEN 'new' END), g
    FROM generate_series(1, 2000) g;
CREATE INDEX by_upper ON t (upper(s));
CREATE INDEX by_state ON t (id, (doc->>'state'), (n / 2));
CREATE INDEX by_tags ON t USING gin ((doc->'state'));
ANALYZE t (id);
SELECT count(*) FROM pg_stats WHERE tablename LIKE 'by\_%';
ANALYZE t;
SELECT tablename, attname, null_frac, n_distinct, (most_common_vals::text::text[])[1], most_common_freqs[1] FROM pg_stats WHERE tablename LIKE 'by\_%' ORDER BY 1, 2;
CREATE FUNCTION hundreds(condition text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (FORMAT json) SELECT t.* FROM (SELECT) one, t WHERE ' || condition INTO plan;
    RETURN round((plan->0->'Plan'->>'Plan Rows')::numeric / 100);
END $$;
SELECT condition, hundreds(condition) FROM unnest(ARRAY['upper(s) = ''COMMON''', '''RARE8'' = upper(s)', 'upper(s) <> ''COMMON''', 'doc->>''state'' IN (''done'', ''none'')',
    'doc->>''state'' IS NULL', 'n / 2 < 300', 'n / 2 BETWEEN 100 AND 200']) condition;
-- Texts of one shape, with frequent and rare values.
SELECT id FROM t WHERE upper(s) = 'COMMON' ORDER BY id DESC LIMIT 1;
SELECT id FROM t WHERE upper(s) = 'RARE8' ORDER BY id DESC LIMIT 1;
SELECT id FROM t WHERE upper(s) = 'COMMON' ORDER BY id DESC LIMIT 1;
SELECT id FROM t WHERE upper(s) = 'RARE9' ORDER BY id DESC LIMIT 1;
SELECT id FROM t WHERE upper(s) = 'RARE19' ORDER BY id DESC LIMIT 1;
-- A key that the index leaves out does not count as NULL.
CREATE FUNCTION odd(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 % 2 + 0 * length(current_user); END';
SET client_min_messages = error;
CREATE INDEX odd ON t (odd(id));
RESET client_min_messages;
ANALYZE t;
SELECT hundreds('odd(id) IS NOT NULL');
DROP FUNCTION odd CASCADE;
-- Only the owner sees them.
CREATE ROLE key_reader;
GRANT SELECT ON t TO key_reader;
SET ROLE key_reader;
SELECT count(*) FROM pg_stats WHERE tablename LIKE 'by\_%';
RESET ROLE;
ALTER TABLE t ALTER n TYPE numeric;
SELECT count(*) FROM t WHERE n / 2 < 300;
DROP INDEX by_upper, by_state, by_tags;
SELECT count(*) FROM pg_statistic WHERE starelid NOT IN (SELECT oid FROM pg_class);
DROP TABLE t;
DROP FUNCTION hundreds;
DROP ROLE key_reader;
