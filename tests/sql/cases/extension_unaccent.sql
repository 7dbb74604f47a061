-- unaccent: both forms of its function.
CREATE EXTENSION unaccent;
SELECT unaccent('Crème Brûlée, Größe, Æon, ёж, ½'), unaccent(''), unaccent(NULL), unaccent(U&'e\0301');
SELECT unaccent('unaccent', 'Hôtel'), public.unaccent('public.unaccent', 'Hôtel');
SELECT md5(unaccent(string_agg(chr(code), '' ORDER BY code))) FROM generate_series(1, 131071) code WHERE code NOT BETWEEN 55296 AND 57343;
-- Its dictionary has a name in a schema, and definitions depend on it.
SELECT 'public.unaccent'::regdictionary, '{unaccent,-}'::regdictionary[], 1::regdictionary, 'unaccent'::text::regdictionary::oid::regdictionary;
SELECT unaccent('nope', 'a');
SELECT 'pg_catalog.unaccent'::regdictionary;
SELECT 'nowhere.unaccent'::regdictionary;
SELECT unaccent('unaccent'::text, 'a');
PREPARE plain AS SELECT unaccent($1, $2);
EXECUTE plain('unaccent', 'Ölü');
CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE RETURN public.unaccent('public.unaccent'::regdictionary, $1);
CREATE FUNCTION quoted(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$ SELECT public.unaccent('public.unaccent'::regdictionary, $1) $$;
CREATE TABLE t (a text, b text GENERATED ALWAYS AS (plain(a)) STORED);
CREATE UNIQUE INDEX ON t (quoted(a));
INSERT INTO t VALUES ('é') RETURNING b;
INSERT INTO t VALUES ('è');
DROP INDEX t_quoted_idx;
CREATE VIEW v AS SELECT 'unaccent'::regdictionary AS d;
SELECT pg_get_function_sqlbody('plain'::regproc), pg_get_viewdef('v');
CREATE SCHEMA "Other";
ALTER EXTENSION unaccent SET SCHEMA "Other";
SELECT 'unaccent'::regdictionary;
SELECT pg_get_function_sqlbody('plain'::regproc), d FROM v;
INSERT INTO t VALUES ('ñ') RETURNING b;
DROP TABLE t;
DROP FUNCTION plain, quoted;
\set VERBOSITY terse
DROP EXTENSION unaccent;
DROP EXTENSION unaccent CASCADE;
SELECT '"Other".unaccent'::regdictionary;
DROP SCHEMA "Other";
