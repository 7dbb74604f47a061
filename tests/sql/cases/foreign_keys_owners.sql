-- Foreign keys between the tables of two roles.
CREATE ROLE lender;
CREATE ROLE borrower;
CREATE SCHEMA lent AUTHORIZATION lender;
CREATE SCHEMA borrowed AUTHORIZATION borrower;

-- A key's statements run as the referring table's owner. They must not run the other role's code.
SET ROLE lender;
CREATE FUNCTION lent.is_own() RETURNS boolean LANGUAGE sql AS $$ SELECT current_user = 'lender' $$;
CREATE DOMAIN lent.number AS int CHECK (lent.is_own());
CREATE TYPE lent.pair AS (n lent.number);
CREATE TABLE lent.pk (id lent.number UNIQUE, pair lent.pair UNIQUE, list lent.number[] UNIQUE);
INSERT INTO lent.pk VALUES (1, ROW(1), '{1}'), (2, ROW(2), '{2}');
RESET ROLE;
CREATE DOMAIN borrowed.small AS int CHECK (VALUE < 10);
CREATE TABLE borrowed.fk (id borrowed.small REFERENCES lent.pk (id) ON UPDATE CASCADE ON DELETE SET NULL,
    pair lent.pair REFERENCES lent.pk (pair), list lent.number[] REFERENCES lent.pk (list));
ALTER TABLE borrowed.fk OWNER TO borrower;
INSERT INTO borrowed.fk (id) VALUES (1), (2);
SET ROLE lender;
UPDATE lent.pk SET id = 3 WHERE id = 1;
\set VERBOSITY sqlstate
UPDATE lent.pk SET id = 10 WHERE id = 3;
\set VERBOSITY default
DELETE FROM lent.pk WHERE id = 2;
RESET ROLE;
SELECT id FROM borrowed.fk ORDER BY id;
DROP TABLE borrowed.fk, lent.pk;

-- So a key that violates a NOT VALID check can be deleted.
CREATE TABLE lent.pk (id borrowed.small PRIMARY KEY);
CREATE TABLE borrowed.fk (id borrowed.small REFERENCES lent.pk ON DELETE CASCADE);
INSERT INTO lent.pk VALUES (-1);
ALTER DOMAIN borrowed.small ADD CHECK (VALUE > 0) NOT VALID;
INSERT INTO borrowed.fk TABLE lent.pk;
DELETE FROM lent.pk;
TABLE borrowed.fk;
DROP TABLE borrowed.fk, lent.pk;

-- A new partition inherits a key without any privilege on what the key refers to.
CREATE TABLE lent.pk (k int, id int, PRIMARY KEY (k, id));
INSERT INTO lent.pk VALUES (1, 1), (2, 2);
CREATE TABLE borrowed.fk (k int, id int, CONSTRAINT key FOREIGN KEY (k, id) REFERENCES lent.pk) PARTITION BY LIST (k);
ALTER TABLE borrowed.fk OWNER TO borrower;
SET ROLE borrower;
CREATE TABLE borrowed.fk1 PARTITION OF borrowed.fk FOR VALUES IN (1);
CREATE TABLE borrowed.fk2 (id int CONSTRAINT key CHECK (id > 0), k int);
INSERT INTO borrowed.fk2 VALUES (2, 2), (3, 2);
\set VERBOSITY sqlstate
ALTER TABLE borrowed.fk ATTACH PARTITION borrowed.fk2 FOR VALUES IN (2);
\set VERBOSITY default
DELETE FROM borrowed.fk2 WHERE id = 3;
ALTER TABLE borrowed.fk ATTACH PARTITION borrowed.fk2 FOR VALUES IN (2);
RESET ROLE;
SELECT conrelid::regclass, conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f'
    ORDER BY conrelid::regclass::text;

SET client_min_messages = warning;
DROP OWNED BY lender, borrower CASCADE;
DROP ROLE lender, borrower;
