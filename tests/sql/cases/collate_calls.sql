-- COLLATE "C" reaches every function that asks for the case or the class of a character.
CREATE TABLE word (c text COLLATE "C", d text, n name, b char(9) COLLATE "POSIX");
INSERT INTO word VALUES ('éa Éb', 'éa Éb', 'éa Éb', 'éa Éb');
SELECT initcap(c), initcap(d), initcap(n), upper(n), lower(n::text), upper(n COLLATE "default"), upper('é'::name) FROM word;
SELECT c ILIKE ANY ('{É%}'), d ILIKE ANY ('{É%}'), c NOT ILIKE ALL ('{É%,x}'), c ILIKE ANY (SELECT 'É%'), n ILIKE 'É%', b ILIKE 'É%',
       c ILIKE ANY ('{éA%}') FROM word;
SELECT c ~ '^\w', c ~ '^\W', c ~* '^É', c !~* '^[À-Ý]', c ~ '\ma', d ~ '\ma', n ~ '^[[:alpha:]]', c ~* '(é).*\1', d ~* '(é).*\1',
       c SIMILAR TO '[[:alpha:]]%', U&'\0085' COLLATE "C" ~ '[[:cntrl:]]' FROM word;
SELECT regexp_replace(c, '\w', '-', 'g'), regexp_match(c, '\w+'), regexp_count(c, 'é', 1, 'i'), substring(c FROM '\w+'),
       regexp_split_to_array(c, '\W+'), regexp_substr(d, '\w+' COLLATE "C") FROM word;
SELECT regexp_matches(c, '\w+', 'g'), regexp_matches(d, '\w+', 'g') FROM word;
-- It passes through VALUES, functions in FROM and recursion.
SELECT upper(x), upper(y) FROM (VALUES ('é', 'é'), ('ö' COLLATE "C", 'ö')) v (x, y);
SELECT upper(x), upper(y), upper(z) FROM word, unnest(ARRAY[d], ARRAY[c]) u (x, y), lower(c) z;
SELECT upper(x) FROM word, regexp_split_to_table(c, ' ') x;
WITH RECURSIVE r (x, i) AS (SELECT 'éa' COLLATE "C", 1 UNION ALL SELECT upper(x), i + 1 FROM r WHERE i < 2) SELECT * FROM r;
-- The parameters and variables of a routine have the collation of its arguments.
CREATE FUNCTION in_sql(t text) RETURNS text LANGUAGE sql AS 'SELECT upper(t)';
CREATE FUNCTION in_plpgsql(t text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE own text := 'ö'; BEGIN RETURN NEXT upper(t) || upper(own); RETURN NEXT upper('ü'); END $$;
CREATE PROCEDURE tell(t text) LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', upper(t); END $$;
SELECT in_sql(c), in_sql(d), in_sql(d COLLATE "C"), in_plpgsql(c), in_plpgsql(d) FROM word;
SELECT lower(x) FROM in_plpgsql('É' COLLATE "C") x;
CALL tell('é' COLLATE "C");
CALL tell('é');
-- Fields of rows have the collations of their columns, and so has %TYPE.
CREATE FUNCTION words() RETURNS SETOF word LANGUAGE sql AS 'TABLE word';
SELECT upper(c), upper(d), upper((w).c), upper((w).d), upper((r).f1) FROM words(), (SELECT word AS w, ROW(c) AS r FROM word) s;
DROP FUNCTION words;
DO $$ DECLARE x word.c%TYPE := 'é'; r word; BEGIN SELECT * INTO r FROM word; RAISE NOTICE '% % %', upper(x), upper(r.c), upper(r.d); END $$;
-- The text of a view has the collations of its columns.
CREATE VIEW shown AS SELECT d COLLATE "C" AS d, c, (d || 'x') COLLATE "POSIX" AS e, n::text ILIKE 'É%' AS f, upper(n) FROM word;
SELECT pg_get_viewdef('shown');
DROP VIEW shown;
-- Definitions keep it, and so does their text.
CREATE VIEW kept AS
SELECT initcap(c) AS a, initcap(d COLLATE "C") AS b, initcap(c COLLATE "default") AS c, d COLLATE "C" ~ '^\w' AS d, c ILIKE ANY ('{É%}') AS e,
       in_sql(c) AS f, upper(initcap(d COLLATE "C") COLLATE "default") AS g, upper(n) AS h, x, regexp_matches(c, '\w+') AS m
FROM word, in_plpgsql(c) x;
TABLE kept;
DO $$ BEGIN EXECUTE 'CREATE VIEW copied AS ' || pg_get_viewdef('kept'); EXECUTE 'CREATE VIEW pretty AS ' || pg_get_viewdef('kept', true); END $$;
TABLE copied;
TABLE pretty;
ALTER TABLE word ADD CHECK (c !~ '^\w');
ALTER TABLE word ADD CHECK (d !~ '^\w');
CREATE UNIQUE INDEX by_c ON word (initcap(c));
CREATE INDEX by_d ON word (initcap(d COLLATE "C")) WHERE c ~ '^\W';
SELECT pg_get_indexdef('by_c'::regclass, 1, false), pg_get_indexdef('by_d'::regclass, 1, false);
INSERT INTO word (c) VALUES ('Éa Éb'), ('éA ÉB') ON CONFLICT (initcap(c)) DO NOTHING RETURNING c;
SET enable_seqscan = off;
SELECT c FROM word WHERE initcap(c) = 'éA ÉB';
SELECT c FROM word WHERE initcap(c COLLATE "default") = 'Éa Éb' ORDER BY 1;
RESET enable_seqscan;
DROP VIEW kept, copied, pretty;
DROP TABLE word;
DROP FUNCTION in_sql, in_plpgsql;
DROP PROCEDURE tell;
