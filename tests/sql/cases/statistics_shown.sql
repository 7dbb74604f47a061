-- pg_stats shows values by the settings and the names of the moment.
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE DOMAIN day AS date;
CREATE TABLE named ();
CREATE TABLE t (at timestamptz, d day, span interval, f float8, b bytea, class regclass, types regtype[], m mood, c char(3), s text);
INSERT INTO t SELECT '2024-03-01 12:00+00'::timestamptz + n * interval '1 day', '2024-03-01'::date + n, n * interval '25 hours',
    n / 3.0, '\x6100', 'named', '{int4,mood}', 'glad', 'a', 'NULL' FROM unnest('{1,1,2,4}'::int[]) n;
ANALYZE t;
PREPARE shown AS SELECT attname, most_common_vals::text, histogram_bounds::text FROM pg_stats WHERE tablename = 't' ORDER BY 1;
EXECUTE shown;
SET timezone = 'Asia/Tokyo';
SET datestyle = 'German';
SET intervalstyle = 'iso_8601';
SET extra_float_digits = -10;
SET bytea_output = 'escape';
ALTER TABLE named RENAME TO renamed;
EXECUTE shown;
DROP TABLE t, renamed;
DROP TYPE mood, day;
