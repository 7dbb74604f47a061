-- Immutable functions of users in generated columns.
CREATE FUNCTION slug(t text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT lower(replace(t, ' ', '-'))$$;
CREATE FUNCTION share(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE STRICT AS $$BEGIN RETURN 100 / n; END$$;
CREATE FUNCTION moody(n int) RETURNS int LANGUAGE sql STABLE AS 'SELECT n + length(current_user)';
CREATE OPERATOR ### (FUNCTION = share, RIGHTARG = int);
CREATE TABLE post (id int PRIMARY KEY, title text, path text GENERATED ALWAYS AS (slug(title)) STORED UNIQUE);
ALTER TABLE post ADD wrong int GENERATED ALWAYS AS (moody(id)) STORED;
INSERT INTO post VALUES (1, 'One Day'), (2, NULL) RETURNING *;
INSERT INTO post VALUES (3, 'one day');
ALTER TABLE post ADD part int GENERATED ALWAYS AS (share(id)) STORED, ADD twice int GENERATED ALWAYS AS (2 * (### id)) STORED;
INSERT INTO post VALUES (0, 'zero');
UPDATE post SET title = 'Two Days', id = 4 WHERE id = 2 RETURNING *;
INSERT INTO post VALUES (1, 'Other Day') ON CONFLICT (id) DO UPDATE SET title = excluded.path || ' X' RETURNING *;
MERGE INTO post USING (VALUES (4, 'A B'), (5, 'C D')) v (id, title) ON post.id = v.id
    WHEN MATCHED THEN UPDATE SET title = v.title WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.title);
COPY post FROM STDIN;
10	By Copy
\.
SELECT * FROM post ORDER BY id;
-- Stored values stay when the function changes, until their row is written with new inputs.
CREATE OR REPLACE FUNCTION slug(t text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT upper(t)$$;
UPDATE post SET id = 20 WHERE id = 10 RETURNING *;
UPDATE post SET title = title WHERE id = 5 RETURNING *;
ALTER FUNCTION slug RENAME TO label;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'post'::regclass ORDER BY adnum;
CREATE TABLE copied (LIKE post INCLUDING GENERATED) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF copied FOR VALUES FROM (1) TO (10);
CREATE TABLE high PARTITION OF copied DEFAULT;
INSERT INTO copied VALUES (1, 'a');
UPDATE copied SET id = 50 RETURNING *;
DROP TABLE copied;
-- A long value that an update leaves alone.
CREATE TABLE page (id int PRIMARY KEY, n int, body text GENERATED ALWAYS AS (label(repeat(md5(id::text), 9000))) STORED) PARTITION BY HASH (id);
CREATE TABLE pages PARTITION OF page FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO page VALUES (1, 1);
UPDATE page SET n = 2 RETURNING md5(body);
INSERT INTO page VALUES (1, 3) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING md5(body);
MERGE INTO page USING (VALUES (1)) v (k) ON id = k WHEN MATCHED THEN UPDATE SET id = 2;
SELECT md5(body) FROM page;
DROP TABLE page;
-- The caller needs EXECUTE.
CREATE ROLE generated_writer;
GRANT INSERT ON post TO generated_writer;
REVOKE EXECUTE ON FUNCTION label FROM PUBLIC;
SET ROLE generated_writer;
INSERT INTO post VALUES (7, 'refused');
RESET ROLE;
-- The column goes with its function.
CREATE VIEW paths AS SELECT path FROM post;
DROP FUNCTION label;
DROP FUNCTION label CASCADE;
DROP OPERATOR ### (NONE, int) CASCADE;
SELECT * FROM post ORDER BY id;
ALTER TABLE post ALTER part DROP EXPRESSION;
DROP FUNCTION share, moody;
DROP TABLE post;
DROP ROLE generated_writer;
