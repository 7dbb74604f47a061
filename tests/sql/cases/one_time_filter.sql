-- a condition without columns is asked before FROM is read
CREATE TABLE log (n int);
CREATE FUNCTION w() RETURNS int LANGUAGE sql AS 'INSERT INTO log VALUES (1) RETURNING n';
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1';
SELECT * FROM w() WHERE false;
SELECT * FROM w() WHERE w > 0 AND NULL;
SELECT count(*) FROM w() a JOIN w() b ON 1 = 0;
SELECT * FROM w() WHERE NOT EXISTS (SELECT WHERE one() = 1) AND random() < 2;
PREPARE q (bool) AS SELECT * FROM w() WHERE $1;
EXECUTE q (false);
DO $$DECLARE wanted bool := false; BEGIN PERFORM FROM w() WHERE wanted; END$$;
SELECT count(*) FROM log;
EXECUTE q (true);
SELECT g, (SELECT n FROM log WHERE g > 1) FROM generate_series(1, 2) g;
SELECT g, (SELECT 1 / (n - g) FROM (SELECT n FROM log WHERE 1 / (n - g) < 9 OFFSET 0) s WHERE g > 1) FROM generate_series(1, 2) g;
DEALLOCATE q;
DROP FUNCTION w, one;
DROP TABLE log;
