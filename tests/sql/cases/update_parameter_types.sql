-- WHERE and RETURNING give a parameter its type before SET does.
CREATE TABLE t (i integer, b bigint, v varchar(5), d date, s timestamp);
INSERT INTO t VALUES (1, 2, 'a', '2020-01-01', NULL);
PREPARE narrow AS UPDATE t SET b = $1, v = $2 WHERE i = $1 AND v <> $2;
PREPARE cut AS UPDATE t SET s = $1, b = b + $2 WHERE d = $1 RETURNING i + $2;
PREPARE apart AS WITH w AS (SELECT 3 AS n)
    UPDATE t SET b = (SELECT n FROM w) + $1::bigint, s = $3 WHERE i = $2 AND d <= $3;
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY name;
EXECUTE narrow(1, 'b');
EXECUTE cut('2020-01-01 10:00', 1);
TABLE t;
EXECUTE apart(1, 1, '2021-01-01');
TABLE t;
DEALLOCATE ALL;
DROP TABLE t;
