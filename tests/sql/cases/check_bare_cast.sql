-- A CHECK keeps a cast that only drops a length or precision.
CREATE DOMAIN code AS varchar(5) CONSTRAINT filled CHECK (VALUE::varchar <> '');
CREATE TABLE item (
    price numeric(5,2) CONSTRAINT halved CHECK (price::numeric / 2 > 0),
    free numeric CONSTRAINT free CHECK (free::numeric > 0),
    name varchar(9) CONSTRAINT listed CHECK (name::varchar IN ('a', 'b') AND name IN ('a', 'c')),
    letter char(2) CONSTRAINT letter CHECK (letter::bpchar <> 'x' AND letter <> 'y'),
    c code CONSTRAINT coded CHECK (c::varchar <> 'x' AND c <> 'y'),
    at timestamp(0) CONSTRAINT at CHECK (coalesce(at::timestamp, 'epoch') >= 'epoch'));
CREATE VIEW shown AS SELECT conrelid::regclass::text, conname, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) AS pretty
    FROM pg_constraint WHERE connamespace = 'public'::regnamespace ORDER BY 1, 2;
TABLE shown;
INSERT INTO item (price) VALUES (0);
-- The cast keeps the division exact after a change of the type.
ALTER TABLE item ALTER price TYPE int;
INSERT INTO item (price) VALUES (1);
SELECT * FROM shown WHERE conname = 'halved';
DROP TABLE item;
DROP DOMAIN code;
-- Copies keep it.
CREATE TABLE parent (k int, price numeric(5,2) CONSTRAINT positive CHECK (price::numeric > 0));
CREATE TABLE child (CONSTRAINT positive CHECK (price::numeric > 0)) INHERITS (parent);
CREATE TABLE parted (LIKE parent INCLUDING CONSTRAINTS) PARTITION BY LIST (k);
CREATE TABLE made PARTITION OF parted FOR VALUES IN (1);
CREATE TABLE attached (LIKE parent INCLUDING CONSTRAINTS);
ALTER TABLE parted ATTACH PARTITION attached FOR VALUES IN (2);
ALTER TABLE parent ALTER price TYPE numeric(7,2);
ALTER TABLE parted ALTER price TYPE numeric(7,2);
TABLE shown;
DROP VIEW shown;
DROP TABLE child, parent, parted;
