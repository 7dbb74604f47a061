-- Transition tables: what may declare them, which rows they get, and what may read them.
CREATE FUNCTION show() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE gone text; came text;
BEGIN
  IF TG_OP <> 'INSERT' THEN SELECT string_agg(o::text, ' ' ORDER BY o::text) INTO gone FROM o; END IF;
  IF TG_OP <> 'DELETE' THEN SELECT string_agg(n::text, ' ' ORDER BY n::text) INTO came FROM n; END IF;
  RAISE NOTICE '% % % on %: % -> %', TG_NAME, TG_LEVEL, TG_OP, TG_TABLE_NAME, gone, came;
  RETURN NULL;
END $$;
CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% % % on %', TG_WHEN, TG_LEVEL, TG_OP, TG_TABLE_NAME; RETURN NULL; END $$;
CREATE PROCEDURE watch(name text) LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('CREATE TRIGGER i AFTER INSERT ON %s REFERENCING NEW TABLE n EXECUTE FUNCTION show()', name);
  EXECUTE format('CREATE TRIGGER u AFTER UPDATE ON %s REFERENCING NEW TABLE n OLD TABLE o EXECUTE FUNCTION show()', name);
  EXECUTE format('CREATE TRIGGER d AFTER DELETE ON %s REFERENCING OLD TABLE o EXECUTE FUNCTION show()', name);
END $$;

CREATE TABLE t (id int PRIMARY KEY, gap int, v text, twice int GENERATED ALWAYS AS (id * 2) STORED);
ALTER TABLE t DROP gap;
CREATE VIEW tv AS SELECT id, v FROM t;
CREATE TABLE p (k int PRIMARY KEY, v text) PARTITION BY RANGE (k);
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10);
CREATE TABLE p2 (gap int, v text, k int NOT NULL);
ALTER TABLE p2 DROP gap;

CREATE TRIGGER g BEFORE INSERT ON t REFERENCING NEW TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON t REFERENCING NEW ROW n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON t REFERENCING OLD TABLE o EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER DELETE ON t REFERENCING NEW TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER TRUNCATE ON t REFERENCING OLD TABLE o EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT OR UPDATE ON t REFERENCING NEW TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER UPDATE OF v ON t REFERENCING NEW TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER UPDATE ON t REFERENCING NEW TABLE n NEW TABLE m EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER UPDATE ON t REFERENCING NEW TABLE n OLD TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON tv REFERENCING NEW TABLE n EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON p REFERENCING NEW TABLE n FOR EACH ROW EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON p1 REFERENCING NEW TABLE n FOR EACH ROW EXECUTE FUNCTION show();
CREATE TRIGGER g AFTER INSERT ON p2 REFERENCING NEW TABLE "N n" FOR EACH ROW EXECUTE FUNCTION show();
SELECT pg_get_triggerdef(oid), tgoldtable, tgnewtable FROM pg_trigger WHERE tgname = 'g';
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
DROP TRIGGER g ON p2;
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);

-- Each kind of statement.
CALL watch('t');
SELECT pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgrelid = 't'::regclass ORDER BY tgname;
SELECT trigger_name, action_reference_old_table, action_reference_new_table FROM information_schema.triggers ORDER BY 1;
INSERT INTO t VALUES (1, 'a'), (2, NULL);
INSERT INTO tv SELECT 9, 'none' WHERE false;
UPDATE tv SET v = 'b' WHERE id = 2 RETURNING *;
INSERT INTO t VALUES (2, 'c'), (3, 'c') ON CONFLICT (id) DO UPDATE SET v = excluded.v;
INSERT INTO t VALUES (3, 'd'), (4, 'd') ON CONFLICT DO NOTHING;
MERGE INTO t USING (VALUES (1), (2), (5)) s (id) ON s.id = t.id
  WHEN MATCHED AND t.id = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET v = 'm' WHEN NOT MATCHED THEN INSERT VALUES (s.id, 'm');
COPY t (id, v) FROM STDIN WHERE id <> 7;
6	copied
7	left out
\.
WITH a AS (INSERT INTO t VALUES (7, 'w')), b AS (DELETE FROM t WHERE id = 6 RETURNING id) INSERT INTO t SELECT id + 2, 'w' FROM b;
WITH a AS (UPDATE t SET v = 'x' WHERE id = 7) INSERT INTO t VALUES (8, 'y') ON CONFLICT (id) DO UPDATE SET v = 'y';
CREATE TRIGGER r AFTER DELETE ON t REFERENCING OLD TABLE o FOR EACH ROW WHEN (OLD.id > 5) EXECUTE FUNCTION show();
DELETE FROM t;

-- Partitions give their rows in the form of the table that the statement names.
CALL watch('p');
CALL watch('p2');
CREATE FUNCTION edit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN NEW.v := NEW.v || '!'; RETURN CASE WHEN NEW.k <> 19 THEN NEW END; END $$;
CREATE TRIGGER e BEFORE INSERT ON p2 FOR EACH ROW EXECUTE FUNCTION edit();
INSERT INTO p VALUES (1, 'a'), (2, 'b'), (11, 'c'), (19, 'never');
INSERT INTO p2 VALUES ('d', 12);
COPY p FROM STDIN;
3	e
13	f
\.
UPDATE p SET k = CASE k WHEN 1 THEN 14 WHEN 2 THEN 19 WHEN 11 THEN 4 ELSE k END WHERE k < 13;
INSERT INTO p VALUES (14, 'g'), (5, 'g') ON CONFLICT (k) DO UPDATE SET v = p.v || excluded.v;
MERGE INTO p USING (VALUES (5), (6), (12)) s (k) ON s.k = p.k
  WHEN MATCHED AND p.k = 12 THEN DELETE WHEN MATCHED THEN UPDATE SET k = 15 WHEN NOT MATCHED THEN INSERT VALUES (s.k, 'm');
DELETE FROM p;

-- Actions of foreign keys add to one table, until a trigger has read it.
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree ON DELETE CASCADE);
CREATE TABLE leaf (id int REFERENCES tree ON DELETE SET NULL);
INSERT INTO tree VALUES (1, NULL), (2, 1), (3, 1), (4, 2), (5, 4);
INSERT INTO leaf VALUES (2), (3), (5);
CALL watch('tree');
CALL watch('leaf');
CREATE TRIGGER b BEFORE DELETE ON tree EXECUTE FUNCTION say();
BEGIN;
DELETE FROM tree WHERE id = 1;
ROLLBACK;
CREATE TRIGGER r AFTER DELETE ON tree REFERENCING OLD TABLE o FOR EACH ROW EXECUTE FUNCTION show();
DELETE FROM tree WHERE id = 1;

-- Only the function's own statements see the name, and they need no privilege for it.
CREATE TABLE n (id int);
INSERT INTO n VALUES (-1);
CREATE TABLE w (id int, v text COLLATE "C");
CREATE FUNCTION other() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT min(id) FROM n); END';
CREATE FUNCTION plain() RETURNS int LANGUAGE sql AS 'SELECT min(id) FROM n';
CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE r record; q text := current_setting('test.query');
BEGIN
  IF q ~ '^(SELECT|WITH|EXPLAIN)' THEN
    FOR r IN EXECUTE q LOOP RAISE NOTICE '%', r; END LOOP;
  ELSE
    EXECUTE q;
  END IF;
  RETURN NULL;
EXCEPTION WHEN OTHERS THEN
  RAISE NOTICE '% %', SQLSTATE, SQLERRM;
  RETURN NULL;
END $$;
CREATE TRIGGER g AFTER INSERT ON w REFERENCING NEW TABLE n EXECUTE FUNCTION run();
CREATE PROCEDURE ask(q text) LANGUAGE plpgsql AS $$
BEGIN PERFORM set_config('test.query', q, true); INSERT INTO w VALUES (1, 'a'), (2, NULL); END $$;
CALL ask('SELECT min(id), other(), plain(), (SELECT id FROM public.n) FROM n');
CALL ask('WITH n AS (SELECT 7) SELECT * FROM n');
CALL ask('SELECT a.x, b, pg_typeof(b), to_json(b) FROM n a (x) LEFT JOIN n b ON b.id = a.x + 1 ORDER BY 1');
CALL ask('SELECT id, (SELECT count(*) FROM n m WHERE m.id <= n.id) FROM n ORDER BY (SELECT count(*) FROM n m WHERE m.id <= n.id)');
CALL ask('SELECT * FROM n JOIN public.n m ON m.id = -n.id FOR UPDATE');
CALL ask('SELECT * FROM n FOR UPDATE OF n');
CALL ask('EXPLAIN (COSTS OFF) SELECT * FROM n WHERE id > 1');
CALL ask('DELETE FROM n');
CALL ask('MERGE INTO n USING w ON true WHEN MATCHED THEN DELETE');
CALL ask('MERGE INTO public.n m USING n ON m.id = -n.id WHEN MATCHED THEN UPDATE SET id = -2');
CALL ask('UPDATE public.n m SET id = -3 FROM n WHERE m.id = -n.id');
CALL ask('CREATE TABLE kept AS SELECT * FROM n');
CALL ask('CREATE VIEW seen AS SELECT * FROM n');
TABLE kept;
TABLE seen;
CREATE ROLE transition_user;
GRANT INSERT ON w TO transition_user;
SET ROLE transition_user;
CALL ask('SELECT count(v) FROM n');
CALL ask('SELECT count(v) FROM w');
RESET ROLE;

-- A call keeps its rows while the function runs again below it, and with other names.
CREATE TABLE deep (id int);
CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
  FOR r IN SELECT id FROM a LOOP
    BEGIN
      IF r.id < 100 THEN INSERT INTO deep VALUES (r.id * 10), (r.id * 10 + 1); END IF;
      IF r.id = 2 THEN RAISE 'undone'; END IF;
    EXCEPTION WHEN raise_exception THEN NULL;
    END;
  END LOOP;
  RAISE NOTICE '% %', TG_NAME, (SELECT array_agg(id) FROM a);
  RETURN NULL;
END $$;
CREATE TRIGGER i AFTER INSERT ON deep REFERENCING NEW TABLE a EXECUTE FUNCTION again();
INSERT INTO deep VALUES (1), (2);
CREATE TRIGGER u1 AFTER UPDATE ON deep REFERENCING NEW TABLE a EXECUTE FUNCTION again();
CREATE TRIGGER u2 AFTER UPDATE ON deep REFERENCING OLD TABLE a EXECUTE FUNCTION again();
UPDATE deep SET id = id + 1000 WHERE id = 100;

-- Many rows and long values, with little memory.
CREATE TABLE big (id int, v text);
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE NOTICE '%', (SELECT (count(*), sum(length(o.v)), sum(length(n.v)), count(*) FILTER (WHERE o.v = n.v)) FROM o JOIN n ON n.id = -o.id);
  RETURN NULL;
END $$;
CREATE TRIGGER u AFTER UPDATE ON big REFERENCING OLD TABLE o NEW TABLE n EXECUTE FUNCTION total();
INSERT INTO big SELECT i, i FROM generate_series(1, 100000) i;
INSERT INTO big SELECT 100000 + i, (SELECT string_agg(md5(i || ' ' || k), '') FROM generate_series(1, 9000) k) FROM generate_series(1, 4) i;
ALTER TABLE big ADD late int DEFAULT 5;
SET work_mem = '64kB';
UPDATE big SET id = -id, v = CASE WHEN id % 2 = 0 THEN v ELSE v || 'x' END;
UPDATE big SET id = -id WHERE id = -100001;
RESET work_mem;

DROP VIEW tv, seen;
DROP TABLE t, p, tree, leaf, n, w, kept, deep, big;
DROP ROLE transition_user;
DROP FUNCTION show, say, edit, other, plain, run, again, total;
DROP PROCEDURE watch, ask;
