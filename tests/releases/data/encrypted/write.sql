-- Runs last. Constraints still hold, and sequences give no value twice.
INSERT INTO placed VALUES (99, 'again');
\echo :SQLSTATE
INSERT INTO notes (words) VALUES ('new') RETURNING id > 201;
CREATE TABLE last_change AS SELECT 42 AS n;
