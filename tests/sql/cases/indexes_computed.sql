-- Indexes on expressions, partial ones, INCLUDE.
CREATE TABLE person (id int PRIMARY KEY, name varchar(40), mail text, born date, gone timestamptz, n int, kind text);
INSERT INTO person SELECT i, 'Name' || i, 'M' || i || '@x.org', date '2000-01-01' + i, CASE WHEN i % 3 = 0 THEN timestamptz '2020-01-01 00:00:00+00' END, i % 7, CASE i % 2 WHEN 0 THEN 'even' ELSE 'odd' END FROM generate_series(1, 200) i;
CREATE INDEX ON person (lower(name));
CREATE UNIQUE INDEX ON person (lower(mail)) WHERE gone IS NULL;
CREATE INDEX ON person ((n + 1), id DESC);
CREATE INDEX ON person ((n * 2), (n * 3)) WHERE kind = 'odd' AND n > 2;
CREATE INDEX ON person (born) INCLUDE (name, n);
CREATE INDEX ON person ((name));
CREATE INDEX ON person (coalesce(mail, ''), (name || 'x'));
\d person
SELECT indexname, indexdef FROM pg_indexes WHERE tablename = 'person' ORDER BY 1;
SELECT c.relname, i.indnatts, i.indnkeyatts, i.indkey, pg_get_expr(i.indexprs, i.indrelid) AS exprs, pg_get_expr(i.indpred, i.indrelid) AS pred FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = 'person'::regclass ORDER BY 1;
SELECT c.relname, a.attnum, a.attname, format_type(a.atttypid, a.atttypmod) AS type, pg_get_indexdef(c.oid, a.attnum, true) FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_index i ON i.indexrelid = c.oid WHERE i.indrelid = 'person'::regclass ORDER BY 1, 2;
-- answers
SELECT id FROM person WHERE lower(name) = 'name17';
SELECT id FROM person WHERE lower(mail) = 'm20@x.org' AND gone IS NULL;
SELECT id FROM person WHERE lower(mail) = 'm21@x.org' AND gone IS NULL;
SELECT id FROM person WHERE n + 1 = 3 AND id > 180 ORDER BY id DESC;
SELECT count(*) FROM person WHERE n * 2 = 8 AND kind = 'odd' AND n > 3;
SELECT count(*) FROM person WHERE n * 2 = 8 AND kind = 'odd' AND n > 1;
SELECT count(*) FROM person WHERE gone IS NULL;
SELECT id FROM person WHERE lower(name) IN ('name3', 'name5', 'nobody') ORDER BY 1;
-- uniqueness counts for the rows of the index only
INSERT INTO person (id, mail) VALUES (300, 'm20@X.org');
INSERT INTO person (id, mail) VALUES (301, 'm21@X.org');
INSERT INTO person (id, mail, gone) VALUES (302, 'm20@X.org', '2021-01-01 00:00:00+00');
UPDATE person SET gone = NULL WHERE id = 302;
UPDATE person SET gone = NULL WHERE id = 21;
DELETE FROM person WHERE id = 301;
UPDATE person SET gone = NULL WHERE id = 21;
SELECT id FROM person WHERE lower(mail) = 'm21@x.org' AND gone IS NULL;
UPDATE person SET mail = 'New@X.org' WHERE id = 21;
SELECT id FROM person WHERE lower(mail) = 'm21@x.org' AND gone IS NULL;
SELECT id FROM person WHERE lower(mail) = 'new@x.org' AND gone IS NULL;
-- ON CONFLICT
INSERT INTO person (id, mail) VALUES (400, 'M20@x.org') ON CONFLICT (lower(mail)) DO NOTHING;
INSERT INTO person (id, mail) VALUES (400, 'M20@x.org') ON CONFLICT (lower(mail)) WHERE gone IS NULL DO UPDATE SET n = 99 RETURNING id, n;
INSERT INTO person (id, mail) VALUES (400, 'M20@x.org') ON CONFLICT (lower(mail)) WHERE gone IS NULL AND n > 5 DO NOTHING;
INSERT INTO person (id, mail) VALUES (400, 'M20@x.org') ON CONFLICT (lower(mail)) WHERE n > 5 DO NOTHING;
INSERT INTO person (id, mail) VALUES (401, 'fresh@x.org') ON CONFLICT (lower(mail)) WHERE gone IS NULL DO NOTHING;
-- COPY
COPY person (id, mail) FROM stdin;
500	A@b.c
501	D@e.f
\.
COPY person (id, mail) FROM stdin;
502	G@h.i
503	a@B.c
\.
SELECT id FROM person WHERE lower(mail) = 'd@e.f' AND gone IS NULL;
-- refused
CREATE INDEX ON person ((now()));
CREATE INDEX ON person ((random() + n));
CREATE INDEX ON person ((gone::date));
CREATE INDEX ON person ((born::text));
CREATE INDEX ON person (n) WHERE gone < now();
CREATE INDEX ON person (n) WHERE n;
CREATE INDEX ON person (n) WHERE count(*) > 1;
CREATE INDEX ON person ((count(*)));
CREATE INDEX ON person ((SELECT 1));
CREATE INDEX ON person (n) WHERE n IN (SELECT 1);
CREATE INDEX ON person (lower(nothing));
CREATE INDEX ON person (n) INCLUDE (nothing);
CREATE UNIQUE INDEX dup ON person ((n + 1)) WHERE id IN (7, 14);
-- an expression that fails, when a row comes and when the index is made
CREATE TABLE ratio (a int, b int);
CREATE INDEX ON ratio ((a / b));
INSERT INTO ratio VALUES (4, 2), (1, 0);
INSERT INTO ratio VALUES (4, 2);
UPDATE ratio SET b = 0;
SELECT * FROM ratio WHERE a / b = 2;
DROP INDEX ratio_expr_idx;
INSERT INTO ratio VALUES (1, 0);
CREATE INDEX ON ratio ((a / b));
CREATE INDEX ON ratio ((a / b)) WHERE b <> 0;
DROP TABLE ratio;
-- columns that an index reads
ALTER TABLE person RENAME COLUMN mail TO email;
ALTER TABLE person ALTER COLUMN n TYPE bigint;
SELECT indexname, indexdef FROM pg_indexes WHERE tablename = 'person' ORDER BY 1;
SELECT count(*) FROM person WHERE n + 1 = 3;
ALTER TABLE person DROP COLUMN kind;
ALTER TABLE person DROP COLUMN gone;
SELECT indexname FROM pg_indexes WHERE tablename = 'person' ORDER BY 1;
DROP TABLE person;
-- long texts, enums
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TABLE page (id int, body text, m mood);
CREATE UNIQUE INDEX ON page (md5(body));
CREATE INDEX ON page (id) WHERE m = 'high';
INSERT INTO page VALUES (1, repeat('long text ', 5000), 'high'), (2, repeat('long text ', 5001), 'low');
INSERT INTO page VALUES (3, repeat('long text ', 5000), 'low');
SELECT id FROM page WHERE md5(body) = md5(repeat('long text ', 5001));
SELECT id FROM page WHERE m = 'high';
DROP TABLE page;
DROP TYPE mood;
CREATE TABLE any_key (a int, b text);
INSERT INTO any_key VALUES (1, 'x'), (5, 'y'), (NULL, 'z');
CREATE INDEX ON any_key ((a = ANY (ARRAY[1, 2])));
CREATE INDEX ON any_key (b) WHERE a <> ALL ('{7,8}'::int[]);
CREATE UNIQUE INDEX ON any_key (a) WHERE b IN ('x', 'y');
INSERT INTO any_key VALUES (2, 'w'), (7, 'v');
UPDATE any_key SET a = a + 1;
SELECT a, b FROM any_key WHERE (a = ANY (ARRAY[1, 2])) ORDER BY b;
SELECT a, b FROM any_key WHERE a <> ALL ('{7,8}'::int[]) ORDER BY b;
DROP TABLE any_key;
-- a key that needs nearly all the memory it may have is the same each time
CREATE TABLE heavy (n int);
CREATE UNIQUE INDEX ON heavy (left(repeat('a', n), 1));
INSERT INTO heavy VALUES (6000000);
INSERT INTO heavy VALUES (1) ON CONFLICT DO NOTHING;
DROP TABLE heavy;
