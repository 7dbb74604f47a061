-- pg_get_expr() shows the CHECK of a domain, and the pretty form of an index has ONLY and no needless schema.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN code AS text CHECK (length(VALUE) = 3) CHECK (VALUE <> '$1');
CREATE TABLE item (n int CHECK (n < 9));
SELECT conname, pg_get_expr(conbin, conrelid), pg_get_expr(conbin, conrelid, true) FROM pg_constraint WHERE connamespace = current_schema::regnamespace ORDER BY 1;
CREATE SCHEMA aside;
CREATE TABLE aside.item (n int);
CREATE TABLE part (n int) PARTITION BY LIST (n);
CREATE INDEX near ON item (n);
CREATE INDEX far ON aside.item (n);
CREATE INDEX whole ON part (n);
SELECT pg_get_indexdef(i, 0, true), pg_get_indexdef(i, 0, false) FROM unnest('{near, aside.far, whole}'::regclass[]) i;
DROP SCHEMA aside CASCADE;
DROP TABLE item, part;
DROP DOMAIN positive, code;
