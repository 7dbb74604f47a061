-- A query sets FOUND before INTO assigns or fails, also in the function of an index.
CREATE FUNCTION found_after(n int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$
DECLARE x int; result text;
BEGIN
  SELECT n > 1 INTO found;
  result := found;
  SELECT v > 1 INTO found FROM unnest(ARRAY[n]) v;
  result := result || ' ' || found;
  found := n = 0;
  BEGIN
    SELECT v INTO STRICT x FROM generate_series(1, n) v;
  EXCEPTION WHEN no_data_found OR too_many_rows THEN NULL;
  END;
  RETURN result || ' ' || found;
END$$;
CREATE TABLE counts (n int);
INSERT INTO counts VALUES (0), (1), (2);
SELECT n, found_after(n) FROM counts ORDER BY n;
CREATE UNIQUE INDEX ON counts (found_after(n));
SET enable_seqscan = off;
SELECT n FROM counts WHERE found_after(n) = 'false false false';
SELECT n FROM counts WHERE found_after(n) = 'false false true';
SELECT n FROM counts WHERE found_after(n) = 'true true true';
DROP TABLE counts;
DROP FUNCTION found_after;
-- The arguments of a cursor are computed by such a query.
DO $$DECLARE c CURSOR (n int) FOR SELECT n; BEGIN OPEN c(1); RAISE NOTICE '%', found; END$$;
