-- Plans for the values of one run share the bound expressions and conditions of indexes.
\pset format unaligned
\pset tuples_only on
CREATE FUNCTION bucket(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n % 1000';
CREATE TABLE job (id int, state text, name text);
INSERT INTO job SELECT i, CASE i % 1000 WHEN 1 THEN 'new' WHEN 2 THEN 'held' ELSE 'done' END, 'J' || i FROM generate_series(1, 4000) i;
CREATE INDEX open_job ON job (id) WHERE state = 'new';
CREATE INDEX named_job ON job (lower(name));
CREATE INDEX job_bucket ON job (bucket(id));
ANALYZE job;
SET plan_cache_mode = force_custom_plan;
PREPARE pairs(text, text, int) AS SELECT string_agg(a.id || '-' || b.id, ' ' ORDER BY a.id, b.id) FROM job a, job b
    WHERE a.state = $1 AND ($2 IS NULL OR lower(b.name) = $2) AND ($3 IS NULL OR bucket(b.id) = $3) AND b.id <= a.id + 10;
CREATE FUNCTION pairs(arguments text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; plan json;
BEGIN
    EXECUTE format('EXECUTE pairs(%s)', arguments) INTO answer;
    EXECUTE format('EXPLAIN (FORMAT JSON) EXECUTE pairs(%s)', arguments) INTO plan;
    RETURN concat(answer, ' ', ARRAY(SELECT DISTINCT m[1] FROM regexp_matches(plan::text, '"Index Name": "(\w+)"', 'g') m ORDER BY 1));
END $$;
SELECT pairs($$'new', 'j7', NULL$$);
SELECT pairs($$'held', 'j8', NULL$$);
SELECT pairs($$'new', NULL, 5$$);

\echo other definitions under the same names
DROP INDEX open_job;
CREATE INDEX open_job ON job (id) WHERE state = 'held';
SELECT pairs($$'new', 'j7', NULL$$);
SELECT pairs($$'held', 'j8', NULL$$);
CREATE OR REPLACE FUNCTION bucket(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n % 2000';
DROP INDEX job_bucket;
CREATE INDEX job_bucket ON job (bucket(id));
SELECT pairs($$'held', NULL, 5$$);

\echo a change of another table leaves the plan alive
CREATE TABLE other ();
DROP TABLE other;
SELECT pairs($$'held', NULL, 6$$);

RESET plan_cache_mode;
DEALLOCATE pairs;
DROP TABLE job;
DROP FUNCTION bucket, pairs;
