-- A call with OVER fails only for a row that is asked for.
CREATE TABLE step AS SELECT generate_series(1, 3000) AS i;
SELECT sum(12 / (4 - i)) OVER w, max(i::text) OVER w FROM step WINDOW w AS (ORDER BY i) LIMIT 3;
SELECT sum(12 / (4 - i)) OVER (ORDER BY i) FROM step LIMIT 4;
SELECT count(*) FILTER (WHERE 9 / (2000 - i) > 0) OVER (ORDER BY i) FROM step OFFSET 1998 LIMIT 1;
SELECT lag(12 / (3 - i)) OVER w, lead(12 / (4 - i)) OVER w FROM step WINDOW w AS (ORDER BY i) LIMIT 2;
SELECT lag(12 / (1 - i)) OVER (ORDER BY i) FROM step LIMIT 1;
SELECT lag(12 / (1 - i)) OVER (ORDER BY i) FROM step LIMIT 2;
SELECT sum(i) OVER (ORDER BY 12 / (4 - i)) FROM step LIMIT 1;
BEGIN;
SET LOCAL work_mem = 64;
DECLARE sums CURSOR FOR SELECT sum(12 / (4 - i)) OVER w, lag(i + 1) OVER w FROM step WINDOW w AS (ORDER BY i);
FETCH 3 sums;
FETCH sums;
ROLLBACK;
DROP TABLE step;
