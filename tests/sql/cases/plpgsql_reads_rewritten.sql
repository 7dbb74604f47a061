-- A function reads the old rows of the table that ALTER TABLE or REFRESH is writing.
CREATE TABLE page (id int PRIMARY KEY, gone int, rank int, body text);
ALTER TABLE page DROP gone;
INSERT INTO page SELECT i, i * 10, (SELECT string_agg(md5(k || '-' || i), '') FROM generate_series(1, i * i * 60) k)
    FROM generate_series(1, 4) i;
CREATE INDEX ON page (length(body));
CREATE SEQUENCE turn;
CREATE FUNCTION free_slug() RETURNS text LANGUAGE plpgsql AS $$
DECLARE candidate text := 'p' || nextval('turn');
BEGIN
    IF EXISTS (SELECT FROM page WHERE slug = candidate) THEN RETURN NULL; END IF;
    RETURN candidate || ' of ' || (SELECT count(*) FROM page);
END $$;
ALTER TABLE page ADD slug text NOT NULL DEFAULT free_slug();
CREATE FUNCTION before_it(n int) RETURNS bigint LANGUAGE sql STABLE AS 'SELECT nullif(count(*), 0) FROM page WHERE id < n';
ALTER TABLE page ALTER rank TYPE int USING before_it(id), ALTER slug TYPE text USING upper(slug);
SELECT id, rank, slug, length(body), md5(body) FROM page ORDER BY id;
SET enable_seqscan = off;
SELECT rank FROM page WHERE id = 2;
SELECT id FROM page WHERE length(body) = 1920;
RESET enable_seqscan;

-- Failures and rollbacks leave the table as it was.
CREATE FUNCTION total() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(id) FROM page); END';
\set VERBOSITY sqlstate
ALTER TABLE page ADD small int CHECK (small < 4) DEFAULT total();
ALTER TABLE page ADD bad int DEFAULT 1 / (total() - 4);
ALTER TABLE page ALTER slug TYPE text USING before_it(id);
\set VERBOSITY default
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO page (id, slug) SELECT i, i FROM generate_series(6, 3000) i;
SET LOCAL work_mem = '64kB';
ALTER TABLE page ADD top bigint DEFAULT total();
SELECT count(*), min(top), sum(length(body)) FROM page;
ROLLBACK;
SELECT id, rank, slug FROM page ORDER BY id;
DELETE FROM page;
ALTER TABLE page ALTER rank TYPE int USING total();

CREATE MATERIALIZED VIEW counted AS SELECT 0::bigint AS n;
CREATE FUNCTION one_more() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(n) + 1 FROM counted); END';
CREATE MATERIALIZED VIEW next_one AS SELECT i, one_more() AS n FROM generate_series(1, 2) i;
DROP MATERIALIZED VIEW counted;
ALTER MATERIALIZED VIEW next_one RENAME TO counted;
CREATE UNIQUE INDEX ON counted (i);
REFRESH MATERIALIZED VIEW CONCURRENTLY counted;
REFRESH MATERIALIZED VIEW CONCURRENTLY counted;
SELECT * FROM counted ORDER BY i;

DROP MATERIALIZED VIEW counted;
DROP TABLE page;
DROP SEQUENCE turn;
DROP FUNCTION free_slug, before_it, total, one_more;
