-- A polymorphic function keeps the domain of an argument beside a parameter without a type.
CREATE DOMAIN word AS varchar(5) CHECK (VALUE <> '');
CREATE TABLE tagged (w word, a word[]);
INSERT INTO tagged VALUES ('a', '{a,b}');
PREPARE more AS SELECT array_append(a, $1) AS b, pg_typeof(a || $2), pg_typeof(lag(w, 1, $1) OVER ()) FROM tagged;
PREPARE stored AS UPDATE tagged SET a = array_replace(a, $1, $1) || array_prepend($1, a) RETURNING a;
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY 1;
EXECUTE more('c', '{d}');
ALTER TABLE tagged ADD other int;
EXECUTE more(NULL, NULL);
EXECUTE stored('c');
EXECUTE stored('');
SELECT array_remove(a, $1) FROM tagged \gdesc
DEALLOCATE ALL;
DROP TABLE tagged;
DROP DOMAIN word;
