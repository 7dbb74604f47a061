-- Runs after the checkpoint, so a killed node has these changes only in its log.
INSERT INTO every_type SELECT id + 10, b, i2, i4, i8, f4, f8, n, np, t, vc, c, nm, ch, by, d, ts, tz, o, rt, rp, rn, rr FROM every_type;
INSERT INTO every_array SELECT id + 10, b, i2, i4, i8, f4, f8, n, t, vc, c, nm, ch, by, d, ts, tz, o FROM every_array;
INSERT INTO orders (code, amount, day) SELECT 'd' || g, g * 0.5, date '2021-01-01' + g FROM generate_series(1, 300) g;
UPDATE orders SET amount = amount + 1, code = code || 'x' WHERE id % 13 = 0;
DELETE FROM orders WHERE id % 17 = 0;
TRUNCATE emptied;
INSERT INTO emptied VALUES (2);
DROP TABLE dropped;
CREATE TABLE late (id bigserial PRIMARY KEY, words text);
INSERT INTO late (words) VALUES ('one'), ('two');
CREATE INDEX late_words ON late (words);
BEGIN;
INSERT INTO late (words) VALUES ('rolled back');
ROLLBACK;
BEGIN;
INSERT INTO late (words) VALUES ('kept');
SAVEPOINT s;
INSERT INTO late (words) VALUES ('undone');
ROLLBACK TO s;
COMMIT;
CREATE PROCEDURE more.note(w text) LANGUAGE sql AS 'INSERT INTO public.late (words) VALUES (w)';
CALL more.note('called');
INSERT INTO more.types SELECT 11, iv, u, tm, tt, bt, vb, j, jb, jp, ip, ci, mac, mac8, mo, lsn, pt, tv, tq, r4, rn, rt, mr, e, p, d, sp, grid, x8
    FROM more.types WHERE id = 1;
INSERT INTO more.long_values SELECT id + 10, t || 'z', b || '\x00', plain FROM more.long_values;
DELETE FROM more.long_values WHERE id = 2;
UPDATE more.docs SET doc = doc || '{"late": true}' WHERE id % 30 = 0;
DELETE FROM more.docs WHERE id = 2;
ALTER TABLE more.child ADD COLUMN extra text DEFAULT 'missing';
UPDATE more.by_range SET d = d + 365 WHERE v <= 5;
CREATE ROLE bob;
UPDATE more.placed SET words = 'changed' WHERE id % 9 = 0;
ALTER DOMAIN more.base SET DEFAULT 2;
INSERT INTO more.defaults DEFAULT VALUES;
-- A transaction of several log entries.
CREATE TABLE more.bulk AS SELECT g AS id, repeat('b', 900) AS filler FROM generate_series(1, 1500) g;
