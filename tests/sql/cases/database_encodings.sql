-- Databases in LATIN1 and SQL_ASCII: their options, and all places where the bytes of a text show.
CREATE ROLE enc_ann CREATEDB;
CREATE DATABASE latin ENCODING 'LATIN1';
CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0 LC_CTYPE 'C';
CREATE DATABASE raw ENCODING 'SQL_ASCII';
SET ROLE enc_ann;
CREATE DATABASE raw ENCODING 'SQL_ASCII' TEMPLATE template0;
RESET ROLE;
DROP ROLE enc_ann;
CREATE DATABASE latin ENCODING 'iso-8859-1' TEMPLATE template0 LOCALE 'C';
CREATE DATABASE raw ENCODING 0 TEMPLATE template0;
CREATE DATABASE other TEMPLATE latin ENCODING 'UTF8';
SELECT datname, pg_encoding_to_char(encoding), datcollate, datctype FROM pg_database WHERE oid >= 16384 ORDER BY 1;

\c latin
\set ECHO errors
\i cases/database_encodings.psql
\set ECHO all
SELECT '€';
SELECT E'\xe9\351' = 'éé', E'\u00e9' = 'é', U&'\00e9' = 'é', U&'!00e9' UESCAPE '!' = 'é', unistr('\00e9') = 'é';
SELECT E'\xc3\xa9', chr(233), convert_from('\xe9', 'SQL_ASCII');
CREATE EXTENSION unaccent;
SELECT unaccent(string_agg(chr(i), '')) FROM generate_series(160, 255) i;
SET client_encoding = 'WIN1252';
COPY (SELECT 1) TO STDOUT (ENCODING 'LATIN1');
SET client_encoding = 'LATIN1';
SELECT length('é'), convert_to('é', 'UTF8');

\c raw
\set ECHO errors
\i cases/database_encodings.psql
\set ECHO all
SELECT length('€'), E'\xe2\x82\xac', E'\342\202\254' = '€';
SELECT E'\xe9';
SELECT left('€', 2);
DO $$BEGIN RAISE NOTICE 'a € and %', E'\xc3\xa9'; END$$;
DO $$BEGIN RAISE NOTICE E'half \xe2\x82 of it'; END$$;
SET client_encoding = 'SQL_ASCII';
SELECT convert_to(E'\xff\xfe', 'SQL_ASCII'), convert_to('é', 'LATIN1');
SELECT convert_to(E'\xff\xfe', 'UTF8');

\c postgres
CREATE DATABASE other TEMPLATE latin;
\c other
SELECT getdatabaseencoding(), tableoid::regclass, * FROM spread WHERE a = 'é1';
SET enable_seqscan = off;
SELECT a FROM t WHERE md5(a) = md5('été') AND octet_length(a) = length(a);
\c postgres
DROP DATABASE other;
DROP DATABASE latin;
DROP DATABASE raw;
