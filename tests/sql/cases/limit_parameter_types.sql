-- A parameter takes its type from OFFSET before LIMIT.
PREPARE wide AS SELECT generate_series(1, 3) OFFSET $1 LIMIT $1::integer;
PREPARE narrow AS SELECT generate_series(1, 3) LIMIT $1 OFFSET $1::integer;
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY 1;
EXECUTE wide(1);
DEALLOCATE ALL;
