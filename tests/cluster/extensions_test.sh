#!/usr/bin/env bash
# extensions_test.sh: an extension belongs to one database, works through a replica, and outlives a dump, a template and a restart.
# What is not built is refused.
source "$(dirname "$0")/lib.sh"
dump_of() { pg_dump -p "$R" --schema-only "$1" | grep -v '^\\'; }
extensions_of() { PGDATABASE=$1 must "$R" "SELECT string_agg(extname || ':' || extnamespace::regnamespace, ' ' ORDER BY extname) FROM pg_extension"; }
works_in() {
    equal "extensions of $1" "pg_stat_statements:public plpgsql:pg_catalog uuid-ossp:e" "$(extensions_of "$1")"
    equal "a default in $1" t "$(PGDATABASE=$1 must "$R" "INSERT INTO t DEFAULT VALUES RETURNING id <> e.uuid_nil()")"
    equal "a member of $1" 2BP01 "$(PGDATABASE=$1 sqlstate_of "$R" "DROP FUNCTION e.uuid_nil()")"
}
added_in() { PGDATABASE=$1 sqlstate_of "$R" "DROP TABLE added"; }
up 3
wait_for 30 all_healthy
R=$(all_ports | grep -vx "$(port_of "$(primary_name)")" | head -1)

say "through a replica"
must "$R" "CREATE DATABASE shop"
must "$R" "CREATE DATABASE restored"
PGDATABASE=shop must "$R" "CREATE SCHEMA e; CREATE EXTENSION \"uuid-ossp\" SCHEMA e; CREATE EXTENSION pg_stat_statements;
    COMMENT ON EXTENSION \"uuid-ossp\" IS 'keys'; REVOKE ALL ON FUNCTION e.uuid_ns_oid() FROM PUBLIC;
    CREATE TABLE t (id uuid DEFAULT e.uuid_generate_v4()); CREATE VIEW v AS SELECT e.uuid_generate_v5(id, 'a') FROM t"
works_in shop
equal "another database" plpgsql:pg_catalog "$(extensions_of postgres)"

say "a dump and a template"
dump_of shop >"$WORK/dump"
equal "statements of the dump" "2 0" "$(grep -c '^CREATE EXTENSION' "$WORK/dump") $(grep -c '^CREATE FUNCTION' "$WORK/dump")"
psql -Xq -v ON_ERROR_STOP=1 -p "$R" -f "$WORK/dump" restored >/dev/null || fail "restore"
must "$R" "CREATE DATABASE copied TEMPLATE shop"
for name in restored copied; do
    equal "dump of $name" "$(cat "$WORK/dump")" "$(dump_of $name)"
    works_in $name
done
PGDATABASE=copied must "$R" 'DROP EXTENSION "uuid-ossp", pg_stat_statements CASCADE' 2>/dev/null
equal "functions after DROP" 0 "$(PGDATABASE=copied must "$R" "SELECT count(*) FROM pg_proc WHERE proname ~ '^uuid_gen'")"
must "$R" "DROP DATABASE restored"

say "added members"
must "$R" "CREATE DATABASE grown"
PGDATABASE=grown must "$R" "CREATE EXTENSION citext; CREATE EXTENSION file_fdw; CREATE TABLE added (id serial PRIMARY KEY, name citext);
    CREATE FUNCTION added() RETURNS int LANGUAGE sql RETURN 1; CREATE TABLE own (id int GENERATED ALWAYS AS IDENTITY);
    ALTER EXTENSION citext ADD TABLE added; ALTER EXTENSION citext ADD SEQUENCE added_id_seq; ALTER EXTENSION citext ADD FUNCTION added"
equal "added members in the dump" 0 "$(pg_dump -p "$R" grown | grep -c added)"
must "$R" "CREATE DATABASE grown_copied TEMPLATE grown"
equal "an added member of a copy" 2BP01 "$(added_in grown_copied)"
PGDATABASE=grown_copied must "$R" "DROP EXTENSION citext"
equal "an added member after DROP" 42P01 "$(added_in grown_copied)"
for change in "plpgsql ADD TABLE own" "citext ADD TYPE own" "citext ADD TYPE citext[]" "citext ADD SEQUENCE own_id_seq" \
    "citext ADD FUNCTION now()" "citext ADD SCHEMA pg_catalog" "citext ADD TABLE brief" "citext ADD CONVERSION c" "citext DROP TYPE citext" \
    "citext DROP OPERATOR = (citext, citext)" "citext DROP FUNCTION citextin" "citext DROP FUNCTION citext(bool)" \
    "citext DROP CAST (citext AS text)" "citext DROP OPERATOR CLASS citext_ops USING btree" "file_fdw DROP FOREIGN DATA WRAPPER file_fdw"; do
    equal "$change" 0A000 "$(PGDATABASE=grown sqlstate_of "$R" "CREATE TEMP TABLE brief (); ALTER EXTENSION $change")"
done
for use in "SELECT gtrgm_in('')" "SELECT public.gin_trgm_consistent(NULL)" "SELECT NULL::gtrgm" "SELECT 'gtrgm_in'::regproc" "COMMENT ON FUNCTION gtrgm_out IS ''"; do
    equal "$use" 0A000 "$(PGDATABASE=grown sqlstate_of "$R" "CREATE EXTENSION pg_trgm; $use")"
done
equal "an unbuilt member of an absent extension" 42883 "$(PGDATABASE=grown sqlstate_of "$R" "SELECT gtrgm_in('')")"
equal "an unbuilt member off the path" 42883 "$(PGDATABASE=grown sqlstate_of "$R" "CREATE EXTENSION pg_trgm; SET LOCAL search_path = ''; SELECT gtrgm_in('')")"
PGDATABASE=grown open_session 1 "$R"
ask 1 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1" >/dev/null
PGDATABASE=grown must "$R" "ALTER EXTENSION citext ADD TABLE own"
ask 1 "DROP TABLE own; COMMIT" >/dev/null || true
close_session 1
equal "a drop with an older snapshot" own "$(PGDATABASE=grown must "$R" "SELECT to_regclass('own')")"

say "types and operator classes"
must "$R" "CREATE DATABASE typed"
PGDATABASE=typed must "$R" "CREATE SCHEMA e; SET search_path = public, e; CREATE EXTENSION citext SCHEMA e; CREATE EXTENSION pg_trgm SCHEMA e;
    CREATE EXTENSION hstore SCHEMA e; CREATE EXTENSION ltree SCHEMA e; CREATE EXTENSION intarray SCHEMA e;
    CREATE EXTENSION earthdistance SCHEMA e CASCADE; CREATE TABLE spots (lat float8, box cube UNIQUE, spot earth DEFAULT ll_to_earth(1, 2));
    CREATE INDEX ON spots (ll_to_earth(lat, 0)); INSERT INTO spots VALUES (50, '(3,4),(1,2)');
    CREATE TABLE tags (a int[], q query_int); CREATE INDEX ON tags USING gin (a gin__int_ops); INSERT INTO tags VALUES ('{1,2}', '1&!3');
    CREATE TABLE tree (p ltree PRIMARY KEY CHECK (p ? '{a.*}'), q lquery, x ltxtquery); INSERT INTO tree VALUES ('a.b', '*.b{1,}', 'a&!c');
    CREATE TABLE u (name citext PRIMARY KEY CHECK (name NOT IN ('root', 'admin')), bio text DEFAULT 'Hello world', h hstore DEFAULT 'a=>1, b=>NULL');
    CREATE INDEX ON u USING gin (h); CREATE INDEX ON u ((h -> 'a'));
    CREATE INDEX ON u USING gin (bio gin_trgm_ops) WHERE name <> 'nobody'; INSERT INTO u VALUES ('Ann');
    CREATE VIEW w AS SELECT max(name) FROM u WHERE name = 'ANN' AND name <> 'nobody' AND bio % 'hello word'"
types_work_in() {
    equal "a query_int of $1" '1 & !3' "$(PGDATABASE=$1 PGOPTIONS="-c enable_seqscan=off" must "$R" "SELECT q FROM tags WHERE a OPERATOR(e.@@) '2'")"
    equal "a cube of $1" '(3, 4),(1, 2)' "$(PGDATABASE=$1 PGOPTIONS="-c enable_seqscan=off" must "$R" "SELECT box FROM spots
        WHERE e.ll_to_earth(lat, 0) OPERATOR(e.=) e.ll_to_earth(50, 0)")"
    equal "an equal cube of $1" 23505 "$(PGDATABASE=$1 sqlstate_of "$R" "INSERT INTO spots VALUES (0, '(1,2),(3,4)')")"
    equal "a place of $1" 23514 "$(PGDATABASE=$1 sqlstate_of "$R" "INSERT INTO spots VALUES (0, NULL, '1,2,3')")"
    equal "a path of $1" a.b "$(PGDATABASE=$1 must "$R" "SELECT p FROM tree WHERE e.ltq_regex(p, q) AND e.ltxtq_exec(p, x)")"
    equal "a view of $1" Ann "$(PGDATABASE=$1 PGOPTIONS="-c enable_seqscan=off" must "$R" "TABLE w")"
    equal "a key of $1" 23505 "$(PGDATABASE=$1 sqlstate_of "$R" "INSERT INTO u VALUES ('aNN')")"
    equal "a check of $1" 23514 "$(PGDATABASE=$1 sqlstate_of "$R" "INSERT INTO u VALUES ('ROOT')")"
}
equal "a copy with another LC_CTYPE" 22023 "$(sqlstate_of "$R" "CREATE DATABASE ascii TEMPLATE typed LC_CTYPE 'C'")"
equal "a bad threshold" 22023 "$(PGDATABASE=typed sqlstate_of "$R" "SET pg_trgm.similarity_threshold = 2")"
must "$R" "CREATE DATABASE typed_restored"
must "$R" "CREATE DATABASE typed_copied TEMPLATE typed"
pg_dump -p "$R" typed | psql -Xq -v ON_ERROR_STOP=1 -p "$R" typed_restored >/dev/null || fail "restore of types"
equal "members in the dump" 0 "$(dump_of typed | grep -Ec '^CREATE (TYPE|FUNCTION|OPERATOR|CAST|AGGREGATE)')"
for name in typed_restored typed_copied; do
    equal "dump of $name" "$(dump_of typed)" "$(dump_of $name)"
    types_work_in $name
done
PGDATABASE=typed must "$R" "INSERT INTO u VALUES (U&'\\00c4rger', '', e.hstore(U&'\\00e4', U&'\\00f6'))"
PGCLIENTENCODING=LATIN1 psql -Xq -p "$R" typed -c "COPY u TO STDOUT BINARY" >"$WORK/binary"
equal "UTF-8 in binary COPY as LATIN1" 0 "$(LC_ALL=C tr -cd '\303' <"$WORK/binary" | wc -c)"
PGCLIENTENCODING=LATIN1 psql -Xq -v ON_ERROR_STOP=1 -p "$R" typed_copied -c "TRUNCATE u" -c "COPY u FROM STDIN BINARY" <"$WORK/binary" ||
    fail "binary COPY"
equal "after binary COPY" "$(PGDATABASE=typed must "$R" "TABLE u")" "$(PGDATABASE=typed_copied must "$R" "TABLE u")"
psql -Xq -p "$R" typed -c "COPY spots TO STDOUT BINARY" >"$WORK/binary"
psql -Xq -v ON_ERROR_STOP=1 -p "$R" typed_copied -c "TRUNCATE spots" -c "COPY spots FROM STDIN BINARY" <"$WORK/binary" || fail "binary cubes"
equal "after binary COPY of cubes" "$(PGDATABASE=typed must "$R" "TABLE spots")" "$(PGDATABASE=typed_copied must "$R" "TABLE spots")"

say "two sessions create one extension"
open_session 1 "$R"
ask 1 'BEGIN; CREATE EXTENSION "uuid-ossp"' >/dev/null
equal "the second waits" 55P03 "$(sqlstate_of "$R" 'SET lock_timeout = 100; CREATE EXTENSION "uuid-ossp" SCHEMA pg_catalog')"
ask 1 ROLLBACK >/dev/null
close_session 1

say "pg_stat_statements, as release 0.6.0 accepts it"
must "$R" "TABLE pg_stat_statements; CREATE EXTENSION pg_stat_statements SCHEMA public VERSION '1.9'; CREATE EXTENSION pg_stat_statements;
    TABLE public.pg_stat_statements; CREATE SCHEMA moved; ALTER EXTENSION pg_stat_statements SET SCHEMA moved;
    TABLE moved.pg_stat_statements_info; SELECT moved.pg_stat_statements_reset(); DROP SCHEMA moved CASCADE;
    CREATE EXTENSION pg_stat_statements SCHEMA missing; DROP EXTENSION pg_stat_statements; TABLE pg_stat_statements" >/dev/null 2>&1
for port in $(all_ports); do
    must "$port" "BEGIN READ ONLY; CREATE EXTENSION pg_stat_statements; CREATE EXTENSION IF NOT EXISTS pg_stat_statements; COMMIT" 2>/dev/null
    PGOPTIONS="-c default_transaction_read_only=on" must "$port" "CREATE EXTENSION pg_stat_statements" 2>/dev/null
    equal "another extension, read-only" 25006 "$(sqlstate_of "$port" "BEGIN READ ONLY; CREATE EXTENSION pgcrypto")"
done
equal "after read-only transactions" plpgsql:pg_catalog "$(extensions_of postgres)"
must "$R" "CREATE ROLE installer SUPERUSER; CREATE ROLE plain"
open_session 1 "$R"
ask 1 "BEGIN; SET LOCAL ROLE installer; CREATE EXTENSION pg_stat_statements" >/dev/null
psql -Xq -p "$R" -c "CREATE EXTENSION pg_stat_statements" 2>"$WORK/second" &
second=$!
one_waits() { [ "$(must "$(port_of "$(primary_name)")" "SELECT count(*) FROM pg_locks WHERE NOT granted")" = 1 ]; }
wait_for 30 one_waits
ask 1 COMMIT >/dev/null
close_session 1
wait "$second" || fail "the second creator: $(cat "$WORK/second")"
must "$R" "DROP ROLE installer; DROP EXTENSION IF EXISTS plpgsql, other; SET ROLE plain; DROP EXTENSION IF EXISTS pg_stat_statements" 2>/dev/null
equal "after skipped drops" "pg_stat_statements:public plpgsql:pg_catalog" "$(extensions_of postgres)"
equal "a drop by another role" 42501 "$(sqlstate_of "$R" "SET ROLE plain; DROP EXTENSION pg_stat_statements")"
must "$R" "DROP EXTENSION IF EXISTS pg_stat_statements"
equal "after a drop" plpgsql:pg_catalog "$(extensions_of postgres)"

say "what is not built"
for statement in "CREATE EXTENSION postgis" "DROP EXTENSION plpgsql" "ALTER LANGUAGE plpgsql RENAME TO other" \
    'ALTER EXTENSION "uuid-ossp" SET SCHEMA pg_catalog' \
    "ALTER FUNCTION e.uuid_generate_v5 CALLED ON NULL INPUT" "CREATE OR REPLACE FUNCTION e.uuid_nil() RETURNS uuid LANGUAGE sql AS 'SELECT NULL::uuid'" \
    "CREATE FUNCTION f() RETURNS uuid LANGUAGE c AS 'uuid-ossp uuid_nil'"; do
    equal "$statement" 0A000 "$(PGDATABASE=shop sqlstate_of "$R" "$statement")"
done

must "$R" "CREATE EXTENSION pgcrypto"
for call in "pgp_sym_encrypt('a', 'k', 'cipher-algo=bf')" "encrypt('a', 'k', 'bf')" "crypt('a', gen_salt('bf', 18))" \
    "crypt(repeat('a', 512), gen_salt('md5'))" "crypt('a', 'aä')" "hmac('a', 'k', 'shake128')"; do
    equal "$call" 0A000 "$(sqlstate_of "$R" "SELECT $call")"
done
equal "a slow hash is cancelled" 57014 "$(PGOPTIONS="-c statement_timeout=20" sqlstate_of "$R" "SELECT crypt('a', gen_salt('bf', 13))")"

say "a restart"
expect_one_hash
for name in $(node_names); do
    kill_node "$name"
done
up_again
wait_for 30 all_healthy
works_in shop
types_work_in typed
equal "an added member after a restart" 2BP01 "$(added_in grown)"
