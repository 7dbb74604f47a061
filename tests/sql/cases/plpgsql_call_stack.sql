-- GET DIAGNOSTICS .. PG_CONTEXT.
CREATE FUNCTION stack(n int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE s text;
BEGIN
  IF n > 0 THEN RETURN stack(n - 1); END IF;
  GET DIAGNOSTICS s = PG_CONTEXT;
  RAISE NOTICE '%', s;
  RETURN s;
END $$;
SELECT stack(2);
CREATE FUNCTION stacks() RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
  RETURN NEXT stack(0);
  RETURN QUERY SELECT stack(0);
  RETURN QUERY EXECUTE 'SELECT stack($1)' USING 0;
END $$;
SELECT count(*) FROM stacks();
CREATE PROCEDURE show_stack() LANGUAGE plpgsql AS $$ BEGIN PERFORM stack(0); END $$;
CREATE TABLE noted (s text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.s := stack(0); RETURN NEW; END $$;
CREATE TRIGGER early BEFORE INSERT ON noted FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER late AFTER INSERT ON noted FOR EACH ROW EXECUTE FUNCTION note();
DO $$
DECLARE
  s text := stack(0);
  n int;
BEGIN
  s := stack(0) FROM generate_series(1, 1);
  SELECT stack(0) INTO s;
  EXECUTE 'SELECT stack(0)' INTO s USING stack(0);
  FOR s IN SELECT stack(0) LOOP
    s := stack(0);
  END LOOP;
  FOR s IN EXECUTE 'SELECT stack(0)' LOOP END LOOP;
  WHILE stack(0) = '' LOOP END LOOP;
  CALL show_stack();
  INSERT INTO noted VALUES ('');
  BEGIN
    PERFORM 1 / (length(stack(0)) * 0);
  EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS s = PG_CONTEXT;
    RAISE NOTICE '%', s;
    GET CURRENT DIAGNOSTICS n = ROW_COUNT, s = PG_CONTEXT;
    RAISE NOTICE '%', s;
  END;
END $$;
CREATE DOMAIN checked AS int CHECK (stack(0) <> '');
CREATE FUNCTION give_checked() RETURNS checked LANGUAGE plpgsql AS $$
DECLARE c checked;
BEGIN
  c := 1 FROM generate_series(1, 1);
  RETURN 2;
END $$;
SELECT give_checked();
DROP FUNCTION give_checked;
DROP DOMAIN checked;
SET client_min_messages = warning;
SELECT length(stack(100));
RESET client_min_messages;
DROP TABLE noted;
DROP PROCEDURE show_stack;
DROP FUNCTION stack, stacks, note;
