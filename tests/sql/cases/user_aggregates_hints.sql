-- COMBINEFUNC, SORTOP and the attributes of moving aggregates are checked, kept, and depended on.
CREATE FUNCTION bigger(uuid, uuid) RETURNS uuid IMMUTABLE STRICT RETURN greatest($1, $2);
CREATE FUNCTION plus(int, int) RETURNS int STRICT RETURN $1 + $2;
CREATE FUNCTION merges(int, int) RETURNS int RETURN $1 + $2;
CREATE FUNCTION wide(int, int) RETURNS bigint RETURN 1;
CREATE FUNCTION above(int, int) RETURNS bool RETURN $1 > $2;
CREATE OPERATOR >>> (FUNCTION = above, LEFTARG = int, RIGHTARG = int);
CREATE DOMAIN tally AS bigint;
CREATE FUNCTION enters(tally, int) RETURNS tally STRICT RETURN $1 + $2;
CREATE FUNCTION leaves(tally, int) RETURNS tally STRICT RETURN $1 - $2;
CREATE FUNCTION narrow(tally, int) RETURNS int RETURN $1;
CREATE AGGREGATE max(uuid) (SFUNC = bigger, STYPE = uuid, COMBINEFUNC = bigger, SORTOP = OPERATOR(pg_catalog.>), PARALLEL = safe);
CREATE AGGREGATE joined(anycompatiblearray) (SFUNC = array_cat, STYPE = anycompatiblearray, COMBINEFUNC = array_cat, SSPACE = 100);
CREATE AGGREGATE top(int) (SFUNC = plus, STYPE = int, COMBINEFUNC = plus, SORTOP = >>>, FINALFUNC_MODIFY = READ_WRITE);
CREATE AGGREGATE total(int) (SFUNC = plus, STYPE = int, COMBINEFUNC = merges, FINALFUNC_MODIFY = SHAREABLE,
    MSFUNC = enters, MINVFUNC = leaves, MSTYPE = tally, MSSPACE = 8, MINITCOND = '0', MFINALFUNC = narrow, MFINALFUNC_EXTRA);
ALTER AGGREGATE total(int) RENAME TO added;
CREATE VIEW listed AS SELECT proname, aggcombinefn, aggsortop::regoperator, aggtransspace, aggfinalmodify, aggmtransfn, aggminvtransfn, aggmfinalfn,
    aggmfinalextra, aggmfinalmodify, aggmtranstype::regtype, aggmtransspace, aggminitval
FROM pg_aggregate JOIN pg_proc ON oid = aggfnoid WHERE pronamespace = 'public'::regnamespace ORDER BY 1;
TABLE listed;
SELECT proname, pg_describe_object(refclassid, refobjid, 0) FROM pg_depend JOIN pg_proc p ON p.oid = objid AND p.tableoid = classid
WHERE proname IN ('top', 'added', 'max') ORDER BY 1, 2;
SELECT max(md5(n::text)::uuid), joined(ARRAY[n]), top(n), added(n) FROM generate_series(1, 3) n;
SELECT added(n) OVER (ORDER BY n ROWS 1 PRECEDING) FROM generate_series(1, 3) n;
SELECT top(n) OVER () FROM generate_series(1, 3) n;
-- refused
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, COMBINEFUNC = bigger);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, COMBINEFUNC = public.wide);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, SORTOP = <<<);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, SORTOP = OPERATOR(public.<));
CREATE AGGREGATE bad(*) (SFUNC = int8inc, STYPE = bigint, INITCOND = 0, SORTOP = <);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, SERIALFUNC = plus);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, SERIALFUNC = plus, DESERIALFUNC = plus);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, SSPACE = 'much');
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, FINALFUNC_MODIFY = never);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = plus);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = plus, MSTYPE = int);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = plus, MSTYPE = int, MINVFUNC = merges);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = plus, MSTYPE = int, MINVFUNC = wide);
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = plus, MSTYPE = int, MINVFUNC = plus, MINITCOND = 'x');
CREATE AGGREGATE bad(int) (SFUNC = plus, STYPE = int, MSFUNC = enters, MSTYPE = tally, MINVFUNC = leaves, MINITCOND = '0');
-- dependencies
DROP FUNCTION merges;
DROP FUNCTION leaves;
DROP OPERATOR >>> (int, int);
CREATE OR REPLACE AGGREGATE top(int) (SFUNC = plus, STYPE = int);
DROP OPERATOR >>> (int, int);
SET client_min_messages = warning;
DROP DOMAIN tally CASCADE;
TABLE listed;
DROP VIEW listed;
DROP AGGREGATE max(uuid), joined(anycompatiblearray), top(int);
DROP FUNCTION bigger, plus, merges, wide, above;
