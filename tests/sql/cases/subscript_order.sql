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
-- A slice takes its upper bounds first.
ALTER SEQUENCE counter RESTART;
SELECT ('{1,2,3,4}'::int[])[nextval('counter'):nextval('counter') + 2];
UPDATE grid SET a = NULL;
UPDATE grid SET a[nextval('counter') - 2:nextval('counter')][nextval('counter') - 2:nextval('counter')] = ARRAY[[nextval('counter')]] RETURNING a;
-- One row of VALUES is computed with the subscripts, and several rows before them.
ALTER TABLE grid ADD b int;
INSERT INTO grid (b, a[nextval('counter')]) VALUES (nextval('counter'), nextval('counter')) RETURNING *;
INSERT INTO grid (a[nextval('counter')]) VALUES (nextval('counter')), (nextval('counter')) RETURNING a;
DROP TABLE grid;
DROP SEQUENCE counter;
