-- earthdistance: an extension that requires another one and brings a domain.
CREATE EXTENSION earthdistance;
CREATE SCHEMA "Geo";
CREATE EXTENSION earthdistance SCHEMA "Geo" CASCADE;
SELECT extname, extnamespace::regnamespace FROM pg_extension WHERE extname <> 'plpgsql' ORDER BY 1;
SELECT requires, trusted FROM pg_available_extension_versions WHERE name = 'earthdistance' AND installed;
SELECT pg_describe_object(refclassid, refobjid, 0) FROM pg_depend
 WHERE objid = (SELECT oid FROM pg_extension WHERE extname = 'earthdistance') ORDER BY 1;
ALTER EXTENSION cube SET SCHEMA public;
ALTER EXTENSION earthdistance SET SCHEMA public;
DROP SCHEMA "Geo";
SELECT conname, connamespace::regnamespace, pg_get_constraintdef(oid) FROM pg_constraint WHERE contypid = 'earth'::regtype ORDER BY 1;
\dx+ earthdistance
SELECT earth(), sec_to_gc(x), gc_to_sec(x) FROM unnest('{-1,0,1000,2e7,3e7,NaN}'::float8[]) x;
CREATE TABLE place (name text, lat float8, lon float8, spot earth);
CREATE INDEX ON place (ll_to_earth(lat, lon));
CREATE INDEX ON place (earth_distance(spot, ll_to_earth(0, 0)));
INSERT INTO place SELECT n, a, o, ll_to_earth(a, o) FROM (VALUES ('Oslo', 59.9, 10.7), ('Lima', -12, -77), ('Pole', 90, 0)) v(n, a, o);
\d place
SELECT name, latitude(spot)::numeric(9, 5), longitude(spot)::numeric(9, 5), round(earth_distance(spot, ll_to_earth(60, 11))),
       earth_box(ll_to_earth(60, 11), 50000) @> spot, round(point(lon, lat) <@> point(170, 60)), pg_typeof(ll_to_earth(lat, lon))
  FROM place ORDER BY 1;
SET enable_seqscan = off;
SELECT name FROM place WHERE ll_to_earth(lat, lon) = ll_to_earth(-12, -77);
RESET enable_seqscan;
SELECT '(1),(2)'::earth;
SELECT '1,2,3,4'::earth;
SELECT latitude('1,2,3'::cube);
\set VERBOSITY terse
SELECT ll_to_earth('NaN', 0);
SELECT ll_to_earth(0, 'Infinity');
DROP DOMAIN earth;
DROP FUNCTION earth();
DROP EXTENSION earthdistance;
DROP TABLE place;
DROP EXTENSION cube;
DROP EXTENSION earthdistance;
CREATE EXTENSION earthdistance;
DROP EXTENSION cube, earthdistance;
CREATE EXTENSION earthdistance CASCADE;
DROP EXTENSION cube CASCADE;
SELECT count(*) FROM pg_constraint WHERE conname = 'on_surface';
