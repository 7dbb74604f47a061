-- Keys that one entry of a tree cannot hold, in each kind of B-tree index.
CREATE FUNCTION noise(seed int, size int) RETURNS text IMMUTABLE LANGUAGE sql AS
    $$SELECT left(string_agg(md5(seed || ':' || n), '' ORDER BY n), size) FROM generate_series(0, size / 32) n$$;
CREATE TABLE link (url text PRIMARY KEY, hits int DEFAULT 0);
CREATE TABLE visit (url text REFERENCES link ON UPDATE CASCADE ON DELETE CASCADE, at int, UNIQUE (url, at));
INSERT INTO link SELECT noise(1, n) FROM unnest('{1,782,783,784,785,786,787,1536,1537,1538,2000,2680}'::int[]) n;
INSERT INTO link VALUES (repeat('x', 8191)), (repeat('x', 100000)), (repeat('x', 99999) || 'y');
SET enable_seqscan = off;
SET enable_bitmapscan = off;
SELECT length(url), right(url, 1) FROM link ORDER BY url;
SELECT length(url) FROM link WHERE url > noise(1, 784) AND url <= noise(1, 2000) ORDER BY url DESC;
SELECT length(url) FROM link WHERE url IN (noise(1, 2680), noise(1, 2679), noise(1, 784), repeat('x', 100000)) ORDER BY url;
SELECT length(min(url)), length(max(url)) FROM link WHERE url LIKE noise(1, 1537) || '%';
\set VERBOSITY terse
INSERT INTO link VALUES (noise(1, 2680));
INSERT INTO link VALUES (noise(2, 784)), (noise(2, 784));
UPDATE link SET url = repeat('x', 100000) WHERE url = repeat('x', 8191);
INSERT INTO link SELECT noise(1, n) FROM generate_series(1999, 2001) n
    ON CONFLICT (url) DO UPDATE SET hits = link.hits + 1 RETURNING length(url), hits;
INSERT INTO visit SELECT noise(1, 2000), n FROM generate_series(1, 5) n;
INSERT INTO visit VALUES (noise(1, 2002), 1);
INSERT INTO visit VALUES (noise(1, 2000), 5);
UPDATE link SET url = url || '!' WHERE url = noise(1, 2000);
SELECT at FROM visit WHERE url = noise(1, 2000) || '!' AND at > 2 ORDER BY url DESC, at DESC;
DELETE FROM link WHERE url = noise(1, 2000) || '!';
SELECT count(*) FROM visit;
CREATE UNIQUE INDEX link_upper ON link (upper(url) DESC);
INSERT INTO link VALUES (upper(noise(1, 2680)));
CREATE UNIQUE INDEX link_start ON link (left(url, 2500));
CREATE TABLE late (k bytea UNIQUE DEFERRABLE, n int);
INSERT INTO late SELECT decode(repeat('00', 3000) || '0' || n, 'hex'), n FROM generate_series(1, 3) n;
UPDATE late SET k = set_byte(k, 3000, 4 - n);
UPDATE late SET k = set_byte(k, 3000, 1);
SELECT n FROM late ORDER BY k;
CREATE TABLE kinds (n int, list int[] UNIQUE, doc jsonb UNIQUE, number numeric UNIQUE, padded char(3000) UNIQUE);
INSERT INTO kinds SELECT n, array_fill(7, '{900}') || n, jsonb_build_array(repeat('j', 3000), -n),
    (repeat('9', 4000) || n)::numeric, repeat('c', 2000) || 9 - n FROM generate_series(1, 3) n;
SELECT ARRAY(SELECT n FROM kinds ORDER BY list) AS list, ARRAY(SELECT n FROM kinds ORDER BY doc) AS doc,
    ARRAY(SELECT n FROM kinds ORDER BY number DESC) AS number, ARRAY(SELECT n FROM kinds ORDER BY padded) AS padded;
INSERT INTO kinds (number) VALUES ((repeat('9', 4000) || '1.00')::numeric);
SELECT n FROM kinds WHERE padded = (repeat('c', 2000) || '7  ')::bpchar;

-- Random keys from a seed, with many common beginnings. Random ranges read them after changes and a vacuum.
CREATE FUNCTION dice(seed int, sides int) RETURNS int IMMUTABLE LANGUAGE sql AS
    $$SELECT ('x' || left(md5(seed::text), 7))::bit(28)::int % sides$$;
CREATE FUNCTION word(seed int) RETURNS text IMMUTABLE LANGUAGE sql AS
    $$SELECT overlay(repeat('m', (ARRAY[1, 778, 1531, 2284, 9000])[1 + dice(seed, 5)] + dice(seed + 100000, 9))
        PLACING chr(108 + dice(seed + 200000, 3)) FROM (ARRAY[1, 784, 1537, 2290, 8000])[1 + dice(seed + 300000, 5)] + dice(seed + 400000, 4))$$;
CREATE TABLE words (id int, a text, b text);
CREATE INDEX ON words (a, id);
INSERT INTO words SELECT n, word(n), word(n + 1000) FROM generate_series(1, 300) n;
CREATE INDEX CONCURRENTLY ON words (b DESC, a, id);
UPDATE words SET a = word(id + 2000) WHERE id % 3 = 0;
UPDATE words SET b = nullif(word(id + 3000), word(id)) WHERE id % 4 = 0;
DELETE FROM words WHERE id % 7 = 0;
VACUUM words;
SELECT md5(string_agg(ARRAY(SELECT id FROM words WHERE a > low AND a <= high ORDER BY a, id)::text, '' ORDER BY n)) AS up,
       md5(string_agg(ARRAY(SELECT id FROM words WHERE a >= low AND a < high ORDER BY a DESC, id DESC)::text, '' ORDER BY n)) AS down,
       md5(string_agg(ARRAY(SELECT id FROM words WHERE b = low ORDER BY b DESC, a, id)::text, '' ORDER BY n)) AS equal,
       md5(string_agg(ARRAY(SELECT id FROM words WHERE b < high ORDER BY b DESC, a, id LIMIT 5)::text, '' ORDER BY n)) AS first
FROM (SELECT n, word(n + 1000) AS low, word(n) AS high FROM generate_series(1, 40) n) ends;
DROP TABLE visit, link, late, kinds, words;
DROP FUNCTION noise, word, dice;
