-- Which expressions an index takes, and how they are shown.
CREATE TYPE phase AS ENUM ('new', 'open', 'done');
CREATE DOMAIN paper AS jsonb;
CREATE DOMAIN sizes AS int[];
CREATE DOMAIN short AS varchar(2);
CREATE DOMAIN moment AS timestamptz;
CREATE DOMAIN stage AS phase;
CREATE TABLE jobs (id int, list int[], doc paper, dims sizes, code short, state phase, states phase[], step stage, day date, span interval, at timestamp, zoned moment);
INSERT INTO jobs SELECT g, ARRAY[g, 1], jsonb_build_object('n', g), ARRAY[-g], g % 99, p, ARRAY[p], p
FROM generate_series(1, 900) g, LATERAL (SELECT (enum_range(NULL::phase))[g % 3 + 1]) q (p);
CREATE INDEX a ON jobs ((list[1]), (list[1:2]), ((string_to_array(code, '1'))[1]), id);
CREATE INDEX b ON jobs ((doc ->> 'n'), lower(code), (dims[1]));
CREATE INDEX c ON jobs ((list::bigint[]), (list::text[]), (code || id));
CREATE UNIQUE INDEX d ON jobs (id) WHERE state = ANY (ARRAY['new'::phase, 'open']);
CREATE INDEX e ON jobs ((states[1]), (states || state), (step::phase)) WHERE states <> '{done}';
CREATE INDEX f ON jobs (((at, span) OVERLAPS (at, at)));
SELECT indexdef FROM pg_indexes WHERE tablename = 'jobs' ORDER BY indexname;
ALTER TABLE jobs ALTER id TYPE bigint;
SELECT id FROM jobs WHERE list[1] = 7;
SELECT id FROM jobs WHERE doc ->> 'n' = '8' AND lower(code) = '8' AND dims[1] = -8;
SELECT id FROM jobs WHERE list::bigint[] = '{9,1}' AND list::text[] = '{9,1}';
SELECT count(*) FROM jobs WHERE states[1] = 'open' AND states || state = '{open,open}' AND states <> '{done}';
INSERT INTO jobs (id, state) VALUES (1, 'done');
INSERT INTO jobs (id, state) VALUES (1, 'new');
CREATE FUNCTION lower(text) RETURNS text LANGUAGE sql AS 'SELECT $1';
SET search_path = public, pg_catalog;
SELECT pg_get_indexdef('b'::regclass);
DROP FUNCTION public.lower;
-- These depend on settings or on the catalog.
SELECT format('CREATE INDEX ON jobs ((%s))', e), format('ALTER TABLE jobs ADD x bool GENERATED ALWAYS AS ((%s) IS NULL) STORED', e)
FROM unnest(ARRAY['code || day', 'state || code', 'code || id::regclass', 'span::text', 'nullif(at, zoned)', 'at IS DISTINCT FROM zoned', 'at = ANY (ARRAY[zoned::timestamptz])',
    'zoned::date', 'zoned::text', 'ARRAY[day]::text[]', 'states::text[]']) e \gexec
\set VERBOSITY sqlstate
SELECT '{long}'::short[];
SELECT 'long'::short, ARRAY['long']::short[];
DROP TABLE jobs;
DROP DOMAIN paper, sizes, short, moment, stage;
DROP TYPE phase;
