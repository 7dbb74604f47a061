-- pg_dump writes aggregates, procedures, foreign servers and large objects, and they can be restored.
CREATE ROLE dumped;
CREATE DOMAIN zero_up AS int CHECK (VALUE >= 0);
CREATE FUNCTION step(zero_up, int) RETURNS zero_up LANGUAGE sql AS 'SELECT $1 + $2';
CREATE AGGREGATE a_sum(int) (sfunc = step, stype = zero_up, finalfunc = int4um, initcond = '1', parallel = safe);
CREATE AGGREGATE a_count(*) (sfunc = int8inc, stype = int8, initcond = '0');
CREATE VIEW v AS SELECT a_sum(g), a_count(*) FROM generate_series(1, 3) g;
CREATE PROCEDURE put(words bytea DEFAULT 'first') SECURITY DEFINER LANGUAGE sql AS 'SELECT lo_put(4711, 2046, words)';
CREATE FUNCTION upto(n int) RETURNS SETOF int LANGUAGE plpgsql COST 0.5 ROWS 7 AS $x$
BEGIN FOR i IN 1..$1 LOOP RETURN NEXT i + length($$'$$); END LOOP; END $x$;
CREATE FOREIGN DATA WRAPPER w OPTIONS (a 'it''s');
CREATE SERVER s TYPE 't' VERSION '1' FOREIGN DATA WRAPPER w OPTIONS (host 'h');
CREATE USER MAPPING FOR dumped SERVER s OPTIONS ("user" 'u');
SELECT lo_create(4711);
CALL put();
GRANT USAGE ON FOREIGN SERVER s TO dumped;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA public TO dumped;
ALTER AGGREGATE a_count(*) OWNER TO dumped;
ALTER LARGE OBJECT 4711 OWNER TO dumped;
GRANT SELECT ON LARGE OBJECT 4711 TO PUBLIC;
\! pg_dump --clean >"$SCRATCH"; grep -vE '^(--|.(un)?restrict|SET|$)' "$SCRATCH" | sed -E 's/(00){100,}/../'
\! psql -X -q -o /dev/null <"$SCRATCH"
SELECT *, md5(lo_get(4711)) FROM v, upto(1);
DROP FOREIGN DATA WRAPPER w CASCADE;
DROP DOMAIN zero_up CASCADE;
DROP ROUTINE put, upto;
DROP OWNED BY dumped;
DROP ROLE dumped;
