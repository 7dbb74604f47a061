-- A definition shows the arguments of a built-in function as they were written.
CREATE TABLE t (k int, j jsonb CHECK (jsonb_path_exists(j, '$.a')), i interval DEFAULT make_interval(days => 1));
CREATE UNIQUE INDEX ON t (jsonb_set(j, '{b}', '1'));
CREATE VIEW v AS
SELECT jsonb_path_exists(j, '$.a', '{}', false) AS a, jsonb_path_match(j, silent => true, path => '$.a > 0') AS b,
       make_interval() AS c, make_date(day => k, month => 2, year => 2000) AS d, jsonb_path_query(j, '$.a') AS e, f
FROM t, jsonb_path_query(j, '$.*', silent => true) f;
SELECT pg_get_viewdef('v');
CREATE TABLE copy (LIKE t INCLUDING ALL);
\d copy
INSERT INTO t VALUES (3, '{"a": 1}');
INSERT INTO t VALUES (4, '{"a": 1}') ON CONFLICT (jsonb_set(j, '{b}', '1', true)) DO NOTHING;
SELECT * FROM v;
DROP VIEW v;
DROP TABLE t, copy;
