-- CREATE PROCEDURE and CALL: bodies that write, arguments, privileges.
CREATE TABLE parent (id int PRIMARY KEY, note text);
CREATE TABLE child (id int REFERENCES parent ON DELETE CASCADE);
CREATE PROCEDURE add(key int, words text DEFAULT 'none') LANGUAGE sql AS $$
  INSERT INTO parent VALUES (key, words);
  INSERT INTO child SELECT id FROM parent WHERE id = add.key;
  UPDATE parent SET note = note || (SELECT count(*) FROM child) WHERE id = $1;
$$;
CREATE PROCEDURE remove(VARIADIC keys int[]) LANGUAGE sql AS 'DELETE FROM parent WHERE id = ANY (keys); SELECT 1';
CREATE PROCEDURE nothing() LANGUAGE sql AS '';
CALL add(1);
CALL add(words => upper('two'), key => 1 + 1);
CALL public.add('3', NULL);
CALL nothing();
SELECT * FROM parent JOIN child USING (id) ORDER BY 1;
CALL add(1);
CALL remove(1, 3);
SELECT * FROM child;
BEGIN READ ONLY;
CALL nothing();
CALL add(4);
ROLLBACK;
-- kinds
CREATE FUNCTION f(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
SELECT add(1);
CALL f(1);
CALL abs(1);
CALL add(true);
CALL add(count(*));
CALL add(generate_series(1, 2));
DROP FUNCTION add(int, text);
DROP PROCEDURE f(int);
DROP PROCEDURE f;
DROP PROCEDURE add(bool);
CREATE OR REPLACE PROCEDURE f(int) LANGUAGE sql AS '';
CREATE PROCEDURE bad() LANGUAGE sql STRICT AS '';
\df add
\sf remove
-- privileges
CREATE ROLE caller;
CREATE PROCEDURE add_as_owner(int) SECURITY DEFINER SET search_path = public LANGUAGE sql AS 'INSERT INTO parent VALUES ($1, current_user)';
REVOKE ALL ON ALL PROCEDURES IN SCHEMA public FROM PUBLIC;
REVOKE ALL ON FUNCTION add FROM PUBLIC;
GRANT USAGE ON PROCEDURE add TO caller;
SET ROLE caller;
SELECT f(1);
CALL add(5);
DROP PROCEDURE add;
RESET ROLE;
GRANT EXECUTE ON PROCEDURE add, add_as_owner TO caller;
SET ROLE caller;
CALL add(5);
SET search_path = pg_catalog;
CALL public.add_as_owner(5);
SELECT current_user, current_schema;
RESET search_path;
RESET ROLE;
SELECT * FROM parent ORDER BY 1;
ALTER PROCEDURE nothing OWNER TO caller;
ALTER ROUTINE remove OWNER TO caller;
DROP OWNED BY caller;
DROP ROLE caller;
DROP PROCEDURE add, add_as_owner(int);
DROP FUNCTION f;
DROP TABLE child, parent;
