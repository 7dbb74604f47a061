-- A deferrable key is checked at the end of the statement or of the transaction.
CREATE TABLE seat (no int PRIMARY KEY DEFERRABLE, guest text, UNIQUE (guest) INITIALLY DEFERRED);
INSERT INTO seat SELECT i, 'g' || i FROM generate_series(1, 300) i;
UPDATE seat SET no = no + 1;
UPDATE seat SET no = 5 WHERE no = 6;
INSERT INTO seat VALUES (900, 'x'), (900, 'y');
INSERT INTO seat VALUES (900, NULL), (901, NULL);
COPY seat FROM stdin;
2	copied
\.
BEGIN;
INSERT INTO seat VALUES (1, 'g1');
SELECT no FROM seat WHERE guest = 'g1' ORDER BY 1;
SAVEPOINT s;
DELETE FROM seat WHERE no = 2;
SET CONSTRAINTS ALL IMMEDIATE;
ROLLBACK TO s;
UPDATE seat SET no = 0 WHERE no = 1;
COMMIT;
BEGIN;
SET CONSTRAINTS seat_pkey DEFERRED;
UPDATE seat SET no = 3 WHERE guest = 'g1';
UPDATE seat SET no = 2 WHERE guest = 'g2';
COMMIT;
BEGIN;
INSERT INTO seat VALUES (1, 'g1');
ALTER TABLE seat DROP CONSTRAINT seat_guest_key;
ROLLBACK;
INSERT INTO seat VALUES (1, 'z') ON CONFLICT DO NOTHING;
INSERT INTO seat VALUES (1, 'z') ON CONFLICT (no) DO NOTHING;
SELECT guest FROM seat GROUP BY no;
CREATE TABLE ticket (no int REFERENCES seat);
CREATE TABLE ticket (guest text REFERENCES seat (guest));
ALTER TABLE seat ALTER no TYPE bigint USING no / 900;
ALTER TABLE seat ALTER no TYPE bigint;
CREATE TABLE bench (LIKE seat INCLUDING ALL);
\d bench
\d seat_guest_key
SELECT constraint_name, is_deferrable, initially_deferred FROM information_schema.table_constraints
WHERE table_name = 'seat' AND constraint_type <> 'CHECK' ORDER BY 1;
CREATE TEMP TABLE stool (a int UNIQUE, b int UNIQUE NULLS NOT DISTINCT DEFERRABLE);
INSERT INTO stool VALUES (1, NULL), (2, 2);
INSERT INTO stool VALUES (2, 3) ON CONFLICT (a) DO UPDATE SET b = NULL;
DROP TABLE seat, bench, stool;
