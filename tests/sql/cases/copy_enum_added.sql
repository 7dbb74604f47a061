-- A running COPY takes a label that another session has committed meanwhile.
CREATE TYPE m AS ENUM ('a');
CREATE DOMAIN d AS m;
CREATE TABLE t (v m, w d, x m[]);
\set feed 'until psql -XAtc "SELECT 1 FROM pg_stat_progress_copy" | grep -q 1; do sleep 0.01; done; psql -Xqc "ALTER TYPE m ADD VALUE $(printf \'\\47%s\\47\' $LABEL)"; echo $LABEL,$LABEL,{$LABEL}'
\setenv FEED :feed
\setenv LABEL b
\copy t FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
\setenv LABEL c
BEGIN;
CREATE TABLE u (LIKE t);
\copy u FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
COMMIT;
SELECT * FROM t UNION ALL SELECT * FROM u;
DROP TABLE t, u;
DROP DOMAIN d;
DROP TYPE m;
