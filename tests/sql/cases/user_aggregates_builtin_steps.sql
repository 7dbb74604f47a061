-- The steps of a user's aggregate may be built-in functions.
CREATE AGGREGATE joined(anycompatiblearray) (SFUNC = array_cat, STYPE = anycompatiblearray, INITCOND = '{}');
CREATE AGGREGATE counted(text) (SFUNC = array_append, STYPE = text[], FINALFUNC = cardinality);
CREATE AGGREGATE glued(text) (SFUNC = textcat, STYPE = text, INITCOND = '');
CREATE AGGREGATE product(numeric) (SFUNC = numeric_mul, STYPE = numeric);
CREATE AGGREGATE merged(jsonb) (SFUNC = 'jsonb_concat', STYPE = jsonb, INITCOND = '{}');
CREATE AGGREGATE top(int) (SFUNC = int4larger, STYPE = int, COMBINEFUNC = int4larger, SORTOP = >);
CREATE AGGREGATE top(anyarray) (SFUNC = array_larger, STYPE = anyarray);
CREATE TYPE size AS ENUM ('small', 'large');
CREATE AGGREGATE bottom(size) (SFUNC = enum_smaller, STYPE = size);
CREATE AGGREGATE bottom(text) (SFUNC = text_smaller, STYPE = text);
CREATE AGGREGATE each(bool) (SFUNC = booland_statefunc, STYPE = bool);
CREATE AGGREGATE total(bigint) (SFUNC = int8_sum, STYPE = numeric);
CREATE AGGREGATE tally(int) (SFUNC = int8inc_any, STYPE = bigint, INITCOND = 0, MSFUNC = int8inc_any, MINVFUNC = int8dec_any, MSTYPE = bigint, MINITCOND = 0);
CREATE AGGREGATE mean(float8) (SFUNC = float8_accum, STYPE = float8[], FINALFUNC = float8_avg, INITCOND = '{0,0,0}', COMBINEFUNC = float8_combine);
CREATE AGGREGATE spread(real) (SFUNC = float4_accum, STYPE = float8[], FINALFUNC = float8_stddev_samp, INITCOND = '{0,0,0}');
CREATE AGGREGATE mean(int) (SFUNC = int4_avg_accum, STYPE = _int8, FINALFUNC = int8_avg, INITCOND = '{0,0}', COMBINEFUNC = int4_avg_combine,
    MSFUNC = int4_avg_accum, MINVFUNC = int4_avg_accum_inv, MSTYPE = _int8, MFINALFUNC = int8_avg, MINITCOND = '{0,0}');
CREATE TABLE t (n int, s text, e size);
INSERT INTO t VALUES (2, 'b', 'large'), (NULL, NULL, NULL), (7, 'a', 'small'), (4, 'c', 'large');
CREATE VIEW results AS SELECT joined(ARRAY[n]), counted(s), glued(s), product(n), merged(jsonb_build_object(coalesce(s, ''), n)), top(n),
    top(ARRAY[s, 'x']) AS top_array, bottom(e), bottom(s) AS bottom_text, each(n > 2), total(n), tally(n), mean(n), mean(n::float8) AS mean_float, spread(n) FROM t;
\x on
TABLE results;
\x off
SELECT n, mean(n) OVER w, tally(n) OVER w FROM t WINDOW w AS (ORDER BY n ROWS 1 PRECEDING);
SELECT aggfnoid::regprocedure, aggtransfn, aggfinalfn, aggcombinefn, aggminvtransfn FROM pg_aggregate WHERE aggfnoid::oid > 16383 ORDER BY 1;
DELETE FROM t;
TABLE results;
-- called by themselves
SELECT numeric_larger(1.0, 1.00), numeric_smaller(1.0, 1.00), numeric_larger('NaN', 1), float8larger('NaN', 1), float4smaller(0, '-0'),
    octet_length(bpchar_larger('a', 'a ')), interval_larger('1 mon', '30 days'), int2smaller(-1::int2, 1::int2), oidlarger(4000000000, 1);
SELECT date_larger('2020-01-01', '2019-01-01'), timestamptz_smaller('infinity', '2020-01-01'), timetz_larger('1:00+1', '1:00+2'), network_larger('::1', '10.0.0.1'),
    cashsmaller('1', '2'), pg_lsn_larger('F/0', '0/F'), tidsmaller('(1,2)', '(1,1)'), xid8_larger('3', '4'), boolor_statefunc(false, true);
SELECT float8_accum('{4,140,2900}', 100), float8_accum('{0,0,0}', 'Infinity'), float8_accum('{1,1,0}', 'Infinity'), float8_combine('{3,60,200}', '{2,180,200}'),
    float8_combine('{0,0,0}', '{2,180,200}');
SELECT float8_var_pop(s), float8_var_samp(s), float8_stddev_pop(s), float8_avg(s) FROM (VALUES ('{0,0,0}'::float8[]), ('{1,5,0}'), ('{4,10,5}')) v (s);
SELECT int2_avg_accum('{1,2}', 3::int2), int2_avg_accum_inv('{1,2}', 3::int2), int2int4_sum('{0,0}'), int2int4_sum('{1,9}'),
    int8_sum(NULL, NULL), int8_sum('NaN', 1), int8dec(0), int8inc_float8_float8(1, 2, 3), int8inc_any(1, NULL::text);
SELECT float8_accum('{1,1e308,0}', 1e308);
SELECT int8dec(-9223372036854775807 - 1);
SELECT int8_avg('{1,NULL}');
SELECT array_larger(ARRAY['1,1,0,0'::box], ARRAY['2,2,0,0'::box]);
SET client_min_messages = warning;
DROP TABLE t CASCADE;
DROP AGGREGATE joined(anycompatiblearray), counted(text), glued(text), product(numeric), merged(jsonb), top(int), top(anyarray),
    bottom(size), bottom(text), each(bool), total(bigint), tally(int), mean(float8), spread(real), mean(int);
DROP TYPE size;
