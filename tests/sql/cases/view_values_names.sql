-- The text of a view over VALUES has the names of its columns, so that a dump restores them.
CREATE VIEW plain (code) AS VALUES (1, 'a'), (2, 'b');
CREATE VIEW sorted (column2, column1) AS VALUES (1, 9), (2, 8) ORDER BY 2 LIMIT 1;
CREATE VIEW united (n) AS VALUES (1) UNION ALL VALUES (2.5);
SELECT pg_get_viewdef('plain');
SELECT pg_get_viewdef(v) FROM unnest('{plain,sorted,united}'::regclass[]) v \gexec
DROP VIEW plain, sorted, united;
