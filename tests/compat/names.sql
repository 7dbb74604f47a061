-- names.sql: prints a statement for each name in PostgreSQL's catalogs, for names.sh.
-- SPDX-License-Identifier: Apache-2.0
-- An argument of each type. Polymorphic ones fit each other; other pseudo-types get a NULL without a type.
CREATE TEMP VIEW argument (type, text) AS
SELECT oid, CASE WHEN typname ~ '^any(compatible)?array$' THEN 'NULL::int[]'
                 WHEN typname ~ '^any(compatible)?range$' THEN 'NULL::int4range'
                 WHEN typname ~ '^any(compatible)?multirange$' THEN 'NULL::int4multirange'
                 WHEN typname ~ '^any(element|nonarray|compatible|compatiblenonarray)?$' THEN 'NULL::int'
                 WHEN typtype = 'p' THEN 'NULL'
                 ELSE 'NULL::' || oid::regtype END FROM pg_type;
CREATE TEMP VIEW call (name, arguments) AS
SELECT format('%s.%I', pronamespace::regnamespace, proname),
       ARRAY(SELECT text FROM unnest(proargtypes) WITH ORDINALITY AS given (oid, no)
             JOIN argument ON type = CASE WHEN no = pronargs AND provariadic <> 0 THEN provariadic ELSE given.oid END
             WHERE no <= count ORDER BY no)
FROM pg_proc, LATERAL (VALUES (pronargs), (pronargs - pronargdefaults)) AS counts (count);
CREATE TEMP VIEW relation AS
SELECT oid FROM pg_class WHERE relkind IN ('r', 'v') AND relpersistence = 'p';

SELECT format('PREPARE p%s AS SELECT %s;', row_number() OVER (), expression) FROM (
    SELECT format('%s(%s)', name, array_to_string(arguments, ', ')) FROM call
    UNION SELECT format('%s(%s)', name, array_to_string(array_fill('NULL'::text, ARRAY[cardinality(arguments)]), ', '))
          FROM call
    UNION SELECT format('%s %s %s', l.text, oprname, r.text)
          FROM pg_operator LEFT JOIN argument l ON l.type = oprleft JOIN argument r ON r.type = oprright
    UNION SELECT format('NULL::%s::%s', castsource::regtype, casttarget::regtype) FROM pg_cast
    UNION SELECT format(form, name) FROM (VALUES ('NULL::%s'), ('%L::regtype')) AS forms (form),
          (SELECT oid::regtype::text FROM pg_type WHERE typnamespace <> pg_my_temp_schema()) AS types (name)
    UNION SELECT format('%s COLLATE %I', quote_literal('a'), collname) FROM pg_collation WHERE collprovider = 'i'
    UNION SELECT format('%I FROM %s', attname, attrelid::regclass)
          FROM pg_attribute JOIN relation ON oid = attrelid WHERE attnum > 0
) AS all_of_them (expression);
SELECT format('SELECT %L::regprocedure;', oid::regprocedure) FROM pg_proc
WHERE pronamespace = 'pg_catalog'::regnamespace AND provariadic = 0 AND pronargs <= 8;
SELECT format('SHOW %I;', name) FROM (SELECT name FROM pg_settings UNION VALUES ('seed')) AS settings;
