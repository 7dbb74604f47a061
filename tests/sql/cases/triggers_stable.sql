-- A STABLE trigger function reads the rows as they were before its statement, also behind a volatile one.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE counted (id int REFERENCES parent ON DELETE CASCADE);
INSERT INTO parent SELECT generate_series(1, 9);
CREATE FUNCTION count_stable() RETURNS trigger STABLE LANGUAGE plpgsql AS
  'BEGIN RAISE NOTICE ''stable % %: %'', TG_OP, TG_LEVEL, (SELECT sum(id) FROM counted); RETURN NULL; END';
CREATE FUNCTION count_volatile() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN RAISE NOTICE ''volatile %: %'', TG_OP, (SELECT sum(id) FROM counted); RETURN NULL; END';
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON counted FOR EACH ROW EXECUTE FUNCTION count_volatile();
CREATE TRIGGER b AFTER INSERT OR UPDATE OR DELETE ON counted FOR EACH ROW EXECUTE FUNCTION count_stable();
CREATE TRIGGER c AFTER INSERT OR UPDATE OR DELETE ON counted EXECUTE FUNCTION count_stable();
INSERT INTO counted VALUES (1), (2);
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO counted VALUES (3) RETURNING id;
UPDATE counted SET id = 4 WHERE id = 3;
COMMIT;
COPY counted FROM stdin;
5
\.
DO 'BEGIN INSERT INTO counted VALUES (6); DELETE FROM counted WHERE id = 1; END';
DELETE FROM parent WHERE id = 2;
DROP TABLE counted, parent;
DROP FUNCTION count_stable, count_volatile;
