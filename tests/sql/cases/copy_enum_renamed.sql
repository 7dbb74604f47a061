-- A running COPY takes the new name of a renamed label, and the old one if it has read that before.
CREATE TYPE m AS ENUM ('a');
CREATE TABLE t (v m, x m[]);
\set feed 'until psql -XAtc "SELECT 1 FROM pg_stat_progress_copy" | grep -q 1; do sleep 0.01; done; psql -Xqc "ALTER TYPE m RENAME VALUE $(printf \'\\47%s\\47 TO \\47%s\\47\' $NAMES)"; echo $LABEL,{$LABEL}'
\setenv FEED :feed
\setenv NAMES 'a b'
\setenv LABEL a
\copy t FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
\setenv NAMES 'b c'
\setenv LABEL c
\copy t FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
\set feed 'seq 9000 | sed s/.*/c,{c}/; until psql -XAtc "SELECT tuples_processed > 0 FROM pg_stat_progress_copy" | grep -q t; do sleep 0.01; done; psql -Xqc "ALTER TYPE m RENAME VALUE $(printf \'\\47c\\47 TO \\47d\\47\')"; echo c,{c}; echo d,{d}'
\setenv FEED :feed
\copy t FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
SELECT v, x, count(*) FROM t GROUP BY 1, 2;
-- A label that has the old name now comes first.
ALTER TYPE m ADD VALUE 'e';
\set feed 'seq 9000 | sed s/.*/d,{d}/; until psql -XAtc "SELECT tuples_processed > 0 FROM pg_stat_progress_copy" | grep -q t; do sleep 0.01; done; psql -Xqc "ALTER TYPE m RENAME VALUE $(printf \'\\47e\\47 TO \\47old\\47; ALTER TYPE m ADD VALUE \\47e\\47\')"; echo e,{e}'
\setenv FEED :feed
\copy t FROM PROGRAM 'eval "$FEED"' (FORMAT csv)
SELECT v, x FROM t WHERE v <> 'd';
DROP TABLE t;
DROP TYPE m;
