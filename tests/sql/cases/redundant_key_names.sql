-- Of keys over the same columns one is created. If it has no name, it takes that of another.
CREATE TABLE t (a int PRIMARY KEY, CONSTRAINT u UNIQUE (a));
SELECT conname, contype FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1;
DROP TABLE t;
CREATE TABLE t (a int CONSTRAINT u UNIQUE, CONSTRAINT p PRIMARY KEY (a));
SELECT conname, contype FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1;
DROP TABLE t;
CREATE TABLE t (a int UNIQUE, b int UNIQUE, UNIQUE (a), CONSTRAINT u UNIQUE (a), CONSTRAINT v UNIQUE (a));
SELECT conname, contype FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1;
DROP TABLE t;
