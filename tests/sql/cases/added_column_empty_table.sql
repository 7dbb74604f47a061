-- A column that is added to an empty table keeps its default for older rows, too.
CREATE TABLE bare (a int);
ALTER TABLE bare ADD b int NOT NULL DEFAULT 3 + 4, ADD c text DEFAULT 'x';
SELECT attname, atthasmissing, attmissingval FROM pg_attribute WHERE attrelid = 'bare'::regclass AND attnum > 0 ORDER BY 1;
INSERT INTO bare VALUES (1, 2, NULL);
TABLE bare;
-- So does a column of a domain, unless the domain has constraints.
CREATE DOMAIN free AS varchar(3);
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN over_positive AS positive;
TRUNCATE bare;
ALTER TABLE bare ADD d free DEFAULT 'abc', ADD e free;
SELECT attname, atthasmissing, attmissingval FROM pg_attribute WHERE attrelid = 'bare'::regclass AND attname IN ('d', 'e') ORDER BY 1;
ALTER TABLE bare ADD f positive DEFAULT 1, ADD g over_positive DEFAULT 2;
SELECT attname, atthasmissing FROM pg_attribute WHERE attrelid = 'bare'::regclass AND attname IN ('f', 'g') ORDER BY 1;
DROP TABLE bare;
DROP DOMAIN free, over_positive, positive;
