-- INSERT, UPDATE and DELETE through views, and WITH CHECK OPTION.
CREATE TABLE t (id int PRIMARY KEY, gone int, n int DEFAULT 5, s text DEFAULT 'table');
ALTER TABLE t DROP gone;
CREATE TABLE allowed AS SELECT generate_series(1, 9) AS n;
CREATE VIEW v AS SELECT id AS k, s, n, n * 2 AS twice, (SELECT count(*) FROM allowed a WHERE a.n < t.n) AS below FROM t WHERE n > 0 ORDER BY -n;
CREATE VIEW w AS SELECT n AS m, k, twice, k AS again FROM v WHERE n IN (SELECT n FROM allowed) OR n < 0 WITH LOCAL CHECK OPTION;
INSERT INTO v VALUES (1, 'a', 1), (2, DEFAULT, -2) RETURNING *;
INSERT INTO v VALUES (3, 'a', 1, 2);
ALTER VIEW v ALTER s SET DEFAULT 'view';
INSERT INTO w (k) SELECT 3 RETURNING w.*, (SELECT twice + 1);
\set VERBOSITY sqlstate
INSERT INTO w (k, again) VALUES (4, 4);
\set VERBOSITY default
INSERT INTO w VALUES (10, 4);
INSERT INTO w VALUES (NULL, 4);
INSERT INTO w VALUES (-1, 4);
ALTER VIEW w SET (check_option = cascaded);
INSERT INTO w VALUES (-1, 5);
INSERT INTO w VALUES (100, 1) ON CONFLICT (k) DO UPDATE SET m = excluded.twice / 100 + w.m RETURNING *;
INSERT INTO w VALUES (1, 1) ON CONFLICT (k) DO UPDATE SET m = 50;
UPDATE w SET m = twice;
UPDATE w SET twice = 1;
UPDATE v x SET n = x.n + a.n, s = DEFAULT FROM allowed a WHERE a.n = x.k AND EXISTS (SELECT WHERE below = 2) RETURNING x.*;
UPDATE v SET id = 1;
UPDATE v SET n = DEFAULT WHERE k = 3;
WITH d AS (DELETE FROM w RETURNING k) SELECT * FROM d ORDER BY 1;
SELECT * FROM t ORDER BY id;
CREATE VIEW sums AS SELECT sum(n) FROM t;
CREATE VIEW above AS SELECT * FROM sums;
CREATE VIEW names AS SELECT relname FROM pg_class, t;
DELETE FROM above;
INSERT INTO names VALUES ('x');
ALTER VIEW sums SET (check_option = local);
CREATE VIEW bad AS SELECT DISTINCT n FROM t WITH CHECK OPTION;
SELECT table_name, check_option, is_updatable, is_insertable_into FROM information_schema.views WHERE table_schema = 'public' ORDER BY 1;
SELECT column_name, is_updatable FROM information_schema.columns WHERE table_name = 'w' ORDER BY 1;
DROP VIEW names, above, sums, w, v;
DROP TABLE t, allowed;
