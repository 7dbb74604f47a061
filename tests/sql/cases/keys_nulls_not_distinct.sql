-- With NULLS NOT DISTINCT, NULL is a key like any other.
CREATE TABLE price (item int, region text, amount int, UNIQUE NULLS NOT DISTINCT (item, region));
INSERT INTO price VALUES (1, NULL, 1), (1, 'n', NULL), (NULL, NULL, NULL);
INSERT INTO price VALUES (1, NULL, 2);
INSERT INTO price SELECT nullif(i, 50), NULL FROM generate_series(2, 99) i;
UPDATE price SET region = NULL;
INSERT INTO price VALUES (1, NULL, 7) ON CONFLICT (item, region) DO UPDATE SET amount = 8 RETURNING *;
CREATE UNIQUE INDEX ON price (amount) NULLS NOT DISTINCT;
CREATE UNIQUE INDEX ON price (abs(amount)) NULLS NOT DISTINCT WHERE item > 0;
ALTER TABLE price ALTER item TYPE bigint;
INSERT INTO price VALUES (5, 's', NULL);
\d price
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'price'::regclass;
SELECT nulls_distinct FROM information_schema.table_constraints WHERE table_name = 'price';
DROP TABLE price;
