-- A cast without a length or precision gives CREATE TABLE AS a column that has none.
CREATE TABLE item (price numeric(5, 1), code varchar(2));
CREATE TABLE wide AS SELECT price::numeric, code::varchar, price AS rounded FROM item;
INSERT INTO wide VALUES (1.234, 'longer', 1.234) RETURNING *;
CREATE TABLE passed AS WITH w AS (SELECT price::numeric AS exact, price FROM item)
    SELECT price AS exact, price FROM item UNION SELECT * FROM (SELECT * FROM w GROUP BY 1, 2) s;
INSERT INTO passed VALUES (1.234, 1.234) RETURNING *;
DROP TABLE item, wide, passed;
