-- Built-in errors keep their whole texts.
CREATE TYPE mood AS ENUM ('ok');
CREATE FUNCTION sizes(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE detail text;
BEGIN
    EXECUTE statement;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
    RETURN length(SQLERRM) || ' ' || length(detail);
END $$;
SELECT type, sizes(format('SELECT %L::%s', repeat('é', 1000), type))
FROM unnest('{int,bigint,numeric,float8,bool,uuid,mood,inet,money,point,oid,int4range,int[]}'::text[]) type;
SELECT repeat('x', 600)::int;
CREATE TABLE t (a text UNIQUE);
INSERT INTO t SELECT repeat('k', 600) FROM generate_series(1, 2);
DO $$ BEGIN FOR i IN 1..30 LOOP EXECUTE format('CREATE VIEW v%s AS TABLE t', i); END LOOP; END $$;
DROP TABLE t;
DROP TABLE t CASCADE;
DROP FUNCTION sizes;
DROP TYPE mood;
