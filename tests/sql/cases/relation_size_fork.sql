-- pg_relation_size() takes the name of a fork.
\set VERBOSITY sqlstate
CREATE TABLE t AS SELECT 1 AS n;
SELECT pg_relation_size('t', 'main') = pg_relation_size('t') AS is_main;
SELECT fork, pg_relation_size('t', fork) FROM unnest('{fsm,init,vm,NULL}'::text[]) fork ORDER BY 1;
SELECT pg_relation_size(0, 'vm');
SELECT pg_relation_size('t', 'MAIN');
DROP TABLE t;
