#!/usr/bin/env bash
# databases_test.sh: databases through any node, with PostgreSQL's tools, and under maintenance, REST, snapshots and backups.
source "$(dirname "$0")/backup_lib.sh"
in_db() { PGDATABASE=$1 must "$2" "$3"; }
fails_with() { equal "$3" "$1" "$(sqlstate_of "$2" "$3")"; }
rest() { curl -s --noproxy '*' -m 60 -H 'Content-Type: application/json' -H "RustyDB-Database: $1" -d "$3" "http://127.0.0.1:$((R + 1000))/api/v1/$2"; }
is_true() { [ "$(PGDATABASE=$1 sql "$R" "$2")" = t ]; }
dump_of() { pg_dump -p "$R" "$1" | grep -v -e '^\\' -e setval; } # a restored sequence skips values
same_dumps() { diff <(dump_of "$1") <(dump_of "$2") >&2 || fail "the dumps of $1 and $2 differ"; }
up 3
wait_for 30 all_healthy
PRIMARY=$(port_of "$(primary_name)")
read -r R OTHER <<<"$(all_ports | grep -vx "$PRIMARY" | xargs)"

say "a new database can be used at once through another replica"
must "$R" "CREATE ROLE ann LOGIN; CREATE TABLE t AS SELECT 'of postgres' AS words"
for _ in 1 2 3; do
    ok dropdb -p "$R" --if-exists shop
    ok createdb -p "$R" --owner ann shop
    PGUSER=ann PGDATABASE=shop fill "$OTHER" 100
done
equal "rows" "100 1" "$(in_db shop "$R" "SELECT count(*) FROM t") $(must "$R" "SELECT count(*) FROM t")"
equal "statements" "postgres shop" "$(must "$R" "SELECT datname FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid
    WHERE query = 'SELECT count(*) FROM t' ORDER BY 1" | xargs)"
equal "sizes" "t|t" "$(must "$R" "SELECT pg_database_size('shop') > 100000, pg_database_size('template1') BETWEEN 1 AND 100000")"

say "limits and advisory locks are those of one database"
PGUSER=ann PGDATABASE=shop open_session 1 "$R"
expect 1 "SELECT pg_try_advisory_lock(1)" "pg_try_advisory_lock; t"
equal "the lock" "t f" "$(must "$R" "SELECT pg_try_advisory_lock(1)") $(in_db shop "$R" "SELECT pg_try_advisory_lock(1)")"
must "$R" "ALTER DATABASE shop CONNECTION LIMIT 1"
PGUSER=ann PGDATABASE=shop sql "$R" "SELECT" 2>"$WORK/said"
said 'too many connections for database "shop"'
PGUSER=ann must "$R" "SELECT"
must "$R" "ALTER DATABASE shop CONNECTION LIMIT -1"
close_session 1

say "the schema public has one OID in all databases, but a lock in each"
PGDATABASE=shop open_session 1 "$R"
ask 1 "BEGIN; CREATE TABLE pending ()"
drop_public="SET lock_timeout = 100; BEGIN; DROP SCHEMA public CASCADE; ROLLBACK"
PGDATABASE=shop fails_with 55P03 "$R" "$drop_public"
must "$R" "$drop_public" 2>/dev/null
must "$R" "SET lock_timeout = 100; CREATE TABLE pending (); DROP TABLE pending"
ask 1 ROLLBACK
close_session 1

say "a type of another database is no type of a parameter"
mood=$(in_db shop "$R" "CREATE TYPE mood AS ENUM ('secret'); SELECT pg_typeof('secret'::mood)::oid")
can_declare() {
    PGDATABASE=$1 PGPORT=$PRIMARY python3 -c 'import ctypes as c, sys
pq = c.CDLL("libpq.so.5")
pq.PQconnectdb.restype = pq.PQprepare.restype = c.c_void_p
result = pq.PQprepare(c.c_void_p(pq.PQconnectdb(b"")), b"", b"SELECT enum_range($1)", 1, c.byref(c.c_uint(int(sys.argv[1]))))
print(pq.PQresultStatus(c.c_void_p(result)) == 1)' "$mood"
}
equal "who knows the type" "True False" "$(can_declare shop) $(can_declare postgres)"

say "a reset of one database reaches all nodes"
inserted() { in_db "$1" "$OTHER" "SELECT n_tup_ins FROM pg_stat_user_tables WHERE relname = 't'"; }
equal "inserted rows" "100 1" "$(inserted shop) $(inserted postgres)"
in_db shop "$R" "SELECT pg_stat_reset()" >/dev/null
equal "inserted rows after the reset" "0 1" "$(inserted shop) $(inserted postgres)"

say "a reset also reaches a node that is away, and leaves other databases alone"
scans() { in_db "$1" "$2" "SELECT seq_scan || '/' || vacuum_count FROM pg_stat_user_tables WHERE relname = 'counted'"; }
for db in shop postgres; do
    in_db $db "$R" "CREATE TABLE counted (k int)"
    in_db $db "$R" "VACUUM counted" 2>/dev/null
    in_db $db "$OTHER" "TABLE counted"
done
equal "counts" "1/1 1/1" "$(scans shop "$R") $(scans postgres "$R")"
open_session 2 "$PRIMARY"
ask 2 "CREATE TEMP TABLE own (k int); INSERT INTO own VALUES (1)"
away=$(for name in $(node_names); do [ "$(port_of "$name")" != "$OTHER" ] || echo "$name"; done)
kill -TERM "$(node_pid "$away")"
wait_for 30 stopped "$away"
in_db shop "$R" "SELECT pg_stat_reset()" >/dev/null
expect 2 "SELECT n_tup_ins FROM pg_stat_user_tables WHERE relname = 'own'" "n_tup_ins; 1"
close_session 2
up_again
wait_for 30 all_healthy
for port in "$R" "$OTHER"; do
    equal "counts after the reset" "0/0 1/1" "$(scans shop "$port") $(scans postgres "$port")"
done
in_db shop "$R" "DROP TABLE counted"
must "$R" "DROP TABLE counted"

say "catalog rows, temporary tables and large objects count to their database"
changed() { must "$PRIMARY" "SELECT tup_inserted FROM pg_stat_database WHERE datname = '$1'"; }
size_of() { must "$PRIMARY" "SELECT pg_database_size('$1')"; }
ok createdb -p "$R" counting
read -r rows bytes <<<"$(changed postgres) $(size_of postgres)"
in_db counting "$PRIMARY" "CREATE TEMP TABLE own AS SELECT generate_series(1, 100);
    SELECT lo_from_bytea(0, string_agg(sha512(k::text::bytea), '')) FROM generate_series(1, 16384) k" >/dev/null
equal "rows of postgres" "$rows" "$(changed postgres)"
(($(changed counting) > 600 && $(size_of counting) > 1000000 && $(size_of postgres) < bytes + 100000)) || fail "they count elsewhere"
ok dropdb -p "$R" counting

say "the letters of a locale, also in an index that a replica keeps"
must "$R" "CREATE DATABASE english LC_COLLATE 'C' LC_CTYPE 'en_US.UTF-8' TEMPLATE template0"
equal "English" "é" "$(in_db english "$R" "SELECT lower('É')")"
ok createdb -p "$R" --locale C --template template0 plain
in_db plain "$R" "CREATE TABLE t (w text); CREATE UNIQUE INDEX ON t (lower(w)); INSERT INTO t VALUES ('É'), ('é')"
equal "ASCII" "É" "$(in_db plain "$OTHER" "SET enable_seqscan = off; SELECT w FROM t WHERE lower(w) = 'É'")"
PGDATABASE=plain fails_with 0A000 "$R" "SELECT lower('É' COLLATE \"C.utf8\")"
must "$R" "DROP DATABASE english"
must "$R" "DROP DATABASE plain"

say "what is not built"
for statement in "CREATE DATABASE x ENCODING 'LATIN2' LOCALE 'C' TEMPLATE template0" \
    "CREATE DATABASE x LC_CTYPE 'tr_TR.UTF-8' TEMPLATE template0" \
    "CREATE DATABASE x LOCALE 'en_US.UTF-8' TEMPLATE template0" "ALTER DATABASE template0 ALLOW_CONNECTIONS true"; do
    fails_with 0A000 "$R" "$statement"
done
in_db shop "$R" "CREATE TYPE place AS (id oid); CREATE DOMAIN number AS oid; CREATE TYPE span AS RANGE (subtype = regclass)"
for definition in "AS SELECT span('t', NULL)" "(id regclass) PARTITION BY RANGE (id)" "(id regclass) PARTITION BY HASH ((id::oid))" \
    "(id regclass DEFAULT 't', n bigint GENERATED ALWAYS AS (id::oid::bigint) STORED); INSERT INTO names DEFAULT VALUES"; do
    in_db shop "$R" "CREATE TABLE names $definition" >/dev/null
    fails_with 0A000 "$R" "CREATE DATABASE x TEMPLATE shop"
    in_db shop "$R" "DROP TABLE names"
done
in_db shop "$R" "DROP TYPE span"
for value in "'t'::regclass::oid" "ARRAY[1, 't'::regclass::oid]" "ROW('t'::regclass)::place" "'place'::regtype::oid::number"; do
    in_db shop "$R" "CREATE TABLE names AS SELECT $value AS id" >/dev/null
    fails_with 0A000 "$R" "CREATE DATABASE x TEMPLATE shop"
    in_db shop "$R" "DROP TABLE names"
done
in_db shop "$R" "CREATE TABLE numbers AS SELECT lo_create('t'::regclass) AS id UNION ALL VALUES (1259), (4000000000), (NULL::oid)" >/dev/null
for statement in "ALTER DATABASE postgres RENAME TO first" "RESTORE SNAPSHOT s"; do
    PGDATABASE=shop fails_with 0A000 "$R" "$statement"
done

say "a dump has the privileges on system relations and schemas of its database"
in_db shop "$R" "GRANT SELECT ON pg_authid TO ann; GRANT CREATE ON SCHEMA pg_catalog TO ann"
grants() { pg_dump -p "$OTHER" --schema-only "$1" | grep -c '^GRANT .*pg_catalog.* TO ann;'; }
equal "in shop and in postgres" "2 0" "$(grants shop) $(grants postgres)"
in_db shop "$R" "REVOKE SELECT ON pg_authid FROM ann; REVOKE CREATE ON SCHEMA pg_catalog FROM ann"
equal "COPY" 0 "$(must "$R" "GRANT CREATE ON SCHEMA pg_catalog TO ann"; in_db shop "$R" "COPY pg_namespace TO STDOUT" | grep -c ann=)"
must "$R" "REVOKE CREATE ON SCHEMA pg_catalog FROM ann"

say "a session that only a replica knows of keeps its database, until FORCE ends it"
in_db shop "$R" "CREATE TYPE word; CREATE FUNCTION word_in(cstring) RETURNS word LANGUAGE internal IMMUTABLE STRICT AS 'textin';
    CREATE FUNCTION word_out(word) RETURNS cstring LANGUAGE internal IMMUTABLE STRICT AS 'textout';
    CREATE TYPE word (INPUT = word_in, OUTPUT = word_out)" 2>/dev/null
in_db shop "$R" "CREATE DATABASE copy TEMPLATE shop" # its own session does not count
same_dumps shop copy
for database in shop copy; do in_db $database "$R" "DROP TABLE numbers"; done
PGDATABASE=copy open_session 2 "$OTHER"
expect 2 "SELECT 1" "?column?; 1"
fails_with 55006 "$R" "DROP DATABASE copy"
must "$R" "ALTER DATABASE copy OWNER TO ann"
PGUSER=ann fails_with 42501 "$R" "DROP DATABASE copy WITH (FORCE)"
ok dropdb -p "$R" --force copy
send 2 "SELECT 1"
last_words 2
[[ $GOT == *57P01* ]] || fail "the session was not ended: $GOT"

say "a tablespace"
mkdir "$WORK/space"
must "$R" "CREATE TABLESPACE space LOCATION '$WORK/space'" 2>/dev/null
ok createdb -p "$R" --template shop --tablespace space --owner ann placed
PGUSER=ann in_db placed "$R" "CREATE TABLE fresh (n int PRIMARY KEY)"
PGUSER=ann in_db placed "$R" "CREATE TEMP TABLE passing (LIKE fresh INCLUDING ALL); INSERT INTO passing VALUES (1);
    CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts DEFAULT; CREATE INDEX ON parts (n); DROP TABLE parts"
in_db placed "$R" "CREATE TABLE away (n int) PARTITION BY LIST (n) TABLESPACE pg_default; CREATE TABLE away_too PARTITION OF away DEFAULT"
equal "relations elsewhere" "away|pg_default away_too|pg_default" \
    "$(in_db placed "$R" "SELECT relname, spcname FROM pg_class JOIN pg_tablespace s ON s.oid = reltablespace ORDER BY 1" | xargs)"
equal "its size from elsewhere" t "$(must "$R" "SELECT pg_tablespace_size('space') > 100000")"
fails_with 0A000 "$R" "ALTER DATABASE placed SET TABLESPACE pg_default"
in_db placed "$R" "DROP TABLE t, long_values, fresh, away"
fails_with 55000 "$R" "DROP TABLESPACE space"
ok dropdb -p "$R" placed
must "$R" "DROP TABLESPACE space" 2>/dev/null

say "pg_restore -C and pg_dumpall"
must "$R" "COMMENT ON DATABASE shop IS 'sells'; ALTER DATABASE shop SET work_mem = '9MB'; REVOKE TEMP ON DATABASE shop FROM PUBLIC"
all=$(pg_dumpall -p "$R" | grep -v '^\\[ur]')
[[ $all == *"CREATE DATABASE shop"*confidential* ]] || fail "pg_dumpall lacks the database"
ok pg_dump -p "$R" -Fc -f "$WORK/shop.dump" shop
ok pg_restore -p "$OTHER" -d postgres --create --clean --exit-on-error "$WORK/shop.dump"
equal "after pg_restore" "$all" "$(pg_dumpall -p "$R" | grep -v '^\\[ur]')"

say "REST and maintenance"
[[ $(rest shop query '{"sql": "SELECT count(*) FROM v_table_bloat"}') == *'"rows":[[2]]'* ]] || fail "REST is in another database"
[[ $(rest nowhere query '{"sql": "SELECT 1"}') == *3D000* ]] || fail "REST has found a database that does not exist"
rest shop admin/maintenance '{"operation": "analyze"}' >/dev/null
wait_for 30 is_true shop "SELECT reltuples = 100 FROM pg_class WHERE relname = 't'"
in_db shop "$R" "INSERT INTO t (words) VALUES ('one more')"
must "$R" "ALTER SYSTEM SET statistics_gather_interval = 1" 2>/dev/null
wait_for 30 is_true shop "SELECT reltuples = 101 FROM pg_class WHERE relname = 't'"
must "$R" "ALTER SYSTEM RESET statistics_gather_interval" 2>/dev/null

say "one database of a backup, and of an export"
ok rusty-db-backup --type full --output "$B/full" -p "$PRIMARY"
ok rusty-db-restore --input "$B/full" --database shop --output "$WORK/shop.sql"
ok createdb -p "$R" again
ok psql -X -v ON_ERROR_STOP=1 -p "$R" -f "$WORK/shop.sql" again
same_dumps shop again
ok rusty-db-export -p "$R" --output "$WORK/postgres.sql"
said 'database "shop" is left out'

say "a snapshot has all databases"
must "$R" "CREATE SNAPSHOT s" 2>/dev/null
in_db shop "$R" "DELETE FROM t"
equal "rows of the snapshot" 101 "$(in_db shop "$R" "SELECT count(*) FROM t AS OF SNAPSHOT s")"
ok dropdb -p "$R" shop
ok createdb -p "$R" later
PGDATABASE=later open_session 3 "$OTHER"
expect 3 "SELECT 1" "?column?; 1"
must "$R" "RESTORE SNAPSHOT s" 2>/dev/null
send 3 "SELECT count(*) FROM pg_class"
last_words 3
[[ $GOT == *57P04* ]] || fail "a session has outlived its database: $GOT"
same_dumps again shop

say "a failover"
dead=$(primary_name)
kill_node "$dead"
wait_for 30 a_primary_that_is_not "$dead"
wait_for 30 is_true shop "INSERT INTO t (words) VALUES ('after') RETURNING id > 101"
ok dropdb -p "$R" again
up_again
wait_for 30 all_healthy
expect_one_hash
