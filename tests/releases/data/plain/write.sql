-- Runs last. Constraints still hold, and sequences give no value twice.
SELECT nextval('orders_id_seq') > max(id), nextval('tickets') > max(ticket) FROM orders;
INSERT INTO orders (code) VALUES ('new') RETURNING code, amount, note, added;
INSERT INTO late (words) VALUES ('new') RETURNING id > 5;
\set VERBOSITY sqlstate
INSERT INTO orders (code) VALUES ('c1');
\echo :SQLSTATE
INSERT INTO every_type (id) VALUES (11);
\echo :SQLSTATE
INSERT INTO more.docs (name) VALUES ('NÄME77');
\echo :SQLSTATE
INSERT INTO more.child VALUES (3, 2, 3);
\echo :SQLSTATE
INSERT INTO more.child VALUES (3, 1, NULL);
\echo :SQLSTATE
INSERT INTO more.docs (name) VALUES ('new') RETURNING id > 300;
INSERT INTO more.placed VALUES (99, 'again');
\echo :SQLSTATE
-- A domain that 0.6.0 created without a default follows the default of its base domain.
ALTER DOMAIN more.base SET DEFAULT 3;
INSERT INTO more.defaults DEFAULT VALUES RETURNING *;
CREATE TABLE last_change AS SELECT 42 AS n;
