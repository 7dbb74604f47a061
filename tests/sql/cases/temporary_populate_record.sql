-- In FROM, json_populate_record() and its relatives take the columns of a temporary table.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION stage(document jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO staged SELECT * FROM jsonb_populate_recordset(NULL::staged, document);
    RETURN (SELECT string_agg(s::text, ' ') FROM staged s);
END $$;
CREATE TEMP TABLE staged (id positive, gone int, price numeric(4, 1), tags text[], name text COLLATE "C");
ALTER TABLE staged DROP gone;
SELECT stage('[{"id": 1, "price": 1.26, "tags": ["a"], "gone": 5}, {"name": "x"}]');
SELECT r.*, pg_typeof(id) FROM json_populate_record(NULL::pg_temp.staged, '{"id": 2}') r;
SELECT n, k, name FROM (VALUES ('[{"id": 3}, {"name": "y"}]'::json)) v (j),
    json_populate_recordset(NULL::staged, j) WITH ORDINALITY r (k, p, t, name, n);
SELECT * FROM jsonb_populate_record(NULL::staged, '{"id": 0}');
CREATE TEMP VIEW filled AS SELECT id, name FROM jsonb_populate_record(NULL::staged, '{"id": 4}');
TABLE filled;
DROP VIEW filled;
-- Plans follow the table.
PREPARE total AS SELECT r::text FROM jsonb_populate_record(NULL::staged, '{"id": 1, "late": 2}') r;
EXECUTE total;
ALTER TABLE staged ADD late int;
EXECUTE total;
SELECT stage('[{"id": 5, "late": 7}]');
DROP TABLE staged;
DROP FUNCTION stage;
DROP DOMAIN positive;
