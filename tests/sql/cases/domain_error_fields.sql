-- The error of a domain's constraint names the domain's schema.
CREATE SCHEMA s;
CREATE DOMAIN s.positive AS int NOT NULL CHECK (VALUE > 0);
CREATE DOMAIN small AS s.positive;
CREATE TYPE holder AS (n s.positive);
CREATE FUNCTION fields_of(value text, OUT schema text, OUT type text, OUT rule text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE 'SELECT ' || value;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS schema = SCHEMA_NAME, type = PG_DATATYPE_NAME, rule = CONSTRAINT_NAME;
END $$;
SELECT f.* FROM unnest(ARRAY['0::s.positive', 'NULL::s.positive', '0::small', '''{0}''::s.positive[]', '''(0)''::holder']) v, fields_of(v) f;
DROP FUNCTION fields_of;
DROP TYPE holder, small, s.positive;
DROP SCHEMA s;
