-- The whole row of an aliased join is never NULL, not even if an outer join has left it out.
CREATE TABLE blank (a int);
CREATE TABLE nothing (a int);
INSERT INTO blank VALUES (NULL);
CREATE VIEW numbers AS VALUES (1), (2);
SELECT column1, j FROM numbers LEFT JOIN (blank x CROSS JOIN blank y) j ON column1 = 1 ORDER BY 1;
SELECT column1, j FROM numbers LEFT JOIN (nothing RIGHT JOIN blank ON true) j ON column1 = 1 ORDER BY 1;
SELECT column1, j FROM numbers LEFT JOIN (nothing FULL JOIN blank USING (a)) j ON column1 = 1 ORDER BY 1;
SELECT column1, j FROM numbers LEFT JOIN (blank LEFT JOIN nothing USING (a) AS j) ON column1 = 1 ORDER BY 1;
SELECT column1, j FROM numbers LEFT JOIN ((SELECT a FROM blank) x CROSS JOIN (VALUES (NULL)) y (b)) j ON column1 = 1 ORDER BY 1;
SELECT j FROM (nothing RIGHT JOIN blank ON true) j;
SELECT j FROM (nothing FULL JOIN blank USING (a)) j;
SELECT count(j), count(*) FROM numbers LEFT JOIN (blank x CROSS JOIN blank y) j ON column1 = 1;
SELECT j, count(*) FROM numbers LEFT JOIN (blank x CROSS JOIN (SELECT a FROM blank) y) j ON column1 = 1 GROUP BY j ORDER BY 1;
SELECT column1, (SELECT j::text), l.t FROM numbers LEFT JOIN (blank x CROSS JOIN blank y) j ON column1 = 1,
       LATERAL (SELECT j::text AS t) l ORDER BY 1;
SELECT column1, s.j FROM numbers LEFT JOIN (SELECT j FROM (nothing RIGHT JOIN blank ON true) j) s ON column1 = 1 ORDER BY 1;
CREATE VIEW joined AS SELECT column1, to_json(j)::text AS t FROM numbers LEFT JOIN (blank x CROSS JOIN blank y (b)) j ON column1 = 1;
SELECT * FROM joined ORDER BY 1;
DROP VIEW joined, numbers;
DROP TABLE blank, nothing;
