-- NaN equals every number, and the dimensions that both cubes have are compared first.
CREATE EXTENSION cube;
CREATE TABLE t (no serial, c cube);
INSERT INTO t (c) VALUES ('NaN'), ('1'), ('(nan),(2)'), ('(2),(nan)'), ('(1,nan)'), ('(0),(5)'),
    ('(0,1),(4,1)');
SELECT a.c, string_agg(cube_cmp(a.c, b.c)::text, ' ' ORDER BY b.no) FROM t a, t b
    GROUP BY a.no, a.c ORDER BY a.no;
SELECT c, c = '1', c <> '1', c < '1', c <= '1', c > '1', c >= '1' FROM t ORDER BY no;
SELECT no FROM t WHERE c = '1' ORDER BY no;
SELECT no FROM t WHERE c IN ('1', '7') ORDER BY no;
DROP TABLE t;
DROP EXTENSION cube;
