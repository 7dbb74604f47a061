-- Operator classes and INCLUDE: what is accepted, stored and shown.
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE DOMAIN label AS varchar(9);
CREATE TABLE oc (n int, t text, v varchar(9), c char(3), m mood, l label, r int4range, a int[], j jsonb, net cidr, p point);
CREATE INDEX oc_default ON oc (n int4_ops, t pg_catalog.text_ops, v text_ops, m enum_ops, r range_ops, a array_ops, j jsonb_ops);
CREATE INDEX oc_pattern ON oc (t varchar_pattern_ops DESC, v text_pattern_ops, c bpchar_pattern_ops, l text_pattern_ops);
CREATE INDEX oc_other ON oc (v varchar_ops, net cidr_ops, lower(t) text_pattern_ops) WITH (fillfactor = 70, deduplicate_items = off);
CREATE UNIQUE INDEX oc_cover ON oc (t text_pattern_ops) INCLUDE (p, n);
\d oc
\d oc_cover
SELECT indexrelid::regclass, indclass, indnatts, indnkeyatts FROM pg_index WHERE indrelid = 'oc'::regclass ORDER BY indexrelid;
SELECT c.oid, amname, opcname, opfname, opcintype::regtype, opcdefault, opckeytype
FROM pg_opclass c JOIN pg_am a ON a.oid = opcmethod JOIN pg_opfamily f ON f.oid = opcfamily
WHERE amname IN ('btree', 'gin') AND opcname ~ 'json|array|pattern|int' ORDER BY 1;
\dAc gin jsonb
\dAf btree integer
INSERT INTO oc (n, t) VALUES (1, 'one');
INSERT INTO oc (n, t) VALUES (2, 'one');
SELECT n FROM oc WHERE t LIKE 'on%';
CREATE INDEX ON oc (n int8_ops);
CREATE INDEX ON oc (l int4_ops);
CREATE INDEX ON oc (a enum_ops);
CREATE INDEX ON oc (c text_pattern_ops);
CREATE INDEX ON oc (n no_ops);
CREATE INDEX ON oc (j jsonb_path_ops);
CREATE INDEX ON oc (n int4_ops (size = 1));
CREATE INDEX ON oc (p);
CREATE INDEX ON oc ((ARRAY[ROW(n)]));
CREATE INDEX ON oc USING heapish (n);
CREATE INDEX ON oc (n) INCLUDE (t text_ops);
CREATE INDEX ON oc (n) INCLUDE (t ASC);
CREATE INDEX ON oc (n) INCLUDE (t NULLS LAST);
CREATE INDEX ON oc (n) INCLUDE (t COLLATE "C");
CREATE INDEX ON oc (n) INCLUDE ((n + 1));
CREATE INDEX ON oc (n) INCLUDE (nope);
-- A default class follows the column's type; another one stays.
ALTER TABLE oc ALTER n TYPE bigint;
ALTER TABLE oc ALTER c TYPE int USING 1;
SELECT indexdef FROM pg_indexes WHERE tablename = 'oc' ORDER BY 1;
ALTER TABLE oc DROP p;
CREATE TABLE oc2 (LIKE oc INCLUDING INDEXES);
SELECT indexdef FROM pg_indexes WHERE tablename = 'oc2' ORDER BY 1;
DROP TABLE oc, oc2;
DROP TYPE mood;
DROP DOMAIN label;
