CREATE TABLE item (brand text, size text, sales int);
INSERT INTO item VALUES ('Foo', 'L', 10), ('Foo', 'M', 20), ('Bar', 'M', 15), ('Bar', 'L', 5), (NULL, 'L', 1);
SELECT brand, size, sum(sales), grouping(brand, size) FROM item GROUP BY GROUPING SETS ((brand), (size), ()) ORDER BY 4, 1, 2;
SELECT brand, size, sum(sales), grouping(brand), grouping(size) FROM item GROUP BY ROLLUP (brand, size) ORDER BY 4, 5, 1, 2;
SELECT brand, size, count(*), grouping(size, brand) AS g FROM item GROUP BY CUBE (brand, size) ORDER BY g, 1, 2;
SELECT brand, size, count(*) FROM item GROUP BY brand, ROLLUP (size) HAVING count(*) > 1 OR grouping(size) = 1 ORDER BY 1, 2;
SELECT brand, count(DISTINCT size), array_agg(size ORDER BY size) FROM item GROUP BY GROUPING SETS (ROLLUP (brand), (brand)) ORDER BY 1, 2;
SELECT brand, count(*) FROM item GROUP BY DISTINCT ROLLUP (brand), ROLLUP (brand) ORDER BY 1;
SELECT upper(brand), sum(sales) FROM item GROUP BY ROLLUP (upper(brand)) ORDER BY 1;
SELECT count(*), grouping(brand) FROM item WHERE false GROUP BY GROUPING SETS ((brand), ());
SELECT count(*) FROM item WHERE false GROUP BY ();
SELECT brand, sum(sum(sales)) OVER (PARTITION BY grouping(brand) ORDER BY brand) FROM item GROUP BY ROLLUP (brand) ORDER BY 1, 2;
SELECT grouping(brand) FROM item GROUP BY size;
SELECT brand, size FROM item GROUP BY ROLLUP (brand);
SELECT brand FROM item WHERE grouping(brand) = 1 GROUP BY brand;
-- Of two equal keys, a third target takes the value of the first in the select list.
SELECT z::text FROM (SELECT k, k, k, k + 1, grouping(k) FROM (VALUES (2), (3)) v (k) GROUP BY ROLLUP (3, 2)) z ORDER BY 1;
SELECT z::text FROM (SELECT k, k FROM (VALUES (2), (3)) v (k) GROUP BY ROLLUP (2, 1) HAVING k IS NULL) z ORDER BY 1;
DROP TABLE item;
