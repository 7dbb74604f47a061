-- t.* in VALUES stands for the columns of t, also beside DEFAULT.
CREATE TABLE pair (a int, b text);
CREATE TABLE numbered (a text, b text, no int GENERATED ALWAYS AS IDENTITY);
INSERT INTO pair VALUES (1, 'x');
SELECT v.* FROM pair p, LATERAL (VALUES (p.*, 0), (2, 'y', 1), ((p).*, 2)) v;
MERGE INTO numbered USING pair p ON false WHEN NOT MATCHED THEN INSERT VALUES (p.*, DEFAULT);
CREATE RULE twice AS ON UPDATE TO pair DO INSERT INTO numbered VALUES (OLD.*, DEFAULT), (NEW.*, DEFAULT);
UPDATE pair SET a = 5;
SELECT * FROM numbered ORDER BY no;
\d pair
DROP TABLE pair, numbered;
