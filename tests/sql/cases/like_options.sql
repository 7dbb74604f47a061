-- LIKE copies storage modes, compression, and the comments of CHECKs and indexes.
CREATE TABLE model (id int PRIMARY KEY, gone int, body text CONSTRAINT short CHECK (length(body) < 9), note text);
ALTER TABLE model DROP gone, ALTER body SET STORAGE EXTERNAL, ALTER note SET COMPRESSION lz4;
CREATE INDEX by_body ON model (lower(body));
CREATE INDEX by_note ON model (note);
COMMENT ON CONSTRAINT short ON model IS 'a check';
COMMENT ON INDEX by_note IS 'an index';
COMMENT ON INDEX model_pkey IS 'a key';
CREATE TABLE whole (LIKE model INCLUDING ALL);
CREATE TABLE bare (LIKE model INCLUDING ALL EXCLUDING STORAGE EXCLUDING COMPRESSION EXCLUDING COMMENTS);
SELECT attrelid::regclass, attname, attstorage, attcompression FROM pg_attribute
    WHERE attrelid IN ('whole'::regclass, 'bare'::regclass) AND attnum > 1 ORDER BY attrelid, attnum;
SELECT conrelid::regclass, conname, obj_description(oid, 'pg_constraint') FROM pg_constraint
    WHERE conrelid IN ('whole'::regclass, 'bare'::regclass) ORDER BY conrelid, conname;
SELECT relname, obj_description(oid, 'pg_class') FROM pg_class WHERE relname ~ '^(whole|bare)_' ORDER BY 1;
-- A new table has no rows, so its constraints are valid.
CREATE TABLE fresh (a int, CHECK (a > 0) NOT VALID, FOREIGN KEY (a) REFERENCES model NOT VALID);
SELECT conname, convalidated FROM pg_constraint WHERE conrelid = 'fresh'::regclass ORDER BY 1;
DROP TABLE model, whole, bare, fresh;
