-- Views and composite types have no system columns, so their columns may have those names.
CREATE TYPE bounds AS (xmin float8, xmax float8);
ALTER TYPE bounds ADD ATTRIBUTE cmin int;
ALTER TYPE bounds RENAME ATTRIBUTE cmin TO ctid;
CREATE TABLE doc (id int PRIMARY KEY, area bounds);
INSERT INTO doc VALUES (1, (2, 3, 4));
CREATE VIEW extent AS SELECT id, (area).* FROM doc;
CREATE VIEW versioned AS SELECT id, xmin, ctid, tableoid FROM doc;
CREATE VIEW renamed AS SELECT id AS a FROM doc;
ALTER VIEW renamed RENAME a TO xmin;
SELECT xmin, e.xmax, ctid FROM extent e;
SELECT v.xmin = d.xmin, v.ctid = d.ctid, v.tableoid::regclass FROM versioned v JOIN doc d USING (id);
UPDATE renamed SET xmin = xmin + 1 WHERE xmin = 1 RETURNING xmin;
UPDATE versioned SET id = 3 WHERE xmin = (SELECT xmin FROM doc) RETURNING id;
\set VERBOSITY terse
UPDATE versioned SET xmin = '5';
CREATE TABLE bad (xmin int);
CREATE TABLE bad (LIKE extent);
CREATE TABLE bad AS SELECT * FROM extent;
CREATE MATERIALIZED VIEW bad AS SELECT * FROM extent;
ALTER TABLE doc ADD xmax int;
ALTER TABLE doc RENAME id TO ctid;
-- A table's system columns exist, but cannot be changed.
ALTER TABLE doc RENAME ctid TO place;
ALTER TABLE doc ALTER xmin SET NOT NULL;
ALTER TABLE doc DROP cmin;
ALTER TABLE doc ADD PRIMARY KEY (ctid);
COMMENT ON COLUMN extent.cmin IS 'none';
\set VERBOSITY sqlstate
ALTER TABLE doc ADD UNIQUE (ctid);
CREATE INDEX ON doc (ctid);
ALTER TABLE doc ADD FOREIGN KEY (xmin) REFERENCES doc;
\set VERBOSITY terse
-- A system column comes before a parameter of its name, as other columns do.
CREATE FUNCTION unchanged(xmin text) RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM doc WHERE xmin::text = unchanged.xmin';
SELECT unchanged('1'), unchanged((SELECT xmin::text FROM doc));
CREATE FUNCTION place(ctid text) RETURNS bool LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN RETURN (SELECT ctid::text <> place.ctid FROM doc); END $$;
SELECT place('none');
DROP FUNCTION unchanged, place;
DROP VIEW extent, versioned, renamed;
DROP TABLE doc;
DROP TYPE bounds;
