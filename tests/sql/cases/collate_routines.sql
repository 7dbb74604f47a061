-- The collation "C" reaches the fields of a record variable and the steps of an aggregate.
CREATE TABLE word (n int, plain text, ascii text COLLATE "C");
INSERT INTO word VALUES (1, 'é', 'é');
DO $$
DECLARE r record; s record; w word%ROWTYPE;
BEGIN
    SELECT * INTO r FROM word;
    s := r;
    s.n := 2;
    RAISE NOTICE '% % %', upper(r.plain), upper(r.ascii), upper(s.ascii);
    FOR r IN SELECT ascii AS a, plain COLLATE "POSIX" AS b, x.c FROM word, (SELECT ascii || '' AS c FROM word) x LOOP
        RAISE NOTICE '% % %', upper(r.a), upper(r.b), upper(r.c);
    END LOOP;
    EXECUTE 'SELECT ascii AS a FROM word' INTO r;
    RAISE NOTICE '%', upper(r.a);
    UPDATE word SET n = 1 RETURNING plain, ascii INTO r;
    RAISE NOTICE '% %', upper(r.plain), upper(r.ascii);
    SELECT ascii AS a INTO r FROM word WHERE false;
    r.a := 'é';
    RAISE NOTICE '%', upper(r.a);
    r := ROW('é'::text COLLATE "C", 'é'::text);
    RAISE NOTICE '% %', upper(r.f1), upper(r.f2);
    SELECT * INTO w FROM word;
    RAISE NOTICE '%', upper(w.ascii);
END $$;
CREATE FUNCTION step(text, text) RETURNS text LANGUAGE sql AS 'SELECT upper($2)';
CREATE FUNCTION last_step(text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN upper($1); END';
CREATE AGGREGATE loud(text) (SFUNC = step, STYPE = text);
CREATE AGGREGATE loud_at_last(text) (SFUNC = textcat, STYPE = text, FINALFUNC = last_step);
CREATE VIEW louder AS
    SELECT loud(plain) AS a, loud(ascii) AS b, loud(plain COLLATE "C") AS c, loud(ascii COLLATE "default") AS d,
        loud(plain ORDER BY ascii) AS e, loud_at_last(DISTINCT ascii ORDER BY ascii) AS f, loud_at_last(plain) AS g
    FROM word;
TABLE louder;
SELECT loud(plain), loud(ascii), loud(plain COLLATE "C"), (SELECT loud(ascii)) FROM word;
CREATE VIEW moving AS SELECT loud(plain) OVER () AS a, loud(ascii) OVER () AS b FROM word;
TABLE moving;
SELECT pg_get_viewdef('moving');
DROP VIEW louder, moving;
DROP AGGREGATE loud(text), loud_at_last(text);
DROP FUNCTION step, last_step;
DROP TABLE word;
