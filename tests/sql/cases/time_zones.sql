-- TimeZone by name and by offset, and all that depends on it
SET TIME ZONE 'Europe/Berlin';
SHOW TimeZone;
CREATE TABLE tz (id int PRIMARY KEY, at timestamptz, local timestamp, day date);
INSERT INTO tz VALUES (1, '2023-01-15 12:00', '2023-01-15 12:00', '2023-01-15'),
    (2, '2023-07-15 12:00', '2023-07-15 12:00', '2023-07-15'),
    (3, '2023-03-26 02:30', '2023-03-26 02:30', '2023-03-26'),
    (4, '2023-10-29 02:30', '2023-10-29 02:30', '2023-10-29'),
    (5, '2023-07-15 12:00+00', '2023-07-15 12:00+00', '2023-07-15'),
    (6, '1890-01-01 00:00', NULL, NULL), (7, '2100-07-01 00:00', NULL, NULL), (8, 'infinity', 'infinity', 'infinity');
SELECT * FROM tz ORDER BY id;
SELECT id, at::date, at::timestamp, at::text, local::timestamptz, day::timestamptz FROM tz ORDER BY id;
SELECT id, at = local, at > day, local <= at FROM tz ORDER BY id;
SELECT id FROM tz WHERE at = '2023-07-15 14:00' ORDER BY id;
SELECT extract(hour FROM at), extract(epoch FROM at), extract(timezone FROM at), extract(timezone_hour FROM at), extract(timezone_minute FROM at) FROM tz WHERE id < 8 ORDER BY id;
SELECT date_part('hour', at), date_part('day', at), date_part('dow', at) FROM tz WHERE id < 8 ORDER BY id;
SELECT date_trunc('hour', at), date_trunc('day', at), date_trunc('month', at), date_trunc('year', at) FROM tz ORDER BY id;
SELECT date_trunc('day', at, 'America/New_York'), date_trunc('day', at, 'UTC') FROM tz WHERE id < 4 ORDER BY id;
SELECT at AT TIME ZONE 'UTC', at AT TIME ZONE 'America/New_York', at AT TIME ZONE 'CET', local AT TIME ZONE 'Asia/Kolkata' FROM tz ORDER BY id;
SELECT at AT TIME ZONE INTERVAL '3 hours', local AT TIME ZONE INTERVAL '-03:30' FROM tz WHERE id < 3 ORDER BY id;
SELECT at AT TIME ZONE 'Nosuch/Zone' FROM tz;
SELECT to_char(at, 'YYYY-MM-DD HH24:MI:SS TZ tz TZH:TZM OF') FROM tz WHERE id < 8 ORDER BY id;
SET TIME ZONE 'America/New_York';
SELECT * FROM tz ORDER BY id;
SELECT at::date, count(*) FROM tz GROUP BY 1 ORDER BY 1;
-- days count by the clock, hours do not
SET TIME ZONE 'Europe/Berlin';
SELECT timestamptz '2023-03-25 12:00' + interval '1 day', timestamptz '2023-03-25 12:00' + interval '24 hours';
SELECT timestamptz '2023-10-28 12:00' + interval '1 day', timestamptz '2023-10-30 12:00' - interval '2 days', interval '1 month' + timestamptz '2023-09-29 12:00';
SELECT timestamptz '2023-10-29 12:00' - timestamptz '2023-10-28 12:00', age(timestamptz '2023-10-29 12:00', timestamptz '2023-10-28 12:00');
SELECT generate_series(timestamptz '2023-03-25 00:00', '2023-03-28 00:00', '1 day');
SELECT timestamptz '2023-10-29 02:30' - interval '1 hour', date_trunc('hour', timestamptz '2023-10-29 00:30+00'), date_trunc('hour', timestamptz '2023-10-29 01:30+00');
SELECT now()::date = current_date, localtimestamp = now()::timestamp, now()::timestamp = now() AT TIME ZONE 'Europe/Berlin', now() = localtimestamp;
-- texts with a zone
SELECT timestamptz '2023-07-01 12:00 America/New_York', timestamptz '2023-07-01 12:00 EST', timestamptz '2023-07-01 12:00Z', timestamptz '2023-07-01 12:00+05:30';
SELECT timestamptz '2023-07-01 12:00 Nosuch/York';
SELECT timestamp '2023-07-01 12:00 America/New_York', date '2023-07-01 America/New_York';
SELECT ARRAY[timestamptz '2023-07-01 12:00'], '{2023-07-01 12:00}'::timestamptz[], array_agg(at) FROM tz WHERE id = 1;
SELECT ARRAY[at], (ARRAY[at])[1] FROM tz WHERE id < 3 ORDER BY id;
SELECT unnest(ARRAY[timestamptz '2023-07-01 12:00', NULL]);
-- a plan goes by the zone of now; a default by that of its definition
PREPARE p AS SELECT timestamptz '2023-07-01 12:00', at FROM tz WHERE id = 1;
EXECUTE p;
SET TIME ZONE 'UTC';
CREATE TABLE tzd (id int, at timestamptz DEFAULT '2023-07-01 12:00');
SET TIME ZONE 'Asia/Tokyo';
INSERT INTO tzd VALUES (1);
SELECT * FROM tzd;
SELECT at FROM tz WHERE id = 1;
BEGIN; SET LOCAL TIME ZONE 'UTC'; SELECT at FROM tz WHERE id = 1; COMMIT; SELECT at FROM tz WHERE id = 1;
-- offsets and other names
SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE;
SHOW TimeZone;
SELECT at FROM tz WHERE id = 1;
SET TIME ZONE INTERVAL '-05:30' HOUR TO MINUTE;
SHOW TimeZone;
SELECT at FROM tz WHERE id = 1;
SET TIME ZONE INTERVAL '1 day';
SET TIME ZONE INTERVAL '1 mon';
SET TIME ZONE -7;
SHOW TimeZone;
SET TIME ZONE 5.5;
SHOW TimeZone;
SET TimeZone = 200;
SET TimeZone = 'europe/berlin';
SHOW TimeZone;
SET TimeZone = 'nosuch/zone';
SET TimeZone = 'foo3bar';
SHOW TimeZone;
SELECT timestamptz '2023-07-01', timestamptz '2023-01-01';
SET TimeZone = '+02';
SHOW TimeZone;
SET TimeZone = '';
SET TimeZone = '../passwd';
SET TimeZone = 'right/Europe/Berlin';
SET TimeZone = 'BST';
SET TIME ZONE LOCAL;
SHOW TimeZone;
DROP TABLE tz, tzd;
-- abbreviations whose offsets have changed
SET TimeZone = UTC;
SELECT zone, (moment || ' ' || zone)::timestamptz, moment::timestamp AT TIME ZONE zone, moment::timestamptz AT TIME ZONE zone
    FROM unnest('{ART,CLT,IRKT,LKT,MSK,VLAST,YEKT}'::text[]) zone, unnest('{2000-01-15 12:00,2008-01-15 12:00,2012-06-15 12:00}'::text[]) moment
    ORDER BY 1, 2;
-- The abbreviation of a POSIX form may be short or missing, and need not be made of letters.
SELECT zone, timestamptz '2024-01-15 12:00+00' AT TIME ZONE zone, timestamp '2024-07-15 12:00' AT TIME ZONE zone
    FROM unnest('{5,0,+20,-2.5,A5,UT+3,a_b-1,X3Y,<A>2,<>2,+02:30}'::text[]) zone;
SELECT date_trunc('day', timestamptz '2024-01-15 02:00+00', '5'), make_timestamptz(2024, 1, 15, 2, 0, 0, '-2.5');
SELECT timestamptz '2024-01-15 12:00 ut+3';
SELECT now() AT TIME ZONE '5<>';
SELECT now() AT TIME ZONE '168';
SELECT now() AT TIME ZONE ':5';
SELECT now() AT TIME ZONE '<A5';
SET TimeZone = 'x3y';
SELECT current_setting('TimeZone'), to_char(timestamptz '2024-07-15 12:00+00', 'HH24 TZ');
RESET TimeZone;
-- An infinite time needs no zone.
SELECT timestamptz 'infinity' AT TIME ZONE 'nowhere', timestamp '-infinity' AT TIME ZONE 'nowhere',
       date_trunc('day', timestamptz 'infinity', 'nowhere');
SELECT timestamptz 'infinity' AT TIME ZONE interval '1 day', timestamp '-infinity' AT TIME ZONE interval '1 mon';
-- After the label of a field, an unknown word is not taken for a zone.
SELECT timestamp 'mm no-where';
