-- A LEFT JOIN to a much larger table keeps its left side in memory, and gives the same rows.
SET max_parallel_workers_per_gather = 0;
SET enable_mergejoin = off;
CREATE FUNCTION plan_has(query text, part text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN
    FOR line IN EXECUTE 'EXPLAIN ' || query LOOP
        IF strpos(line, part) > 0 THEN RETURN true; END IF;
    END LOOP;
    RETURN false;
END $$;
CREATE TABLE owner AS SELECT g AS id, nullif(g, 5) AS k, repeat('o', 60) || g AS name FROM generate_series(1, 4000) g;
CREATE TABLE pet AS SELECT g AS id, nullif(g % 2500 * 2 + 1, 9) AS k FROM generate_series(1, 20000) g;
ANALYZE owner, pet;
CREATE VIEW pairs AS SELECT o.id, o.name, p.id AS pet FROM owner o LEFT JOIN pet p ON p.k = o.k;
CREATE VIEW some_pairs AS SELECT o.id, o.name, p.id AS pet FROM pet p RIGHT JOIN owner o ON p.k = o.k AND (p.id + o.id) % 5 = 0 AND o.id % 3 > 0;
CREATE VIEW totals AS SELECT count(*) AS pairs, count(pet) AS pets, sum(id) AS ids, sum(length(name)) AS letters FROM pairs
    UNION ALL SELECT count(*), count(pet), sum(id), sum(length(name)) FROM some_pairs;
SELECT plan_has('TABLE pairs', 'Hash Right Join'), plan_has('TABLE some_pairs', 'Hash Right Join');
TABLE totals;
SELECT id, pet FROM pairs WHERE id BETWEEN 4 AND 9 AND coalesce(pet, 0) < 3000 ORDER BY 1, 2;
-- Either side may turn out empty, and a sub-query runs the join again.
SELECT count(*), count(p.id) FROM owner o LEFT JOIN pet p ON p.k = o.k AND p.id + 0 <> p.id;
SELECT count(*) FROM owner o LEFT JOIN pet p ON p.k = o.k WHERE o.id + 0 <> o.id;
SELECT n, (SELECT count(*) - count(p.id) FROM owner o LEFT JOIN pet p ON p.k = o.k + n) FROM generate_series(0, 2) n;
-- The left side does not fit, and half of its rows have one key.
BEGIN;
INSERT INTO owner SELECT id + 4000, 7, name FROM owner;
SET LOCAL work_mem = '64kB';
TABLE totals;
ROLLBACK;

-- A view that nobody reads leaves the plan, also if it has an outer join itself.
ALTER TABLE owner ADD PRIMARY KEY (id);
ALTER TABLE pet ADD PRIMARY KEY (id);
CREATE VIEW named_pet AS SELECT pet.id, name FROM pet LEFT JOIN owner ON owner.id = pet.k;
CREATE TABLE visit AS SELECT g AS pet FROM generate_series(19998, 20002) g;
SELECT plan_has('SELECT v.pet FROM visit v LEFT JOIN named_pet p ON p.id = v.pet', 'Join');
SELECT v.pet FROM named_pet p RIGHT JOIN visit v ON p.id = v.pet ORDER BY 1;
SELECT v.pet, p.name IS NULL FROM visit v LEFT JOIN named_pet p ON p.id = v.pet ORDER BY 1;

-- An index scan asks for a page once for a run of its rows.
SET enable_seqscan = off;
SET enable_bitmapscan = off;
DO $$
DECLARE plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT sum(k) FROM pet WHERE id <= 2000' INTO plan;
    RAISE NOTICE '%', (plan -> 0 -> 'Plan' ->> 'Shared Hit Blocks')::int < 200;
END $$;
DROP TABLE owner, pet, visit CASCADE;
DROP FUNCTION plan_has;
