-- Views and CHECKs mean what was written, and are shown in a form that can be read again.
CREATE SCHEMA forms;
SET search_path = forms;
CREATE VIEW l AS (SELECT 1 x UNION SELECT 2) INTERSECT SELECT 2::bigint;
CREATE VIEW r AS SELECT 1::bigint EXCEPT (SELECT 1 EXCEPT SELECT 1);
CREATE VIEW among AS SELECT 'a' = ANY ((SELECT ARRAY['a'])::text[]) AS found;
CREATE VIEW aliased AS SELECT 1 AS one FROM l x JOIN (r x CROSS JOIN among) j ON true;
CREATE VIEW renamed AS WITH w AS (SELECT 1 a) SELECT b FROM w w (b);
SELECT * FROM l, r, among, aliased, renamed;
CREATE VIEW twice (a, b, c, d, e, f, g) AS WITH w AS (SELECT 6 n, 7 n)
SELECT * FROM unnest(ARRAY[1], ARRAY[2]), (SELECT 3 a, 4 a, 5 a_1) s, w;
SELECT pg_get_viewdef('twice') AS shown \gset
:shown
CREATE VIEW arrays AS SELECT ARRAY[1] IN ('{1}', '{2}') AS found;
SELECT pg_get_viewdef('arrays') AS shown \gset
:shown
CREATE TABLE stay (a date, b date, note text, CHECK (stay IS NOT NULL),
                   CONSTRAINT open CHECK (NOT (a, b) OVERLAPS (date '2020-01-01', date '2020-02-01')));
CREATE VIEW listed AS SELECT '{stay}'::regclass[];
INSERT INTO stay VALUES ('2020-01-05', '2020-01-06', '');
ALTER TABLE stay RENAME TO visit;
TABLE listed;
ALTER TABLE visit DROP note, ADD guests int;
ALTER TABLE visit ALTER guests TYPE bigint;
INSERT INTO visit VALUES ('2021-01-05', '2021-01-06', NULL);
INSERT INTO visit VALUES ('2021-01-05', '2021-01-06', 2);
ALTER TABLE visit ADD price numeric DEFAULT random();
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'visit'::regclass ORDER BY conname;
SET client_min_messages = warning;
DROP SCHEMA forms CASCADE;
