-- The row of a partition converts to the row type of each table above it. Fields go by their names.
CREATE TABLE p (k int, w text) PARTITION BY LIST (k);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1, NULL) PARTITION BY LIST (w);
CREATE TABLE p11 (w text, k int);
ALTER TABLE p1 ATTACH PARTITION p11 DEFAULT;
INSERT INTO p VALUES (1, 'one'), (NULL, NULL);
SELECT p11, p11::p1, p11::p FROM p11 ORDER BY k;
SELECT p11::p FROM (VALUES (2)) v (k) LEFT JOIN p11 USING (k);
CREATE FUNCTION word(p) RETURNS text LANGUAGE sql AS 'SELECT $1.w';
SELECT word(p11) FROM p11 ORDER BY k;
CREATE TABLE kept (no int, r p11, above p);
INSERT INTO kept SELECT k, p11, p11 FROM p11;
INSERT INTO kept VALUES (2);
CREATE VIEW converted AS SELECT no, r::p, above, (SELECT p11::p FROM p11 WHERE k = no) AS found FROM kept;
SELECT * FROM converted ORDER BY no;
SELECT p::p1 FROM p;
DROP VIEW converted;
DROP FUNCTION word;
DROP TABLE kept, p;
