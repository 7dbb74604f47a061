-- An UPDATE of all rows keeps their order, although only some of the new versions fit their page.
CREATE TABLE grown (id int, note text);
DO $$
BEGIN
    FOR done IN 0 .. 200 BY 20 LOOP
        INSERT INTO grown SELECT done + id, repeat('a', 40) FROM generate_series(1, 20) AS id;
        UPDATE grown SET note = repeat('b', 40) WHERE id > done;
    END LOOP;
END $$;
SELECT array_agg(id) = array_agg(id ORDER BY id) AS in_order, count(*), sum(length(note)) FROM grown;
BEGIN;
DECLARE held CURSOR FOR SELECT id, length(note) FROM grown;
FETCH 3 FROM held;
DELETE FROM grown WHERE id > 4;
FETCH 3 FROM held;
COMMIT;
SELECT id FROM grown;
DELETE FROM grown;
SELECT id FROM grown;
DROP TABLE grown;
