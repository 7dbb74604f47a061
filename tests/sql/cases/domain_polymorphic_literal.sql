-- A polymorphic function keeps the domain of an argument beside a literal without a type.
CREATE DOMAIN word AS varchar(5) CHECK (VALUE <> '');
CREATE DOMAIN small AS int NOT NULL CHECK (VALUE < 10);
CREATE TABLE tagged (w word, a word[], s small[]);
INSERT INTO tagged VALUES ('a', '{a,b}', '{1}');
SELECT pg_typeof(array_remove(a, NULL)), pg_typeof(array_remove(a, 'a')), pg_typeof(array_append(s, '2')),
    pg_typeof(a || '{c}'), pg_typeof(array_prepend(w, '{c}')), pg_typeof(array_cat(NULL, s)) FROM tagged;
SELECT array_replace(a, 'a', 'z') AS r, pg_typeof(array_replace(a, 'a', 'z')),
    lag(w, 1, 'none') OVER (), pg_typeof(lag(w, 1, 'none') OVER ()) FROM tagged;
SELECT array_append(s, 'x') FROM tagged;
CREATE VIEW more AS SELECT array_append(a, 'c') AS b, array_remove(a, NULL) AS c, s || '{2}' AS d FROM tagged;
SELECT b, pg_typeof(b), c, pg_typeof(c), d, pg_typeof(d) FROM more;
CREATE UNIQUE INDEX ON tagged (array_append(a, 'c'));
INSERT INTO tagged TABLE tagged ON CONFLICT (array_append(a, 'c')) DO NOTHING;
CREATE TABLE copied AS SELECT array_remove(a, 'a') AS a FROM tagged;
INSERT INTO copied VALUES (ARRAY['']);
DROP TABLE tagged, copied CASCADE;
DROP DOMAIN word, small;
