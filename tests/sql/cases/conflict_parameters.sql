-- Parameters in the WHERE of a conflict target choose among partial indexes in each run.
SET plan_cache_mode = force_custom_plan;
CREATE TABLE job (name text, state varchar(9), rank bigint, tries int DEFAULT 0) PARTITION BY HASH (name);
CREATE TABLE job_all PARTITION OF job FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE UNIQUE INDEX one_new ON job (name) WHERE state = 'new';
CREATE UNIQUE INDEX one_top ON job (name) WHERE rank > 5;
PREPARE by_state (text, varchar, varchar) AS INSERT INTO job VALUES ($1, $2, 0)
    ON CONFLICT (name) WHERE state = $3::varchar DO UPDATE SET tries = job.tries + 1 RETURNING *;
EXECUTE by_state ('a', 'new', 'new');
EXECUTE by_state ('a', 'new', 'new');
EXECUTE by_state ('a', 'new', 'old');
EXECUTE by_state ('a', 'new', NULL);
EXECUTE by_state ('a', 'old', 'new');
PREPARE by_rank (text, smallint) AS INSERT INTO job_all VALUES ('a', $1, 9)
    ON CONFLICT (name) WHERE NOT (rank <= $2::bigint OR name IS NULL) DO NOTHING RETURNING *;
EXECUTE by_rank ('old', 7);
EXECUTE by_rank ('old', 5);
EXECUTE by_rank ('old', 4);
-- The other index is no arbiter of this run.
EXECUTE by_rank ('old', 6);
DELETE FROM job WHERE rank = 9;
EXECUTE by_rank ('new', 6);
CREATE FUNCTION add_job(wanted text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
    n int;
BEGIN
    INSERT INTO job VALUES ('a', wanted, 0) ON CONFLICT (name) WHERE state = wanted
        DO UPDATE SET tries = job.tries + 1 RETURNING tries INTO n;
    RETURN n;
END $$;
SELECT add_job('new');
DEALLOCATE ALL;
DROP TABLE job;
DROP FUNCTION add_job;
