-- The detail of a violation shows values as a query does.
CREATE ROLE detail_reader;
SET TimeZone = 'Asia/Tokyo';
SET DateStyle = 'German';
CREATE TABLE granted (item aclitem, items aclitem[], what regclass, at timestamptz, n int NOT NULL);
INSERT INTO granted VALUES ('detail_reader=r/postgres', '{=w/detail_reader}', 'granted', '2020-01-01 00:00+00', NULL);
CREATE TABLE parent (what regclass, at timestamptz, PRIMARY KEY (what, at));
INSERT INTO parent VALUES ('pg_class', '2020-01-01 00:00+00'), ('pg_class', '2020-01-01 00:00+00');
CREATE TABLE child (what regclass, at timestamptz);
INSERT INTO child VALUES ('child', '2020-01-01 00:00+00');
ALTER TABLE child ADD FOREIGN KEY (what, at) REFERENCES parent;
ALTER TABLE child ADD FOREIGN KEY (what, at) REFERENCES parent NOT VALID;
INSERT INTO child VALUES ('granted', '2020-01-01 00:00+00');
CREATE TABLE split (at timestamptz) PARTITION BY RANGE (at);
INSERT INTO split VALUES ('2020-01-01 00:00+00');
DROP TABLE granted, child, parent, split;
DROP ROLE detail_reader;
