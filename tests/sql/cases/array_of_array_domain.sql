-- A domain over an array can be the element of a polymorphic function.
CREATE DOMAIN numbers AS int[] CHECK (cardinality(VALUE) < 3);
CREATE TABLE lists (many numbers[], one numbers);
INSERT INTO lists VALUES ('{"{1,2}","{3}"}', '{3}');
SELECT many || one, one || many, pg_typeof(many || one), one || 1 FROM lists;
SELECT array_position(many, one), array_remove(many, one), array_fill(one, '{2}') FROM lists;
SELECT array_replace(many, one, '{4}') FROM lists;
SELECT array_append(many, '{1,2,3}') FROM lists;
DROP TABLE lists;
DROP DOMAIN numbers;
