-- What pg_stat_xact_* and pg_stat_user_functions count. PostgreSQL publishes a session's counts once a second.
CREATE TABLE counted (id int PRIMARY KEY, note text);
CREATE TABLE other (id int);
INSERT INTO counted SELECT i, 'a' FROM generate_series(1, 100) i;
CREATE FUNCTION nap() RETURNS int LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.02); RETURN 1; END $$;
CREATE FUNCTION naps() RETURNS int LANGUAGE sql AS $$ SELECT nap(); SELECT nap() $$;
CREATE FUNCTION deep(n int) RETURNS int LANGUAGE plpgsql STRICT AS $$ BEGIN IF n = 0 THEN RETURN nap(); END IF; RETURN deep(n - 1); END $$;
CREATE FUNCTION fails() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'no'; END $$;
CREATE PROCEDURE idle() LANGUAGE plpgsql AS $$ BEGIN END $$;
SET enable_seqscan = off;
SELECT pg_sleep(1.1);
BEGIN;
SELECT note FROM counted WHERE id = 7;
SELECT idx_scan, idx_tup_fetch, n_tup_ins FROM pg_stat_xact_user_tables WHERE relname = 'counted';
UPDATE counted SET note = 'b' WHERE id = 8;
DELETE FROM counted WHERE id = 9;
INSERT INTO other VALUES (1), (2);
SAVEPOINT s;
INSERT INTO other VALUES (3);
SELECT count(*) FROM other;
ROLLBACK TO s;
SELECT relname, seq_scan, seq_tup_read, idx_scan, idx_tup_fetch, n_tup_ins, n_tup_upd, n_tup_del, n_tup_hot_upd
FROM pg_stat_xact_all_tables WHERE schemaname = 'public' ORDER BY 1;
SELECT relname FROM pg_stat_xact_sys_tables WHERE relname IN ('pg_class', 'counted');
SELECT naps();
SET track_functions = pl;
SELECT naps(), deep(NULL);
SELECT funcname, calls FROM pg_stat_xact_user_functions;
SET track_functions = 'all';
SELECT naps(), deep(2);
CALL idle();
SAVEPOINT s;
SELECT fails();
ROLLBACK TO s;
SELECT schemaname, funcname, calls FROM pg_stat_xact_user_functions WHERE calls > 0 ORDER BY 2;
-- Each moment is in the self time of one function, and a recursion is in the total once.
SELECT sum(self_time) <= 1000 * extract(epoch FROM clock_timestamp() - now()) AS once,
       bool_and(total_time - self_time >= 20) FILTER (WHERE funcname IN ('deep', 'naps')) AS without_inner,
       sum(total_time - self_time) <= sum(total_time) FILTER (WHERE funcname = 'nap') AS recursion
FROM pg_stat_xact_user_functions;
SELECT pg_sleep(1.1);
COMMIT;
SELECT relname, seq_scan, idx_scan, n_tup_ins FROM pg_stat_xact_user_tables ORDER BY 1;
SELECT count(*) FROM pg_stat_xact_user_functions;
DROP PROCEDURE idle;
SELECT funcid::regproc, calls, total_time >= 20 AS timed FROM pg_stat_user_functions WHERE calls > 0 ORDER BY funcname;
SELECT pg_stat_reset();
SELECT count(*) FROM pg_stat_user_functions WHERE calls > 0;
CREATE ROLE counter;
SET ROLE counter;
SET track_functions = none;
RESET ROLE;
DROP ROLE counter;
DROP FUNCTION nap, naps, deep, fails;
DROP TABLE counted, other;
