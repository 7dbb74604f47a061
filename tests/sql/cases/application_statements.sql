-- Literals of INSERT .. SELECT and of UNION get their types although the query sorts or groups.
CREATE TABLE d (n bigint, t timestamp, v varchar(9));
INSERT INTO d SELECT n, '2020-01-01' FROM generate_series(1, 2) n ORDER BY n;
INSERT INTO d SELECT n, NULL, 'grouped' FROM generate_series(3, 4) n GROUP BY n;
INSERT INTO d SELECT DISTINCT ON (n % 2) n, '2021-01-01' FROM generate_series(5, 8) n ORDER BY n % 2, n;
INSERT INTO d SELECT n, '2020-01-01' FROM generate_series(1, 2) n ORDER BY 2;
INSERT INTO d SELECT DISTINCT n, '2020-01-01' FROM generate_series(1, 2) n;
PREPARE sorted AS INSERT INTO d SELECT n, $1, $2 FROM generate_series(9, 9) n ORDER BY n, $2;
EXECUTE sorted('2022-02-02', 'key');
SELECT * FROM d ORDER BY n;
(SELECT n, NULL, '1' FROM generate_series(1, 2) n ORDER BY n DESC LIMIT 1) UNION ALL SELECT 7::int8, true, 2 ORDER BY 1;
SELECT n, NULL FROM d WHERE n = 1 GROUP BY n UNION SELECT 0, 5 ORDER BY 1;
DROP TABLE d;
-- ActiveRecord asks whether lower() takes the type of a column.
SELECT ARRAY['text'::regtype]::oidvector, ARRAY[1, 2]::int2vector;
SELECT count(*) FROM pg_proc WHERE proname = 'lower' AND proargtypes = ARRAY['text'::regtype]::oidvector;
SELECT EXISTS (SELECT FROM pg_proc JOIN pg_cast ON ARRAY[casttarget]::oidvector = proargtypes
               WHERE proname = 'lower' AND castsource = 'varchar'::regtype);
CREATE VIEW vectors AS SELECT ARRAY[oid, 1]::oidvector AS v FROM pg_type WHERE typname = 'text';
TABLE vectors;
DROP VIEW vectors;
-- JDBC passes an OUT parameter as void.
CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql AS 'SELECT 2 * $1';
PREPARE called (void, int) AS SELECT * FROM twice($1, $2) AS result;
EXECUTE called('', 4);
DROP FUNCTION twice;
-- A partial index whose condition is IN over varchar.
CREATE TABLE ticket (seat int, state varchar(12), tries int DEFAULT 1);
CREATE UNIQUE INDEX ON ticket (seat) WHERE state IN ('held', 'paid');
INSERT INTO ticket VALUES (7, 'held');
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state IN ('held', 'paid')
    DO UPDATE SET tries = ticket.tries + 1 RETURNING *;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state IN ('paid', 'held') DO NOTHING;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state = 'paid' DO NOTHING;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state = 'paid' OR state = 'held' DO NOTHING;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state IN ('paid', 'free') DO NOTHING;
DROP INDEX ticket_seat_idx;
CREATE UNIQUE INDEX ON ticket (seat) WHERE state NOT IN ('free', 'gone');
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state NOT IN ('free', 'gone') DO NOTHING;
DROP INDEX ticket_seat_idx;
-- The same condition as pg_dump writes it.
CREATE UNIQUE INDEX ON ticket (seat)
    WHERE ((state)::text = ANY ((ARRAY['held'::character varying, 'paid'::character varying])::text[]));
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state IN ('held', 'paid') DO NOTHING;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state = 'held' DO NOTHING;
INSERT INTO ticket VALUES (7, 'paid') ON CONFLICT (seat) WHERE state = 'free' DO NOTHING;
DROP TABLE ticket;
-- READ UNCOMMITTED keeps its name.
BEGIN ISOLATION LEVEL READ UNCOMMITTED;
COMMIT AND CHAIN;
SHOW transaction_isolation;
COMMIT;
SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ UNCOMMITTED;
SHOW transaction_isolation;
BEGIN ISOLATION LEVEL READ COMMITTED;
SHOW transaction_isolation;
COMMIT;
