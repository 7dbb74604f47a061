-- pg_dump writes tables that inherit as it does for PostgreSQL, and its output can be restored.
CREATE SCHEMA d;
CREATE TABLE d.a (id serial PRIMARY KEY, note text DEFAULT 'a' CHECK (note <> ''), twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE TABLE d.b (n int NOT NULL, CHECK (n > 0) NO INHERIT);
CREATE TABLE d.c (note text DEFAULT 'c', own date, CHECK (id < 100)) INHERITS (d.b, d.a);
ALTER TABLE d.a ADD later int, ADD CHECK (later > 0) NOT VALID;
INSERT INTO d.a DEFAULT VALUES;
INSERT INTO d.c (n) VALUES (-1);
\! pg_dump -n d >"$SCRATCH"; grep -vE '^(--|.(un)?restrict|$)' "$SCRATCH"
SET client_min_messages = warning;
DROP SCHEMA d CASCADE;
\! psql -X -q -o /dev/null <"$SCRATCH"
SELECT tableoid::regclass, * FROM d.a ORDER BY id;
\d+ d.c
DROP SCHEMA d CASCADE;
