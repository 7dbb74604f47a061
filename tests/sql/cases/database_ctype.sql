-- Under LC_CTYPE "C", only ASCII letters have a case and a class.
CREATE DATABASE plain LOCALE 'C' TEMPLATE template0;
\c plain
SHOW lc_ctype;
SELECT lower('ÉA'), upper('éa'), initcap('éa bé'), 'É' ILIKE 'é', 'É' ~* 'é', 'é' ~ '\w', 'é' SIMILAR TO '[[:alpha:]]',
       'É' ILIKE ANY (ARRAY['é']), regexp_replace('éa', '\w', '-', 'g'), lower('É' COLLATE "default");
SELECT * FROM regexp_split_to_table('aéb', '\W');
SELECT jsonb_path_exists('"É"', '$ ? (@ like_regex "é" flag "i")');
CREATE TABLE t (w text CHECK (w !~* 'ü'), low text GENERATED ALWAYS AS (lower(w)) STORED);
CREATE UNIQUE INDEX t_lower ON t (lower(w));
CREATE VIEW v AS SELECT upper(w) FROM t;
CREATE FUNCTION f(text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN lower($1); END';
INSERT INTO t VALUES ('É'), ('é'), ('Ü');
SELECT pg_get_indexdef('t_lower'::regclass), pg_get_viewdef('v'), f('É');
\c postgres
CREATE DATABASE plain_copy TEMPLATE plain;
\c plain_copy
SET enable_seqscan = off;
SELECT * FROM t WHERE lower(w) = 'É';
INSERT INTO t VALUES ('É') ON CONFLICT (lower(w)) DO NOTHING;
SELECT * FROM v ORDER BY 1;
\c postgres
SELECT lower('É');
DROP DATABASE plain;
DROP DATABASE plain_copy;
CREATE DATABASE unknown LC_CTYPE 'zz_ZZ.UTF-8' TEMPLATE template0;
CREATE DATABASE unknown LC_CTYPE 'en_ZZ.UTF-8';
CREATE DATABASE unknown LOCALE 'nonsense' TEMPLATE template0;
