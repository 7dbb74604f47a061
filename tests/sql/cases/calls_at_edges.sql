-- Calls and clauses that generated queries showed to be wrong or missing.
\set VERBOSITY sqlstate
SELECT '10.0.0.1'::inet::text, '::1'::inet::varchar, 'a  '::char(3)::name || '.', inet_merge('10.1.0.0/16', '10.2.3.4'), inet_same_family('::1', '1.1.1.1');
SELECT substring('word' FROM (-2147483648)::int), '0/10'::pg_lsn + 0.5, log('NaN', -2.0), interval '1 hour' + timetz '23:30+02';
SELECT position('\xff'::bytea IN '\xc3a4ff'), overlay('\xc3a4ff'::bytea PLACING '\x00' FROM 2), trim('\x00'::bytea FROM '\x00ff00'),
    ltrim('\x00ff00'::bytea, '\x00'), rtrim('\x00ff00'::bytea, '\x00'), '\x25'::bytea LIKE '\xff25' ESCAPE '\xff'::bytea;
SELECT quote_literal(5), quote_literal(true), quote_nullable(ARRAY['it''s']), quote_nullable(NULL::date);
SELECT bit_and(b), bit_or(b), bit_xor(b) FROM (VALUES (B'0110'), (NULL), (B'0011')) v (b);
SELECT bit_or(b) FROM (VALUES (B'01'), (B'0')) v (b);
SELECT 'NaN'::numeric::money;
SELECT '1'::jsonb @@ '$missing == null', to_char(interval '-14 months', 'RM'), to_char(interval '2 years', 'rm');
SELECT to_char(interval '2 months', 'Month');
SELECT 'abab' ~ '(ab)(?=\1)';
SELECT 'a' ~<~ 'b', 'b'::char(2) ~>=~ 'b '::char(3), pg_typeof(inet_client_addr());
SELECT upper('x' COLLATE "POSIX") = 'y' COLLATE "C";
SELECT ('x' COLLATE "POSIX") COLLATE "C" = 'y' COLLATE "C";
CREATE TABLE wrong (born date COLLATE "C");
SELECT '1'::json UNION SELECT '2'::json;
SELECT count(DISTINCT '1'::json);
SELECT rank() OVER (PARTITION BY point(1, 2));
SELECT least('1'::json, '2');
CREATE TYPE shade AS ENUM ('dark');
SELECT '{dark}'::_shade;
DROP TYPE shade;
BEGIN DEFERRABLE;
SHOW transaction_deferrable;
COMMIT;
SHOW transaction_deferrable;
SELECT degrees(1e308);
SELECT '["a"]'::jsonb - '{{a}}'::text[];
SELECT oprname, oprcom, oprnegate FROM pg_operator WHERE oprleft = 'int2'::regtype AND oprright = 'int8'::regtype AND oprresult = 'bool'::regtype ORDER BY 1;
SELECT t, count(*) OVER (ORDER BY t RANGE '1 hour' PRECEDING) FROM (VALUES (timetz '00:10+00'), ('03:00+02'), ('23:30+00')) v (t) ORDER BY 1;
CREATE DOMAIN age AS int;
COMMENT ON DOMAIN age IS 'years';
SELECT obj_description('age'::regtype, 'pg_type'), count(*) OVER (ORDER BY 1::age RANGE 1 PRECEDING);
SELECT array_agg(1::age), pg_typeof(array_agg(1::age)), 1 = ANY (array_agg(1::age)), array_agg(1::age) || 2;
DROP DOMAIN age;
SELECT numrange(1, 2) + numrange(1.0, 2.0), numrange(1, 2) * numrange(1.0, 2.0), date '400000-01-01' IN (timestamp '2020-01-01', '2021-01-01');
-- A back reference to a group that took no part; a pattern beyond the bounds of any library.
SELECT 'q' ~ '(z)?\1', 'q' ~ '(z)|\1q', 'q' ~ '(z?)\1q';
SELECT 'q' ~ '((((ab){200}){200}){200})';
-- The name of a type reads a literal; it does not choose among conversion functions.
SELECT date('2023-05-01 00:10+03'), "timestamp"('2023-05-01 07:15'), length(text('q  ')), "numeric"('7.10'), bool('yes');
SELECT int4('1.5');
SELECT rank(NULL) WITHIN GROUP (ORDER BY n), rank('2') WITHIN GROUP (ORDER BY n) FROM generate_series(1, 3) n;
SELECT n, ntile(nullif(n, 1)) OVER (ORDER BY n) FROM generate_series(1, 5) n;
SELECT sum('-0'::float8), sum('-0'::float4), avg('-0'::float8);
SELECT q.to_jsonb FROM (SELECT 1 AS a) q;
SELECT q.text FROM (SELECT 1 AS a) q;
\set VERBOSITY sqlstate
SELECT '$.n = 2'::jsonpath;
SELECT '$\n'::jsonpath;
-- A binary array that ends before its dimension.
CREATE TABLE lists (a int[]);
\copy (SELECT '\x000000010000000000000017'::bytea) TO PROGRAM 'cat >"$SCRATCH"' (FORMAT binary)
\copy lists FROM PROGRAM 'cat "$SCRATCH"' (FORMAT binary)
DROP TABLE lists;
\set VERBOSITY default
SELECT jsonb_path_query_array('1', '$.**{last}'), jsonb_path_query_array('[1]', '$.**{last}');
SELECT t, count(*) OVER (ORDER BY t RANGE '1 day 1 hour' PRECEDING), count(*) OVER (ORDER BY t::timetz RANGE '1 month' PRECEDING),
    count(*) OVER (ORDER BY t RANGE '25 hours' PRECEDING) FROM unnest('{01:00,02:00,09:00}'::time[]) t ORDER BY t;
SELECT array_position('{}'::int[], 1, NULL);
SELECT array_position('{1}'::int[], NULL, NULL);
SELECT array_position('{1,NULL}'::int[], NULL, NULL);
SELECT array_position('{1}'::int[], 2, NULL);
