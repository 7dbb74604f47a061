-- A function that is created later does not take the calls in a definition that is copied,
-- validated or changed.
CREATE TABLE p (a int2 CHECK (format('%s', a) <> 'taken'), t text DEFAULT format('%s', 1::int2),
    v text DEFAULT concat(VARIADIC ARRAY[1, 2]), l text DEFAULT lower('A')) PARTITION BY LIST (a);
CREATE TABLE r (a int2, t text DEFAULT format('%s', 1::int2));
INSERT INTO r VALUES (1);
ALTER TABLE r ADD CONSTRAINT later CHECK (format('%s', a) <> 'taken') NOT VALID;
CREATE DOMAIN d AS int2;
CREATE TABLE u (a d);
INSERT INTO u VALUES (1);
ALTER DOMAIN d ADD CONSTRAINT later CHECK (format('%s', VALUE) <> 'taken') NOT VALID;
CREATE SCHEMA other;
SET search_path = public, other;
CREATE FUNCTION other.format(text, int2) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION other.concat(VARIADIC int[]) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION other.lower(text, int DEFAULT 0) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
INSERT INTO p1 VALUES (1) RETURNING *;
CREATE TABLE copy (LIKE r INCLUDING ALL);
INSERT INTO copy VALUES (1) RETURNING *;
ALTER TABLE r VALIDATE CONSTRAINT later;
ALTER DOMAIN d VALIDATE CONSTRAINT later;
ALTER TABLE r ALTER t TYPE varchar;
INSERT INTO r VALUES (2) RETURNING *;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'r'::regclass;
DROP FUNCTION other.format(text, int2), other.concat(int[]), other.lower(text, int);
DROP TABLE p, r, u, copy;
DROP DOMAIN d;
DROP SCHEMA other;
-- The same holds for users' functions and the constructors of their range types.
CREATE SCHEMA other;
CREATE FUNCTION other.f(a int, b int DEFAULT 0) RETURNS text LANGUAGE sql AS $$SELECT 'kept'$$;
CREATE FUNCTION other.n(a int, b text) RETURNS text LANGUAGE sql AS $$SELECT 'kept'$$;
CREATE FUNCTION other.e(a int) RETURNS text LANGUAGE sql AS $$SELECT 'kept'$$;
CREATE TYPE other.span AS RANGE (SUBTYPE = int);
CREATE TABLE t (f text DEFAULT f(1), n text DEFAULT n(b => 'x', a => 1), e text DEFAULT e(1),
    s text DEFAULT span(1, 2)::text);
CREATE FUNCTION public.f(a int) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION public.n(b text, a int) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION public.e(a int, b int DEFAULT 0) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION public.span(int, int) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE FUNCTION other.span(int8, int8) RETURNS text LANGUAGE sql AS $$SELECT 'taken'$$;
CREATE TABLE copy (LIKE t INCLUDING ALL);
INSERT INTO copy DEFAULT VALUES RETURNING *;
DROP FUNCTION public.f, public.n, public.e, public.span, other.span(int8, int8);
DROP TABLE t, copy;
DROP FUNCTION other.f, other.n, other.e;
DROP TYPE other.span;
DROP SCHEMA other;
