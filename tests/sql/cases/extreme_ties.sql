-- Which of several equal values min() and max() give.
CREATE EXTENSION citext;
CREATE TABLE ties (n numeric, i interval, f float8, a numeric[], c bpchar, t citext);
INSERT INTO ties VALUES (1.0, '1 day', 0, '{1.0}', 'a', 'a'), (1.00, '24 hours', '-0', '{1.00}', 'a ', 'A');
SELECT max(n), max(i), max(f), max(a), octet_length(max(c)), max(t) FROM ties;
SELECT min(n), min(i), min(f), min(a), octet_length(min(c)), min(t) FROM ties GROUP BY n;
SELECT max(n) OVER (ROWS 1 PRECEDING), greatest(n, 1), least(n, 1) FROM ties;
DROP TABLE ties;
DROP EXTENSION citext;
