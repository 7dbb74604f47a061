-- The literals of an IN list are read as the common type of the list and its left side.
CREATE TABLE listed (r regclass, t regtype, n cidr);
INSERT INTO listed VALUES ('listed', 'int', '10.0.0.0/8'), ('pg_class', 'text', '11.0.0.0/8');
CREATE VIEW chosen AS SELECT r IN ('listed', 'pg_proc') AS r, t NOT IN ('int4', 'bool') AS t, n IN ('10', '12') AS n FROM listed;
SELECT * FROM chosen ORDER BY 1;
SELECT relname FROM pg_class WHERE oid::regclass IN ('listed', 'chosen') ORDER BY 1;
PREPARE named AS SELECT count(*) FROM listed WHERE r IN ($1, $2);
EXECUTE named('listed', 'pg_class');
DEALLOCATE named;
DROP VIEW chosen;
DROP TABLE listed;
-- Beside arrays, two values without a type are compared as texts.
PREPARE arrays AS SELECT '{1}' IN (ARRAY[2], $1), '{1}' IN (ARRAY[2], '{01}'), '{01}' NOT IN (ARRAY[1], '{2}');
EXECUTE arrays('{01}');
EXECUTE arrays('{1}');
EXECUTE arrays('{5000000000}');
DEALLOCATE arrays;
