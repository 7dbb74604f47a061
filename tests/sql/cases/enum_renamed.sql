-- Statistics follow the names of labels and roles, and labels have PostgreSQL's sort numbers.
\set QUIET on
CREATE TYPE mood AS ENUM ('sad', 'ok', 'glad');
CREATE DOMAIN kept AS mood;
CREATE TYPE pair AS (m mood, n int);
CREATE ROLE stats_old;
CREATE TABLE t (m mood, d kept, a mood[], p pair, once mood, item aclitem);
INSERT INTO t SELECT 'ok', 'ok', '{ok,sad}', '(ok,1)', (enum_range(NULL::mood))[g], 'stats_old=r/postgres' FROM generate_series(1, 3) g;
ANALYZE t;
ALTER TYPE mood RENAME VALUE 'ok' TO 'so so';
ALTER TYPE mood RENAME VALUE 'sad' TO 'ok';
ALTER ROLE stats_old RENAME TO stats_new;
SELECT attname, most_common_vals, histogram_bounds FROM pg_stats WHERE tablename = 't' ORDER BY 1;
DROP TABLE t;
DROP ROLE stats_new;
DROP TYPE pair, kept;
DO $$BEGIN FOR i IN 1..30 LOOP EXECUTE format('ALTER TYPE mood ADD VALUE %L BEFORE ''glad''', 'n' || i); END LOOP; END$$;
ALTER TYPE mood ADD VALUE 'first' BEFORE 'ok';
ALTER TYPE mood ADD VALUE 'last';
SELECT string_agg(enumlabel || '=' || enumsortorder, ' ' ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = 'mood'::regtype;
SELECT string_agg(m::text, ' ' ORDER BY m) FROM unnest(enum_range(NULL::mood)) m;
DROP TYPE mood;
