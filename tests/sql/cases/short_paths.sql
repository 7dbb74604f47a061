-- the short paths of sums, LIKE and comparisons, on values at their edges
SELECT e, sum(n), sum(-n + 1), sum(n * n), avg(n) FROM generate_series(-18, 17) e,
    LATERAL (SELECT (m || 'e' || e)::numeric AS n FROM unnest('{1,9999,10000,12345678,100000001,0}'::text[]) m) v GROUP BY e ORDER BY e;
SELECT t, t LIKE '%ab%cd%', t LIKE '%é_%x', t LIKE '%a\%%b', t LIKE '%\_%_', t LIKE '%%a%a%a', t ILIKE '%É%B%'
    FROM unnest(ARRAY['', 'a', 'aabcd', 'acd ab', 'xxabxcxcd', 'éééx', 'èéèx', 'aa%b', 'a_b', 'aaa', 'abéb']) t;
SELECT a.n, b.n, a = b, a <> b FROM unnest(ARRAY['', ' ', 'a', 'a ', ' a']::bpchar[]) WITH ORDINALITY a (a, n),
    unnest(ARRAY['', '  ', 'a  ', ' a ']::bpchar[]) WITH ORDINALITY b (b, n) ORDER BY 1, 2;
SELECT d, t, d < t, d = t, t <= d, t <> d FROM unnest(ARRAY['-infinity', '2020-01-01', '300000-01-01', 'infinity', NULL]::date[]) d,
    unnest(ARRAY['-infinity', '2020-01-01', '2020-01-01 00:00:01', 'infinity', NULL]::timestamp[]) t ORDER BY 1, 2;
