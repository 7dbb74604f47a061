-- An assignment computes its subscripts before its value.
CREATE SEQUENCE counter;
DO $$DECLARE a int[]; BEGIN
  a[nextval('counter')] := nextval('counter');
  a[nextval('counter')] := nextval('counter');
  a[nextval('counter'):5] := ARRAY[nextval('counter')];
  RAISE NOTICE '%', a;
END$$;
CREATE TABLE grid (a int[]);
INSERT INTO grid DEFAULT VALUES;
UPDATE grid SET a[nextval('counter')][nextval('counter')] = nextval('counter') RETURNING a;
DROP TABLE grid;
DROP SEQUENCE counter;
