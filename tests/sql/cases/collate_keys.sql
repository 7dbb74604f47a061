-- The keys of DISTINCT ON and of partitions keep their COLLATE.
CREATE TABLE words (a text);
INSERT INTO words VALUES ('b'), ('a'), ('b');
CREATE VIEW unordered AS SELECT DISTINCT ON (a COLLATE "C") a FROM words;
CREATE VIEW ordered AS SELECT DISTINCT ON (a COLLATE "C") a FROM words ORDER BY a COLLATE "C" DESC, a;
SELECT pg_get_viewdef('unordered'), pg_get_viewdef('ordered');
TABLE ordered;
DROP VIEW unordered, ordered;
DROP TABLE words;

CREATE TABLE keyed (a text, b text COLLATE "C", n int)
  PARTITION BY RANGE (a COLLATE "C", (a COLLATE "POSIX"), b, b COLLATE "C", reverse(a) COLLATE "C", (reverse(a) COLLATE "C"), n);
SELECT pg_get_partkeydef(partrelid), partcollation FROM pg_partitioned_table;
DROP TABLE keyed;
CREATE TABLE keyed (a text) PARTITION BY LIST (a COLLATE "C");
CREATE TABLE first_key PARTITION OF keyed FOR VALUES IN ('a');
INSERT INTO keyed VALUES ('a'), ('b');
DROP TABLE keyed;
\set VERBOSITY sqlstate
CREATE TABLE keyed (n int) PARTITION BY LIST (n COLLATE "C");
CREATE TABLE keyed (a text) PARTITION BY LIST (a COLLATE nowhere);
