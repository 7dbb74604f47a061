-- tsquery, @@, and GIN over tsvector.
CREATE TABLE asked (id serial, q tsquery);
INSERT INTO asked (q) VALUES ('a1'), ('a1&b2'), ('a1 | b2 & c3'), ('(a1|a2) & !b2'), ('!a1'), ('!!a1'), ('a1:*'), ('a1:a'), ('a1:bC*'), ('c3:B'),
    ('a1 | !(b1 & c1)'), ('a1 | b1:*'), ('(a1 | b:*) & (c1 | c2)'), ($$'it''s' | x\&y$$), (NULL);
SELECT 'a &'::tsquery;
SELECT 'a b'::tsquery;
SELECT '(a'::tsquery;
SELECT '| a'::tsquery;
CREATE TABLE notes AS SELECT g AS id, format('a%s:1A b%s:2 c%s', g % 301, g % 13, g % 7)::tsvector AS words FROM generate_series(1, 5000) g;
INSERT INTO notes VALUES (0, ''), (-1, NULL);
CREATE VIEW hits AS SELECT id, q, (SELECT count(*) FROM notes WHERE words @@ q) AS n, (SELECT sum(id) FROM notes WHERE q @@ words) AS total FROM asked;
SELECT * FROM hits ORDER BY id;
CREATE INDEX notes_words ON notes USING gin (words);
SELECT pg_get_indexdef('notes_words'::regclass);
EXPLAIN (COSTS OFF) SELECT id FROM notes WHERE words @@ 'a1 & b2';
SELECT * FROM hits ORDER BY id;
UPDATE notes SET words = 'a1 b2' WHERE id < 3;
SELECT format('SELECT count(*) FROM notes WHERE words @@ %L', q) FROM asked ORDER BY id \gexec
-- A value that is stored outside of its row.
INSERT INTO notes SELECT -2, string_agg('w' || g, ' ')::tsvector FROM generate_series(1, 9000) g;
SELECT id FROM notes WHERE words @@ 'w1 & w999';
DROP INDEX notes_words;
CREATE INDEX ON notes USING gin (words);
DELETE FROM notes WHERE words @@ 'w999';
VACUUM notes;
DROP VIEW hits;
DROP TABLE notes, asked;
-- The order of tsvector
SELECT v, v < 'a:2', v <= 'a:2', v > 'a b', v >= 'a b'
FROM unnest('{"",b,a,ab,abcdef,a b,a c,a:1,a:2,a:1A,a:2C,b:1,ab:1,abc:1,"a:1,2","a:1,3",a b:1,a:1 b,a:1 bc,abcdefg}'::tsvector[]) v ORDER BY v;
-- The binary form
CREATE TABLE asked AS SELECT '!a:*B & (b | c)'::tsquery AS q;
\copy asked TO PROGRAM 'tee "$SCRATCH" | od -An -tx1' (FORMAT binary)
\copy asked FROM PROGRAM 'cat "$SCRATCH"' (FORMAT binary)
TABLE asked;
DROP TABLE asked;
-- Built-in oids
SELECT oid, typarray, typstorage, typinput::oid, typoutput::oid, typreceive::oid, typsend::oid FROM pg_type WHERE typname = 'tsquery';
SELECT oid, oprname, oprcode, oprcode::oid FROM pg_operator WHERE 'tsvector'::regtype IN (oprleft, oprright) AND oprname NOT IN ('||', '@@@') ORDER BY 1;
SELECT oid, opcfamily, opckeytype FROM pg_opclass WHERE opcname = 'tsvector_ops' AND opcmethod = 2742;
