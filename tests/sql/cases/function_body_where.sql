-- The WHERE of a body without FROM counts, wherever the function is called.
CREATE FUNCTION large(a int) RETURNS int LANGUAGE sql AS 'SELECT a WHERE a > 1';
SELECT i, large(i), large(0) FROM generate_series(1, 2) i;
SELECT i FROM generate_series(1, 2) i WHERE large(i) IS NULL;
DROP FUNCTION large;
