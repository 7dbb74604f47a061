-- pg_dump writes every kind of definition with its rows, and what it writes can be restored.
CREATE SCHEMA d;
CREATE TYPE d.mood AS ENUM ('calm', 'wild');
CREATE TYPE d.pair AS (m d.mood, n int);
CREATE TYPE d.span AS RANGE (subtype = float8);
CREATE FUNCTION d.valid(n numeric) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT n >= 0';
CREATE DOMAIN d.amount AS numeric(8, 2) DEFAULT 1 NOT NULL CHECK (d.valid(VALUE));
CREATE DOMAIN d.a_pair AS d.pair;
CREATE SEQUENCE d.ticket START 5 INCREMENT 2 CYCLE MAXVALUE 99;
CREATE TABLE d.owner (id serial PRIMARY KEY, name varchar(20) NOT NULL UNIQUE, gone int, p d.a_pair, s d.span) WITH (fillfactor = 70);
ALTER TABLE d.owner DROP gone, ADD moods d.mood[] DEFAULT '{calm}', ALTER name SET STATISTICS 50;
CREATE TABLE d.item (
    id bigint GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME d.numbers),
    note varchar(9) DEFAULT NULL,
    owner int REFERENCES d.owner ON DELETE CASCADE DEFERRABLE,
    price d.amount CHECK (price < 100),
    twice int GENERATED ALWAYS AS (owner * 2) STORED,
    ticket int DEFAULT nextval('d.ticket'),
    former d.owner);
CREATE INDEX ON d.owner (lower(name) DESC) INCLUDE (id) WHERE id > 0;
CREATE VIEW d.cheap AS SELECT id, price FROM d.item WHERE price < 5 WITH CHECK OPTION;
CREATE VIEW d.by_key AS SELECT o.name FROM d.owner o GROUP BY o.id;
CREATE MATERIALIZED VIEW d.all_cheap AS SELECT count(*) FROM d.cheap;
COMMENT ON TABLE d.item IS 'things';
COMMENT ON COLUMN d.item.price IS 'net';
COMMENT ON TYPE d.mood IS 'moods';
INSERT INTO d.owner (name, p, s) VALUES ('Ada', '(wild,1)', '[1,2)');
INSERT INTO d.item (owner, price) VALUES (1, 3), (1, 7);
\! pg_dump -n d >"$SCRATCH"; grep -vE '^(--|.(un)?restrict|$)' "$SCRATCH"
SET client_min_messages = warning;
DROP SCHEMA d CASCADE;
\! psql -X -q -o /dev/null <"$SCRATCH"
INSERT INTO d.item (owner) VALUES (1) RETURNING *;
TABLE d.all_cheap;
DROP SCHEMA d CASCADE;
-- Materialized views are refreshed after those that they read. A whole row stays one column.
CREATE SCHEMA d;
CREATE MATERIALIZED VIEW d.z AS SELECT 1 AS n, 2 AS m;
CREATE VIEW d.through AS TABLE d.z;
CREATE MATERIALIZED VIEW d.b AS TABLE d.through;
CREATE MATERIALIZED VIEW d.a AS SELECT * FROM d.b WHERE b IN (SELECT z FROM d.z);
\! pg_dump -n d >"$SCRATCH"; grep REFRESH "$SCRATCH"
DROP SCHEMA d CASCADE;
\! psql -X -q -o /dev/null <"$SCRATCH"
TABLE d.a;
DROP SCHEMA d CASCADE;
