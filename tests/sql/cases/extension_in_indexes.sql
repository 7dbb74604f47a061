-- Functions of pgcrypto, uuid-ossp and fuzzystrmatch in indexes.
CREATE EXTENSION pgcrypto;
CREATE EXTENSION "uuid-ossp";
CREATE EXTENSION fuzzystrmatch;
CREATE TABLE people (name text);
INSERT INTO people VALUES ('Robert'), ('Rupert'), ('Ann'), (NULL);
CREATE UNIQUE INDEX by_digest ON people (digest(name, 'sha256'), hmac(name, 'key', 'MD5'));
CREATE INDEX by_uuid ON people (uuid_generate_v5(uuid_ns_url(), name));
CREATE INDEX by_sound ON people (soundex(name)) WHERE levenshtein(name, 'Ann') > 0;
INSERT INTO people VALUES ('Ann');
SET enable_seqscan = off;
SELECT name FROM people WHERE uuid_generate_v5(uuid_ns_url(), name) = uuid_generate_v5(uuid_ns_url(), 'Ann');
SELECT name FROM people WHERE soundex(name) = 'R163' AND levenshtein(name, 'Ann') > 0 ORDER BY 1;
RESET enable_seqscan;
DROP TABLE people;
DROP EXTENSION pgcrypto, "uuid-ossp", fuzzystrmatch;
