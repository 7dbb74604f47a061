-- What LIKE, INHERITS and PARTITION OF copy needs no USAGE on its schema. What the user names does.
CREATE ROLE copier;
CREATE SCHEMA own AUTHORIZATION copier;
CREATE SCHEMA hidden;
CREATE FUNCTION hidden.f() RETURNS int IMMUTABLE RETURN 1;
CREATE COLLATION hidden.c FROM "C";
CREATE SEQUENCE hidden.s;
CREATE TYPE hidden.e AS ENUM ('a');
CREATE TABLE own.t (a int DEFAULT hidden.f() CHECK (a >= hidden.f()), b text CHECK (b COLLATE hidden.c > ''),
                    c int DEFAULT nextval('hidden.s'), d hidden.e DEFAULT 'a',
                    g int GENERATED ALWAYS AS (a + hidden.f()) STORED);
CREATE INDEX ON own.t ((a + hidden.f())) WHERE d = 'a';
CREATE TABLE own.p (LIKE own.t INCLUDING ALL) PARTITION BY LIST (a);
ALTER TABLE own.t OWNER TO copier;
ALTER TABLE own.p OWNER TO copier;
SET ROLE copier;
CREATE TABLE own.liked (LIKE own.t INCLUDING ALL);
CREATE TABLE own.child () INHERITS (own.t);
CREATE TABLE own.part PARTITION OF own.p DEFAULT;
INSERT INTO own.liked (c) VALUES (1) RETURNING *;
INSERT INTO own.child (c) VALUES (1) RETURNING *;
INSERT INTO own.part (c) VALUES (1) RETURNING *;
\set VERBOSITY sqlstate
CREATE TABLE own.x (LIKE own.t INCLUDING ALL, z int DEFAULT hidden.f());
CREATE TABLE own.x (LIKE own.t, z hidden.e);
CREATE TABLE own.x (a int DEFAULT hidden.f()) INHERITS (own.t);
CREATE TABLE own.x PARTITION OF own.p (CHECK (a > hidden.f())) FOR VALUES IN (5);
RESET ROLE;
SET client_min_messages = warning;
DROP SCHEMA own, hidden CASCADE;
DROP ROLE copier;
