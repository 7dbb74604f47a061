-- lengths, places and bytes at the ends of their ranges
SELECT '<' || right('abc', -2147483648) || '>', '<' || right('abc', -2147483647) || '>', '<' || left('abc', -2147483648) || '>';
SELECT '\315'::"char", '\101'::"char", 'abc'::"char", ('\315'::"char")::text, ('\315'::"char")::int;
SELECT scale(round(1.5, 3000)), scale(trunc(1.5, 3000)), scale(round(1.5, 20000)), round(12345.6, -131073);
SELECT round(1e2500 + 6e2499, -2500) = 2e2500, trunc(1e2500 + 6e2499, -2500) = 1e2500;
-- arrays in order
SELECT '{1,2}'::bigint[] >= '{1}', '{1}'::bigint[] >= '{1}', array[1, 2] < array[1, 3], array[2] <= array[1, 9];
SELECT array['a', 'b'] > array['a'], array[null::int] > array[1], array[1.0] >= array[1.00];
SELECT array[1, 2, 3] @> array[3, 1], array[1.0, 2] <@ array[2.00, 1, 5], array[1, null] <@ array[1, null], array[1, 2] && array[null, 2];
SELECT '{}'::int[] <@ array[1], array[1] <@ '{}'::int[], '{}'::int[] && '{}'::int[];
-- patterns that try many starts
SELECT length(regexp_replace(repeat('a', 3000), 'a*[bc]', '')), length(regexp_replace(repeat('a', 3000) || 'b', 'a*[bc]', ''));
SELECT regexp_replace(repeat('a', 100) || 'x' || repeat('a', 100) || 'bab', 'a*b', '<>', 'g');
SELECT regexp_replace(repeat('a', 100) || 'x' || repeat('a', 3) || 'cb', '(a+)c(b)', '<\1\2>');
SELECT substring(repeat('ab', 100) || 'aac' from 'a(b|a)*c') = repeat('ab', 100) || 'aac', substring(repeat('a', 100) || 'b' from '(a*)*c');
SELECT repeat('a', 300) ~ '(a*)*[bc]', repeat('a', 300) || 'c' ~ '(a*)*[bc]', repeat('ä', 300) || 'ö' ~ 'ä{2}ö$';
SELECT replace(repeat('ab', 3), 'b', 'ä'), translate('aäböc', 'äöb', 'xy'), btrim('äöabäö', 'öä'), rpad('x', 6, 'äb'), lpad('x', 6, 'äb');
-- roots and logarithms of numbers below the scale of their results
SELECT sqrt('1e-16000'::numeric) = 0, sqrt('4e-1998'::numeric) = '2e-999', log(1 + '1e-900'::numeric, 2) > 0;
SELECT p, length(regexp_replace(repeat('a', 20000) || 'xaaacb', p, '')) FROM (VALUES ('(a+)cb'), ('[ab]+?cb'), ('\w+y'), ('[a-b]{2,}c'), ('\x61{3,}?c'), ('(a)+c'), ('.+y')) v(p);
