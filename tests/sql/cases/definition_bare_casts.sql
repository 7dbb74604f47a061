-- Definitions keep a cast that only drops a length or precision.
CREATE TABLE item (
    price numeric(5,2) DEFAULT 1.5::numeric(5,2)::numeric,
    name varchar(9) DEFAULT 'a'::varchar(3)::varchar,
    tags varchar(3)[],
    twice numeric GENERATED ALWAYS AS (price::numeric * 2) STORED);
CREATE INDEX alone ON item ((price::numeric));
CREATE INDEX collated ON item ((name::varchar) COLLATE "C", (name::varchar COLLATE "POSIX"), ((name COLLATE "C")::varchar));
CREATE INDEX listed ON item USING gin ((tags::varchar[])) WHERE name IN ('a', 'b');
CREATE UNIQUE INDEX halved ON item ((price::numeric / 2), coalesce(name::varchar, name)) WHERE price::numeric > 0;
CREATE POLICY cheap ON item USING (price::numeric < 9) WITH CHECK (name::varchar IN ('a', 'b'));
CREATE TRIGGER same BEFORE UPDATE ON item FOR EACH ROW WHEN (new.price::numeric > 0) EXECUTE FUNCTION suppress_redundant_updates_trigger();
CREATE RULE kept AS ON DELETE TO item WHERE old.price::numeric > 5 DO INSTEAD NOTHING;
CREATE VIEW pairs AS SELECT a.name FROM item a JOIN item b ON a.price::numeric = b.price WHERE a.name::varchar <> '' GROUP BY a.name HAVING a.name::varchar <> 'x';
CREATE MATERIALIZED VIEW dear AS SELECT name FROM item WHERE price::numeric > 5;
CREATE FUNCTION free(n numeric DEFAULT 1::numeric(5,2)::numeric) RETURNS bigint BEGIN ATOMIC SELECT count(*) FROM item WHERE price::numeric = n; END;
ALTER POLICY cheap ON item TO PUBLIC;
\d item
\d alone
\sv pairs
\sf free
SELECT pg_get_viewdef('dear');
SELECT pg_get_expr(indexprs, indrelid), pg_get_expr(indpred, indrelid) FROM pg_index WHERE indexrelid = 'halved'::regclass;
INSERT INTO item VALUES (1, 'a'), (1, 'a') ON CONFLICT ((price::numeric / 2), coalesce(name::varchar, name)) WHERE price::numeric > 0 DO NOTHING;
INSERT INTO item DEFAULT VALUES RETURNING *;
DROP FUNCTION free;
DROP TABLE item CASCADE;
-- Queries use such indexes, and the cast keeps the division exact after a change of the type.
CREATE TABLE item (price numeric(5,2));
CREATE INDEX alone ON item ((price::numeric));
CREATE UNIQUE INDEX halved ON item ((price::numeric / 2));
INSERT INTO item SELECT generate_series(1, 900);
ANALYZE item;
CREATE FUNCTION index_of(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN EXECUTE 'EXPLAIN (FORMAT json) ' || query INTO plan; RETURN plan -> 0 -> 'Plan' ->> 'Index Name'; END $$;
SELECT index_of('SELECT FROM item WHERE price::numeric = 1'), index_of('SELECT FROM item WHERE price::numeric / 2 = 1');
SELECT * FROM item WHERE price::numeric = 7;
SELECT max(price::numeric) FROM item;
ALTER TABLE item ALTER price TYPE int;
\d item
DROP FUNCTION index_of;
DROP TABLE item;
-- Copies keep it.
CREATE TABLE parted (price numeric(5,2) DEFAULT 1::numeric(5,2)::numeric) PARTITION BY RANGE ((price::numeric / 2));
CREATE INDEX ON parted ((price::numeric));
CREATE TABLE made PARTITION OF parted FOR VALUES FROM (0) TO (1);
CREATE TABLE attached (LIKE parted INCLUDING ALL);
ALTER TABLE parted ATTACH PARTITION attached DEFAULT;
INSERT INTO parted VALUES (1), (3) RETURNING tableoid::regclass;
SELECT pg_get_partkeydef('parted'::regclass);
\d made
\d attached
DROP TABLE parted;
