-- pg_type names the input, output, receive and send functions of an extension's types.
CREATE EXTENSION citext;
CREATE EXTENSION hstore;
CREATE EXTENSION cube;
CREATE EXTENSION ltree;
CREATE EXTENSION intarray;
CREATE DOMAIN tags AS hstore;
SELECT typname, typinput, typoutput, typreceive, typsend FROM pg_type
WHERE typname IN ('citext', '_citext', 'hstore', 'cube', 'ltree', 'lquery', 'ltxtquery', 'query_int', 'tags') ORDER BY 1;
SELECT p.oid::regprocedure::text, pg_get_function_result(p.oid), prosrc, proisstrict, provolatile
FROM pg_type t JOIN pg_proc p ON p.oid IN (typinput, typoutput, typreceive, typsend)
WHERE typname IN ('citext', 'hstore', 'query_int') ORDER BY 1;
REVOKE ALL ON FUNCTION hstore_recv(internal) FROM PUBLIC; -- as a dump has it
DROP FUNCTION hstore_in(cstring);
DROP DOMAIN tags;
DROP EXTENSION citext, hstore, cube, ltree, intarray;
-- Most functions of extensions are parallel safe.
CREATE EXTENSION tablefunc;
CREATE EXTENSION pg_trgm;
SELECT DISTINCT proname, proparallel FROM pg_proc WHERE pronamespace = 'public'::regnamespace AND proparallel <> 's' ORDER BY 1;
DROP EXTENSION tablefunc, pg_trgm;
