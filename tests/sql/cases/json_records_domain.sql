-- a row out of JSON meets the conditions of its domain
CREATE TYPE pair AS (a int, b int);
CREATE DOMAIN rising AS pair CHECK ((VALUE).a < (VALUE).b);
SELECT json_populate_record(NULL::rising, '{"a": 1, "b": 2}');
SELECT * FROM json_populate_record('(1,2)'::rising, '{"a": 3}');
SELECT * FROM jsonb_populate_recordset('(1,2)'::rising, '[{"a": 0}]');
SELECT jsonb_populate_recordset('(1,2)'::rising, '[{"a": 0}, {"a": 3}]');
CREATE VIEW v AS SELECT json_populate_record('(1,2)'::rising, '{"a": 3}');
SELECT * FROM v;
DROP VIEW v;
DROP DOMAIN rising;
DROP TYPE pair;
