-- The old server and today's give the same answers after corners.sql.
\set VERBOSITY sqlstate
INSERT INTO "Odd ""name"";
x" (t3) VALUES ('2020-01-01 00:00:00.12345') RETURNING "select" > 2, "a b", small > 2, at = now(), day = current_date, n, picked, list, t3;
SELECT * FROM "Odd ""name"";
x" WHERE t3 IS NULL ORDER BY 1;
SELECT count(*) FROM no_columns;
SELECT * FROM public.pg_class;
INSERT INTO names (id) VALUES (4);
SELECT id, one, many, types, f::oid, v, w FROM names ORDER BY id;
SELECT *, format_type(atttypid, atttypmod) FROM unchecked, (SELECT atttypid, atttypmod FROM pg_attribute WHERE attname = 'fits') a;
SELECT c::int, cs[1]::int, cs[2]::int, cs[3]::int, d, t, f, r, x FROM extremes ORDER BY d;
SELECT relname, relkind, reloptions FROM pg_catalog.pg_class WHERE oid >= 16384 ORDER BY 1;
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid >= 16384 ORDER BY 1;
SELECT sequencename, data_type, start_value, min_value, max_value, increment_by, cycle, cache_size FROM pg_sequences ORDER BY 1;
SELECT nextval('unused'), nextval('moved'), nextval('down'), pg_get_serial_sequence('names', 'id');
SELECT nextval('spent');
