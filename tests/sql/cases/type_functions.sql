-- drivers tell types by their input functions (ruby-pg, JDBC)
SELECT t.oid, t.typname, t.typelem, t.typdelim, ti.proname AS typinput
    FROM pg_type AS t JOIN pg_proc AS ti ON ti.oid = t.typinput
    WHERE t.typname IN ('bool', 'int4', 'text', '_int4', 'numeric', 'timestamptz', 'bytea', 'date', 'oid') ORDER BY t.oid;
SELECT typname, typinput, typoutput, typreceive, typsend FROM pg_type WHERE typname IN ('int8', '_text') ORDER BY oid;
SELECT typname, typinput = 'pg_catalog.array_in'::regproc FROM pg_type WHERE typname IN ('int8', '_text', '_int4') ORDER BY oid;
SELECT oid, proname, pronargs, proargtypes, prorettype FROM pg_proc WHERE proname IN ('int4in', 'array_in', 'varcharin') ORDER BY oid;
-- every type has its functions in pg_proc, also the types of users
CREATE TYPE tf_enum AS ENUM ('a');
CREATE TYPE tf_range AS RANGE (SUBTYPE = text);
CREATE DOMAIN tf_domain AS varchar(3)[];
SELECT typname, f FROM pg_type, unnest(ARRAY[typinput, typoutput, typreceive, typsend, typmodin, typmodout, typsubscript]::oid[]) f
    WHERE f <> 0 AND NOT EXISTS (SELECT FROM pg_proc WHERE oid = f);
SELECT typname, typinput, typsend, typmodin, typmodout, typsubscript FROM pg_type
    WHERE typname ~ '^_?(tf_.*|money|jsonb|jsonpath|tsrange|numeric|varbit|name|int2vector)$' ORDER BY 1;
SELECT oid::regprocedure, prorettype FROM pg_proc WHERE proname IN ('range_in', 'enum_out', 'numerictypmodin') ORDER BY proname;
DROP TYPE tf_enum, tf_range, tf_domain;
