-- A column that ON DELETE SET NULL names twice is set once.
CREATE TABLE owner (id int PRIMARY KEY);
CREATE TABLE pet (owner int REFERENCES owner ON DELETE SET NULL (owner, owner));
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'pet'::regclass;
INSERT INTO owner VALUES (1);
INSERT INTO pet VALUES (1);
DELETE FROM owner;
SELECT owner IS NULL AS is_free FROM pet;
DROP TABLE pet, owner;
