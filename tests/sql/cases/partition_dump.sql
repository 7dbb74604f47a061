-- pg_dump writes partitioned tables as it does for PostgreSQL, and its output can be restored.
CREATE SCHEMA d;
CREATE TYPE d.mood AS ENUM ('calm', 'wild');
CREATE TABLE d.owner (id int PRIMARY KEY);
CREATE TABLE d.a (id serial, day date NOT NULL, m d.mood NOT NULL, o int REFERENCES d.owner CHECK (o > 0),
    twice int GENERATED ALWAYS AS (o * 2) STORED, UNIQUE (id, day, m)) PARTITION BY RANGE (day);
CREATE TABLE d.old PARTITION OF d.a (CHECK (o < 100)) FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
CREATE TABLE d.b PARTITION OF d.a FOR VALUES FROM ('2020-01-01') TO (MAXVALUE) PARTITION BY LIST (m);
CREATE TABLE d.calm PARTITION OF d.b FOR VALUES IN ('calm');
CREATE TABLE d.other PARTITION OF d.b DEFAULT;
CREATE INDEX ON d.a (o) WHERE o > 1;
CREATE TABLE d.h (name text) PARTITION BY HASH (lower(name));
CREATE TABLE d.h0 PARTITION OF d.h FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE d.h1 PARTITION OF d.h FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE VIEW d.v AS SELECT id FROM d.a UNION ALL SELECT id FROM ONLY d.a;
COMMENT ON TABLE d.a IS 'parent';
GRANT SELECT ON d.a TO PUBLIC;
INSERT INTO d.owner VALUES (1), (2);
INSERT INTO d.a (day, m, o) VALUES ('2019-01-01', 'calm', 1), ('2021-01-01', 'calm', 2), ('2022-01-01', 'wild', 2);
INSERT INTO d.h VALUES ('Ada'), ('Bob'), ('Cy'), (NULL);
\! pg_dump -n d >"$SCRATCH"; grep -vE '^(--|.(un)?restrict|$)' "$SCRATCH"
SET client_min_messages = warning;
DROP SCHEMA d CASCADE;
\! psql -X -q -o /dev/null <"$SCRATCH"
INSERT INTO d.a (day, m, o) VALUES ('2023-01-01', 'wild', 1);
SELECT tableoid::regclass, * FROM d.a ORDER BY id;
\d+ d.b
\d d.other
\dP d.*
DROP SCHEMA d CASCADE;
