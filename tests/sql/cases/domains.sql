-- CREATE DOMAIN: what its values have to fulfil, where it is asked, and what depends on it.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN positive AS text;
CREATE DOMAIN code AS varchar(5) DEFAULT 'none' NOT NULL CONSTRAINT upper_case CHECK (VALUE = upper(VALUE) OR VALUE = 'none');
CREATE DOMAIN small AS positive CONSTRAINT below_ten CHECK (VALUE < 10);
CREATE DOMAIN wrong AS int NULL NOT NULL;
CREATE DOMAIN wrong AS int PRIMARY KEY;
CREATE DOMAIN wrong AS nothing;
CREATE TABLE part (id positive PRIMARY KEY, c code, s small, many small[]);
INSERT INTO part (id) VALUES (1);
INSERT INTO part VALUES (2, 'ABC', 5, '{1,2,9}'), (3, 'X', NULL, NULL);
INSERT INTO part (id) VALUES (0);
INSERT INTO part VALUES (4, 'abc');
INSERT INTO part VALUES (4, 'ABCDEF');
INSERT INTO part VALUES (4, NULL);
INSERT INTO part VALUES (4, 'X', 10);
INSERT INTO part VALUES (4, 'X', -1);
INSERT INTO part VALUES (4, 'X', 1, ARRAY[1, 20]);
INSERT INTO part SELECT id + 10, c, s FROM part WHERE id > 1;
UPDATE part SET s = s + 5 WHERE id = 2;
UPDATE part SET s = s + 1 WHERE id = 2;
COPY part (id, s) FROM STDIN;
20	9
\.
SELECT * FROM part ORDER BY id;
SELECT pg_typeof(id), pg_typeof(id + 1), pg_typeof(c), pg_typeof(c || 'x'), pg_typeof(many) FROM part WHERE id = 2;
SELECT id FROM part WHERE id = 2 OR c LIKE 'N%' ORDER BY id;
SELECT max(id), sum(s), count(DISTINCT c), many[1] FROM part WHERE many IS NOT NULL GROUP BY many;
SELECT 5::small, '7'::small, 3.4::positive, NULL::positive;
SELECT 0::positive;
SELECT NULL::code;
SELECT '11'::small;
SELECT CASE WHEN id > 1 THEN id ELSE 7 END, coalesce(s, 3), s IS NULL FROM part ORDER BY 1, 2 LIMIT 2;
SELECT id FROM part UNION SELECT 99 ORDER BY 1 DESC LIMIT 2;
PREPARE p (small) AS SELECT $1 + 1;
EXECUTE p (9);
EXECUTE p (10);
DEALLOCATE p;
-- changes
ALTER DOMAIN positive ADD CONSTRAINT below_hundred CHECK (VALUE < 100) NOT VALID;
ALTER DOMAIN small DROP CONSTRAINT nothing;
ALTER DOMAIN small DROP CONSTRAINT IF EXISTS nothing;
ALTER DOMAIN code DROP NOT NULL;
ALTER DOMAIN code SET DEFAULT 'NEW';
ALTER DOMAIN code ADD CONSTRAINT upper_case CHECK (true);
INSERT INTO part (id) VALUES (30), (101);
INSERT INTO part (id) VALUES (30);
INSERT INTO part VALUES (31, NULL);
ALTER DOMAIN code SET NOT NULL;
ALTER DOMAIN code DROP DEFAULT;
INSERT INTO part (id) VALUES (32);
SELECT id, c FROM part WHERE id >= 30 ORDER BY id;
CREATE VIEW part_view AS SELECT id FROM part WHERE s = '5'::small;
SELECT pg_get_viewdef('part_view'::regclass);
\dD code
\dD small
SELECT typname, typtype, typcategory, typbasetype::regtype, typtypmod, typnotnull, typdefault FROM pg_type WHERE typname IN ('code', 'positive', 'small') ORDER BY 1;
SELECT conname, contype, contypid::regtype, pg_get_constraintdef(oid) FROM pg_constraint WHERE contypid IN ('code'::regtype, 'small'::regtype, 'positive'::regtype) ORDER BY 1;
\d part
ALTER TABLE part ADD COLUMN again small DEFAULT 3, ADD COLUMN t text DEFAULT '4'::small;
DROP DOMAIN code;
DROP VIEW part_view;
ALTER TABLE part DROP COLUMN many, DROP COLUMN again, DROP COLUMN t;
DROP DOMAIN small;
DROP DOMAIN small CASCADE;
DROP DOMAIN code CASCADE;
SELECT * FROM part LIMIT 0;
SELECT 1::small;
DROP TABLE part;
DROP DOMAIN positive;
DROP DOMAIN IF EXISTS positive;
CREATE TYPE mood AS ENUM ('sad', 'ok');
DROP DOMAIN mood;
CREATE DOMAIN feeling AS mood CHECK (VALUE > 'sad');
SELECT 'ok'::feeling;
SELECT 'sad'::feeling;
DROP TYPE mood;
DROP TYPE mood CASCADE;
-- An array of a domain that is an array itself.
CREATE DOMAIN pair AS int[] CHECK (cardinality(VALUE) = 2);
CREATE TABLE pairs (p pair[]);
INSERT INTO pairs VALUES (ARRAY[ARRAY[1, 2]::pair]), ('{"{3,4}"}');
INSERT INTO pairs VALUES (ARRAY[ARRAY[1, 2]]);
SELECT '{"{3}"}'::text::pair[];
SELECT p, (p[1])[2] FROM pairs ORDER BY 2;
DROP TABLE pairs;
DROP DOMAIN pair;
