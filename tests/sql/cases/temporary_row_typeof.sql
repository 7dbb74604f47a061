-- pg_typeof() names the temporary table or system relation of a row.
CREATE TEMPORARY TABLE t (a integer, b text);
INSERT INTO t VALUES (1, 'x');
SELECT pg_typeof(t), format_type(pg_typeof(t.*), NULL), (SELECT pg_typeof(t)),
    pg_typeof(ROW(t.*)) FROM t;
SELECT pg_typeof(n) FROM pg_namespace n LIMIT 1;
SELECT pg_typeof(t), count(*) FROM t GROUP BY 1;
SELECT pg_typeof(t), count(*) FROM t GROUP BY t;
\set VERBOSITY sqlstate
SELECT pg_typeof(t), count(*) FROM t;
SELECT (SELECT pg_typeof(n)) FROM pg_namespace n GROUP BY nspowner;
\set VERBOSITY default
DO $$
DECLARE
    r t%ROWTYPE;
    named t;
    system pg_class%ROWTYPE;
    loose record;
BEGIN
    RAISE NOTICE '% % %', pg_typeof(r), pg_typeof(named), pg_typeof(system);
    SELECT * INTO r FROM t;
    SELECT * INTO loose FROM t;
    RAISE NOTICE '% %', pg_typeof(r), pg_typeof(loose);
END $$;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE NOTICE '% %', pg_typeof(NEW), pg_typeof(OLD);
    RETURN NEW;
END $$;
CREATE TRIGGER tell BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION tell();
UPDATE t SET a = 2;
CREATE TEMPORARY VIEW v AS SELECT pg_typeof(t) AS of_table FROM t;
SELECT of_table, pg_typeof(v), pg_get_viewdef('v') FROM v;
DROP VIEW v;
DROP TABLE t;
DROP FUNCTION tell;
