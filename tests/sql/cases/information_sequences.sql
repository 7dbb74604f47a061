-- information_schema.sequences leaves out those of identity columns.
CREATE TABLE t (a serial, b int GENERATED ALWAYS AS IDENTITY);
CREATE SEQUENCE s AS smallint INCREMENT -2 CYCLE;
SELECT * FROM information_schema.sequences ORDER BY sequence_name;
DROP TABLE t;
DROP SEQUENCE s;
