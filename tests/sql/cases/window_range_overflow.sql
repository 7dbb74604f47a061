-- The edge of a RANGE frame may lie beyond the largest double precision.
SELECT x, count(*) OVER (ORDER BY x RANGE BETWEEN 1e308 PRECEDING AND 1e308 FOLLOWING)
FROM unnest('{-Infinity,-1e308,0,1e308,Infinity,NaN,NULL}'::float8[]) x;
