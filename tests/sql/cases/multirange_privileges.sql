-- A multirange type has an owner and privileges of its own.
CREATE ROLE span_owner;
CREATE ROLE span_user;
GRANT CREATE ON SCHEMA public TO span_owner, span_user;
CREATE TYPE span AS RANGE (subtype = int, multirange_type_name = spans);
CREATE VIEW rights AS
SELECT typname, typowner::regrole, typacl, has_type_privilege('span_user', oid, 'USAGE') AS may_use
FROM pg_type WHERE typname ~ '^_?spans?$' ORDER BY typname;
REVOKE USAGE ON TYPE span FROM PUBLIC;
TABLE rights;
SET ROLE span_user;
CREATE TABLE t (s span);
CREATE TABLE t (s spans, a spans[]);
DROP TABLE t;
RESET ROLE;
REVOKE USAGE ON TYPE spans FROM PUBLIC;
GRANT USAGE ON TYPE span TO span_user;
TABLE rights;
SET ROLE span_user;
CREATE TABLE t (s spans);
CREATE TABLE t (a spans[]);
GRANT USAGE ON TYPE spans TO PUBLIC;
RESET ROLE;
-- OWNER TO changes only the named type.
ALTER TYPE span OWNER TO span_owner;
TABLE rights;
SET ROLE span_owner;
ALTER TYPE spans RENAME TO others;
RESET ROLE;
ALTER TYPE spans OWNER TO span_user;
TABLE rights;
DROP OWNED BY span_user;
REASSIGN OWNED BY span_user TO span_owner;
GRANT USAGE ON TYPE spans TO span_user;
REVOKE USAGE ON TYPE span FROM span_user;
DROP ROLE span_user;
DROP OWNED BY span_user;
TABLE rights;
SELECT objid::regtype, deptype FROM pg_shdepend WHERE classid = 'pg_type'::regclass AND refobjid = 'span_owner'::regrole ORDER BY objid::regtype::text;
DROP OWNED BY span_owner;
TABLE rights;
-- Each gets the default privileges of its schema. Dropping the range leaves nothing of either.
CREATE SCHEMA other;
ALTER DEFAULT PRIVILEGES IN SCHEMA other GRANT USAGE ON TYPES TO span_user;
CREATE TYPE other.span AS RANGE (subtype = int, multirange_type_name = public.spans);
TABLE rights;
DROP TYPE other.span;
CREATE TYPE span AS RANGE (subtype = int, multirange_type_name = other.spans);
TABLE rights;
ALTER TYPE other.spans OWNER TO span_owner;
SET ROLE span_owner;
DROP TYPE span;
RESET ROLE;
DROP TYPE span;
DROP SCHEMA other;
DROP VIEW rights;
DROP ROLE span_owner, span_user;
