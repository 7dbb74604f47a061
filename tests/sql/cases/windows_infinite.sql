-- RANGE frames with infinite offsets
CREATE TABLE t AS SELECT f, f::numeric AS n FROM unnest('{-inf,1,2,inf,nan,null}'::float8[]) f;
SELECT f, count(*) OVER (ORDER BY f RANGE BETWEEN 'inf' PRECEDING AND 'inf' FOLLOWING),
    count(*) OVER (ORDER BY f RANGE BETWEEN 'inf' PRECEDING AND 'inf' PRECEDING),
    count(*) OVER (ORDER BY f RANGE BETWEEN 'inf' FOLLOWING AND 'inf' FOLLOWING),
    count(*) OVER (ORDER BY n DESC RANGE BETWEEN 'inf' PRECEDING AND 'inf' FOLLOWING)
    FROM t ORDER BY f;
SELECT count(*) OVER (ORDER BY f RANGE 'nan' PRECEDING) FROM t;
DROP TABLE t;
