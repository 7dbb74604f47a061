-- A term of HAVING that fails whatever the rows are spares them, also without GROUP BY.
CREATE TABLE calls (n int);
CREATE FUNCTION w() RETURNS int LANGUAGE sql AS $$INSERT INTO calls VALUES (1) RETURNING n$$;
SELECT count(*) FROM w() HAVING false;
SELECT count(w()) HAVING count(*) > 0 AND NULL;
SELECT count(*) FROM w() GROUP BY () HAVING current_user = 'nobody';
SELECT count(*) FROM w() HAVING (SELECT false);
SELECT x FROM w() x GROUP BY x HAVING EXISTS (SELECT FROM calls WHERE n = 2);
SELECT count(*) FROM calls;
SELECT k, (SELECT count(*) FROM w() HAVING k = 2) FROM generate_series(1, 3) k;
SELECT count(*) FROM w() x HAVING (SELECT count(x) = 1) AND (SELECT true);
SELECT count(*) FROM calls;
DROP FUNCTION w;
DROP TABLE calls;
