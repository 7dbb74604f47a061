#!/usr/bin/env bash
# collations_test.sh: a collation of a user works through a replica, in a copy of its database and in a restored dump.
# A concurrent DROP cannot take it from a new user, and the kinds that are not built are refused.
source "$(dirname "$0")/lib.sh"
fails_with() { equal "$3" "$1" "$(sqlstate_of "$2" "$3")"; }

up 3
R=$(port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)")
must "$P" "ALTER ROLE postgres SET rustydb.read_consistency = strong"
must "$R" "CREATE DATABASE shop"
PGDATABASE=shop must "$R" "CREATE SCHEMA s; CREATE COLLATION s.bytes (locale = 'C');
    CREATE TABLE t (a text COLLATE s.bytes, b text); INSERT INTO t VALUES ('é', 'é');
    CREATE INDEX ON t (lower(b COLLATE s.bytes)); CREATE VIEW v AS SELECT upper(a) a, initcap(b COLLATE s.bytes) b, upper(b) c FROM t"

say "a copy and a dump"
must "$R" "CREATE DATABASE copy TEMPLATE shop"
must "$R" "CREATE DATABASE restored"
pg_dump -p "$R" -f "$WORK/shop.sql" shop || fail "the dump"
psql -X -p "$R" -v ON_ERROR_STOP=1 -f "$WORK/shop.sql" restored >/dev/null || fail "the restore"
must "$R" "DROP DATABASE shop WITH (FORCE)"
for name in copy restored; do
    equal "the view in $name" "é|é|É" "$(PGDATABASE=$name must "$R" "TABLE v")"
    equal "the index in $name" "CREATE INDEX t_lower_idx ON t USING btree (lower(b COLLATE s.bytes))" \
        "$(PGDATABASE=$name must "$R" "SELECT pg_get_indexdef('t_lower_idx'::regclass, 0, true)")"
    PGDATABASE=$name fails_with 2BP01 "$R" "DROP COLLATION s.bytes"
done

say "a temporary table of another session, and a dropped collation"
must "$P" "CREATE COLLATION held FROM \"C\"; CREATE COLLATION gone FROM \"C\""
open_session 1 "$P"
expect 1 "CREATE TEMP TABLE mine (a text COLLATE held)" "CREATE TABLE"
fails_with 2BP01 "$P" "DROP COLLATION held CASCADE"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ" BEGIN
expect 1 "SELECT 1 AS one" "one; 1; (1 row)"
must "$P" "DROP COLLATION gone"
expect 1 "CREATE TABLE late (a text COLLATE gone)" "ERROR:  42704"
close_session 1

say "what is not built"
fails_with 0A000 "$P" "CREATE COLLATION x (provider = icu, locale = 'und')"
fails_with 0A000 "$P" "CREATE COLLATION x (locale = 'en_US.UTF-8')"
fails_with 0A000 "$P" "CREATE COLLATION x (lc_collate = 'C', lc_ctype = 'tr_TR.UTF-8')"
fails_with 0A000 "$P" "CREATE COLLATION x (locale = 'C', version = '1')"

say "release 0.6.0 ignores the schema of a column's collation"
must "$P" "CREATE TABLE old_style (a text COLLATE public.\"C\")"
PGDATABASE=copy fails_with 42704 "$P" "CREATE TABLE old_style (a text COLLATE public.\"C\")"
