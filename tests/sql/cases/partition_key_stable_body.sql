-- The body of a key's function depends on the time zone, so the same expression cannot prune.
CREATE FUNCTION day_of(timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT $1::date';
CREATE TABLE events (at timestamptz) PARTITION BY LIST (day_of(at));
CREATE TABLE first_day PARTITION OF events FOR VALUES IN ('2020-01-01');
CREATE TABLE other_days PARTITION OF events DEFAULT;
INSERT INTO events VALUES ('2020-01-01 23:00+00');
SET TIME ZONE 'Asia/Tokyo';
SELECT count(*) FROM events WHERE at::date = '2020-01-02';
DROP TABLE events;
DROP FUNCTION day_of;
