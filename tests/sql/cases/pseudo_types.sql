-- NULLs and parameters of pseudo-types, and literals for which there is no array type.
SELECT ARRAY[1] = ANY ('{1}');
SELECT ARRAY[1] && ALL ('{1}');
SELECT '{}'::jsonb ?| ANY ('{a}');
PREPARE any_of AS SELECT ARRAY['a'] = ANY ($1);
SELECT array_length(NULL::anyarray, 1), NULL::anyrange IS NULL;
SELECT NULL::anyrange IS DISTINCT FROM NULL, NULL IS NOT DISTINCT FROM NULL::anyarray, '1'::json IS DISTINCT FROM NULL;
-- A cast to a polymorphic type only checks the form.
CREATE DOMAIN list AS int[];
CREATE DOMAIN item AS int;
SELECT pg_typeof(1::anyelement), pg_typeof(ARRAY[1]::anyarray), isempty(int4range(1, 2)::anyrange), int4multirange()::anycompatiblemultirange;
SELECT pg_typeof('{1}'::list::anyelement), pg_typeof('{1}'::list::anyarray), pg_typeof(ARRAY[1::item]::anyarray);
DROP DOMAIN list, item;
SELECT 1::anyarray;
SELECT 1::anyenum;
SELECT ARRAY[1]::anynonarray;
\set VERBOSITY sqlstate
SELECT NULL::anymultirange + NULL::anymultirange;
SELECT NULL::anyrange @> NULL::anymultirange;
SELECT array_position(NULL::anycompatiblearray, 1);
SELECT unnest(NULL::anyarray);
PREPARE first_of (anyenum) AS SELECT enum_first($1);
PREPARE sum_of (anymultirange) AS SELECT $1 + $1;

CREATE TABLE t (a anymultirange);
CREATE TYPE t AS (a anymultirange);
CREATE VIEW t AS SELECT NULL::anymultirange AS a;
CREATE DOMAIN t AS anymultirange;
CREATE TYPE t AS RANGE (subtype = anymultirange);

-- Every polymorphic function answers or fails, whichever pseudo-type its arguments have.
DO $$
DECLARE
    call text;
    pseudo constant regtype[] := '{anyarray, anyenum, anyrange, anymultirange, anycompatiblearray}';
BEGIN
    FOR call IN
        SELECT format('SELECT %I(%s)', proname,
                      (SELECT string_agg('NULL::' || CASE WHEN a = ANY (pseudo) THEN coalesce(given, a::regtype) ELSE a::regtype END, ', ' ORDER BY n)
                       FROM unnest(proargtypes::oid[]) WITH ORDINALITY AS u (a, n)))
        FROM pg_proc, unnest(pseudo || NULL::regtype) AS given
        WHERE proargtypes::oid[] && pseudo::oid[] AND proname !~ '^binary_upgrade'
    LOOP
        BEGIN
            EXECUTE call;
        EXCEPTION WHEN OTHERS THEN
        END;
    END LOOP;
END $$;
