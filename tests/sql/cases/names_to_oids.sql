-- to_regrole() and its like give NULL where a cast fails; hashtext() gives PostgreSQL's numbers.
SELECT to_regrole('postgres'), to_regrole('nobody_at_all'), to_regrole('10'), to_regnamespace('public'), to_regnamespace('nowhere');
SELECT to_regproc('now'), to_regproc('abs'), to_regproc('no.such'), to_regprocedure('abs(int)'), to_regprocedure('abs(text)');
SELECT hashtext(repeat('é', i)), hashtextextended(repeat('a', i), i - 5) FROM generate_series(0, 15, 5) i;
SET deadlock_timeout = '2s';
SET gin_pending_list_limit = 128;
SET tcp_keepalives_idle = 0;
SELECT current_setting('deadlock_timeout'), current_setting('gin_pending_list_limit'), pg_client_encoding();
