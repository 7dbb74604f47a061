-- ALTER TABLE creates an index or a sequence only for a role that may create in the schema.
CREATE ROLE table_owner;
CREATE TABLE t (a int NOT NULL);
CREATE UNIQUE INDEX by_a ON t (a);
ALTER TABLE t OWNER TO table_owner;
SET ROLE table_owner;
ALTER TABLE t ADD UNIQUE (a);
ALTER TABLE t ADD b int PRIMARY KEY;
ALTER TABLE t ADD c serial;
ALTER TABLE t ALTER a ADD GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME any_name);
ALTER TABLE t ADD UNIQUE USING INDEX by_a;
ALTER TABLE t ADD d int CHECK (d > 0);
ALTER TABLE t ALTER a TYPE int8;
CREATE TEMP TABLE own (a serial);
ALTER TABLE own ADD b serial UNIQUE;
RESET ROLE;
DROP TABLE t, own;
DROP ROLE table_owner;
