-- In a CHECK or a generated column, tableoid is the table that has the row.
CREATE TABLE p (a text CONSTRAINT own CHECK (tableoid::regclass::text = a));
CREATE TABLE kid () INHERITS (p);
CREATE TABLE alike (LIKE p INCLUDING CONSTRAINTS);
INSERT INTO p VALUES ('p');
INSERT INTO p VALUES ('kid');
INSERT INTO kid VALUES ('kid');
INSERT INTO kid VALUES ('p');
INSERT INTO alike VALUES ('alike');
UPDATE p SET a = a;
UPDATE p SET a = 'p';
ALTER TABLE p ADD CONSTRAINT first CHECK (tableoid::regclass::text = 'p');
ALTER TABLE p ADD CONSTRAINT again CHECK (tableoid::regclass::text = a AND tableoid > 0);
ALTER TABLE p ALTER a TYPE varchar(9);
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'again' AND conrelid = 'kid'::regclass;
SELECT a FROM p WHERE a = 'kid';
CREATE TABLE whole (a text CHECK (tableoid::regclass::text = a)) PARTITION BY LIST (a);
CREATE TABLE part PARTITION OF whole DEFAULT;
INSERT INTO whole VALUES ('part');
INSERT INTO whole VALUES ('whole');
ALTER TABLE whole ADD CHECK (tableoid::regclass::text = 'part');
CREATE TABLE g (a int, b oid GENERATED ALWAYS AS (tableoid) STORED);
CREATE TABLE g_kid () INHERITS (g);
INSERT INTO g VALUES (1);
INSERT INTO g_kid VALUES (2);
ALTER TABLE g ADD c oid GENERATED ALWAYS AS (tableoid) STORED;
UPDATE g SET a = a + 1;
SELECT a, b::regclass, c::regclass FROM g ORDER BY 1;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'g'::regclass;
ALTER TABLE g ADD CHECK (tableoid = 0) NOT VALID;
\set VERBOSITY terse
INSERT INTO g VALUES (NULL);
DROP TABLE kid, p, alike, whole, g_kid, g;

-- A generated column has the number of the partition, whichever table the statement names.
CREATE TABLE homes (a int, home oid GENERATED ALWAYS AS (tableoid) STORED, CHECK (home = tableoid)) PARTITION BY LIST (a);
CREATE TABLE home_1 PARTITION OF homes FOR VALUES IN (1);
CREATE TABLE home_2 PARTITION OF homes DEFAULT;
INSERT INTO homes VALUES (1), (2) RETURNING a, home::regclass;
UPDATE homes SET a = 3 WHERE a = 2 RETURNING a, home::regclass;
SELECT a, home::regclass FROM homes ORDER BY 1;
DROP TABLE homes;
