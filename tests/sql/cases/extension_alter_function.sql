-- ALTER FUNCTION of an extension's function
CREATE EXTENSION unaccent;
CREATE TABLE t (name text);
INSERT INTO t VALUES ('Müller'), ('Zoé');
CREATE UNIQUE INDEX plain ON t (unaccent(name));
ALTER FUNCTION unaccent(text) IMMUTABLE STRICT;
CREATE UNIQUE INDEX plain ON t (unaccent(name));
ALTER TABLE t ADD key text GENERATED ALWAYS AS (lower(unaccent(name))) STORED;
ALTER FUNCTION unaccent(text) COST 5 PARALLEL RESTRICTED LEAKPROOF SET search_path = public;
SELECT provolatile, procost, proparallel, proleakproof, proconfig FROM pg_proc WHERE oid = 'unaccent(text)'::regprocedure;
INSERT INTO t VALUES ('Muller');
INSERT INTO t VALUES ('Renée');
REINDEX TABLE t;
SET enable_seqscan = off;
SELECT * FROM t WHERE unaccent(name) = unaccent('Renee');
DROP TABLE t;
DROP EXTENSION unaccent;
