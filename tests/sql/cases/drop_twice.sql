-- CASCADE reaches a view both by a type and by a column of that type
CREATE TYPE pair AS (a int, b int);
CREATE TABLE t (id int, p pair);
CREATE VIEW v AS SELECT p FROM t;
SET client_min_messages = warning;
DROP TYPE pair CASCADE;
SELECT * FROM t;
DROP TABLE t;
