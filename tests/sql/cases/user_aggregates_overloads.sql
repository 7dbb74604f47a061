-- Aggregates of users that are named like built-in ones, and FINALFUNC_EXTRA.
CREATE SCHEMA ao;
SET search_path = ao;
CREATE DOMAIN score AS int;
CREATE TABLE t (n int, u uuid, s score, j json[]);
INSERT INTO t SELECT i, md5(i::text)::uuid, i, '{1}' FROM generate_series(1, 3) i;
CREATE INDEX ON t (u);
CREATE FUNCTION least_of(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT AS 'SELECT least($1, $2)';
CREATE FUNCTION last_of(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT AS 'SELECT $2';
CREATE VIEW before AS SELECT max(n), count(u) FROM t;

-- The name promises nothing: this max() gives the least value, also beside an index.
CREATE AGGREGATE max(uuid) (SFUNC = least_of, STYPE = uuid);
CREATE AGGREGATE max(score) (SFUNC = least_of, STYPE = score);
CREATE AGGREGATE max(json[]) (SFUNC = last_of, STYPE = json[]);
CREATE AGGREGATE count(uuid) (SFUNC = last_of, STYPE = uuid);
CREATE AGGREGATE sum(text) (SFUNC = textcat, STYPE = text);
SELECT max(u) FROM t;
SELECT max(n), max(s), max(j), max('a'), count(*), count(n), count(DISTINCT u), sum(n), sum(n::text ORDER BY n) FROM t;
SELECT max(u) OVER (ORDER BY n), max(n) OVER () FROM t ORDER BY n;
SELECT pg_catalog.max(s), ao.max(n) FROM t;
\set VERBOSITY sqlstate
SELECT pg_catalog.max(u) FROM t;
SELECT ao.count(*) FROM t;
SELECT max(n > 1) FROM t;
\set VERBOSITY default

-- For the same types the search path decides. Views keep what they were made with.
CREATE AGGREGATE max(int) (SFUNC = least_of, STYPE = int);
CREATE VIEW after AS SELECT max(n), ao.max(n) AS own, max(u) AS id FROM t;
SELECT pg_get_viewdef('before'), pg_get_viewdef('after');
SET search_path = ao, pg_catalog;
SELECT max(n) FROM t;
SELECT *, pg_get_viewdef('after') FROM before, after;
DROP AGGREGATE max(score);
ALTER AGGREGATE sum(text) RENAME TO min;

-- The final function gets NULL for each argument, which tells it the types.
CREATE FUNCTION note(text, anyelement) RETURNS text LANGUAGE sql AS 'SELECT $2::text';
CREATE FUNCTION back(text, anyelement) RETURNS anyelement LANGUAGE plpgsql AS 'BEGIN RETURN coalesce($2::text, $1); END';
CREATE AGGREGATE latest(anyelement) (SFUNC = note, STYPE = text, FINALFUNC = back, FINALFUNC_EXTRA);
CREATE AGGREGATE plain(int) (SFUNC = note, STYPE = text, FINALFUNC = length, FINALFUNC_EXTRA = false);
CREATE AGGREGATE all_of(int) (SFUNC = array_append, STYPE = int[], FINALFUNC = array_append, FINALFUNC_EXTRA = true);
SELECT latest(n ORDER BY n) + 1, latest(u ORDER BY n), plain(n), all_of(n ORDER BY n) FROM t;
SELECT aggfnoid, aggfinalextra FROM pg_aggregate WHERE aggfnoid IN ('latest'::regproc, 'plain'::regproc, 'all_of'::regproc) ORDER BY 1;
CREATE AGGREGATE bad(anyelement) (SFUNC = last_of, STYPE = anyelement, FINALFUNC = last_of, FINALFUNC_EXTRA);
CREATE AGGREGATE bad(anyelement) (SFUNC = note, STYPE = text, FINALFUNC = back, FINALFUNC_EXTRA = maybe);
ALTER FUNCTION back STRICT;
SELECT latest(n) IS NULL FROM t;

RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA ao CASCADE;
