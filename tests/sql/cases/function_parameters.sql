-- Defaults and names
CREATE FUNCTION price(net int, tax numeric = 0.5, unit text = 'EUR') RETURNS text LANGUAGE sql AS 'SELECT net * (1 + tax) || unit';
SELECT price(2), price(2, 1), price(2, unit => 'CHF'), price(unit => 'GBP', net => 4);
SELECT price();
SELECT price(tax => 1);
SELECT price(1, net => 1);
SELECT price(net => 1, 2);
SELECT price(net => 1, net => 2);
CREATE VIEW prices AS SELECT price(2) AS a, price(2, unit => 'CHF') AS b;
CREATE OR REPLACE FUNCTION price(net int, tax numeric = 2, unit text = 'USD') RETURNS text LANGUAGE sql AS 'SELECT net * (1 + tax) || unit';
CREATE OR REPLACE FUNCTION price(net int, tax numeric, unit text = '') RETURNS text LANGUAGE sql AS 'SELECT unit';
SELECT pg_get_viewdef('prices'::regclass);
CREATE FUNCTION price(int) RETURNS text LANGUAGE sql AS 'SELECT ''plain''';
SELECT price(2);
TABLE prices;
DROP FUNCTION price(int);
-- VARIADIC
CREATE FUNCTION total(base int, VARIADIC more bigint[] = '{}') RETURNS bigint LANGUAGE sql AS 'SELECT base + coalesce(sum(n), 0) FROM unnest(more) n';
SELECT total(1), total(1, 2), total(1, 2, 3, 4, 5, 6, 7, 8, 9, '10', NULL), total(1, VARIADIC '{5,6}'), total(base => 1, VARIADIC more => '{2}');
SELECT total(1, true);
SELECT total(1, more => '{2}');
CREATE FUNCTION total(int, bigint) RETURNS bigint LANGUAGE sql AS 'SELECT -1';
SELECT total(1, 2), total(1, 2, 3);
DROP FUNCTION total(int, bigint);
-- OUT, SETOF, TABLE
CREATE FUNCTION halves(INOUT n int, OUT half numeric, OUT text) LANGUAGE sql STRICT AS 'SELECT n, n / 2, ''x''';
CREATE FUNCTION squares(top int = 2) RETURNS TABLE (n int, square bigint) LANGUAGE sql AS 'SELECT g, g * g FROM generate_series(1, top) g ORDER BY g DESC';
CREATE FUNCTION lists(int) RETURNS SETOF int[] LANGUAGE sql STRICT AS 'VALUES (ARRAY[$1]), (NULL)';
CREATE FUNCTION words(OUT word text) RETURNS SETOF text LANGUAGE sql AS 'VALUES (''a''), (''b'')';
SELECT halves(5), (halves(6)).half, (halves(8)).*, to_json(halves(2));
SELECT * FROM halves(5), halves(NULL) nothing;
SELECT * FROM halves(5) AS (a int);
SELECT * FROM squares() WITH ORDINALITY;
SELECT count(*), sum(square) FROM squares(5000);
SELECT squares(3), lists(1), lists(NULL), words();
SELECT (squares()).*;
EXPLAIN (COSTS OFF) SELECT * FROM squares();
EXPLAIN (COSTS OFF) SELECT * FROM squares() WHERE (halves(n)).half IS NULL;
\! psql -XAtc 'EXPLAIN VERBOSE SELECT squares()' | grep -m 1 Output
SELECT (s).square FROM (SELECT squares() s) q;
SELECT * FROM generate_series(0, 2) g LEFT JOIN squares(g) ON true ORDER BY 1, 2;
SELECT * FROM words() w;
SELECT 1 WHERE words() = 'a';
CREATE VIEW mixed AS SELECT s.n, h.half, words() AS w, total(1, s.square, s.square) AS t FROM squares() s, halves(4) h;
SELECT * FROM mixed ORDER BY 1, 3;
SELECT pg_get_viewdef('mixed'::regclass);
DROP FUNCTION squares;
-- Catalogs
SELECT proname, pronargs, pronargdefaults, provariadic, proretset, prorows, prorettype, proargtypes, proallargtypes, proargmodes, proargnames,
       pg_get_expr(proargdefaults, 0), pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid), pg_get_function_result(oid)
FROM pg_proc WHERE pronamespace = 'public'::regnamespace ORDER BY 1 \gx
\sf squares
-- Wrong definitions
CREATE FUNCTION wrong(a int = 1, b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(a int = true) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(OUT a int = 1) LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(VARIADIC a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(VARIADIC a int[], b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(OUT a int, OUT b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(OUT a int, OUT b int) LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION wrong(OUT a int, OUT b int) LANGUAGE sql AS 'SELECT 1, true';
CREATE OR REPLACE FUNCTION squares(top int = 2) RETURNS TABLE (n int, square int) LANGUAGE sql AS 'SELECT 1, 1';
-- Types of users
CREATE TYPE shade AS ENUM ('dark');
CREATE DOMAIN small AS int CHECK (VALUE < 5);
CREATE TYPE couple AS (a int, b text);
CREATE FUNCTION shaded(a text = 'dark'::shade::text) RETURNS SETOF couple LANGUAGE sql AS 'SELECT 1, a';
CREATE FUNCTION limited(int, OUT a small, OUT b couple) LANGUAGE sql AS 'SELECT $1, ROW(1, ''x'')::couple';
SELECT * FROM shaded(), limited(1);
DROP TYPE shade CASCADE;
DROP DOMAIN small CASCADE;
DROP TYPE couple;
DROP VIEW prices, mixed;
DROP FUNCTION price, total(int, VARIADIC bigint[]), halves(INOUT int, OUT numeric, OUT text), squares, lists, words;
