-- Functions in PL/pgSQL, rows and wrappers of STABLE functions in indexes.
SET enable_seqscan = off;
CREATE TABLE words (w text, n int, a int[]);
INSERT INTO words VALUES ('one two', 6, '{1,2,3}'), ('12', 7, '{4,NULL,5}'), ('', 27, '{}'), (NULL, 1, '{9}');
-- variables, WHILE and IF
CREATE FUNCTION collatz(n int) RETURNS int IMMUTABLE STRICT LANGUAGE plpgsql AS $$ DECLARE steps int := 0; BEGIN WHILE n <> 1 LOOP IF n % 2 = 0 THEN n := n / 2; ELSE n := 3 * n + 1; END IF; steps := steps + 1; END LOOP; RETURN steps; END $$;
CREATE UNIQUE INDEX by_collatz ON words (collatz(n));
EXPLAIN (COSTS OFF) SELECT n FROM words WHERE collatz(n) = 111;
SELECT n FROM words WHERE collatz(n) = 111;
INSERT INTO words VALUES ('x', 40, '{}');
-- FOR, labels, EXIT and CONTINUE
CREATE FUNCTION backwards(t text, OUT r text) IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN r := ''; <<letters>> FOR i IN REVERSE coalesce(length(t), 0)..1 LOOP DECLARE c text := substr(t, i, 1); BEGIN CONTINUE WHEN c = ' '; FOR k IN 1..5 BY 4 LOOP EXIT letters WHEN length(r) = 5; r := r || c; END LOOP; END; END LOOP; END $$;
CREATE INDEX by_backwards ON words (backwards(w));
EXPLAIN (COSTS OFF) SELECT w FROM words WHERE backwards(w) = 'oowwt';
SELECT w FROM words WHERE backwards(w) = 'oowwt';
SELECT n FROM words WHERE backwards(w) = '2211';
SELECT n FROM words WHERE backwards(w) = '' ORDER BY n;
-- FOREACH, CASE, subscripts, INTO and nested calls
CREATE FUNCTION digest_of(a int[]) RETURNS bigint[] IMMUTABLE LANGUAGE plpgsql AS $$ DECLARE x numeric; r bigint[] := '{0,0}'; BEGIN FOREACH x IN ARRAY a LOOP a := NULL; CASE x % 2 WHEN 0 THEN r[1] := r[1] + collatz(x::int); WHEN 1 THEN SELECT r || x::bigint INTO r; ELSE NULL; END CASE; END LOOP; RETURN r; END $$;
CREATE INDEX by_digest ON words (digest_of(a));
EXPLAIN (COSTS OFF) SELECT a FROM words WHERE digest_of(a) = '{1,0,1,3}';
SELECT a FROM words WHERE digest_of(a) = '{1,0,1,3}';
SELECT a FROM words WHERE digest_of(a) = '{2,0,5}';
-- handlers
CREATE FUNCTION as_number(t text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN BEGIN RETURN 120 / length(t) + t::int; EXCEPTION WHEN division_by_zero THEN RETURN -1; END; EXCEPTION WHEN unique_violation OR data_exception THEN RETURN -2; END $$;
CREATE INDEX by_number ON words (as_number(w)) WHERE as_number(w) IS NOT NULL;
EXPLAIN (COSTS OFF) SELECT n FROM words WHERE as_number(w) = -1;
SELECT n FROM words WHERE as_number(w) = -1;
SELECT n FROM words WHERE as_number(w) = -2;
SELECT n FROM words WHERE as_number(w) = 72;
-- errors
\set SHOW_CONTEXT never
CREATE TABLE checked (n int);
CREATE FUNCTION picky(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN IF n = 1 THEN RAISE '100%% of % and %', n, NULL::text USING HINT = 'Take ' || n + 1; ELSIF n = 2 THEN RAISE check_violation; ELSIF n = 3 THEN CASE WHEN false THEN NULL; END CASE; ELSIF n = 4 THEN FOR i IN 1..NULL LOOP END LOOP; ELSIF n = 5 THEN RAISE USING ERRCODE = '22000', MESSAGE = 'five'; ELSIF n > 6 THEN RETURN n::text; END IF; END $$;
CREATE INDEX ON checked (picky(n));
INSERT INTO checked VALUES (1);
INSERT INTO checked VALUES (2);
INSERT INTO checked VALUES (3);
INSERT INTO checked VALUES (4);
INSERT INTO checked VALUES (5);
INSERT INTO checked VALUES (6);
INSERT INTO checked VALUES (7);
SELECT n FROM checked WHERE picky(n) = 7;
-- rows
CREATE TYPE triple AS (major int, minor numeric, rest text);
CREATE FUNCTION triple_of(text) RETURNS triple IMMUTABLE LANGUAGE sql AS $$ SELECT (split_part($1, '.', 1)::int, split_part($1, '.', 2)::numeric, nullif(split_part($1, '.', 3), ''))::triple WHERE strpos($1, '-') = 0 $$;
CREATE TABLE versions (v text, t triple);
INSERT INTO versions SELECT v, triple_of(v) FROM unnest('{1.10.a,1.9.b,2.0,x-beta}'::text[]) v;
CREATE UNIQUE INDEX by_triple ON versions (triple_of(v) DESC NULLS LAST);
CREATE INDEX by_minor ON versions (((t).minor));
EXPLAIN (COSTS OFF) SELECT v FROM versions ORDER BY triple_of(v) DESC NULLS LAST;
SELECT v FROM versions ORDER BY triple_of(v) DESC NULLS LAST;
INSERT INTO versions VALUES ('01.9.b');
DROP INDEX by_triple;
ALTER TYPE triple DROP ATTRIBUTE major;
ALTER TYPE triple ADD ATTRIBUTE more int;
INSERT INTO versions VALUES ('new', (9, 'c', 1));
EXPLAIN (COSTS OFF) SELECT v FROM versions WHERE (t).minor = 9;
SELECT v FROM versions WHERE (t).minor = 9 ORDER BY v;
ALTER TYPE triple DROP ATTRIBUTE minor;
-- wrappers
CREATE EXTENSION unaccent;
CREATE FUNCTION plain(text, int[]) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT concat_ws('/', public.unaccent('public.unaccent', $1), array_to_string($2, '+'), format('%s', 1), jsonb_build_object('k', $2[1])) $$;
CREATE UNIQUE INDEX by_plain ON words (plain(w, a));
INSERT INTO words VALUES ('óne twö', 2, '{1,2,3}');
CREATE FUNCTION day_of(text) RETURNS date IMMUTABLE LANGUAGE sql AS $$ SELECT to_date($1, 'DD TMMon YYYY') $$;
CREATE FUNCTION month_of(timestamp) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN to_char($1, 'YYYY-TMMonth TZ OF'); END $$;
CREATE FUNCTION rounded(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT to_char(to_number($1, '9G999D99'), 'FML9G999') $$;
CREATE TABLE receipts (day text, at timestamp, amount text);
INSERT INTO receipts VALUES ('01 Feb 2020', '2020-02-01 10:00', '1,000.10');
CREATE UNIQUE INDEX ON receipts (day_of(day));
CREATE UNIQUE INDEX ON receipts (month_of(at));
CREATE UNIQUE INDEX ON receipts (rounded(amount));
INSERT INTO receipts (day) VALUES ('1 feb 2020');
INSERT INTO receipts (day) VALUES ('31 Feb 2020');
INSERT INTO receipts (at) VALUES ('2020-02-29');
INSERT INTO receipts (amount) VALUES ('1,000.20');
INSERT INTO receipts VALUES ('02 Feb 2020', '2020-03-01', '2,000');
SELECT at FROM receipts WHERE day_of(day) = '2020-02-02';
-- a simple function in SQL counts as its body
CREATE FUNCTION canon(text) RETURNS text LANGUAGE sql AS $$ SELECT replace(lower($1), '-', ' ') $$;
CREATE INDEX by_canon ON words (canon(w));
SELECT n FROM words WHERE canon(w) = canon('One-Two');
-- a value of a notice fails
CREATE FUNCTION noisy(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$
BEGIN
    RAISE DEBUG 'share %', 100 / n;
    RETURN n;
EXCEPTION WHEN division_by_zero THEN
    RAISE DEBUG '% at %', 'failed: ' || SQLERRM, clock_timestamp();
    RETURN -1;
END $$;
CREATE TABLE shares AS SELECT generate_series(0, 3) AS n;
CREATE UNIQUE INDEX ON shares (noisy(n));
SELECT n FROM shares WHERE noisy(n) = -1;
DROP TABLE words, checked, versions, shares, receipts;
DROP FUNCTION noisy, day_of, month_of, rounded;
DROP FUNCTION collatz, backwards, digest_of, as_number, picky, triple_of, plain, canon;
DROP TYPE triple;
DROP EXTENSION unaccent;
RESET enable_seqscan;
