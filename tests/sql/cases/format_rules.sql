-- Rules of the formats of to_char(), to_timestamp(), to_date() and to_number() that common formats do not show.
-- Words and suffixes are written in one case.
SELECT to_timestamp('2031-04-09T21:07:55', 'yyyy-mm-ddThh24:mi:ss');
SELECT f, to_char(timestamp '2031-04-09 21:07:55', f)
FROM unnest('{ddThh24, Dd, Yyyy, FmDD, FMFMDD, TMDD, TMRM|, TMMonth|, FXDD, DDSP, DDsp, TZHth}'::text[]) AS f;
-- Negative intervals, and their weeks.
SELECT f, to_char(interval '-3 years -11 mons 9 days', f) FROM unnest('{YYYY, YY, MM, W, WW, IW, IYYY, IDDD, J}'::text[]) AS f;
-- Fields that override each other; widths; rounding before the year 2000.
SELECT t, f, to_timestamp(t, f) FROM (VALUES
    ('2451545 15', 'J DD'), ('2024 100 7', 'YYYY DDD MM'), ('2024 100 7', 'YYYY DDD DD'), ('2024 10 8', 'IYYY IW ID'),
    ('-4', 'YY'), ('1 -044', 'FXCC YY'), ('2,24', 'Y,YYY'), ('00612024', 'SSSSYYYY'), ('1999 25', 'YYYY FF1'), ('2024  5', 'FXYYYY MS')) AS v (t, f);
-- Signs, zeros and numbers that have no digits.
SELECT n, f, '[' || to_char(n, f) || ']'
FROM unnest('{0, -0.5, 12, Infinity}'::numeric[]) AS n,
     unnest('{9S9, 99S.9, 99.x, FM99.90, FM.99, 99V09, 99PRMI, 99Mi, 9 99PR x, FM999999999.9}'::text[]) AS f;
SELECT to_char(2.5::float8, 'FM9RN'), to_char(25, '9EEEE'), to_char(25::int8, '9EEEE'), to_char('-Infinity'::float4, '999999999.9');
SELECT t, f, to_number(t, f) FROM (VALUES ('-12+', '99PL'), ('12+3', '99MI9'), ('123', '9V09'), ('5', 'V99999999999999999'), ('1x2.5', '9TH99.9'), ('.-5', '.99')) AS v (t, f);
