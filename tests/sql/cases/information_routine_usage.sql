-- What routines, CHECKs and generated columns use, and small functions that scripts call.
CREATE SEQUENCE s;
CREATE FUNCTION positive(int) RETURNS bool IMMUTABLE RETURN $1 > 0;
CREATE TABLE t (a int CONSTRAINT k CHECK (positive(a)), b int, c int GENERATED ALWAYS AS (a + b) STORED, d int);
CREATE FUNCTION total(varchar, t, int[]) RETURNS bigint
    RETURN (SELECT sum(a) + nextval('s') FROM t WHERE positive(b));
SELECT * FROM information_schema.column_column_usage ORDER BY column_name;
SELECT constraint_schema, constraint_name, specific_name = 'positive_' || 'positive'::regproc::oid
    FROM information_schema.check_constraint_routine_usage;
SELECT routine_name, table_schema, table_name FROM information_schema.routine_table_usage WHERE routine_schema = 'public';
SELECT routine_name, table_name, column_name FROM information_schema.routine_column_usage
    WHERE routine_schema = 'public' ORDER BY 3;
SELECT routine_name, sequence_name FROM information_schema.routine_sequence_usage;
SELECT specific_name LIKE 'total\_%', routine_name LIKE 'positive\_%' FROM information_schema.routine_routine_usage
    WHERE specific_schema = 'public';
SELECT * FROM information_schema.collation_character_set_applicability WHERE collation_name = 'C';
CREATE ROLE stranger;
SET ROLE stranger;
SELECT count(*) FROM information_schema.routine_column_usage;
RESET ROLE;
DROP ROLE stranger;

SELECT oidvectortypes(proargtypes) FROM pg_proc WHERE proname = 'total';
SELECT oidvectortypes(''), oidvectortypes('1042 0 1');
SELECT to_regoperator('+(int,int)'), to_regoperator('+(int,bool)'), to_regoperator('nowhere.+(int,int)');
SELECT pg_sleep_for('20 ms'), clock_timestamp() >= now() + '20 ms';
SELECT pg_sleep_until(now() + '20 ms'), clock_timestamp() >= now() + '19 ms';
SELECT pg_sleep_for('-1 year'), pg_sleep_until('-infinity');
SELECT pg_current_wal_flush_lsn() <= pg_current_wal_insert_lsn();
SELECT name, setting, unit FROM pg_settings
    WHERE name IN ('hot_standby', 'max_function_args', 'track_activity_query_size', 'track_commit_timestamp') ORDER BY 1;
SHOW track_activity_query_size;
DROP FUNCTION total;
DROP TABLE t;
DROP FUNCTION positive;
DROP SEQUENCE s;
