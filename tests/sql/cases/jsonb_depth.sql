-- No way of nesting documents overflows the stack.
\set VERBOSITY sqlstate
WITH RECURSIVE doubled (depth, doc) AS (
    SELECT 1, '{"k": 0}'::jsonb UNION ALL SELECT 2 * depth, jsonb_set(doc, array_fill('k'::text, ARRAY[depth]), doc) FROM doubled WHERE depth < 1000000)
SELECT count(doc::text) FROM doubled;
-- The deepest document is read where little stack is left.
CREATE FUNCTION descend(doc jsonb, n int) RETURNS int LANGUAGE sql AS
    'SELECT CASE WHEN n % 100 > 0 OR (doc @> doc AND doc = doc AND length(doc::text) > 0) THEN descend(doc, n + 1) END';
SELECT descend((repeat('[', 6000) || repeat(']', 6000))::jsonb, 0);
DROP FUNCTION descend;
