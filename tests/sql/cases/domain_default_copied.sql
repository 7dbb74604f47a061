-- A domain over a domain copies the default when it is made, also the lack of one.
CREATE DOMAIN base AS int;
CREATE DOMAIN early AS base;
ALTER DOMAIN base SET DEFAULT 1;
CREATE DOMAIN late AS base;
CREATE DOMAIN later AS late;
CREATE DOMAIN dropped AS base;
CREATE DOMAIN nulled AS base DEFAULT NULL;
ALTER DOMAIN dropped DROP DEFAULT;
CREATE DOMAIN over_dropped AS dropped;
CREATE TABLE t (a base, b early, c late, d later, e dropped, f nulled, g over_dropped);
ALTER DOMAIN base SET DEFAULT 2;
ALTER DOMAIN late SET DEFAULT 3;
INSERT INTO t DEFAULT VALUES;
ALTER TABLE t ADD h early, ADD i later;
SELECT * FROM t;
SELECT typname, typdefault FROM pg_type WHERE typtype = 'd' AND typnamespace = 'public'::regnamespace AND typname <> 'nulled' ORDER BY 1;
DROP TABLE t;
DROP DOMAIN over_dropped, nulled, dropped, later, late, early, base;

-- The copy needs the sequence as the original did.
CREATE SEQUENCE s;
CREATE DOMAIN counted AS int DEFAULT nextval('s');
CREATE DOMAIN counted_too AS counted;
ALTER DOMAIN counted DROP DEFAULT;
DROP SEQUENCE s;
DROP DOMAIN counted_too, counted;
DROP SEQUENCE s;
