-- Less common texts of dates, times and intervals; relative words; formats; .datetime() of paths.
SET TimeZone = 'Europe/Oslo';
SELECT t, t::timestamptz FROM unnest(ARRAY['2011 03 04', 'J2455625.25', 'J2455625T0102-03', '2011-03-04+05', '4 March 2011 1:02 pm IST',
    'Y2011M3D4H5M6S7.5', '20110304 050607-03', '2011.063 allballs', '2011-03-04 05:06 UTC+3', '2012-03-04 05:06 MSK', '2016-03-04 05:06 MSK',
    '2011-03-04 05:06 Japan', '2011-03-04 05:06 CET DST']) t;
SELECT '2011-03-04 05:06 Nowhere/Land'::timestamptz;
SELECT '13 13 2011'::date;
SELECT '05:06 Europe/Oslo'::timetz;
SELECT 'T050607.5+02'::timetz, '2011-07-04 05:06'::timetz, '0506'::time;
SELECT 'now'::timestamptz = now(), 'today'::date = current_date, 'tomorrow'::date - 'yesterday'::date, 'today 10:00'::timestamp::time,
    'now'::time = localtime, 'now'::timetz = current_time, ('{now}'::text::timestamptz[])[1] = now();
SELECT t, t::interval FROM unnest(ARRAY['P0001-02-03T04:05:06', 'P00010203T040506', 'P1.5Y2W', 'PT1e2S', '2 days - 1 hour', '3 4 hours ago']) t;
SELECT '1 day 1 day'::interval;
SELECT '200000000 years'::interval;
SELECT make_time(1, 2, 3.5), make_timestamp(-5, 1, 2, 3, 4, 5), make_timestamptz(2011, 7, 2, 3, 4, 5), make_timestamptz(2011, 7, 2, 3, 4, 5, timezone => '+05');
SELECT make_time(1, 60, 0);
SELECT extract(julian FROM timestamp '2011-03-04 06:00'), extract(epoch FROM timetz '01:00-02'), date_part('timezone_m', timetz '01:00+05:30');
SELECT extract(day FROM time '01:00');
SELECT timetz '01:00+05' AT TIME ZONE 'EST', date '2011-03-04' + timetz '01:00+05', date_trunc('day', timestamptz '2011-03-04 01:00', 'EST');
SELECT (date '2011-03-04', interval '2 days') OVERLAPS (date '2011-03-05', date '2011-03-09'), (time '01:00', interval '1h') OVERLAPS (time '02:00', interval '1h');
SELECT t, to_timestamp(t, f) FROM (VALUES ('2011 09 5', 'IYYY IW ID'), ('2,011 4th VIII', 'Y,YYY DDth RM'), ('20 11 2', 'CC YY WW'),
    ('2011 10:00 -03', 'YYYY HH24:MI TZH'), ('2011 1.256', 'YYYY SS.FF2'), ('2011 12', 'YYYY HH'), ('2011x03', 'FXYYYY-MM')) v (t, f);
SELECT to_date('2011 03', 'IYYY MM');
SELECT jsonb_path_query(j, '$.datetime()'), jsonb_path_query(j, '$.datetime().type()')
    FROM (SELECT '["2011-03-04", "05:06:07", "05:06:07+01", "2011-03-04T05:06:07.5", "2011-03-04 05:06:07-03:30"]'::jsonb) v (j);
SELECT jsonb_path_query('["4.3.2011", "4.3.2013", "x", 1]', '$[*] ? (@.datetime("dd.mm.yyyy") < "2012-01-01".datetime())');
SELECT jsonb_path_query('"4.3.2011 x"', '$.datetime("dd.mm.yyyy")');
SELECT jsonb_path_query('"x"', '$.datetime()');
SELECT jsonb_path_match('"2011-03-04"', '$.datetime() == "2011-03-04 00:00:00+01".datetime()');
SELECT jsonb_path_match_tz('"2011-03-04"', '$.datetime() == "2011-03-04 00:00:00+01".datetime()');
SET extra_float_digits = -2;
SELECT pi(), pi()::real, ARRAY[1e20::float8 / 3, 'nan'];
-- The same text has another meaning in each transaction.
SELECT 'now'::timestamptz = now();
SELECT 'now'::timestamptz = now();
SET TimeZone = '-04:30';
SELECT timestamptz '2011-03-04 00:00Z';
