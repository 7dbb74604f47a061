-- A new foreign key is not satisfied by a row in a child of the referenced table.
CREATE TABLE keys (id int PRIMARY KEY);
CREATE TABLE more_keys () INHERITS (keys);
CREATE TABLE users (id int);
INSERT INTO more_keys VALUES (1);
INSERT INTO users VALUES (1);
ALTER TABLE users ADD FOREIGN KEY (id) REFERENCES keys;
ALTER TABLE users ADD CONSTRAINT later FOREIGN KEY (id) REFERENCES keys NOT VALID;
ALTER TABLE users VALIDATE CONSTRAINT later;

-- A row in a child of the referencing table does not hold a partition back.
CREATE TABLE whole (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE part PARTITION OF whole FOR VALUES IN (1);
CREATE TABLE notes (id int REFERENCES whole);
CREATE TABLE more_notes () INHERITS (notes);
INSERT INTO whole VALUES (1);
INSERT INTO more_notes VALUES (1);
ALTER TABLE whole DETACH PARTITION part;
DROP TABLE users, more_keys, keys, more_notes, notes, whole, part;
