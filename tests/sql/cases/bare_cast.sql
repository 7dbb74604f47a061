-- A cast without a length or precision takes them from the type of every expression above it.
CREATE TABLE item (code varchar(2) PRIMARY KEY, price numeric(5, 2), letters char(3), prices numeric(5, 2)[]);
INSERT INTO item VALUES ('a', 1.5, 'x', '{1}'), ('b', 1.5, 'y', '{2}');
SELECT price::numeric, price, letters::bpchar, (prices::numeric[])[1] FROM item \gdesc
CREATE VIEW plain AS SELECT price::numeric AS viewed, ARRAY[price]::numeric[] AS listed FROM item GROUP BY price::numeric, price;
SELECT pg_get_viewdef('plain');
CREATE TABLE wide AS SELECT coalesce(price::numeric, price), CASE WHEN true THEN price::numeric ELSE price END,
    nullif(price::numeric, 0), greatest(price::numeric, price), ARRAY[price::numeric], code::varchar COLLATE "C" AS code,
    (SELECT price::numeric) AS scalar, v.*, plain.*, price AS rounded
    FROM item, LATERAL (VALUES (price::numeric)) v, plain;
SELECT attrelid::regclass, attname, format_type(atttypid, atttypmod) FROM pg_attribute
    WHERE attrelid IN ('plain'::regclass, 'wide'::regclass) AND attnum > 0 ORDER BY attrelid::regclass::text, attnum;
-- The cast changes no value, so groups and keys still match.
SELECT price::numeric, count(*) FROM item GROUP BY price HAVING price::numeric > 1;
SELECT coalesce(price::numeric, price) FROM item GROUP BY 1 HAVING coalesce(price::numeric, price) > 1;
SELECT code::varchar, price FROM item GROUP BY code ORDER BY code::varchar;
SELECT DISTINCT price::numeric FROM item ORDER BY price::numeric;
SELECT DISTINCT ON (price::numeric) price::numeric, code FROM item ORDER BY price::numeric, code;
SELECT price::numeric, rank() OVER (ORDER BY price::numeric) FROM item GROUP BY ROLLUP (price::numeric) ORDER BY 1;
DROP VIEW plain;
DROP TABLE item, wide;
