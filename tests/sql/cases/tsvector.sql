-- tsvector as a value: its normal form, equality, and the binary form.
CREATE TABLE t (id serial, words tsvector);
INSERT INTO t (words) VALUES (''), (' tide  low tide lo '), ('tide:7,2b,7A,99999 tide:1D low tide'), ($$'it''s' 'a b':3 back\\slash \:x :y größe$$), (NULL);
\copy t TO PROGRAM 'cat >"$SCRATCH"' (FORMAT binary)
\copy t FROM PROGRAM 'cat "$SCRATCH"' (FORMAT binary)
SELECT id, words, count(*), words = 'lo low tide', words <> '' FROM t GROUP BY id, words ORDER BY id;
SELECT ARRAY['b a'::tsvector];
SELECT length(('w:' || string_agg(i::text, ','))::tsvector::text) FROM generate_series(1, 300) i;
SELECT 'a:0'::tsvector;
SELECT 'a:1,'::tsvector;
SELECT 'a:1x'::tsvector;
SELECT $$'open$$::tsvector;
SELECT $$''$$::tsvector;
SELECT repeat('x', 3000)::tsvector;
DROP TABLE t;
