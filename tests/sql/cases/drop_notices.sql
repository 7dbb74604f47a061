-- Which dependents a DROP names, and in which order.
CREATE SCHEMA hall;
CREATE TABLE hall.first (a int);
CREATE TYPE hall.mood AS ENUM ('ok');
CREATE TABLE outside (m hall.mood);
CREATE TABLE hall.whole (a int) PARTITION BY LIST (a);
CREATE TABLE hall.part PARTITION OF hall.whole FOR VALUES IN (1) PARTITION BY LIST (a);
CREATE TABLE hall.leaf PARTITION OF hall.part FOR VALUES IN (1);
CREATE FUNCTION hall.is_fine(int) RETURNS bool LANGUAGE sql AS 'SELECT true';
CREATE DOMAIN hall.fine AS int CHECK (hall.is_fine(VALUE));
CREATE DOMAIN fine_outside AS int CHECK (hall.is_fine(VALUE));
CREATE TABLE split (a int) PARTITION BY LIST (a);
CREATE TABLE hall.guest PARTITION OF split DEFAULT;
CREATE VIEW over_guest AS TABLE hall.guest;
CREATE DOMAIN hall.feeling AS hall.mood;
DROP SCHEMA hall CASCADE;
DROP TABLE outside, split;
DROP DOMAIN fine_outside;

CREATE TABLE elder (a int);
CREATE VIEW early AS TABLE ONLY elder;
CREATE TABLE one () INHERITS (elder);
CREATE TABLE two () INHERITS (elder);
CREATE VIEW over_one AS TABLE one;
CREATE VIEW late AS TABLE elder;
CREATE TABLE three () INHERITS (elder);
DROP TABLE elder;
DROP TABLE elder CASCADE;
