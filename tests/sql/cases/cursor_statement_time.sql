-- Each FETCH has a statement_timestamp() of its own.
BEGIN;
DECLARE plain CURSOR FOR SELECT statement_timestamp() AS at FROM generate_series(1, 3);
DECLARE sorted CURSOR FOR SELECT statement_timestamp() AS at FROM generate_series(1, 3) i ORDER BY -i;
FETCH plain \gset first_
FETCH plain \gset
SELECT :'at' > :'first_at'::timestamptz AS later \gset
\echo :later
FETCH sorted \gset first_
FETCH sorted \gset
SELECT :'at' > :'first_at'::timestamptz AS later \gset
\echo :later
COMMIT;
