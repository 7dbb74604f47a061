-- A volatile check of a domain runs once for each row that is fetched.
CREATE SEQUENCE checks;
CREATE DOMAIN counted AS int CHECK (nextval('checks') > 0 AND VALUE <> 4);
BEGIN;
DECLARE c CURSOR FOR SELECT n::counted FROM generate_series(1, 9) n;
FETCH 2 FROM c;
DECLARE d CURSOR FOR SELECT (SELECT n::counted OFFSET 0) FROM generate_series(1, 9) n;
FETCH 2 FROM d;
COMMIT;
SELECT last_value FROM checks;
DROP DOMAIN counted;
DROP SEQUENCE checks;
