-- The expression of an index or a partition key has the collation of the columns that it reads.
CREATE TABLE words (c text COLLATE "C", p text COLLATE "POSIX", d text, n int);
CREATE INDEX words_all ON words (lower(c), (p || d), (d || 'x'), length(c), substr(c COLLATE "POSIX", 2), (c::varchar(3)));
CREATE INDEX words_said ON words (substr(c, 2) COLLATE "C", substr(c, 3) COLLATE "POSIX", substr(d, 2) COLLATE "C");
CREATE TABLE copies (LIKE words INCLUDING INDEXES);
SELECT indexrelid::regclass::text, indcollation,
       ARRAY(SELECT attcollation FROM pg_attribute WHERE attrelid = indexrelid ORDER BY attnum)
FROM pg_index WHERE indrelid IN ('words'::regclass, 'copies'::regclass) ORDER BY 1;
SELECT pg_get_indexdef('words_said'::regclass);
CREATE TABLE parts (c text COLLATE "C", d text) PARTITION BY RANGE (substr(c, 2), substr(d, 2));
SELECT partcollation, pg_get_partkeydef(partrelid) FROM pg_partitioned_table WHERE partrelid = 'parts'::regclass;
DROP TABLE words, copies, parts;
