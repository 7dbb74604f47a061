-- A volatile key of a window or of ORDER BY that is also a target is computed once.
CREATE TABLE g (k int PRIMARY KEY);
INSERT INTO g SELECT generate_series(1, 5);
CREATE SEQUENCE s;
SELECT count(*) OVER (PARTITION BY nextval('s') / 3), nextval('s') / 3 FROM g;
SELECT k, nextval('s'), rank() OVER (ORDER BY nextval('s') DESC) FROM g ORDER BY k;
SELECT nextval('s') % 2, count(*) OVER (PARTITION BY nextval('s') % 2), min(k) OVER (ORDER BY nextval('s') % 2) FROM g ORDER BY 1;
SELECT k, nextval('s') AS n, row_number() OVER (PARTITION BY k ORDER BY nextval('s')) FROM g ORDER BY k LIMIT 2;
SELECT setval('s', 100);
SELECT nextval('s'), generate_series(1, 2), rank() OVER (ORDER BY nextval('s')) FROM g WHERE k < 3;
SELECT nextval('s') AS n, sum(k), rank() OVER (ORDER BY nextval('s')) FROM g GROUP BY 1;
SELECT (SELECT nextval('s')) FROM g WHERE k < 3 ORDER BY (SELECT nextval('s'));
SELECT (SELECT nextval('s')) + (SELECT nextval('s')), (SELECT nextval('s') + k) - (SELECT nextval('s') + k) FROM g WHERE k < 3 ORDER BY k;
SELECT currval('s');
DROP TABLE g;
DROP SEQUENCE s;
