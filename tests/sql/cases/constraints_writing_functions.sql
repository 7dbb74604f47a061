-- A function that a new constraint calls is bound by that constraint when it writes.
\set SHOW_CONTEXT never
CREATE TABLE todo (command text);
CREATE FUNCTION positive(n bigint) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE
    next text;
BEGIN
    DELETE FROM todo RETURNING command INTO next;
    IF FOUND THEN
        EXECUTE next;
    END IF;
    RETURN n > 0;
END $$;
CREATE DOMAIN amount AS int;
CREATE TABLE t (a int, b amount);
INSERT INTO t VALUES (1, 1);
INSERT INTO todo VALUES ('INSERT INTO t VALUES (-1, -1)');
ALTER TABLE t ADD CHECK (positive(a));
ALTER TABLE t ADD c int DEFAULT 1 CHECK (positive(a));
ALTER DOMAIN amount ADD CHECK (positive(VALUE));
UPDATE todo SET command = 'UPDATE t SET a = -1';
ALTER TABLE t ADD CHECK (positive(a));
UPDATE todo SET command = 'INSERT INTO t VALUES (2, NULL)';
ALTER TABLE t ADD CHECK (positive(a)), ALTER b SET NOT NULL;
UPDATE todo SET command = 'INSERT INTO t VALUES (1, 1)';
ALTER TABLE t ADD CHECK (positive(a)), ADD UNIQUE (a);
ALTER TABLE t ADD CHECK (positive(a));
TABLE t;

-- Constraints that a change of types makes again.
CREATE TABLE r (id int PRIMARY KEY);
ALTER TABLE t ADD c int, ADD d int REFERENCES r INITIALLY DEFERRED, ADD FOREIGN KEY (c) REFERENCES r NOT VALID,
    ADD CHECK (c > 0) NOT VALID;
INSERT INTO todo VALUES ('INSERT INTO t VALUES (-1)');
ALTER TABLE t ALTER a TYPE bigint;
UPDATE todo SET command = 'INSERT INTO t VALUES (1, 1, 7)';
ALTER TABLE t ALTER a TYPE bigint, ALTER c TYPE bigint;
UPDATE todo SET command = 'INSERT INTO t VALUES (1, 1, -7)';
ALTER TABLE t ALTER a TYPE bigint, ALTER c TYPE bigint;
-- A deferred check outlives a later rewrite, or the statement fails. The errors differ.
UPDATE todo SET command = 'INSERT INTO t VALUES (5); DELETE FROM t WHERE a = 5; INSERT INTO t VALUES (1, 1, NULL, 7)';
\! psql -Xqc 'ALTER TABLE t ALTER a TYPE bigint, ADD z float8 DEFAULT random()' 2>&1 | grep -c ^ERROR
SELECT count(d) FROM t;
DROP TABLE t, r, todo;
DROP DOMAIN amount;
DROP FUNCTION positive;
