-- The recursive term may name the columns of SEARCH and CYCLE, and a star leaves them out.
CREATE VIEW walk AS WITH RECURSIVE r (i) AS (
    SELECT 0 UNION ALL SELECT (i + 1) % 3 FROM r WHERE NOT looped AND cardinality(r.path) + cardinality(place) < 6
) SEARCH DEPTH FIRST BY i SET place CYCLE i SET looped USING path SELECT i, looped, path::text FROM r;
TABLE walk;
SELECT pg_get_viewdef('walk') \gset
:pg_get_viewdef
DROP VIEW walk;
WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT * FROM r WHERE mark = 'n' AND place IS NOT NULL)
SEARCH BREADTH FIRST BY i SET place CYCLE i SET mark TO 'y' DEFAULT 'n' USING path TABLE r;
WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT (SELECT last.*) FROM r last (n)) CYCLE i SET looped USING path TABLE r;
