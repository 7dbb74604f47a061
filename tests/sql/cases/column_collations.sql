-- A column keeps its COLLATE: under "C" and "POSIX" only ASCII letters have a case.
CREATE TABLE word (c text COLLATE "C", p varchar(9) COLLATE pg_catalog."POSIX", u text, a text[] COLLATE "C",
                   g text GENERATED ALWAYS AS (upper(c)) STORED, h text GENERATED ALWAYS AS (upper(c COLLATE "default")) STORED,
                   CHECK (lower(p) <> 'öl'));
INSERT INTO word VALUES ('éa', 'Öl', 'éa', '{éa}') RETURNING upper(c), lower(p), upper(u), upper(a[1]), g, h;
SELECT upper(u || c), upper(c COLLATE "default"), upper(coalesce(u, c)), upper(CASE c WHEN 'éa' THEN u END),
       c ILIKE 'ÉA', c ILIKE 'éA', u NOT ILIKE upper(c), upper((SELECT c)), upper(length(c) || u) FROM word;
SELECT upper(c), count(*), upper(max(c)), upper(string_agg(u, '' ORDER BY c)) FROM word GROUP BY upper(c);
SELECT upper(x), upper(y), upper(z) FROM (SELECT c, u, u COLLATE "C" FROM word) s (x, y, z);
WITH w AS (SELECT u FROM word UNION ALL SELECT c FROM word) SELECT upper(u) FROM w;
SELECT upper(c) FROM word JOIN (SELECT 'éa' AS c) s USING (c);
CREATE VIEW cased AS SELECT c, c COLLATE "default" AS d, upper(c) AS x, upper(c COLLATE "default") AS y,
                            c COLLATE "default" ILIKE 'ÉA' AS z FROM word;
SELECT upper(c), upper(d), x, y, z FROM cased;
-- The text of a view means what the view does.
SELECT 'CREATE VIEW again AS ' || pg_get_viewdef('cased') AS statement \gset
:statement
SELECT x, y, z FROM again;
DROP VIEW cased, again;
CREATE INDEX ON word (c);
CREATE INDEX ON word (c COLLATE "default");
CREATE UNIQUE INDEX ON word (lower(c));
INSERT INTO word (c) VALUES ('Éa');
INSERT INTO word (c) VALUES ('ÉA') ON CONFLICT (lower(c)) DO NOTHING;
SELECT indexdef FROM pg_indexes WHERE tablename = 'word' ORDER BY indexname;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'word'::regclass;
-- Copies and partitions.
CREATE TABLE word_like (LIKE word INCLUDING GENERATED);
INSERT INTO word_like (c) VALUES ('éa') RETURNING upper(c), g, h;
CREATE TABLE word_as AS SELECT c, p || u AS pu, u FROM word;
ALTER TABLE word_as ADD added text COLLATE "C";
CREATE TABLE word_parts (c text COLLATE "C") PARTITION BY LIST (upper(c));
CREATE TABLE word_part PARTITION OF word_parts FOR VALUES IN ('éA');
INSERT INTO word_parts VALUES ('éa');
SELECT * FROM word_parts WHERE upper(c) = 'éA';
CREATE TABLE word_other (c text);
ALTER TABLE word_parts ATTACH PARTITION word_other DEFAULT;
SELECT table_name, column_name, collation_schema, collation_name FROM information_schema.columns
WHERE table_name LIKE 'word%' ORDER BY table_name, ordinal_position;
-- Another collation holds for the indexes of the column, too.
INSERT INTO word_other VALUES ('é');
CREATE UNIQUE INDEX ON word_other (upper(c));
ALTER TABLE word_other ALTER c TYPE text COLLATE "C";
INSERT INTO word_other VALUES ('É');
ALTER TABLE word_other ALTER c TYPE text;
DELETE FROM word_other WHERE c = 'É';
ALTER TABLE word_other ALTER c TYPE text;
SELECT upper(c) FROM word_other;
DROP TABLE word, word_like, word_as, word_parts, word_other;
