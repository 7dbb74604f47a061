-- pg_prepared_statements shows the statements of PREPARE, whatever becomes of their transaction.
PREPARE plain AS SELECT 1;
BEGIN;
PREPARE typed (int) AS SELECT $1, $2::date;
ROLLBACK;
EXECUTE plain;
EXECUTE plain;
SELECT name, statement, parameter_types, from_sql, generic_plans, custom_plans, prepare_time <= now() AS is_past
FROM pg_prepared_statements ORDER BY prepare_time;
SELECT pg_typeof(parameter_types) FROM pg_prepared_statements LIMIT 1;
DEALLOCATE plain;
SELECT name FROM pg_prepared_statements;
CREATE TABLE keyed (id int PRIMARY KEY);
PREPARE ranged (int) AS SELECT count(*) FROM keyed WHERE id > $1;
SET plan_cache_mode = force_custom_plan;
EXECUTE ranged (1);
EXECUTE ranged (2);
SET plan_cache_mode = force_generic_plan;
EXECUTE ranged (3);
SELECT generic_plans, custom_plans FROM pg_prepared_statements WHERE name = 'ranged';
DROP TABLE keyed;
DISCARD ALL;
SELECT name FROM pg_prepared_statements;
