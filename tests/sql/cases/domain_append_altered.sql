-- An append to a variable follows the constraints of its domain, and changes nothing if it fails.
CREATE DOMAIN few AS int[] CHECK (cardinality(VALUE) <= 3000);
CREATE DOMAIN word AS text CHECK (length(VALUE) < 3);
CREATE FUNCTION fill(n int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE a few := '{}'; b few := '{}'; w word := '';
BEGIN
    BEGIN FOR i IN 1..n LOOP a := a || i; END LOOP; EXCEPTION WHEN check_violation THEN END;
    BEGIN FOR i IN 1..n LOOP b := b || ARRAY[i, i]; END LOOP; EXCEPTION WHEN check_violation THEN END;
    BEGIN FOR i IN 1..n LOOP w := w || 'x'; END LOOP; EXCEPTION WHEN check_violation THEN END;
    RETURN concat_ws(' ', cardinality(a), a[cardinality(a)], cardinality(b), w);
END $$;
SELECT fill(4000);
ALTER DOMAIN few ADD CONSTRAINT fewer CHECK (cardinality(VALUE) <= 2000);
SELECT fill(4000);
ALTER DOMAIN few DROP CONSTRAINT fewer;
ALTER DOMAIN few DROP CONSTRAINT few_check;
SELECT fill(4000);
DO $$ DECLARE a few := '{}';
BEGIN
    FOR i IN 1..3000 LOOP
        IF i = 2500 THEN ALTER DOMAIN few ADD CHECK (cardinality(VALUE) < 2600); END IF;
        a := a || i;
    END LOOP;
END $$;
DROP FUNCTION fill;
DROP DOMAIN few, word;
