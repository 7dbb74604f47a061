-- A join takes the order of ORDER BY from an index only if its LIMIT is then reached early.
-- The plans of PostgreSQL 15 differ, so only those of RustyDB are judged.
\pset format unaligned
\pset tuples_only on
CREATE TABLE maker (id int PRIMARY KEY, parent int);
INSERT INTO maker SELECT i, i / 4 FROM generate_series(1, 1500) i;
CREATE TABLE item (id int PRIMARY KEY, maker int);
INSERT INTO item SELECT i, i * 7 % 1500 FROM generate_series(1, 750) i;
CREATE TABLE sale (id bigint PRIMARY KEY, note text);
INSERT INTO sale SELECT i, 's' || i FROM generate_series(1, 9000) i;
CREATE TABLE old_sale (id bigint PRIMARY KEY, note text);
INSERT INTO old_sale SELECT -i, 'o' || i FROM generate_series(1, 3000) i;
CREATE VIEW any_sale AS TABLE sale UNION ALL TABLE old_sale;
CREATE TABLE line (sale int, place int, item int, PRIMARY KEY (sale, place));
INSERT INTO line SELECT i / 3, i % 3, i * 11 % 750 FROM generate_series(1, 18000) i;
CREATE INDEX ON maker (parent);
CREATE INDEX ON item (maker);
CREATE INDEX ON line (item);
VACUUM ANALYZE maker, item, sale, old_sale, line;
CREATE FUNCTION reading(most int, query text, prepared text DEFAULT NULL) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; plan json; read numeric;
BEGIN
    EXECUTE format('SELECT string_agg(q::text, '' '') FROM (%s) q', query) INTO answer;
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || coalesce('EXECUTE ' || prepared, query) INTO plan;
    SELECT sum(greatest((scan->'Actual Rows')::numeric, 1) * (scan->'Actual Loops')::numeric) INTO read
        FROM jsonb_path_query(plan::jsonb, 'strict $.** ? (exists (@."Relation Name"))') scan;
    RETURN concat(answer, ' ', read <= most OR current_setting('rustydb.statement_memory', true) IS NULL);
END $$;

\echo a UNION ALL begins with values that the other side lacks
SELECT reading(200, 'SELECT l.sale, s.note FROM line l JOIN any_sale s ON s.id = l.sale ORDER BY l.sale, s.note LIMIT 2');
SELECT reading(200, 'SELECT l.sale, count(*) FROM line l JOIN any_sale s ON s.id = l.sale GROUP BY 1 ORDER BY 1 DESC LIMIT 3');
PREPARE last_lines AS SELECT l.sale, l.place FROM line l JOIN any_sale s ON s.id = l.sale JOIN sale t ON t.id = s.id
    ORDER BY l.sale DESC, l.place DESC LIMIT $1;
SELECT reading(200, 'SELECT sale, place FROM line ORDER BY 1 DESC, 2 DESC LIMIT 2', 'last_lines(2)');

\echo one join drops most rows, and another makes many of each that is left
SELECT reading(500, 'SELECT DISTINCT ON (i.id) i.id, l.sale FROM item i LEFT JOIN line l ON l.item = i.id JOIN maker m ON m.id = i.maker
    WHERE m.parent IN (70, 71, 72, 73, 74) ORDER BY i.id, l.sale LIMIT 5');
SELECT reading(500, 'SELECT m.parent, count(*) FROM maker m JOIN item i ON i.maker = m.id JOIN line l ON l.item = i.id
    WHERE i.id IN (201, 202, 203, 204, 205, 206, 207, 208, 209, 210) GROUP BY 1 ORDER BY 1 LIMIT 3');
\echo if enough rows are left, the LIMIT still ends the joins early
SELECT reading(500, 'SELECT i.id, count(*) FROM item i JOIN line l ON l.item = i.id JOIN maker m ON m.id = i.maker
    WHERE m.parent > 1 GROUP BY 1 ORDER BY 1 LIMIT 2');

\echo a parameter keeps far fewer rows of a joined table than usual
PREPARE of_makers AS SELECT i.id, l.sale FROM item i LEFT JOIN line l ON l.item = i.id JOIN maker m ON m.id = i.maker
    WHERE m.parent BETWEEN $1 AND $2 ORDER BY i.id, l.sale LIMIT 2;
SELECT reading(100, 'SELECT', 'of_makers(374, 374)');
EXECUTE of_makers(374, 374);

DEALLOCATE ALL;
DROP VIEW any_sale;
DROP TABLE maker, item, sale, old_sale, line;
DROP FUNCTION reading;
