-- Named time zones in the keys and conditions of indexes.
SET TimeZone = 'UTC';
CREATE TABLE checkin (member int, at timestamptz);
CREATE UNIQUE INDEX one_a_day ON checkin (member, ((at AT TIME ZONE 'Asia/Tokyo')::date));
INSERT INTO checkin VALUES (1, '2026-05-01 16:00+00'), (1, '2026-05-02 10:00+00') ON CONFLICT DO NOTHING;
INSERT INTO checkin VALUES (1, '2026-05-02 14:59+00');
INSERT INTO checkin VALUES (1, '2026-05-02 15:00+00');
INSERT INTO checkin VALUES (1, '2026-05-03 01:00+00')
    ON CONFLICT (member, ((at AT TIME ZONE 'Asia/Tokyo')::date)) DO UPDATE SET at = excluded.at;
SELECT * FROM checkin ORDER BY at;
SELECT pg_get_indexdef('one_a_day'::regclass);
-- definitions that compile the index again
ALTER TABLE checkin ALTER member TYPE bigint;
REINDEX TABLE checkin;
INSERT INTO checkin VALUES (1, '2026-05-03 02:00+00');
CREATE TABLE copied (LIKE checkin INCLUDING ALL);
INSERT INTO copied VALUES (1, '2026-05-01 16:00+00'), (1, '2026-05-02 10:00+00');
CREATE TABLE parted (member int, at timestamptz) PARTITION BY LIST (member);
CREATE UNIQUE INDEX ON parted (member, ((at AT TIME ZONE 'Asia/Tokyo')::date));
CREATE TABLE part PARTITION OF parted DEFAULT;
INSERT INTO parted VALUES (1, '2026-05-01 16:00+00'), (1, '2026-05-02 10:00+00');
DROP TABLE checkin, copied, parted;
-- transitions, yearly rules, abbreviations and POSIX forms, in both directions
CREATE TABLE moment (at timestamptz, wall timestamp);
CREATE INDEX ON moment ((at AT TIME ZONE 'europe/berlin'));
CREATE INDEX ON moment ((at AT TIME ZONE 'MSK'));
CREATE INDEX ON moment ((at AT TIME ZONE 'AAA3BBB,J60,300/1'));
CREATE INDEX ON moment ((wall AT TIME ZONE 'Australia/Lord_Howe' AT TIME ZONE ('America/' || 'New_York')));
CREATE INDEX ON moment (at) WHERE extract(hour FROM at AT TIME ZONE 'America/New_York') < 6;
INSERT INTO moment SELECT t, t FROM generate_series(timestamp '1880-01-01', '2100-01-01', '41 days 7 hours') t;
SET enable_seqscan = off;
SELECT count(*) FROM moment a WHERE EXISTS (SELECT FROM moment b
    WHERE b.at AT TIME ZONE 'europe/berlin' = a.at AT TIME ZONE 'europe/berlin' OFFSET 0);
SELECT count(*) FROM moment a WHERE EXISTS (SELECT FROM moment b
    WHERE b.at AT TIME ZONE 'MSK' = a.at AT TIME ZONE 'MSK' OFFSET 0);
SELECT count(*) FROM moment a WHERE EXISTS (SELECT FROM moment b
    WHERE b.at AT TIME ZONE 'AAA3BBB,J60,300/1' = a.at AT TIME ZONE 'AAA3BBB,J60,300/1' OFFSET 0);
SELECT count(*) FROM moment a WHERE EXISTS (SELECT FROM moment b
    WHERE b.wall AT TIME ZONE 'Australia/Lord_Howe' AT TIME ZONE ('America/' || 'New_York')
        = a.wall AT TIME ZONE 'Australia/Lord_Howe' AT TIME ZONE 'America/New_York' OFFSET 0);
SELECT count(*) FROM moment WHERE at > '1900-01-01' AND extract(hour FROM at AT TIME ZONE 'America/New_York') < 6;
RESET enable_seqscan;
CREATE INDEX ON moment ((at AT TIME ZONE 'Europe/Nowhere'));
DROP TABLE moment;
