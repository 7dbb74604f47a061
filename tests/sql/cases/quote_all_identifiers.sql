-- quote_all_identifiers, which pg_dump --quote-all-identifiers sets.
CREATE SCHEMA qa;
CREATE DOMAIN qa.code AS text;
CREATE TABLE qa.t (id serial PRIMARY KEY, s text CHECK (lower(s) <> 'x'), c qa.code[], up int REFERENCES qa.t);
CREATE FUNCTION qa.f(a text, n numeric DEFAULT 1) RETURNS date LANGUAGE sql SET work_mem = '1MB' AS 'SELECT NULL::date';
CREATE TRIGGER same BEFORE UPDATE OF s ON qa.t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
SET quote_all_identifiers = on;
-- What is defined meanwhile is stored as at any other time.
CREATE UNIQUE INDEX i ON qa.t (quote_ident(s) text_pattern_ops) INCLUDE (up) WITH (fillfactor = 70) WHERE s > 'a';
CREATE VIEW qa.v AS SELECT x.id, count(*) OVER w AS n, qa.f(x.s) FROM qa.t x JOIN qa.t y USING (id) WINDOW w AS (ORDER BY x.s);
SELECT quote_ident('a'), format('%I', 'b'), 'qa.t'::regclass::text;
SELECT format_type(t, m) FROM (VALUES (23, -1), (25, -1), (1009, -1), (1042, -1), (1042, 7), (1700, -1), (1114, 2), (18, -1)) v (t, m);
SELECT 'qa.code[]'::regtype, 'qa'::regnamespace, 'length(text)'::regprocedure, '=(text,text)'::regoperator;
SELECT pg_get_indexdef('qa.i'::regclass), pg_get_serial_sequence('qa.t', 'id');
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'qa.t'::regclass ORDER BY conname;
SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname = 'same';
SELECT pg_get_viewdef('qa.v');
SELECT pg_get_functiondef('qa.f'::regproc);
RESET quote_all_identifiers;
INSERT INTO qa.t (s) VALUES ('b'), ('b') ON CONFLICT (quote_ident(s)) WHERE s > 'a' DO NOTHING;
SELECT pg_get_indexdef('qa.i'::regclass), pg_get_viewdef('qa.v');
-- The setting does not live on in an index.
CREATE TABLE qa.k (s text);
SET quote_all_identifiers = on;
CREATE INDEX ON qa.k ((s || quote_ident('k')));
RESET quote_all_identifiers;
INSERT INTO qa.k VALUES ('a');
SET enable_seqscan = off;
SELECT s FROM qa.k WHERE s || quote_ident('k') = 'ak';
RESET enable_seqscan;
-- A regproc has its schema unless the name finds only that function.
CREATE FUNCTION qa.g(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION qa.g(text) RETURNS int LANGUAGE sql AS 'SELECT 1';
SET search_path = qa;
SELECT f::regprocedure::regproc FROM unnest('{now(),length(text),g(int),"f(text,numeric)"}'::text[]) f;
RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA qa CASCADE;
RESET client_min_messages;
