-- As ../plain/before.sql, with less data, because encrypted pages do not compress.
CREATE TABLESPACE volume LOCATION :'volume';
CREATE TABLE notes (id serial PRIMARY KEY, words text, tags int[]);
CREATE INDEX ON notes USING gin (tags);
CREATE TABLE placed (id int PRIMARY KEY, words text) TABLESPACE volume;
INSERT INTO notes (words, tags) SELECT 'note ' || g, ARRAY[g % 5] FROM generate_series(1, 200) g;
INSERT INTO notes (words) SELECT string_agg(md5(g::text), '' ORDER BY g) FROM generate_series(1, 300) g;
INSERT INTO placed SELECT g, 'row ' || g FROM generate_series(1, 200) g;
CREATE SNAPSHOT early;
