-- = and <> give the same answers whether or not the sizes of long values decide.
CREATE TABLE cmp (id int, s text, v varchar, b bytea) PARTITION BY RANGE (id);
CREATE TABLE cmp_low PARTITION OF cmp FOR VALUES FROM (0) TO (3);
CREATE TABLE cmp_high PARTITION OF cmp DEFAULT;
ALTER TABLE cmp ALTER s SET STORAGE EXTERNAL, ALTER b SET STORAGE EXTERNAL;
INSERT INTO cmp SELECT id, s, v, s::bytea FROM (VALUES
    (1, repeat('a', 9000), repeat('a', 9000)), (2, repeat('a', 8999) || 'b', repeat('a', 9000)),
    (3, repeat('a', 9001), NULL), (4, NULL, repeat('a', 9000)), (5, 'abc', repeat('a', 9001)),
    (6, repeat('a', 9000), '')) r (id, s, v);
SELECT id FROM cmp WHERE s = repeat('a', 9000) ORDER BY id;
SELECT id, md5(s) FROM cmp WHERE s <> repeat('a', 9000) ORDER BY id;
SELECT id FROM cmp WHERE repeat('a', 9000)::bytea = b OR b = 'abc' ORDER BY id;
SELECT id, s = v, v <> s, s = s, v = '', b <> 'abc', s = nullif(v, v) FROM cmp ORDER BY id;
SELECT count(*) FILTER (WHERE s = v), bool_or(v = 'abc'), count(s <> v) FROM cmp;
SELECT x.id, y.id, x.s = y.v FROM cmp x, cmp y WHERE x.id IN (1, 3) ORDER BY 1, 2;
SELECT x.id, y.id FROM cmp x LEFT JOIN cmp y ON y.id = x.id + 2
    WHERE (x.s = y.v) IS NOT FALSE ORDER BY 1, 2;
SELECT id, (SELECT count(*) FROM cmp y WHERE y.s <> x.v) FROM cmp x ORDER BY id;
UPDATE cmp SET id = id + 10 WHERE s = v RETURNING id, md5(s);
DELETE FROM cmp WHERE s <> v AND id = 2 RETURNING id, md5(s), md5(b);
DROP TABLE cmp;
