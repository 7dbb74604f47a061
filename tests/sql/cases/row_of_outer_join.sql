-- A row of NULLs that an outer join has found is not a missing row.
CREATE TABLE blank (a int, b text);
INSERT INTO blank VALUES (NULL, NULL), (2, 'x');
CREATE TABLE slot AS SELECT generate_series(1, 3) AS i, '' AS shown;
CREATE VIEW found AS SELECT i, t FROM slot LEFT JOIN blank t ON coalesce(a, 1) = i;
SELECT i, t, to_json(t), t IS NULL FROM found ORDER BY i;
SELECT i FROM found WHERE t::text = '(,)';
SELECT t, count(*) FROM found GROUP BY t ORDER BY t;
SELECT a, count(t) FROM slot FULL JOIN blank t ON coalesce(a, 1) = i GROUP BY a ORDER BY a;
SELECT i, (SELECT s::text) FROM slot LEFT JOIN (SELECT b, a FROM blank) s ON coalesce(a, 1) = i ORDER BY i;
SELECT i FROM slot LEFT JOIN blank t ON coalesce(a, 1) = i
WHERE EXISTS (SELECT FROM blank u WHERE u::text = t::text) ORDER BY i FOR UPDATE OF slot;
UPDATE slot SET shown = t::text FROM found WHERE found.i = slot.i;
SELECT * FROM slot ORDER BY i;
DROP VIEW found;
DROP TABLE blank, slot;
