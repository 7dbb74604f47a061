-- Immutable functions in SQL in the keys and conditions of indexes.
CREATE FUNCTION tidy(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(trim(t))';
CREATE FUNCTION handle(t text, n int = 3) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT
    AS 'SELECT coalesce(left(public.tidy($1), n), ''none'')';
CREATE FUNCTION is_open(state int) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT state IN (1, 2)';
CREATE FUNCTION local_day(timestamptz) RETURNS date LANGUAGE sql IMMUTABLE
    AS $$SELECT ($1 AT TIME ZONE 'Asia/Tokyo')::date$$;
CREATE FUNCTION half(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1 / 2.0';
CREATE TABLE account (name varchar(20), state int, at timestamptz);
CREATE UNIQUE INDEX by_handle ON account (handle(name));
CREATE UNIQUE INDEX by_day ON account (local_day(at)) WHERE is_open(state);
CREATE INDEX by_half ON account (half(state));
SELECT indexdef FROM pg_indexes WHERE tablename = 'account' ORDER BY 1;
INSERT INTO account VALUES (' Alice', 1, '2026-05-01 16:00+00'), ('Bob', 3, '2026-05-02 10:00+00'), (NULL, 4, NULL), (NULL, 5, NULL);
INSERT INTO account VALUES ('ALIX', 9);
INSERT INTO account VALUES ('Carol', 2, '2026-05-02 10:00+00');
INSERT INTO account VALUES ('bob ', 7) ON CONFLICT (handle(name)) DO UPDATE SET state = excluded.state;
SET enable_seqscan = off;
SELECT name, state FROM account WHERE handle(name) = 'bob';
SELECT state FROM account WHERE half(state) = 3;
SELECT name FROM account WHERE local_day(at) = '2026-05-02' AND is_open(state);
RESET enable_seqscan;
ALTER FUNCTION half RENAME TO halved;
ALTER TABLE account RENAME state TO status;
ALTER TABLE account ALTER name TYPE text;
REINDEX TABLE account;
SELECT indexdef FROM pg_indexes WHERE tablename = 'account' ORDER BY 1;
CREATE FUNCTION moving(int) RETURNS int LANGUAGE sql STABLE AS 'SELECT $1 + length(current_user)';
CREATE INDEX ON account (moving(status));
DROP FUNCTION halved;
DROP FUNCTION is_open;
DROP FUNCTION halved CASCADE;
DROP FUNCTION is_open CASCADE;
SELECT indexname FROM pg_indexes WHERE tablename = 'account';
DROP TABLE account;
DROP FUNCTION tidy, handle, local_day, moving;
-- The creator needs EXECUTE, also on the functions that the body calls.
CREATE FUNCTION guarded(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT n + 42';
CREATE FUNCTION around(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT guarded(n)';
REVOKE ALL ON FUNCTION guarded FROM PUBLIC;
CREATE ROLE index_maker;
SET ROLE index_maker;
CREATE TEMP TABLE own AS SELECT 1 AS n;
CREATE INDEX ON own (around(n));
DROP TABLE own;
RESET ROLE;
DROP FUNCTION around, guarded;
DROP ROLE index_maker;
