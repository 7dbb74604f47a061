-- An ordered cursor over a chain of joins gives its first rows without a sort of all.
CREATE TABLE town (id int PRIMARY KEY, name text);
CREATE TABLE guest (id int PRIMARY KEY, town int);
CREATE TABLE stay (id int PRIMARY KEY, guest int);
INSERT INTO town SELECT n, 't' || n FROM generate_series(1, 50) n;
INSERT INTO guest SELECT n, 1 + n % 50 FROM generate_series(1, 2000) n;
INSERT INTO stay SELECT n, 1 + n * 7 % 2000 FROM generate_series(1, 20000) n;
ANALYZE town, guest, stay;
DO $$
DECLARE plan jsonb;
BEGIN
    EXECUTE 'EXPLAIN (FORMAT JSON) DECLARE c CURSOR FOR SELECT * FROM stay s LEFT JOIN guest g ON g.id = s.guest LEFT JOIN town t ON t.id = g.town ORDER BY s.id' INTO plan;
    RAISE NOTICE 'sorts: %', plan @? 'strict $.** ? (@."Node Type" == "Sort")';
END $$;
DROP TABLE town, guest, stay;
