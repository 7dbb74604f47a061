-- A parameter that is converted to a domain has that domain as its type.
CREATE DOMAIN small AS integer CHECK (VALUE < 10);
CREATE FUNCTION is_even(integer) RETURNS boolean LANGUAGE sql AS 'SELECT $1 % 2 = 0';
CREATE DOMAIN even AS integer CHECK (is_even(VALUE));
CREATE TABLE t (id integer PRIMARY KEY, s small, e even, a small[]);
CREATE FUNCTION takes(small) RETURNS integer LANGUAGE sql AS 'SELECT $1';
PREPARE added AS INSERT INTO t VALUES ($1, $2, $3, $4);
PREPARE added_rows AS INSERT INTO t (id, s) VALUES ($1, $2), ($3, $4);
PREPARE added_query AS INSERT INTO t (id, s) SELECT $1, $2;
PREPARE upsert AS INSERT INTO t (id, s) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET s = $2
    RETURNING s, pg_typeof($2);
PREPARE changed AS UPDATE t SET s = $1, a[1] = $2, (e) = ROW($3) WHERE id = $4;
PREPARE compared_first AS UPDATE t SET s = $1 WHERE s <> $1;
PREPARE twice AS UPDATE t SET s = $1 WHERE $1 > 0 OR s = $1;
PREPARE merged AS MERGE INTO t USING (SELECT 1 AS id) n ON t.id = n.id
    WHEN MATCHED THEN UPDATE SET s = $1 WHEN NOT MATCHED THEN INSERT (id, e) VALUES (1, $2);
PREPARE arrays AS SELECT id FROM t WHERE a @> $1 AND $2 && a AND a <> $3 ORDER BY id;
PREPARE elements AS SELECT s = $1, s = ANY ($2), $3 = ANY (a), array_position(a, $4),
    coalesce(s, $5), coalesce(a, $6) FROM t;
PREPARE converted AS SELECT $1::small, takes($2), ARRAY[$3]::small[], ROW(1, $4, $5, $6)::t;
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY name;
EXECUTE added(1, 2, 4, '{1,2}');
EXECUTE added(2, 20, 4, NULL);
EXECUTE added(2, 2, 3, NULL);
EXECUTE upsert(1, 3);
EXECUTE upsert(1, 30);
EXECUTE arrays('{1}', '{2,3}', '{}');
-- The types outlast a new plan.
ALTER TABLE t ADD other integer;
EXECUTE changed(5, 6, 8, 1);
SELECT parameter_types FROM pg_prepared_statements WHERE name = 'changed';
TABLE t;
DEALLOCATE ALL;
DROP TABLE t;
DROP FUNCTION takes;
DROP DOMAIN small, even;
DROP FUNCTION is_even;
