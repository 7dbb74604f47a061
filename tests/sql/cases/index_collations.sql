-- COLLATE of an index column is kept, and ON CONFLICT may name it, or an operator class.
CREATE TABLE word (a text, b varchar(9), n int);
CREATE UNIQUE INDEX word_a ON word (a COLLATE "C");
CREATE INDEX word_all ON word (a COLLATE "default", (b || 'x') COLLATE "POSIX" DESC, (b COLLATE "C") varchar_pattern_ops);
CREATE INDEX ON word (n COLLATE "C");
ALTER TABLE word ALTER a TYPE varchar(3);
CREATE TABLE word_copy (LIKE word INCLUDING INDEXES);
SELECT indexdef FROM pg_indexes WHERE tablename LIKE 'word%' ORDER BY 1;
ALTER TABLE word ADD UNIQUE USING INDEX word_a;
INSERT INTO word VALUES ('a'), ('a') ON CONFLICT (a COLLATE "C") DO NOTHING;
INSERT INTO word VALUES ('a') ON CONFLICT (a text_ops) DO UPDATE SET n = 1 RETURNING *;
INSERT INTO word VALUES ('a') ON CONFLICT (a COLLATE "POSIX") DO NOTHING;
INSERT INTO word VALUES ('a') ON CONFLICT (a text_pattern_ops) DO NOTHING;
DROP TABLE word, word_copy;
