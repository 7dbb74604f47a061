-- DO leaves ROW_COUNT alone, and an expression sets it if it is a query of its own.
DO $$DECLARE x int; n int; BEGIN
  PERFORM generate_series(1, 7);
  DO 'BEGIN END';
  x := random();
  BEGIN x := (SELECT 1 / 0); EXCEPTION WHEN division_by_zero THEN END;
  GET DIAGNOSTICS n = ROW_COUNT;
  RAISE NOTICE '% %', n, found;
  x := (SELECT 1 WHERE false);
  GET DIAGNOSTICS n = ROW_COUNT;
  RAISE NOTICE '% %', n, found;
  x := 1 WHERE false;
  GET DIAGNOSTICS n = ROW_COUNT;
  RAISE NOTICE '% %', n, found;
END$$;
