-- An index finds what a scan finds when the value has another type than the column.
-- PostgreSQL records the answers of a scan, and RustyDB uses the indexes.
SELECT version() LIKE '%RustyDB%' AS is_rustydb \gset
SET enable_indexscan = :is_rustydb;
SET enable_bitmapscan = off;
SET jit = off;
\pset format unaligned
CREATE TABLE moments (d date, ts timestamp, tz timestamptz);
INSERT INTO moments SELECT t, t, t
FROM unnest('{2024-03-30 23:00, 2024-10-26 23:00, 2018-11-03 23:00, 1999-12-31 22:00}'::timestamp[]) s,
     generate_series(s, s + '5 hours', '30 minutes') t;
INSERT INTO moments SELECT t, t, t
FROM unnest('{2011-12-29, 2011-12-30, 2011-12-30 10:00, 2011-12-31, infinity, -infinity, NULL, 4714-11-24 BC, 294276-12-31 23:59:59}'::timestamp[]) t;
INSERT INTO moments (d) VALUES ('294277-01-01'), ('5000000-01-01');
CREATE INDEX ON moments (d);
CREATE INDEX ON moments (ts DESC);
CREATE INDEX ON moments (tz NULLS FIRST);
CREATE TABLE numbers (f4 real, f8 float8, i2 int2, i8 int8);
INSERT INTO numbers (f4, f8) SELECT x::real, x::float8 FROM unnest('{0,-0,0.1,-0.1,1.5,16777217,3.4e38,NaN,Infinity,-Infinity,NULL}'::text[]) x;
INSERT INTO numbers (f8, i2, i8) VALUES (1e300, 32767, 32768), (-1e300, -32768, -32769), (1e-300, 0, 32767), (-1e-300, 1, -32768);
CREATE INDEX ON numbers (f4 DESC NULLS LAST);
CREATE INDEX ON numbers (f8);
CREATE UNIQUE INDEX ON numbers (i2);
CREATE INDEX ON numbers (i8);
-- Each value of one column is looked up in another, with each operator.
SELECT 'CREATE VIEW found AS ' || string_agg(q, ' UNION ALL ') AS definition FROM (
  SELECT format('SELECT %L AS pair, %s FROM %s p', k || ' ' || v,
    string_agg(format('sum((SELECT count(*) FROM %s WHERE %s %s)) AS %I', t, k, format(test, v), name), ', ' ORDER BY name), t) AS q
  FROM (VALUES ('moments', '{d,ts,tz}'::text[]), ('numbers', '{f4,f8}'), ('numbers', '{i2,i8}')) f(t, c), unnest(c) k, unnest(c) v,
       (VALUES ('lt', '< p.%s'), ('le', '<= p.%s'), ('eq', '= p.%s'), ('ge', '>= p.%s'), ('gt', '> p.%s'), ('any', '= ANY (ARRAY[p.%s, NULL])')) o(name, test)
  WHERE k <> v GROUP BY t, k, v) x \gset
:definition;
PREPARE counts AS SELECT * FROM found ORDER BY 1;
EXECUTE counts;
SET TimeZone = 'Europe/Berlin';
EXECUTE counts;
SELECT ts FROM moments WHERE ts = timestamptz '2024-03-31 01:30+00' ORDER BY ts;
SET TimeZone = 'America/Sao_Paulo';
EXECUTE counts;
SET TimeZone = 'Pacific/Apia';
EXECUTE counts;
SELECT array_agg(d ORDER BY d) FROM moments WHERE d = timestamptz '2011-12-30 10:00+00';
DROP VIEW found;
DROP TABLE moments, numbers;
