-- A dump is read with an empty search path, so a comparison with a sub-query names the schema of its operator.
CREATE EXTENSION citext;
CREATE TABLE asked (c citext);
CREATE TABLE known (c citext);
INSERT INTO asked VALUES ('A'), ('z');
INSERT INTO known VALUES ('a');
CREATE VIEW compared AS SELECT c, c IN (SELECT c FROM known) AS is_in, c NOT IN (SELECT c FROM known) AS not_in,
    c <> ALL (SELECT c FROM known) AS differs FROM asked;
SELECT pg_get_viewdef('compared');
SET search_path = '';
SELECT pg_get_viewdef('public.compared');
SELECT 'CREATE VIEW public.restored AS ' || pg_get_viewdef('public.compared') \gexec
SELECT * FROM public.compared ORDER BY c;
SELECT * FROM public.restored ORDER BY c;
SELECT c, c IN (SELECT c FROM public.known) FROM public.asked ORDER BY c;
SELECT c, ROW(c, c) OPERATOR(public.<) ROW('a'::public.citext, 'a'::public.citext) AS below,
    ROW(c, c) OPERATOR(public.>=) ANY (SELECT c, c FROM public.known) AS at_least,
    ROW(c, c) OPERATOR(public.=) ANY (SELECT c, c FROM public.known) AS is_in FROM public.asked ORDER BY c;
SELECT ROW(CASE WHEN random() < 2 THEN c END, c) OPERATOR(public.<) ROW('a'::public.citext, c) FROM public.asked ORDER BY c;
SELECT ROW(1, 2) OPERATOR(pg_catalog.<) ROW(1, 3);
RESET search_path;
SELECT c, c OPERATOR(pg_catalog.=) ANY (SELECT c FROM known) FROM asked ORDER BY c;
DROP VIEW compared, restored;
DROP TABLE asked, known;
DROP EXTENSION citext;
