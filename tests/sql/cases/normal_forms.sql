-- normalize() and IS NORMALIZED: every character alone, and with marks in the wrong order.
SELECT md5(string_agg(normalize(t, NFC) || normalize(t, NFD) || normalize(t, NFKC) || normalize(t, NFKD), '' ORDER BY n)),
       count(*) FILTER (WHERE t IS NORMALIZED), count(*) FILTER (WHERE t IS NOT NFKD NORMALIZED)
FROM generate_series(1, 200000) n, LATERAL (SELECT chr(n) || CASE WHEN n < 9000 THEN U&'\0301\0323\0308' ELSE '' END) v (t)
WHERE n NOT BETWEEN 55296 AND 57343;
SELECT count(*) FROM generate_series(1, 55295) n WHERE normalize(normalize(chr(n), NFD)) <> normalize(chr(n));
SELECT normalize(U&'\0061\0308') = U&'\00E4', "normalize"(U&'\FB01', 'nfkc'), normalize(''), normalize(NULL) IS NULL;
SELECT is_normalized('a', 'NFX');
CREATE TABLE people (name text CHECK (name IS NFC NORMALIZED OR name || 'x' IS NORMALIZED), plain text DEFAULT normalize('a'));
CREATE UNIQUE INDEX ON people (lower(normalize(name, NFKC)));
INSERT INTO people VALUES ('Fin'), (U&'\FB01n');
\d people
DROP TABLE people;
