-- citext and pg_trgm in a database in which only the characters of ASCII are letters.
CREATE DATABASE plain LOCALE 'C' TEMPLATE template0;
\c plain
CREATE EXTENSION citext;
CREATE EXTENSION pg_trgm;
SELECT 'A'::citext = 'a', 'É'::citext = 'é', 'Éa'::citext = 'ÉA', 'É'::citext LIKE 'é', 'É'::citext ~ 'é', 'A'::citext ~ 'a';
SELECT citext_cmp('É', 'é') < 0, citext_hash('É') = citext_hash('é'), citext_hash('Éa'), citext_larger('É', 'à'), strpos('É'::citext, 'é');
SELECT 'É'::citext = ANY ('{é}'), 'É'::citext LIKE ANY ('{é}'::citext[]), '{É}'::citext[] = '{é}', 'É'::citext IN ('é', 'x');
CREATE TABLE t (w citext PRIMARY KEY, s text, a citext[] UNIQUE);
CREATE UNIQUE INDEX ON t ((s::citext));
CREATE INDEX ON t (s) WHERE w = 'é';
CREATE INDEX ON t USING hash (w);
CREATE INDEX ON t USING gin (s gin_trgm_ops);
CREATE INDEX ON t USING gin (w gin_trgm_ops);
CREATE INDEX ON t (similarity(s, 'caf'));
INSERT INTO t VALUES ('É', 'cafÉ', '{É}'), ('é', 'café', '{é}'), ('à', 'naïve Müller', '{a}'), ('B', 'ÄÖÜ', '{b}');
INSERT INTO t VALUES ('b');
INSERT INTO t VALUES ('c', 'CAFé');
SELECT w FROM t ORDER BY w;
SELECT count(DISTINCT w), min(w), max(w) FROM t;
SELECT count(*) FROM t x JOIN t y ON x.w = y.s::citext OR x.w = y.w;
SELECT show_trgm('naïve É'), similarity('café', 'caf'), word_similarity('ller', 'Müller'), 'caf' % ANY ('{éécaféé}');
SET enable_seqscan = off;
SELECT s FROM t WHERE w = 'é';
SELECT s FROM t WHERE s::citext = 'CAFÉ';
SELECT s FROM t WHERE s ILIKE '%CAFé%';
SELECT s FROM t WHERE s LIKE '%ÄÖÜ%';
SELECT s FROM t WHERE s = 'naïve Müller';
SELECT s FROM t WHERE similarity(s, 'caf') = 1 ORDER BY 1;
SET pg_trgm.similarity_threshold = 1;
SELECT s FROM t WHERE s % 'caf' ORDER BY 1;
SELECT s FROM t WHERE 'ller' <<% s;
SELECT opcname, opcintype::regtype FROM pg_opclass WHERE opcname ~ '^gin_trgm|citext' ORDER BY 1;
SELECT indexdef FROM pg_indexes WHERE indexdef ~ 'trgm' ORDER BY 1;
\c postgres
CREATE DATABASE copied TEMPLATE plain LOCALE 'C';
\c copied
SET enable_seqscan = off;
SELECT w FROM t WHERE w = 'É' OR s LIKE '%ller';
DROP INDEX t_similarity_idx;
DROP EXTENSION pg_trgm;
\c postgres
DROP DATABASE copied;
DROP DATABASE plain;
-- Elsewhere, a collation does not change the trigrams.
CREATE EXTENSION pg_trgm;
SELECT similarity('café' COLLATE "C", 'caf'), 'caf' COLLATE "C" % ANY ('{éécaféé}');
DROP EXTENSION pg_trgm;
