-- COLLATE "C" knows the case of ASCII letters only.
CREATE TABLE word (w text, v varchar(9));
INSERT INTO word VALUES ('Éclair à', 'Öl'), (NULL, '');
CREATE VIEW cased AS
SELECT upper(w COLLATE "C"), lower(v COLLATE "POSIX"), upper(w) COLLATE "C" AS late,
       upper(lower(w COLLATE "C") || 'ü') AS nested, upper(w COLLATE "default") AS usual,
       w COLLATE "C" ILIKE 'éC%' AS a, w ILIKE 'ÉC%' COLLATE "C" AS b, v COLLATE "C" NOT ILIKE 'öl' AS c
FROM word;
SELECT * FROM cased ORDER BY 1;
CREATE UNIQUE INDEX ON word (lower(v COLLATE "C"));
INSERT INTO word VALUES ('', 'öl');
DROP TABLE word CASCADE;
-- A literal with a collation still gets its type from the other operand.
SELECT 'a'::char(3) = 'a ' COLLATE "C" AS padded, 1 = '1' COLLATE "C" AS number, upper('é' COLLATE "C");
