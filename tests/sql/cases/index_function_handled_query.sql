-- An index does not change the answer of a function that handles the errors of a query.
SET client_min_messages = error;
CREATE FUNCTION first_number(a text[]) RETURNS int IMMUTABLE LANGUAGE sql
  AS $$SELECT max(x::int) FROM unnest(a) WITH ORDINALITY u (x, n) WHERE x::int > 0 AND n = 1$$;
CREATE FUNCTION number_or_zero(a text[]) RETURNS int IMMUTABLE LANGUAGE plpgsql
  AS $$BEGIN RETURN first_number(a); EXCEPTION WHEN others THEN RETURN 0; END$$;
CREATE TABLE lists (a text[]);
INSERT INTO lists VALUES ('{1,x}'), ('{x,1}');
CREATE INDEX ON lists (number_or_zero(a));
SET enable_seqscan = off;
SELECT a FROM lists WHERE number_or_zero(a) = 1;
CREATE FUNCTION sorts(a text[]) RETURNS text IMMUTABLE LANGUAGE plpgsql
  AS $$BEGIN RETURN (SELECT 'yes' ORDER BY a[1]::int); EXCEPTION WHEN others THEN RETURN 'no'; END$$;
CREATE INDEX ON lists (sorts(a));
SELECT a FROM lists WHERE sorts(a) = 'no';
DROP TABLE lists;
DROP FUNCTION number_or_zero, first_number, sorts;
