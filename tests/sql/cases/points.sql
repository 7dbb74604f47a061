-- The type point; types without an order.
CREATE TABLE marks (p point CHECK (p[0] < 100));
INSERT INTO marks VALUES (' ( 1 , 2.5 ) '), ('-3,4'), (point(1.0000001, 2.5)), (NULL);
SELECT '(1,2'::point;
SELECT '(1,1e999)'::point;
SELECT p, p[1], p[2], p <-> o, p + o, p - o, p * o, p / o, p ~= o, p << o, p |>> o, p ?- o, ARRAY[p] FROM marks, point(1, 2.5) o ORDER BY p[0];
SELECT * FROM marks WHERE p <> '(1,2.5)';
ANALYZE marks;
\d marks
SELECT * FROM marks ORDER BY p;
SELECT DISTINCT p FROM marks;
SELECT 1 FROM marks GROUP BY to_json(p);
CREATE INDEX ON marks (p);
DROP TABLE marks;
