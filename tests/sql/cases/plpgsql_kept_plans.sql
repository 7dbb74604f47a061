-- A static statement reads its dates once. EXECUTE and a body in SQL read them each time.
CREATE TABLE moment (at timestamptz);
INSERT INTO moment VALUES ('2020-01-02 00:00+00');
CREATE FUNCTION static_month() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN extract(month FROM date '01/02/2020') || ' ' ||
        (SELECT count(*) FROM moment WHERE at = '2020-01-02') || ' ' ||
        (SELECT count(*) FROM moment WHERE at = date '2020-01-02');
END $$;
CREATE FUNCTION shown() RETURNS text LANGUAGE plpgsql AS $$
BEGIN RETURN date '2020-01-02' || ' ' || timestamptz '2020-01-02 00:00+00'; END $$;
CREATE FUNCTION zoned() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    same bool := date '2020-01-02' = timestamptz '2020-01-02 00:00+00';
    later bigint := extract(epoch FROM timestamptz '2020-01-30 20:00+00' + interval '1 month');
    day int := extract(day FROM timestamptz '2020-01-30 20:00+00');
    start bigint := extract(epoch FROM date_trunc('day', timestamptz '2020-01-30 20:00+00'));
    cast_day int := timestamptz '2020-01-30 20:00+00'::date - date '2020-01-01';
    clock time := timestamptz '2020-01-30 20:00+00';
    list text := ARRAY[date '2020-01-02'];
    written text := to_char(timestamptz '2020-01-30 20:00+00', 'HH24');
    js text := to_jsonb(timestamptz '2020-01-30 20:00+00');
    parsed bigint := extract(epoch FROM '2020-01-30'::text::timestamptz);
BEGIN RETURN concat_ws(' ', same, later, day, start, cast_day, clock, list, written, js, parsed); END $$;
PREPARE joined AS SELECT date '2020-01-02' || '';
CREATE FUNCTION dynamic_month() RETURNS int LANGUAGE plpgsql AS $$
DECLARE m int;
BEGIN EXECUTE 'SELECT extract(month FROM date ''01/02/2020'')' INTO m; RETURN m; END $$;
CREATE FUNCTION sql_month() RETURNS numeric LANGUAGE sql AS $$ SELECT 0; SELECT extract(month FROM date '01/02/2020') $$;
SELECT static_month(), dynamic_month(), sql_month(), shown(), zoned() FROM generate_series(1, 3);
EXECUTE joined;
SET DateStyle = 'German, DMY';
SET TimeZone = 'Asia/Tokyo';
SELECT static_month(), dynamic_month(), sql_month(), shown(), zoned() FROM generate_series(1, 3);
EXECUTE joined;
DISCARD PLANS;
SELECT static_month();
RESET ALL;

-- The number of variables has no limit of its own.
DO $$
BEGIN
    EXECUTE format('CREATE FUNCTION many(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS %L',
        (SELECT 'DECLARE ' || string_agg('v' || i || ' int;', ' ') FROM generate_series(1, 3000) i) ||
        'BEGIN v1 := n; v3000 := v1 + 1; RETURN v3000 + coalesce(v2000, 0); END');
END $$;
SELECT many(i) FROM generate_series(1, 3) i;

\set VERBOSITY sqlstate
DO $$ #other x
BEGIN END $$;

DEALLOCATE joined;
DROP TABLE moment;
DROP FUNCTION static_month, shown, zoned, dynamic_month, sql_month, many;
