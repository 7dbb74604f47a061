-- A call by a type's name is a cast, unless a function fits exactly or the cast needs a function.
CREATE DOMAIN email AS text;
CREATE DOMAIN amount AS bigint;
CREATE FUNCTION email(text) RETURNS text LANGUAGE sql AS $$SELECT 'function'$$;
CREATE FUNCTION amount(numeric) RETURNS text LANGUAGE sql AS $$SELECT 'function'$$;
CREATE FUNCTION text(bigint) RETURNS text LANGUAGE sql AS $$SELECT 'function'$$;
SELECT email('a'), email('a'::text), email('a'::varchar), email('a'::name), pg_typeof(email('a'));
SELECT amount('1'), amount(1), amount(1::bigint), amount(1.5), text(1), text(1::bigint);
DROP FUNCTION email, amount, text(bigint);
DROP DOMAIN email, amount;
