-- tableoid in a policy needs no column, and a dump has its name.
CREATE TABLE guarded (n int NOT NULL, m int);
CREATE TABLE loose (n int);
CREATE TABLE allowed (rel regclass);
INSERT INTO allowed VALUES ('loose');
CREATE POLICY own ON guarded USING (tableoid = 'guarded'::regclass) WITH CHECK (tableoid::regclass::text = 'guarded');
CREATE POLICY listed ON loose USING (EXISTS (SELECT FROM allowed WHERE rel = loose.tableoid));
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY, ALTER n DROP NOT NULL;
ALTER TABLE loose ENABLE ROW LEVEL SECURITY;
ALTER POLICY own ON guarded TO pg_monitor;
GRANT ALL ON guarded, loose, allowed TO pg_monitor;
SET ROLE pg_monitor;
INSERT INTO guarded VALUES (NULL, 1), (2, 2) RETURNING m;
INSERT INTO loose VALUES (NULL), (2) RETURNING n;
RESET ROLE;
ALTER TABLE guarded DROP n;
SELECT policyname, qual, with_check FROM pg_policies ORDER BY 1;
\! pg_dump --clean -t guarded -t loose -t allowed > "$SCRATCH" && psql -Xq -v ON_ERROR_STOP=1 -o /dev/null -f "$SCRATCH"
SET ROLE pg_monitor;
SELECT (SELECT count(*) FROM guarded), (SELECT count(*) FROM loose);
RESET ROLE;
DROP TABLE guarded, loose, allowed;
