-- Changes inside COPY and CREATE TABLE AS obey foreign keys and READ ONLY.
CREATE TABLE part (id int PRIMARY KEY, kind int, name text);
INSERT INTO part SELECT i, i % 3, 'p' || i FROM generate_series(1, 7) i;
CREATE TABLE stock (part_id int REFERENCES part ON DELETE CASCADE);
COPY (INSERT INTO stock VALUES (1), (2), (3) RETURNING *) TO STDOUT (FORMAT csv, HEADER);
COPY (WITH new AS (INSERT INTO stock VALUES (99)) SELECT WHERE false) TO STDOUT;
COPY (DELETE FROM part WHERE id = 1 RETURNING name) TO STDOUT;
COPY (DELETE FROM part) TO STDOUT;
CREATE TABLE archive AS WITH gone AS (DELETE FROM part WHERE id = 2 RETURNING *) TABLE gone;
SELECT * FROM stock, archive;
BEGIN READ ONLY;
COPY (DELETE FROM part RETURNING id) TO STDOUT;
ROLLBACK;
DROP TABLE stock, archive;
DROP TABLE part;
