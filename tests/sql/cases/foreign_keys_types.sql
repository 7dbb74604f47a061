-- A foreign key compares as the referenced index does; actions run before checks.
CREATE TABLE code (c char(3) UNIQUE, r real UNIQUE, n numeric UNIQUE, up numeric REFERENCES code (n) ON UPDATE CASCADE);
CREATE TABLE coded (c text REFERENCES code (c), r numeric);
INSERT INTO code VALUES ('a', 0.1, 1);
INSERT INTO coded VALUES ('a ', 0.1);
ALTER TABLE coded ADD FOREIGN KEY (r) REFERENCES code (r);
UPDATE code SET r = 2;
UPDATE code SET n = 5, up = 1;
UPDATE code SET n = 5.00;
TABLE code;
ALTER TABLE coded ADD g numeric GENERATED ALWAYS AS (r) STORED REFERENCES code (n) ON DELETE SET NULL;
DROP TABLE coded, code;
\set VERBOSITY terse
CREATE TEMP TABLE emptied (id int PRIMARY KEY) ON COMMIT DELETE ROWS;
CREATE TEMP TABLE orphaned (id int REFERENCES emptied);
DROP TABLE emptied;
