-- Buckets, numerics at their limits, aggregates over pairs and bits, addresses as numbers.
SELECT x, width_bucket(x, 0, 9, 3), width_bucket(x::float8, 9, 0, 3), width_bucket(x, '{1,3,5}') FROM unnest('{-1,0,3,8.9,9,inf}'::numeric[]) x;
SELECT width_bucket(1.0, 2, 2, 3);
SELECT factorial(25), factorial(0), gcd(1.50, -6), lcm(0.4, 0.6), lcm(0.0, 0), sqrt(1.000000000000005);
SELECT a, b, power(a, b) FROM unnest('{-inf,0.5,1,nan}'::numeric[]) a, unnest('{-3,3,inf}'::numeric[]) b ORDER BY 1, 2;
SELECT log10(20.0), log('inf'::numeric), log('inf'::numeric, 2);
SELECT n, regr_count(y, x), regr_slope(y, x), regr_intercept(y, x), regr_r2(y, x), corr(y, x), covar_pop(y, x), covar_samp(y, x),
    regr_avgx(y, x), regr_avgy(y, x), regr_sxx(y, x), regr_syy(y, x), regr_sxy(y, x), bit_and(x), bit_or(x::int2), bit_xor(x::int8), string_agg('a'::bytea, 'b')
    FROM (VALUES (1, 2, 1), (1, 5, 3), (1, 6, 7), (1, NULL, 5), (2, 1, 1), (3, 1, NULL)) v (n, y, x) GROUP BY n ORDER BY n;
SELECT a + 300, 1 + a, a - 7, a - '10.0.1.0'::inet, ~a, a & '255.0.0.4', a | '0.0.1.0/8' FROM (VALUES ('10.0.0.6/24'::inet)) v (a);
SELECT '::1'::inet - 2;
SELECT '::1'::inet & '1.1.1.1';
-- An infinite value of one variable does not hide an overflow of the other.
SELECT corr(y, x) FROM (VALUES ('inf'::float8, 1e308::float8), (1, 1e308)) v (y, x);
SELECT covar_samp(y, x) FROM (VALUES (1e300::float8, 'nan'::float8), (-1e300, 1)) v (y, x);
SELECT corr(y, x), regr_sxx(y, x), regr_avgy(y, x) FROM (VALUES ('inf'::float8, 1::float8), (1e308, 2), (1e308, 3)) v (y, x);
SELECT regr_count(1e308, x) FROM unnest('{1e308,NULL,1e308}'::float8[]) x;
-- An integer that overflows before its first wrong character is out of range.
SELECT '12345678901.5'::int;
SELECT '2147483648.5'::int;
SELECT '-32769x'::smallint;
