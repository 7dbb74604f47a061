-- Stored values that name objects, or have fields of users' types, mean the objects of the copy.
CREATE DATABASE original;
\c original
CREATE SCHEMA app;
CREATE TABLE app.a (n int);
CREATE TABLE app.b (n int);
CREATE FUNCTION app.f(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE OPERATOR app.!! (RIGHTARG = int, FUNCTION = app.f);
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE DOMAIN relation AS regclass CHECK (VALUE <> 'app.b'::regclass);
CREATE DOMAIN relations AS regclass[];
CREATE TYPE state AS (gone int, mood mood, rel regclass);
CREATE TYPE history AS (states state[], last state, rel relation, a app.a);
CREATE DOMAIN known_state AS state;
CREATE TABLE names (rel regclass PRIMARY KEY, type regtype, proc regproc, signature regprocedure, op regoperator,
                    schema regnamespace, role regrole, rels regclass[], one relation, some_ relation[], many relations);
CREATE INDEX ON names USING gin (rels);
CREATE INDEX ON names ((rels[1])) WHERE rel <> 'app.b'::regclass;
CREATE TABLE uses (rel regclass REFERENCES names, fallback relation DEFAULT 'app.a', others relation[] DEFAULT '{app.a}');
INSERT INTO names VALUES
    ('app.a', 'mood', 'app.f', 'app.f(int)', 'app.!!(NONE, int)', 'app', 'postgres', '{app.b,NULL,pg_class}', 'app.a', '{app.a}', '{app.b}'),
    ('app.b', 'app.a[]', 'now', 'abs(int)', '+(int, int)', 'public', NULL, '[0:0][1:2]={{app.a,app.b}}', NULL, '{}', NULL),
    ('pg_class', 'mood[]', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL), (4000000000, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO uses VALUES ('app.a');
CREATE TABLE states (id int, state state, history history, known known_state, long state[]);
INSERT INTO states VALUES (1, '(7,sad,app.a)', ROW('{"(1,fine,app.b)",NULL}', '(2,sad,app.b)', 'app.a', ROW(5)), '(3,fine,app.a)',
                           (SELECT array_agg((n, 'sad', 'app.b')::state) FROM generate_series(1, 5000) n)),
                          (2, '(,,)', NULL, NULL, NULL);
ALTER TYPE state DROP ATTRIBUTE gone;
CREATE INDEX ON states (((state).mood), ((history).last.rel));
ALTER TABLE states ADD added state DEFAULT '(fine,app.b)', ADD added_name regclass DEFAULT 'app.a', ADD CHECK (state <> '(fine,app.b)'::state);
CREATE TYPE mark AS (mood mood, rel regclass);
CREATE TABLE marks (mark mark PRIMARY KEY);
INSERT INTO marks VALUES ('(sad,app.a)'), ('(fine,app.a)');
CREATE VIEW literal AS SELECT '(sad,app.a)'::state AS one, '{"(fine,app.b)"}'::state[] AS many, '{app.a}'::regclass[] AS rels;
CREATE FUNCTION mood_of(s state DEFAULT '(sad,app.a)') RETURNS text RETURN (s).mood || ' ' || (s).rel;
CREATE MATERIALIZED VIEW kept AS SELECT state FROM states WHERE id = 1;
CREATE TABLE log (rel regclass, n int) PARTITION BY LIST (rel);
CREATE TABLE log_a PARTITION OF log FOR VALUES IN ('app.a', NULL);
CREATE TABLE log_rest PARTITION OF log DEFAULT;
INSERT INTO log VALUES ('app.a', 1), ('app.a', 2), ('app.a', 3), ('app.b', 4), ('app.b', 5);
CREATE TABLE dated (day int, rel regclass, state state) PARTITION BY RANGE (day);
CREATE TABLE dated_all PARTITION OF dated FOR VALUES FROM (MINVALUE) TO (10);
INSERT INTO dated VALUES (1, 'app.b', '(sad,app.b)'), (2, 'app.b', '(sad,app.b)');
CREATE TABLE guarded (n int NOT NULL);
CREATE POLICY own ON guarded USING (tableoid = 'guarded'::regclass);
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY;
INSERT INTO guarded VALUES (1);
ANALYZE;

\c postgres
CREATE DATABASE between_ TEMPLATE original;
CREATE DATABASE copied TEMPLATE between_;
DROP DATABASE original;
DROP DATABASE between_;
\c copied
SELECT * FROM names ORDER BY rel;
SELECT id, state, history, known, cardinality(long), long[5000], added, added_name FROM states ORDER BY id;
SELECT attname, attmissingval FROM pg_attribute WHERE attrelid = 'states'::regclass AND atthasmissing ORDER BY 1;
SELECT tablename, attname, most_common_vals FROM pg_stats WHERE tablename IN ('log_a', 'dated_all') AND most_common_vals IS NOT NULL ORDER BY 1, 2;
TABLE literal;
TABLE kept;
TABLE dated;
SELECT mood_of();
SET enable_seqscan = off;
SELECT type FROM names WHERE rel = 'app.a'::regclass;
SELECT rel FROM names WHERE rels @> '{app.b}' ORDER BY rel;
SELECT rel FROM names WHERE rels[1] = 'app.b'::regclass AND rel <> 'app.b'::regclass;
SELECT * FROM marks WHERE mark = '(sad,app.a)'::mark;
SELECT id FROM states WHERE (state).mood = 'sad' AND (history).last.rel = 'app.b'::regclass;
INSERT INTO names (rel) VALUES ('app.a'), ('uses') ON CONFLICT DO NOTHING RETURNING rel;
INSERT INTO names (rel, one) VALUES ('names', 'app.b');
INSERT INTO marks VALUES ('(sad,app.a)');
INSERT INTO states (id, state) VALUES (3, '(fine,app.b)');
INSERT INTO states (id) VALUES (3) RETURNING added, added_name;
INSERT INTO uses VALUES ('app.b') RETURNING *;
DELETE FROM names WHERE rel = 'app.a'::regclass;
INSERT INTO log VALUES ('app.a', 6), ('names', 7);
SELECT tableoid::regclass, * FROM log ORDER BY n;
SELECT count(*) FROM log WHERE rel = 'app.a'::regclass;
SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname IN ('log_a', 'dated_all') ORDER BY relname;
SET ROLE pg_read_all_data;
TABLE guarded;
\c postgres
DROP DATABASE copied;
