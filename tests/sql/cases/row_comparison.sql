-- the first columns that differ decide; NULL before that makes it unknown
SELECT (1, 2) < (1, 3), (1, 2) <= (1, 2), (2, 0) > (1, 9), (1, 2) >= (1, 3), (1, NULL) < (2, 0), (1, NULL) < (1, 0) AS unknown;
SELECT (1, 2) IS DISTINCT FROM (1, NULL), (1, NULL) IS NOT DISTINCT FROM (1, NULL), (1, 2, 'a') < (1, 2, 'b');
SELECT (1, 2) < (1, 2, 3);
SELECT a, b FROM (VALUES (1, 1), (1, 2), (2, 1), (2, NULL)) v (a, b) WHERE (a, b) > (1, 1) ORDER BY a, b;
SELECT (1, 2) ~~ (3, 4);
SELECT a, (a, 1 / b) < (2, 1) AS below FROM (VALUES (1, 0), (NULL, 0), (2, 2)) v (a, b) ORDER BY a;
-- BETWEEN compares rows field by field, as the operators do
SELECT (1, NULL::int) BETWEEN (1, 2) AND (2, 1), (1, NULL::int) NOT BETWEEN (1, 2) AND (2, 1), (1, NULL::int) BETWEEN (0, 2) AND (2, 1);
SELECT (1, NULL::int) BETWEEN SYMMETRIC (2, 2) AND (1, 1), (1, 5) BETWEEN SYMMETRIC (2, 2) AND (1, 1), (1, 5) NOT BETWEEN SYMMETRIC (2, 2) AND (1, 1);
SELECT (1, 2) BETWEEN (1, 1.5) AND ('2', 1::bigint), (1, 2) BETWEEN (SELECT 1, 1) AND (SELECT 1, 3);
SELECT a, b FROM (VALUES (1, 1), (1, NULL), (1, 3), (2, NULL), (3, NULL)) v (a, b) WHERE (a, b) BETWEEN (1, 2) AND (3, 1) ORDER BY 1, 2;
SELECT (1, 2) BETWEEN (1, 2, 3) AND (2, 1);
