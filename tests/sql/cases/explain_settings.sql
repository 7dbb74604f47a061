-- SETTINGS lists the planner's settings that differ from their defaults. A read writes no WAL.
RESET ALL;
EXPLAIN (SETTINGS, COSTS off) SELECT 1;
SET enable_sort = off;
SET enable_seqscan = on;
SET work_mem = 3072;
SET lock_timeout = 500;
EXPLAIN (SETTINGS, COSTS off) SELECT 1;
CREATE FUNCTION plan_of(options text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    document json;
BEGIN
    EXECUTE format('EXPLAIN (FORMAT json, %s) SELECT 1', options) INTO document;
    RETURN document -> 0;
END $$;
SELECT plan_of('SETTINGS') -> 'Settings', plan_of('SETTINGS off') -> 'Settings';
RESET ALL;
SELECT plan_of('SETTINGS') -> 'Settings', plan_of('ANALYZE, WAL') #> '{Plan, WAL Bytes}';
EXPLAIN (ANALYZE, WAL, COSTS off, TIMING off, SUMMARY off) SELECT 1;
EXPLAIN (WAL) SELECT 1;
DROP FUNCTION plan_of;
