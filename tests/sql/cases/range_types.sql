-- CREATE TYPE .. AS RANGE.
CREATE TYPE timerange AS RANGE (subtype = time);
CREATE TYPE steps AS RANGE (subtype = int, multirange_type_name = walks);
CREATE TYPE grade AS ENUM ('low', 'mid', 'high');
CREATE TYPE grades AS RANGE (subtype = grade);
CREATE TYPE loads AS RANGE (subtype = float8, subtype_diff = float8mi);
CREATE TYPE odd AS RANGE (collation = "C");
CREATE TYPE odd AS RANGE (subtype = int, collation = "C");
CREATE TYPE odd AS RANGE (subtype = int, multirange_type_name = walks);
SELECT rngtypid::regtype, rngsubtype::regtype, rngmultitypid::regtype FROM pg_range WHERE rngtypid > 16000 ORDER BY 1;
SELECT steps(1, 3, '(]'), walks(), walks(steps(1, 2), '[2,4]'), steps(1, 2)::walks, public.loads(1, NULL) @> 2.5::float8, 'mid'::grade <@ grades('low', 'high');
SELECT steps(1, 2) && int4range(1, 2);
SELECT steps(1.5, 2);
CREATE TABLE shifts (hours timerange PRIMARY KEY DEFAULT timerange('08:00', '12:00'), who grades_multirange);
INSERT INTO shifts VALUES (DEFAULT, '{[low,mid]}'), ('[11:00,14:00)', NULL), ('[20:00,)', '{}');
SELECT range_agg(hours), pg_typeof(range_agg(hours)), min(lower(who)) IS NULL FROM shifts;
\d shifts
ALTER TYPE timerange RENAME TO period;
INSERT INTO shifts DEFAULT VALUES;
DROP TYPE walks;
DROP TYPE grade CASCADE;
SELECT * FROM shifts ORDER BY 1;
DROP TABLE shifts;
DROP TYPE period, steps, loads;
SELECT count(*) FROM pg_type WHERE typtype IN ('r', 'm') AND oid > 16000;
