-- DROP looks up all names before any object goes.
CREATE SCHEMA behind;
SET search_path = public, behind;
CREATE COLLATION c FROM "C";
CREATE COLLATION behind.c FROM "C";
DROP COLLATION c, c;
CREATE TYPE e AS ENUM ();
DROP TYPE e, public.e;
CREATE FUNCTION f(int, int) RETURNS int LANGUAGE sql RETURN 1;
CREATE OPERATOR ### (LEFTARG = int, RIGHTARG = int, FUNCTION = f);
DROP OPERATOR ### (int, int), ### (int, int);
DROP FUNCTION f, f(int, int);
DROP COLLATION behind.c;
DROP SCHEMA behind;
