-- toast.* storage parameters lie where pg_dump and psql look for them.
CREATE ROLE toast_owner;
CREATE VIEW options AS SELECT c.relname, c.reloptions, t.reloptions AS toast, t.relkind, t.relowner = c.relowner AS has_owner,
       t.oid::regclass::text = 'pg_toast.pg_toast_' || c.oid AS has_name
  FROM pg_class c LEFT JOIN pg_class t ON t.oid = c.reltoastrelid WHERE c.relname ~ '^with_' ORDER BY 1;
CREATE TABLE with_text (v text) WITH (toast.autovacuum_enabled = off, fillfactor = 70, toast.vacuum_truncate);
CREATE TABLE with_short (k int, v varchar(10), n numeric(5, 2)) WITH (toast.autovacuum_enabled = off);
CREATE TABLE with_parts (v text) PARTITION BY LIST (v);
CREATE TABLE with_part PARTITION OF with_parts DEFAULT WITH (toast.autovacuum_enabled = off);
CREATE TEMP TABLE with_temp (v varchar(9)[]) WITH (toast.autovacuum_enabled = on);
CREATE MATERIALIZED VIEW with_view WITH (toast.autovacuum_vacuum_threshold = 5) AS SELECT 'a'::text AS v;
CREATE TABLE with_later (v varchar(600));
ALTER TABLE with_later OWNER TO toast_owner;
ALTER TABLE with_later SET (toast.log_autovacuum_min_duration = 1);
SELECT relname, reloptions, toast, relkind, has_owner, has_name OR relname = 'with_temp' FROM options;
ALTER TABLE with_text SET (toast.autovacuum_enabled = on, autovacuum_enabled = off), OWNER TO toast_owner;
ALTER MATERIALIZED VIEW with_view RESET (toast.autovacuum_vacuum_threshold);
SELECT relname, reloptions, toast, has_owner FROM options WHERE relname IN ('with_text', 'with_view');
ALTER TABLE with_text ALTER v TYPE bytea USING v::bytea;
TRUNCATE with_text;
\d+ with_text
SELECT pg_table_is_visible(reltoastrelid), obj_description(reltoastrelid, 'pg_class') FROM pg_class WHERE relname = 'with_text';
SELECT pg_relation_size(reltoastrelid) FROM pg_class WHERE relname = 'with_text';
SELECT pg_total_relation_size(reltoastrelid) >= 0 FROM pg_class WHERE relname = 'with_text';
SELECT has_table_privilege(reltoastrelid, 'SELECT') FROM pg_class WHERE relname = 'with_text';
SELECT pg_get_indexdef(reltoastrelid) FROM pg_class WHERE relname = 'with_text';
SELECT pg_get_viewdef(reltoastrelid) FROM pg_class WHERE relname = 'with_text';
SELECT pg_relation_is_updatable(reltoastrelid, false) FROM pg_class WHERE relname = 'with_text';
SELECT pg_partition_root(reltoastrelid) FROM pg_class WHERE relname = 'with_text';
SELECT array_agg(reltoastrelid) AS ids FROM pg_class WHERE relname ~ '^with_' \gset
DROP OWNED BY toast_owner;
DROP ROLE toast_owner;
DROP TABLE with_short, with_parts, with_temp;
DROP MATERIALIZED VIEW with_view;
SELECT count(*) FROM pg_class WHERE oid = ANY (:'ids');
DROP VIEW options;
CREATE TABLE frozen (a text) WITH (autovacuum_multixact_freeze_max_age = 20000, toast.autovacuum_multixact_freeze_min_age = 0);
SELECT reloptions FROM pg_class WHERE relname = 'frozen';
ALTER TABLE frozen SET (autovacuum_often = 1);
DROP TABLE frozen;
