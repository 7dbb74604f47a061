-- A row nearly always has a partner that differs from it, so NOT EXISTS is asked before EXISTS.
CREATE TABLE item (basket int, place int, seller int, late boolean, PRIMARY KEY (basket, place));
INSERT INTO item SELECT i / 4, i % 4, i % 499, i % 7 > 0 FROM generate_series(0, 39999) i;
CREATE INDEX ON item (seller);
ANALYZE item;
CREATE VIEW only_late AS SELECT basket FROM item own WHERE seller = 7
    AND EXISTS (SELECT FROM item other WHERE other.basket = own.basket AND other.seller <> own.seller)
    AND NOT EXISTS (SELECT FROM item slow WHERE slow.basket = own.basket AND slow.seller <> own.seller AND slow.late);
CREATE FUNCTION plan_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN RETURN QUERY EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, COSTS OFF) ' || query; END $$;
SELECT count(*) FROM only_late;
SELECT line ~ 'never executed|loops=0' FROM plan_of('TABLE only_late') line WHERE line LIKE '% on item other%';
DROP TABLE item CASCADE;
DROP FUNCTION plan_of;
