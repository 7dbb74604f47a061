-- OR REPLACE keeps the collation of a column.
CREATE DATABASE collated;
\c collated
CREATE VIEW v AS SELECT 'a'::text COLLATE "C" AS a, 'b'::text AS b;
CREATE OR REPLACE VIEW v AS SELECT 'a'::text AS a, 'b'::text AS b;
CREATE OR REPLACE VIEW v AS SELECT 'x'::text COLLATE "C" AS a, 'y' COLLATE "default" AS b;
\c postgres
DROP DATABASE collated;
