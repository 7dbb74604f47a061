-- The functions that make JSON call a user's cast to json.
CREATE SCHEMA uj;
SET search_path = uj;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE size AS ENUM ('small');
CREATE TYPE span AS RANGE (subtype = int);
CREATE DOMAIN own_mood AS mood;
CREATE TABLE t AS SELECT 'sad'::mood AS m, '{glad,NULL}'::mood[] AS a, 'glad'::own_mood AS d, 'small'::size AS s, span(1, 3) AS r;
PREPARE whole AS SELECT to_json(t) FROM t;
EXECUTE whole;
CREATE FUNCTION as_json(mood) RETURNS json LANGUAGE sql AS $$ SELECT json_build_object('mood', $1::text) $$;
CREATE FUNCTION bounds(span) RETURNS json LANGUAGE plpgsql AS $$ BEGIN RETURN json_build_array(lower($1), upper($1)); END $$;
CREATE CAST (mood AS json) WITH FUNCTION as_json(mood);
CREATE CAST (span AS json) WITH FUNCTION bounds(span);
CREATE CAST (size AS json) WITH INOUT;
EXECUTE whole;
SELECT m::json, to_json(m), to_jsonb(t), array_to_json(a), json_build_array(d, s), jsonb_build_object('k', r) FROM t;
SELECT json_agg(m), jsonb_agg(t), json_object_agg(s, d), jsonb_object_agg(s, a) FROM t;
SELECT json_agg(m) OVER (ORDER BY m) FROM unnest(enum_range(NULL::mood)) m;
SELECT json_build_object(m, 1) FROM t;
SELECT jsonb_object_agg(d, 1) FROM t;
CREATE TABLE many AS SELECT 'glad'::mood AS m FROM generate_series(1, 5000);
ANALYZE many;
SET force_parallel_mode = on;
SET min_parallel_table_scan_size = 0;
SELECT count(*) FROM many WHERE to_jsonb(m) ->> 'mood' = 'glad';
RESET force_parallel_mode;
CREATE OR REPLACE FUNCTION as_json(mood) RETURNS json LANGUAGE plpgsql AS $$ BEGIN RETURN to_json($1); END $$;
\set VERBOSITY sqlstate
SELECT to_json(m) FROM t;
\set VERBOSITY default
DROP CAST (mood AS json);
EXECUTE whole;
RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA uj CASCADE;
