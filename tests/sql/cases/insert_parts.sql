-- fields and elements as targets of INSERT through a view and in MERGE
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (id int, p pair, r int[], s int[]);
CREATE VIEW v AS SELECT s, r, p, id, p AS again, r || 1 AS longer FROM t;
ALTER VIEW v ALTER id SET DEFAULT 7;
INSERT INTO v (id, p.a, again.b, s[2]) VALUES (1, 2, 'x', 3), (DEFAULT, 4, 'y', 5);
INSERT INTO v (r[1]) SELECT 9 RETURNING *;
INSERT INTO v (longer[1]) VALUES (1);
INSERT INTO v (p, again.a) VALUES (NULL, 1);
MERGE INTO t USING (VALUES (20)) AS n (i) ON id = i
    WHEN NOT MATCHED THEN INSERT (p.b, id, r[2:3], p.a) VALUES ('(1,z)', i, '{1,2}', i);
SELECT * FROM t ORDER BY id, r;
DROP VIEW v;
DROP TABLE t;
DROP TYPE pair;
