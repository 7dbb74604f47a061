-- Older versions of extensions lack some members, which ALTER EXTENSION .. UPDATE adds.
SELECT name, string_agg(version, ' ' ORDER BY version) FROM pg_available_extension_versions
    WHERE name IN ('btree_gin', 'citext', 'pg_trgm') GROUP BY 1 ORDER BY 1;
CREATE VIEW members AS SELECT
    (SELECT string_agg(extversion, ' ' ORDER BY extname) FROM pg_extension WHERE extname <> 'plpgsql') AS versions,
    (SELECT count(*) FROM pg_proc WHERE proname ~ '^(citext_(pattern|hash)|strict_word)') AS functions,
    (SELECT count(*) FROM pg_operator WHERE oprnamespace = 'public'::regnamespace) AS operators,
    (SELECT count(*) FROM pg_opclass WHERE opcnamespace = 'public'::regnamespace AND opcname !~ '^gist') AS classes,
    (SELECT count(*) FROM pg_amop JOIN pg_opfamily f ON f.oid = amopfamily
        WHERE opfname = 'gin_trgm_ops' AND amopstrategy > 7) AS searches;
CREATE EXTENSION citext VERSION '1.3';
CREATE EXTENSION citext VERSION '1.4';
CREATE EXTENSION pg_trgm VERSION '1.3';
CREATE EXTENSION btree_gin VERSION '1.0';
TABLE members;
SELECT version, installed FROM pg_available_extension_versions WHERE name = 'citext' ORDER BY 1;
CREATE TABLE t (w citext PRIMARY KEY, b bool);
INSERT INTO t VALUES ('Ann');
CREATE INDEX ON t (w citext_pattern_ops);
CREATE INDEX ON t USING gin (b);
SELECT strict_word_similarity('a', 'a');
ALTER EXTENSION citext UPDATE TO '1.5';
ALTER EXTENSION pg_trgm UPDATE TO '1.4';
ALTER EXTENSION btree_gin UPDATE TO '1.2';
TABLE members;
ALTER EXTENSION citext UPDATE TO '1.4';
ALTER EXTENSION citext UPDATE TO '9';
ALTER EXTENSION citext UPDATE TO '1.5';
BEGIN;
ALTER EXTENSION citext UPDATE;
ROLLBACK;
TABLE members;
ALTER EXTENSION citext UPDATE;
ALTER EXTENSION pg_trgm UPDATE;
ALTER EXTENSION btree_gin UPDATE;
TABLE members;
CREATE INDEX ON t (w citext_pattern_ops);
CREATE INDEX ON t USING gin (b);
SELECT strict_word_similarity('a', 'a'), w ~<=~ 'ANN', citext_hash_extended(w, 1) FROM t;
DROP FUNCTION citext_hash_extended;
DROP TABLE t;
DROP EXTENSION citext, pg_trgm, btree_gin;
TABLE members;
-- The members that an update adds do not belong to a creator who is no superuser.
CREATE ROLE maker;
CREATE DATABASE own OWNER maker;
\c own
SET ROLE maker;
CREATE EXTENSION citext VERSION '1.5';
ALTER EXTENSION citext UPDATE;
SELECT proowner::regrole FROM pg_proc WHERE proname = 'citext_hash_extended';
DROP EXTENSION citext;
\c postgres
DROP DATABASE own;
DROP ROLE maker;
DROP VIEW members;
