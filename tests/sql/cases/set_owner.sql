-- OWNER TO of objects that are no relations.
CREATE SCHEMA s;
CREATE DOMAIN s.d AS int;
CREATE FUNCTION s.f(a int) RETURNS int LANGUAGE sql AS 'SELECT a';
ALTER SCHEMA s OWNER TO postgres;
ALTER DOMAIN s.d OWNER TO CURRENT_USER;
ALTER TYPE s.d OWNER TO postgres;
ALTER FUNCTION s.f(a int) OWNER TO postgres;
ALTER SCHEMA s OWNER TO nobody;
ALTER SCHEMA s OWNER TO PUBLIC;
ALTER SCHEMA absent OWNER TO postgres;
ALTER TYPE absent OWNER TO postgres;
ALTER FUNCTION f(int) OWNER TO postgres;
SET client_min_messages = warning;
DROP SCHEMA s CASCADE;
