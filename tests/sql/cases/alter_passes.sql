-- The commands of one ALTER TABLE may come in any order, and each USING reads the old row.
CREATE TABLE part (id int, up int, size int, label text);
INSERT INTO part VALUES (1, 1, 10, 'x'), (2, 1, 20, 'y');
ALTER TABLE part ADD FOREIGN KEY (up) REFERENCES part (id), ADD PRIMARY KEY (id);
ALTER TABLE part ADD low int CHECK (low < high), ADD high int;
ALTER TABLE part ADD twin int REFERENCES part (code), ADD code int UNIQUE;
ALTER TABLE part VALIDATE CONSTRAINT positive, ADD CONSTRAINT positive CHECK (size > 0) NOT VALID;
ALTER TABLE part ALTER size ADD GENERATED ALWAYS AS IDENTITY, ALTER size SET NOT NULL;
ALTER TABLE part ADD IF NOT EXISTS low int UNIQUE, SET WITHOUT OIDS;
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'part'::regclass ORDER BY 1;
SELECT constraint_name, check_clause FROM information_schema.check_constraints
WHERE constraint_schema = 'public' AND constraint_name !~ '^\d' ORDER BY 1;
ALTER TABLE part ALTER label TYPE varchar(5), ALTER label TYPE text;
DROP TABLE part;
CREATE TABLE pair (a int NOT NULL, b int DEFAULT 7, c varchar(3), UNIQUE (a, b), CHECK (a <> b));
INSERT INTO pair VALUES (1, 2, 'x'), (2, 1, 'y');
ALTER TABLE pair ADD d int DEFAULT 4;
ALTER TABLE pair ALTER a TYPE bigint USING b, ALTER b TYPE bigint USING a, ALTER c TYPE text;
ALTER TABLE pair ALTER d TYPE text, ALTER c TYPE text USING c || d + 1;
INSERT INTO pair (a) VALUES (3);
SELECT * FROM pair ORDER BY a;
INSERT INTO pair (a) VALUES (3);
DROP TABLE pair;
