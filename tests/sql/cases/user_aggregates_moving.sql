-- A window whose frame start moves uses MSFUNC and MINVFUNC. The states here log their steps.
CREATE FUNCTION plain(text, anyelement) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT coalesce($1, '') || '*' || quote_nullable($2)$$;
CREATE FUNCTION enters(text, anyelement) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT coalesce($1, '') || '+' || quote_nullable($2)$$;
CREATE FUNCTION leaves(text, anyelement) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT $1 || '-' || quote_nullable($2)$$;
CREATE FUNCTION strict_enters(text, text) RETURNS text STRICT RETURN $1 || '+' || $2;
CREATE FUNCTION strict_leaves(text, text) RETURNS text STRICT RETURN CASE WHEN $2 <> 'e' THEN $1 || '-' || $2 END;
CREATE AGGREGATE logged(anyelement) (SFUNC = plain, STYPE = text, MSFUNC = enters, MINVFUNC = leaves, MSTYPE = text);
CREATE AGGREGATE started(anyelement) (SFUNC = plain, STYPE = text, INITCOND = 'i', MSFUNC = enters, MINVFUNC = leaves, MSTYPE = text,
    MINITCOND = 'm', MFINALFUNC = quote_ident);
CREATE AGGREGATE strictly(text) (SFUNC = textcat, STYPE = text, MSFUNC = strict_enters, MINVFUNC = strict_leaves, MSTYPE = text);
CREATE TABLE t (p int, n int, v text);
INSERT INTO t VALUES (1, 1, NULL), (1, 2, 'a'), (1, 2, 'b'), (1, 4, NULL), (1, 5, NULL), (1, 6, 'c'), (1, 9, 'd'), (2, 1, 'e'), (2, 2, 'f'), (2, 3, 'g'), (2, 4, 'h');
SELECT p, v, logged(v) OVER w, started(n) OVER w, strictly(v) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n, v ROWS 1 PRECEDING);
SELECT p, v, logged(v) OVER w, strictly(v) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n, v ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING);
SELECT p, v, logged(n) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n RANGE BETWEEN 2 PRECEDING AND 1 FOLLOWING) ORDER BY p, n, v;
SELECT p, v, logged(n) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n GROUPS BETWEEN 1 FOLLOWING AND 2 FOLLOWING) ORDER BY p, n, v;
SELECT p, v, started(n) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n, v ROWS BETWEEN 3 PRECEDING AND 2 PRECEDING);
SELECT p, v, logged(n) FILTER (WHERE v IS NOT NULL) OVER w FROM t WINDOW w AS (PARTITION BY p ORDER BY n, v ROWS 2 PRECEDING);
-- These frames start anew for each row.
SELECT logged(v) OVER (ORDER BY n ROWS CURRENT ROW), logged(v) OVER (ORDER BY n ROWS 2 PRECEDING EXCLUDE CURRENT ROW) FROM t WHERE p = 2;
-- These calls use the plain steps, apart from the last.
SELECT started(v ORDER BY n) FROM t WHERE p = 2;
SELECT started(v) OVER (ORDER BY n) FROM t WHERE p = 2;
SELECT logged(CASE WHEN random() < 2 THEN v END) OVER w, logged(v) FILTER (WHERE random() < 2) OVER w, logged((SELECT max(u.n) FROM t u WHERE u.v = t.v)) OVER w,
    logged((SELECT max(n) FROM t)) OVER w
FROM t WHERE p = 2 WINDOW w AS (ORDER BY n ROWS 1 PRECEDING);
-- a polymorphic state, built-in steps, and many batches
CREATE FUNCTION shifted(anycompatiblearray, anycompatible) RETURNS anycompatiblearray LANGUAGE sql AS 'SELECT $1[2:]';
CREATE AGGREGATE gathered(anycompatible) (SFUNC = array_append, STYPE = anycompatiblearray, MSFUNC = array_append, MINVFUNC = shifted,
    MSTYPE = anycompatiblearray, MINITCOND = '{}');
SELECT gathered(v) OVER w, gathered(n) OVER w FROM t WHERE p = 2 WINDOW w AS (ORDER BY n ROWS 1 PRECEDING);
CREATE AGGREGATE total(int) (SFUNC = int4mul, STYPE = int, MSFUNC = int4pl, MINVFUNC = int4mi, MSTYPE = int);
SELECT sum(a), count(*) FILTER (WHERE a <> b) FROM (SELECT total(n) OVER w a, sum(n) OVER w b FROM generate_series(1, 6000) n
    WINDOW w AS (ORDER BY n / 1500 GROUPS 1 PRECEDING)) s;
-- errors
CREATE AGGREGATE lost(text) (SFUNC = textcat, STYPE = text, MSFUNC = strict_leaves, MINVFUNC = strict_leaves, MSTYPE = text, MINITCOND = '');
SELECT lost(v) OVER (ORDER BY n ROWS 1 PRECEDING) FROM t WHERE p = 2;
CREATE AGGREGATE only_moving(int) (SFUNC = int4mul, STYPE = int, FINALFUNC_MODIFY = READ_WRITE, MSFUNC = int4pl, MINVFUNC = int4mi, MSTYPE = int);
CREATE AGGREGATE only_plain(int) (SFUNC = int4mul, STYPE = int, MSFUNC = int4pl, MINVFUNC = int4mi, MSTYPE = int, MFINALFUNC_MODIFY = SHAREABLE);
SELECT only_moving(n) OVER (), only_plain(n) OVER () FROM t WHERE p = 2;
SELECT only_plain(n) OVER (ROWS 1 PRECEDING) FROM t;
ALTER FUNCTION strict_leaves CALLED ON NULL INPUT;
SELECT strictly(v) OVER (ROWS 1 PRECEDING) FROM t;
DROP TABLE t;
DROP AGGREGATE logged(anyelement), started(anyelement), strictly(text), gathered(anycompatible), total(int), lost(text), only_moving(int), only_plain(int);
DROP FUNCTION plain, enters, leaves, strict_enters, strict_leaves, shifted;
