-- What a BEFORE trigger puts into a generated column reaches the next trigger of an INSERT only.
CREATE TABLE doubled (n int, twice text GENERATED ALWAYS AS (n * 2) STORED)
  PARTITION BY LIST (n);
CREATE TABLE low PARTITION OF doubled FOR VALUES IN (1, 2, 3);
CREATE TABLE high PARTITION OF doubled DEFAULT;
CREATE FUNCTION meddle() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% sees %', tg_name, new.twice; new.twice := 'five'; RETURN new; END$$;
CREATE TRIGGER a BEFORE INSERT OR UPDATE ON doubled FOR EACH ROW EXECUTE FUNCTION meddle();
CREATE TRIGGER b BEFORE INSERT OR UPDATE ON doubled FOR EACH ROW EXECUTE FUNCTION meddle();
INSERT INTO doubled VALUES (1), (2) RETURNING *;
UPDATE doubled SET n = 3 WHERE n = 1 RETURNING *;
-- A row that moves arrives with its value.
UPDATE doubled SET n = n + 10 WHERE n = 3 RETURNING *;
DROP TABLE doubled;
DROP FUNCTION meddle;
