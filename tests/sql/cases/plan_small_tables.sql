-- A table that is too small for an automatic ANALYZE keeps a real row under a condition, and its plans serve when it has grown.
\i cases/within.psql
CREATE TABLE land (id int PRIMARY KEY, name text);
INSERT INTO land SELECT n, 'land' || n FROM generate_series(0, 3) n;
CREATE TABLE seller AS SELECT n AS id, n % 4 AS land FROM generate_series(1, 400) n;
ALTER TABLE seller ADD PRIMARY KEY (id);
CREATE TABLE ware AS SELECT n AS id, n % 400 + 1 AS seller, n % 400 AS kind FROM generate_series(1, 40000) n;
CREATE INDEX ON ware (seller);
CREATE INDEX ON ware (kind);
ANALYZE seller, ware;
-- The land has 100 sellers with 10,000 wares, so the 500 wares of the kinds are the better start.
SELECT within(2000, $$SELECT count(*) FROM land l JOIN seller s ON s.land = l.id JOIN ware w ON w.seller = s.id WHERE l.name = 'land3' AND w.kind < 5$$);
PREPARE lands(int) AS SELECT count(*) FROM seller s JOIN land l ON l.id = s.land WHERE s.id = $1;
SET plan_cache_mode = force_generic_plan;
EXECUTE lands(7);
INSERT INTO land SELECT n, 'land' || n FROM generate_series(4, 5000) n;
SELECT within(10, 'EXECUTE lands(7)');
RESET plan_cache_mode;
DEALLOCATE lands;
DROP TABLE land, seller, ware;
DROP FUNCTION within;
