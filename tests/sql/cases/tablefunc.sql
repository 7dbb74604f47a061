-- The extension tablefunc.
CREATE EXTENSION tablefunc;
SELECT p.oid::regprocedure::text, prorettype::regtype, proretset, provolatile, proisstrict, prosrc FROM pg_proc p JOIN pg_depend d ON d.objid = p.oid AND deptype = 'e'
WHERE refobjid = (SELECT oid FROM pg_extension WHERE extname = 'tablefunc') ORDER BY 1;
CREATE TABLE sales (shop text, town text, month int, amount numeric);
INSERT INTO sales VALUES ('a', 'x', 1, 10.25), ('a', 'y', 3, 30), ('a', 'y', 4, 40), ('b', NULL, 2, NULL), ('b', 'z', 3, 5), (NULL, 'n', 1, 1), (NULL, 'n', NULL, 2);
SELECT * FROM crosstab('SELECT shop, month, amount FROM sales ORDER BY 1, 2') AS (shop text, one numeric(5, 1), two numeric);
SELECT * FROM crosstab('SELECT shop, month, amount FROM sales ORDER BY 1, 2', 9) AS (shop text, one numeric);
SELECT * FROM crosstab3('SELECT 1; SELECT shop, month, town FROM sales ORDER BY 1, 2');
SELECT crosstab2('SELECT shop, month, town FROM sales ORDER BY 1, 2');
SELECT * FROM crosstab4('SELECT 1 WHERE false');
CREATE VIEW pivot AS SELECT * FROM crosstab('SELECT shop, town, month, amount FROM sales ORDER BY 1, 3', 'VALUES (3), (1), (2)') AS (shop text, town text, march int, january text, february real);
TABLE pivot;
SELECT * FROM crosstab('SELECT 1, 2') AS (a int, b int);
SELECT * FROM crosstab('SELECT 1, 2, 3') AS (a text, b int);
SELECT * FROM crosstab('SELECT 1, 2, 3') AS (a int, b text);
SELECT * FROM crosstab('SELECT 1, 2, 3', 'VALUES (2), (2)') AS (a int, b int);
SELECT * FROM crosstab('SELECT 1, 2, 3', 'SELECT NULL') AS (a int, b int);
SELECT * FROM crosstab('SELECT 1, 2, 3', 'SELECT 1 WHERE false') AS (a int, b int);
SELECT * FROM crosstab('SELECT 1, 2, 3', 'VALUES (1), (2)') AS (a int, b int);
SELECT * FROM crosstab('SELECT 1, 2', 'VALUES (1)') AS (a int, b int);
SELECT * FROM crosstab($$SELECT 1, 2, 'x'$$, 'VALUES (2)') AS (a int, b int);
SELECT crosstab('SELECT 1, 2, 3');

CREATE TABLE tree (id text, parent text, place int);
INSERT INTO tree VALUES ('r', NULL, 0), ('it''s\', 'r', 2), ('b', 'r', 1), ('c', 'it''s\', 0), ('d', 'c', 0), ('d', 'd', 0);
SELECT * FROM connectby('tree', 'id', 'parent', 'place', 'r', 0, '/') AS (id text, parent text, level int, branch text, no int);
SELECT * FROM connectby('tree', 'id', 'parent', 'place DESC', 'r', 2) AS (id text, parent text, level int, no int);
SELECT * FROM connectby('tree', 'id', 'parent', 'c', 0, '~') AS (id text, parent text, level int, branch text);
SELECT * FROM connectby('tree', 'id', 'parent', 'none', 0) AS (id text, parent text, level int);
SELECT * FROM connectby('tree', 'id', 'parent', 'r', 0) AS (id text, parent text);
SELECT * FROM connectby('tree', 'id', 'parent', 'r', 0) AS (id name, parent name, level int);
SELECT * FROM connectby('tree', 'id', 'parent', 'place', 'r', 0) AS (id text, parent text, level int, no text);
INSERT INTO tree VALUES ('r', 'd', 0);
SELECT * FROM connectby('tree', 'id', 'parent', 'r', 0) AS (id text, parent text, level int);

SELECT count(*), round(avg(x)), round(stddev(x)) FROM normal_rand(5000, 50, 2) x;
SELECT normal_rand(-1, 0, 1);

-- The queries have the caller's rights, and cannot write.
CREATE ROLE visitor;
\set VERBOSITY sqlstate
SELECT * FROM crosstab2('DELETE FROM sales RETURNING shop, month, town');
SELECT * FROM crosstab2('SELEC');
SET ROLE visitor;
SELECT * FROM crosstab2('SELECT shop, month, town FROM sales');
RESET ROLE;
DROP ROLE visitor;
DROP TYPE tablefunc_crosstab_2;
DROP EXTENSION tablefunc;
\set VERBOSITY default
DROP VIEW pivot;
\! pg_dump -s | grep tablefunc
CREATE SCHEMA elsewhere;
ALTER EXTENSION tablefunc SET SCHEMA elsewhere;
SELECT pg_typeof(c), c FROM elsewhere.crosstab2($$SELECT 'a', 1, 'b'$$) c;
DROP SCHEMA elsewhere CASCADE;
CREATE EXTENSION tablefunc;
DROP EXTENSION tablefunc;
SELECT count(*) FROM pg_class WHERE relname LIKE 'tablefunc%';
DROP TABLE sales, tree;
