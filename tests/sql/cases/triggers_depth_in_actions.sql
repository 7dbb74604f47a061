-- The action of a foreign key counts as a trigger, by which a trigger tells a cascade from a direct change.
CREATE TABLE owner (id int PRIMARY KEY);
CREATE TABLE pet (id int PRIMARY KEY, owner int REFERENCES owner ON DELETE CASCADE ON UPDATE SET NULL);
CREATE TABLE toy (pet int REFERENCES pet ON DELETE CASCADE);
CREATE FUNCTION depth() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE NOTICE '% % % at depth %', TG_NAME, TG_OP, TG_TABLE_NAME, pg_trigger_depth();
    RETURN coalesce(NEW, OLD);
END $$;
CREATE TRIGGER earlier BEFORE UPDATE OR DELETE ON pet FOR EACH ROW EXECUTE FUNCTION depth();
CREATE TRIGGER later AFTER UPDATE OR DELETE ON pet FOR EACH ROW EXECUTE FUNCTION depth();
CREATE TRIGGER direct AFTER DELETE ON pet FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION depth();
CREATE TRIGGER earlier BEFORE DELETE ON toy FOR EACH ROW EXECUTE FUNCTION depth();
INSERT INTO owner VALUES (1), (2);
INSERT INTO pet VALUES (1, 1), (2, 2);
INSERT INTO toy VALUES (1), (2);
DELETE FROM owner WHERE id = 1;
UPDATE owner SET id = 3;
DELETE FROM pet;
SELECT pg_trigger_depth();
DROP TABLE toy, pet, owner;
DROP FUNCTION depth;
