-- Queries and changes reach the children of a table, unless ONLY is written.
CREATE TABLE a (id int PRIMARY KEY, note text DEFAULT 'none', CHECK (id > 0));
CREATE TABLE b (extra int, twice int GENERATED ALWAYS AS (id * 2) STORED, CHECK (id < 100)) INHERITS (a);
CREATE TABLE c (gone int, note text, own text, id int NOT NULL, CONSTRAINT a_id_check CHECK (id > 0));
ALTER TABLE c DROP gone, INHERIT a;
CREATE TABLE d () INHERITS (b, c);
CREATE UNIQUE INDEX ON c (id);
INSERT INTO a VALUES (1, 'a');
INSERT INTO b VALUES (1, 'b', 10), (2, 'b', 20);
INSERT INTO c VALUES ('c', repeat('x', 20000), 3), ('c', 'y', 4);
INSERT INTO d (id) VALUES (5);
SELECT tableoid::regclass, * FROM a;
SELECT tableoid::regclass, * FROM ONLY a;
SELECT tableoid::regclass, * FROM b*;
SELECT * FROM a WHERE id = 1;
SELECT min(id), max(id), count(*) FROM a;
SELECT id FROM a ORDER BY id DESC LIMIT 2;
SELECT n, note FROM generate_series(1, 3) n JOIN a ON id = n ORDER BY 1, 2;
SELECT b::a, (SELECT count(*) FROM a WHERE a.id = b.id) FROM b;
COPY a TO STDOUT;
UPDATE a SET id = id + 10 RETURNING tableoid::regclass, *;
SELECT * FROM b;
SELECT id, length(own) FROM ONLY c ORDER BY 1;
UPDATE a SET id = 100 WHERE id = 12;
UPDATE a SET id = 14 WHERE id = 13;
UPDATE ONLY a SET note = 'only';
INSERT INTO a VALUES (12, 'new'), (11, 'clash') ON CONFLICT (id) DO UPDATE SET note = excluded.note;
MERGE INTO a USING (VALUES (13), (14), (20)) s (n) ON id = n
    WHEN MATCHED AND n = 13 THEN UPDATE SET note = 'merged' WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (n);
SELECT tableoid::regclass, * FROM a ORDER BY 2, 3 FOR UPDATE;
-- A view keeps its ONLY, also from before the table had children.
CREATE TABLE p (n int NOT NULL);
CREATE VIEW alone AS SELECT n FROM ONLY p;
CREATE VIEW together AS SELECT n, tableoid::regclass AS place FROM p;
PREPARE counted AS SELECT count(*) FROM p;
EXECUTE counted;
CREATE TABLE q () INHERITS (p);
ALTER TABLE q ALTER n DROP NOT NULL;
INSERT INTO q VALUES (1), (NULL);
EXECUTE counted;
SELECT pg_get_viewdef('alone'), (SELECT count(*) FROM alone), (SELECT max(n) FROM together);
UPDATE alone SET n = 2;
UPDATE together SET n = 3 WHERE n = 1;
SELECT * FROM together ORDER BY 1;
ALTER TABLE q NO INHERIT p;
EXECUTE counted;
-- A child whose CHECK contradicts the conditions is not scanned. A CHECK lets NULL pass.
CREATE TABLE log (day int, kind text);
CREATE TABLE log_early (CHECK (day >= 0 AND day < 10)) INHERITS (log);
CREATE TABLE log_late (own int CHECK (own > 0), CHECK (day BETWEEN 10 AND 19), CHECK (kind IN ('x', 'y'))) INHERITS (log);
INSERT INTO log_early VALUES (1, 'z'), (NULL, NULL);
INSERT INTO log_late VALUES (10, 'x');
CREATE FUNCTION scanned(condition text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN FOR line IN EXECUTE 'EXPLAIN SELECT * FROM log WHERE ' || condition LOOP
    RETURN QUERY SELECT (regexp_matches(line, 'log_early|log_late'))[1]; END LOOP; END $$;
SELECT c, ARRAY(SELECT scanned(c)) FROM unnest(ARRAY['day = 1', 'day >= 10', 'day IN (3, 4)', 'day > 30', 'day < 5 OR day > 50', 'day IS NULL']) c;
SELECT * FROM log WHERE day = 1;
SELECT * FROM log WHERE day = 10;
SELECT * FROM log WHERE day IS NULL;
SELECT n, kind FROM (VALUES (1), (10)) v (n) LEFT JOIN log ON day = n AND day < 5 ORDER BY 1;
UPDATE log SET kind = 'y' WHERE day = 10 RETURNING tableoid::regclass;
CREATE VIEW places AS SELECT tableoid::regclass AS place, day FROM log;
TABLE places;
SELECT pg_get_viewdef('places');
DROP TABLE log CASCADE;
DROP FUNCTION scanned;
-- Row triggers are those of the table with the row, statement triggers those of the named table.
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% % %', TG_TABLE_NAME, OLD, NEW; NEW.extra = OLD.extra + 1; NEW.note = 'stamped'; RETURN NEW; END $$;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% %', TG_TABLE_NAME, (SELECT string_agg(n::text, ' ' ORDER BY n) FROM n); RETURN NULL; END $$;
CREATE TRIGGER stamp BEFORE UPDATE ON b FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TRIGGER tell AFTER UPDATE ON a REFERENCING NEW TABLE n EXECUTE FUNCTION tell();
CREATE TRIGGER tell AFTER UPDATE ON b REFERENCING NEW TABLE n EXECUTE FUNCTION tell();
CREATE TRIGGER wrong AFTER UPDATE ON b REFERENCING NEW TABLE n FOR EACH ROW EXECUTE FUNCTION tell();
UPDATE a SET note = 'set' WHERE id = 12 RETURNING *;
SELECT * FROM ONLY b ORDER BY 1;
-- A foreign key sees no child, but that of a child holds when the parent is named.
CREATE TABLE r (id int REFERENCES a, other int REFERENCES c (id));
INSERT INTO r VALUES (15, NULL);
INSERT INTO r VALUES (NULL, 13);
DELETE FROM a WHERE id = 13;
DROP TABLE r;
-- Rights and policies are those of the named table.
CREATE ROLE inherit_reader;
GRANT SELECT, UPDATE ON a TO inherit_reader;
ALTER TABLE a ENABLE ROW LEVEL SECURITY;
CREATE POLICY odd ON a USING (id % 2 = 1);
SET ROLE inherit_reader;
SELECT id FROM a ORDER BY 1;
SELECT id FROM c;
UPDATE a SET id = 16 WHERE id = 13;
RESET ROLE;
DROP OWNED BY inherit_reader;
DROP ROLE inherit_reader;
BEGIN;
LOCK b IN SHARE MODE;
SELECT relation::regclass::text FROM pg_locks WHERE mode = 'ShareLock' ORDER BY 1;
COMMIT;
DELETE FROM a WHERE id = 11 RETURNING tableoid::regclass;
TRUNCATE ONLY b;
SELECT tableoid::regclass, id FROM a ORDER BY 2;
TRUNCATE a;
SELECT count(*) FROM d;
DROP TABLE a;
DROP TABLE a CASCADE;
DROP TABLE p, q CASCADE;
DROP FUNCTION stamp, tell;
