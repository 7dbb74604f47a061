-- Reads every table and changes nothing.
SELECT count(*), md5(string_agg(notes::text, ',' ORDER BY id)) FROM notes;
SELECT count(*), md5(string_agg(placed::text, ',' ORDER BY id)) FROM placed;
SET enable_seqscan = off;
SELECT count(*) FROM notes WHERE tags @> '{3}';
SELECT words FROM placed WHERE id = 99;
