CREATE TABLE ledger (id int, note varchar(5));
CREATE TABLE rewrites (tag text, relation regclass, reason int);
CREATE FUNCTION guard() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO rewrites VALUES (tg_tag, pg_event_trigger_table_rewrite_oid(), pg_event_trigger_table_rewrite_reason());
    IF (SELECT count(*) FROM ledger) > 1 THEN
        RAISE 'too large to rewrite';
    END IF;
END $$;
CREATE EVENT TRIGGER guard ON table_rewrite WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION guard();
CREATE EVENT TRIGGER guard ON table_rewrite EXECUTE FUNCTION guard();
ALTER TABLE ledger ADD luck float8 DEFAULT random();
INSERT INTO ledger VALUES (1, 'a');
ALTER TABLE ledger ADD fixed int DEFAULT 1, ALTER note TYPE text;
ALTER TABLE ledger ALTER id TYPE bigint;
INSERT INTO ledger VALUES (2, 'b');
ALTER TABLE ledger ADD number serial;
SELECT id, note, fixed FROM ledger ORDER BY id;
SELECT * FROM rewrites ORDER BY reason;
-- It fires once for each table, with the reasons of all commands.
TRUNCATE ledger, rewrites;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN amount AS positive;
CREATE DOMAIN free AS int;
CREATE TABLE book (fixed int);
CREATE TABLE annex () INHERITS (book);
ALTER TABLE book SET LOGGED, ADD unchecked free;
ALTER TABLE book SET UNLOGGED;
ALTER TABLE book ADD checked amount;
ALTER TABLE book SET LOGGED, ADD one serial, ADD two float8 DEFAULT random(), ALTER fixed TYPE bigint;
ALTER TABLE book ADD IF NOT EXISTS two float8 DEFAULT random(), ALTER fixed TYPE int;
SELECT relation, reason FROM rewrites ORDER BY reason, relation::text;
DROP TABLE annex, book;
DROP DOMAIN amount, positive, free;
SELECT pg_event_trigger_table_rewrite_oid();
DROP EVENT TRIGGER guard;

-- pg_identify_object() gives one row, so it may stand anywhere.
SELECT string_agg((pg_identify_object(tableoid, oid, 0)).identity, ' ' ORDER BY relname) FROM pg_class
    WHERE relname IN ('ledger', 'rewrites') AND (pg_identify_object(tableoid, oid, 0)).type = 'table';
SELECT pg_identify_object_as_address('pg_class'::regclass, 'ledger'::regclass, 1);
SELECT (pg_identify_object('pg_class'::regclass, 'ledger'::regclass, 0)).*;
CREATE VIEW names AS SELECT (pg_identify_object('pg_class'::regclass, 'ledger'::regclass, 0)).name;
TABLE names;
SELECT proretset FROM pg_proc WHERE proname = 'pg_identify_object';
DROP VIEW names;
DROP TABLE ledger, rewrites;
DROP FUNCTION guard;
