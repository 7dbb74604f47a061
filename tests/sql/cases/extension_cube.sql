-- cube: its texts, its functions, and its order in sorts and indexes.
CREATE EXTENSION cube;
SELECT t::cube, cube_dim(t::cube), cube_is_point(t::cube) FROM unnest(ARRAY[
    '1', ' -.5e1 , 2. ', '()', '(),()', '(1,2),(1,2)', '[(3,4),(1,2)]', '(-0),(0)',
    'NaN', '(nan),(nan)', '(+inf,-Infinity),(1e-300,1E+300)']) t;
SELECT ''::cube;
SELECT '(1,2'::cube;
SELECT '[(1,2)]'::cube;
SELECT '(1,2),(3)'::cube;
SELECT '1e'::cube;
SELECT '-nan'::cube;
SELECT '1 2'::cube;
SELECT '1e999'::cube;
SELECT ('1' || repeat(',1', 100))::cube;
SELECT cube_send('1,2'), cube_send('(1),(2)'), pg_typeof(cube('1,2'::text)), cube('(1),(2)');
SELECT cube(1), cube(1, 2), cube(cube(1), 2), cube(cube(1), 2, 3), cube(ARRAY[1, 2]), cube(ARRAY[1, 2], ARRAY[3, 2]);
SELECT cube(ARRAY[1, NULL]);
SELECT cube(ARRAY[1], ARRAY[1, 2]);
SELECT cube(array_fill(1, ARRAY[101]));
SELECT cube(cube(array_fill(1, ARRAY[100])), 1);
SELECT cube_subset('(1,2,3),(4,5,6)', ARRAY[3, 1, 1]), cube_size('(1,5),(3,2)'), cube_enlarge('(1,5),(3,2)', 1, 3), cube_enlarge('(1,5),(3,2)', -1.25, 3);
SELECT cube_subset('1,2', ARRAY[3]);
SELECT n, c -> n, c ~> n, c ~> -n, cube_ll_coord(c, n), cube_ur_coord(c, n) FROM (SELECT '(1,5),(3,2)'::cube c) s, generate_series(1, 4) n;
SELECT '1,2'::cube -> 5;
SELECT '1,2'::cube ~> 0;
CREATE TABLE box (id int, c cube UNIQUE);
INSERT INTO box VALUES (1, '(3,4),(1,2)'), (2, '1,2'), (3, '1,2,0'), (4, '1,2,-1'), (5, '-1'), (6, '()'), (7, '0,0'), (8, '(0,-1),(9,9)'), (9, NULL);
INSERT INTO box VALUES (10, '(1,4),(3,2)');
SELECT a.id, b.id, a.c && b.c, a.c @> b.c, a.c <@ b.c, a.c <-> b.c, a.c <#> b.c, a.c <=> b.c, cube_cmp(a.c, b.c), cube_union(a.c, b.c), cube_inter(a.c, b.c)
  FROM box a, box b WHERE a.id IN (1, 4, 8) AND b.id IN (2, 5, 8) ORDER BY 1, 2;
SELECT id, c FROM box ORDER BY c;
SELECT count(DISTINCT c) FROM (SELECT c FROM box UNION ALL VALUES ('(1,2),(3,4)'::cube), ('-0,0')) s;
CREATE INDEX ON box ((c ~> 1), cube_enlarge(c, 1, 2));
SET enable_seqscan = off;
SELECT id, c FROM box WHERE c > '0' AND c <= '(1,2),(3,4)' ORDER BY c DESC;
SELECT id FROM box WHERE c ~> 1 = 1 ORDER BY 1;
RESET enable_seqscan;
SET extra_float_digits = -12;
SELECT cube(pi());
RESET extra_float_digits;
SELECT '{"1,2","(1),(2)"}'::cube[], to_json('1,2'::cube);
CREATE INDEX ON box USING hash (c);
DROP INDEX box_expr_cube_enlarge_idx;
DROP EXTENSION cube;
DROP TABLE box;
DROP EXTENSION cube;
