-- DROP finds each way in which a routine or a type can name a function or a type.
\pset format unaligned
CREATE FUNCTION goes_with(statement text) RETURNS text LANGUAGE plpgsql SET client_min_messages = warning AS $$
DECLARE
    names constant text := 'SELECT proname FROM pg_proc WHERE oid >= 16384 AND proname LIKE ''u\_%''
        UNION SELECT oprname FROM pg_operator WHERE oprname = ''<<<''
        UNION SELECT typname FROM pg_type WHERE typname LIKE ''u\_%''';
    before name[];
    gone text;
BEGIN
    EXECUTE 'SELECT ARRAY(' || names || ')' INTO before;
    EXECUTE statement || ' CASCADE';
    EXECUTE 'SELECT string_agg(n, '' '' ORDER BY n) FROM unnest($1) n WHERE n NOT IN (' || names || ')' INTO gone USING before;
    RAISE '%', gone;
EXCEPTION WHEN raise_exception THEN RETURN SQLERRM;
END $$;
CREATE TYPE state AS ENUM ('a');
CREATE TYPE moving AS (n int);
CREATE DOMAIN small AS int;
CREATE FUNCTION step(int, int) RETURNS int LANGUAGE sql RETURN $1 + $2;
CREATE FUNCTION final(int) RETURNS int LANGUAGE sql IMMUTABLE RETURN $1;
CREATE FUNCTION combine(int, int) RETURNS int LANGUAGE sql RETURN $1 + $2;
CREATE FUNCTION forward(moving, int) RETURNS moving LANGUAGE sql RETURN $1;
CREATE FUNCTION inverse(moving, int) RETURNS moving LANGUAGE sql RETURN $1;
CREATE FUNCTION moving_final(moving) RETURNS int LANGUAGE sql RETURN 1;
CREATE FUNCTION less(int, int) RETURNS boolean LANGUAGE sql RETURN $1 < $2;
CREATE OPERATOR <<< (leftarg = int, rightarg = int, function = less);
CREATE AGGREGATE u_plain(int) (sfunc = step, stype = int, finalfunc = final);
CREATE AGGREGATE u_hinted(int) (sfunc = step, stype = int, combinefunc = combine, sortop = <<<,
    msfunc = forward, minvfunc = inverse, mstype = moving, mfinalfunc = moving_final);
CREATE FUNCTION u_default(a int DEFAULT final(1)) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION u_body() RETURNS int LANGUAGE sql RETURN final(1::small);
CREATE FUNCTION u_out(OUT a state[], OUT b int) LANGUAGE sql AS 'SELECT NULL::state[], 1';
CREATE FUNCTION pg_temp.u_temporary(state) RETURNS int LANGUAGE sql RETURN final(1);
CREATE FUNCTION pg_temp.own(int, int) RETURNS int LANGUAGE sql RETURN 1;
CREATE AGGREGATE pg_temp.u_own(int) (sfunc = step, stype = int, combinefunc = pg_temp.own);
CREATE DOMAIN u_checked AS int CHECK (final(VALUE) > 0);
CREATE DOMAIN u_preset AS text DEFAULT 'a'::state::text;
CREATE DOMAIN u_list AS small[];
CREATE TYPE u_range AS RANGE (subtype = state);
SELECT what, goes_with('DROP ' || what) FROM unnest(ARRAY['FUNCTION step', 'FUNCTION final', 'FUNCTION combine',
    'FUNCTION forward', 'FUNCTION inverse', 'FUNCTION moving_final', 'FUNCTION less', 'OPERATOR <<< (int, int)',
    'FUNCTION pg_temp.own', 'TYPE moving', 'DOMAIN small']) what;
SELECT goes_with('DROP TYPE state') ~ 'u_out u_preset u_range u_temporary';
SET client_min_messages = warning;
DROP FUNCTION goes_with, step, final, combine, less, pg_temp.own CASCADE;
DROP TYPE state, moving, small CASCADE;
DROP DOMAIN u_checked;
