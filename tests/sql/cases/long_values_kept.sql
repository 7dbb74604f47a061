-- Upserts and row triggers see the long values that a change keeps, however they get at them.
CREATE TABLE kept (id int PRIMARY KEY, n int, s text NOT NULL CHECK (s LIKE 's%'), u text)
    PARTITION BY RANGE (id);
CREATE TABLE kept_low PARTITION OF kept FOR VALUES FROM (0) TO (10);
CREATE TABLE kept_high (u text, s text NOT NULL CONSTRAINT kept_s_check CHECK (s LIKE 's%'),
    n int, id int NOT NULL);
ALTER TABLE kept ATTACH PARTITION kept_high DEFAULT;
ALTER TABLE kept ALTER s SET STORAGE EXTERNAL;
CREATE INDEX ON kept (md5(s), n);
INSERT INTO kept SELECT g, 0, repeat('s' || g, 5000), repeat('u' || g, 5000)
    FROM unnest('{1,11}'::int[]) g;
CREATE VIEW kept_sums AS SELECT id, n, md5(s) s, md5(u) u FROM kept ORDER BY id;
INSERT INTO kept VALUES (1, 0, 's'), (11, 0, 's'), (2, 0, 's') ON CONFLICT (id)
    DO UPDATE SET n = length(kept.s) WHERE kept.u LIKE 'u1u%' RETURNING id, n, md5(kept::text);
INSERT INTO kept VALUES (11, 0, 's') ON CONFLICT (id)
    DO UPDATE SET u = kept.s, n = (SELECT length(kept.u)) RETURNING n, md5(s), md5(u);
DELETE FROM kept WHERE id = 2;
TABLE kept_sums;

CREATE FUNCTION kept_first() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN NEW.n = NEW.n + 1; RETURN NEW; END';
CREATE TRIGGER a BEFORE UPDATE ON kept FOR EACH ROW EXECUTE FUNCTION kept_first();
CREATE FUNCTION kept_second() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER b BEFORE UPDATE ON kept FOR EACH ROW EXECUTE FUNCTION kept_second();
CREATE FUNCTION kept_try(body text) RETURNS SETOF kept_sums LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE OR REPLACE FUNCTION kept_second() RETURNS trigger LANGUAGE plpgsql '
        'AS %L', 'DECLARE r record; a ' || CASE WHEN body ~ 'a\.s' THEN 'ALIAS FOR new'
        ELSE 'int' END || '; BEGIN ' || body || '; END');
    UPDATE kept SET n = 0;
    INSERT INTO kept VALUES (1, 0, 's') ON CONFLICT (id) DO UPDATE SET n = kept.n + 1;
    RETURN QUERY TABLE kept_sums;
END $$;
SELECT * FROM kept_try('RETURN NEW');
SELECT * FROM kept_try('RETURN OLD');
SELECT * FROM kept_try('NEW.n = length(OLD.s) + length("new" . "u"); RETURN NEW');
SELECT * FROM kept_try('NEW.n = length(kept_second.new.S); RETURN NEW');
SELECT * FROM kept_try('NEW.n = length(a.s); RETURN NEW');
SELECT * FROM kept_try('NEW.n = length(to_jsonb(OLD)::text); RETURN NEW');
SELECT * FROM kept_try('NEW.n = length(ROW(NEW.*)::text); RETURN NEW');
SELECT * FROM kept_try('EXECUTE ''SELECT length($1.s)'' INTO NEW.n USING OLD; RETURN NEW');
SELECT * FROM kept_try('NEW.u = NEW.u || ''x''; RETURN NEW');
SELECT * FROM kept_try($$EXECUTE format('SELECT * FROM jsonb_populate_record(NULL::%s, %L)',
    TG_TABLE_NAME, jsonb_build_object('id', NEW.id, 's', repeat('s', 9000))) INTO r; RETURN r$$);
SELECT * FROM kept_try('IF NEW.n > 0 THEN NEW.u = repeat(''u'', 9000); END IF; RETURN NEW');
SELECT * FROM kept_try('RETURN OLD');
UPDATE kept SET u = NULL, s = 's' RETURNING id, md5(s), md5(u);
DROP TRIGGER b ON kept;

CREATE FUNCTION kept_tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE NOTICE '% % %: % %', TG_NAME, TG_WHEN, TG_OP, md5(OLD.s), md5(NEW.s);
    IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER c BEFORE UPDATE ON kept FOR EACH ROW WHEN (OLD.u = NEW.u)
    EXECUTE FUNCTION kept_tell();
CREATE TRIGGER d BEFORE INSERT OR DELETE ON kept FOR EACH ROW EXECUTE FUNCTION kept_tell();
CREATE TRIGGER e AFTER UPDATE OR DELETE ON kept FOR EACH ROW EXECUTE FUNCTION kept_tell();
UPDATE kept SET s = s || 'x' WHERE id = 1;
UPDATE kept SET id = 12 WHERE id = 1 RETURNING md5(s), md5(u);
DROP TRIGGER c ON kept;
DROP TRIGGER d ON kept;
UPDATE kept SET id = 1 WHERE id = 12 RETURNING md5(s), md5(u);
INSERT INTO kept VALUES (1, 0, 's') ON CONFLICT (id) DO UPDATE SET n = 7 RETURNING md5(u);
TABLE kept_sums;
DROP FUNCTION kept_try;
DROP VIEW kept_sums;
DROP TABLE kept;

CREATE TABLE kept (id int PRIMARY KEY, n int, s text,
    g text GENERATED ALWAYS AS (s || n::text) STORED);
INSERT INTO kept VALUES (1, 0, repeat('s', 9000));
INSERT INTO kept VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = 1 RETURNING md5(s), md5(g);
CREATE OR REPLACE FUNCTION kept_second() RETURNS trigger LANGUAGE plpgsql AS
    $$BEGIN RAISE NOTICE '% %', md5(OLD.g), md5(NEW.g); RETURN NEW; END$$;
CREATE TRIGGER b BEFORE UPDATE ON kept FOR EACH ROW EXECUTE FUNCTION kept_second();
UPDATE kept SET n = 2 RETURNING md5(s), md5(g);
DROP TABLE kept;
DROP FUNCTION kept_first, kept_second, kept_tell;
