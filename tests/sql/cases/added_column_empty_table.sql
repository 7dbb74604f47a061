-- A column that is added to an empty table keeps its default for older rows, too.
CREATE TABLE bare (a int);
ALTER TABLE bare ADD b int NOT NULL DEFAULT 3 + 4, ADD c text DEFAULT 'x';
SELECT attname, atthasmissing, attmissingval FROM pg_attribute WHERE attrelid = 'bare'::regclass AND attnum > 0 ORDER BY 1;
INSERT INTO bare VALUES (1, 2, NULL);
TABLE bare;
DROP TABLE bare;
