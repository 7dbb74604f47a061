-- Columns that share a constraint change their types together; comments and parameters stay.
CREATE TABLE node (id int PRIMARY KEY, up int REFERENCES node, size int, twice int GENERATED ALWAYS AS (size * 2) STORED, CHECK (up < id));
CREATE INDEX node_up ON node (up, (id = up)) WITH (fillfactor = 60);
COMMENT ON INDEX node_up IS 'children';
COMMENT ON CONSTRAINT node_pkey ON node IS 'key';
COMMENT ON CONSTRAINT node_check ON node IS 'no ring';
INSERT INTO node VALUES (1, NULL, 1), (2, 1, 2);
ALTER TABLE node ALTER id TYPE text, ALTER up TYPE text, ALTER twice TYPE numeric(4, 1);
INSERT INTO node VALUES ('3', '1', 3);
SELECT * FROM node ORDER BY 1;
SELECT conname, pg_get_constraintdef(oid), obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conrelid = 'node'::regclass ORDER BY 1;
SELECT reloptions, obj_description(oid, 'pg_class') FROM pg_class WHERE relname = 'node_up';
ALTER TABLE node ADD seen timestamptz, ADD day date GENERATED ALWAYS AS (seen::date) STORED;
DROP TABLE node;
