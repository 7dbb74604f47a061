#!/usr/bin/env bash
# stale_indexes_test.sh: indexes whose keys a corrected function, another C library or other tz data changes. No query
# reads stale keys, a rollback to 0.6.0 finds its own, the indexes are rebuilt by themselves, and a duplicate is reported
# without the loss of a row.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

SURNAME="regexp_replace(name, '^(Mr|Mrs)\\s*(.*)\$', '\\2')" # 0.6.0 gives "s Smith" for "Mrs Smith"
# by_index PORT QUERY
by_index() { must "$1" "SET enable_seqscan = off; $2"; }
uses() { grep -qw "$2" <<<"$(by_index "$1" "EXPLAIN $3")"; }
named() { echo "SELECT string_agg(id::text, ' ' ORDER BY id) FROM people WHERE $SURNAME = '$1'"; }
storage_health() { must "$1" "SELECT status || ': ' || message FROM v_database_health WHERE component = 'storage'"; }
health_says() { storage_health "$1" | grep -qE "$2"; }

say "a corrected function"
BIN=$OPT/0.6.0/bin up_installed 3
must "$P" "CREATE TABLE people (id int, name text); CREATE TABLE members (name text);
           CREATE INDEX by_surname ON people ($SURNAME); CREATE INDEX by_lower ON people (lower(name));
           CREATE UNIQUE INDEX one_surname ON members ($SURNAME);
           INSERT INTO people VALUES (1, 'Mr Smith'), (2, 'Mrs Smith'); INSERT INTO members SELECT name FROM people"
must "$P" "CREATE TABLE documents (j json); CREATE UNIQUE INDEX ON documents ((j ->> 'id'));
           INSERT INTO documents VALUES ('{\"id\": 1, \"cut\": \"\\ud83d\"}')"
# A query of 0.6.1 fails on the missing variable.
must "$P" "CREATE TABLE sums (j jsonb); CREATE UNIQUE INDEX ON sums (jsonb_path_query_first(j, '\$[0] + \$a', '{}', true))"
must "$P" "CREATE TABLE plain (w text COLLATE \"C\"); CREATE UNIQUE INDEX all_letters ON plain (initcap(w)); INSERT INTO plain VALUES ('éa')"
CONSTANT=${SURNAME/name/"'Mrs Smith'"} # a key program keeps only the result of this call
FOLDED="w || $CONSTANT"
must "$P" "CREATE TABLE folded (w text); CREATE INDEX of_constant ON folded (($FOLDED)); INSERT INTO folded VALUES ('x')"
must "$P" "CREATE SCHEMA other; CREATE TYPE other.state AS ENUM ('new', 'old');
           CREATE TABLE chosen (gone int, v text, s other.state DEFAULT 'new');
           CREATE UNIQUE INDEX one_chosen ON chosen (v) WHERE v = $CONSTANT AND s = 'new';
           ALTER TABLE chosen DROP gone; ALTER TABLE chosen RENAME v TO w; ALTER TYPE other.state RENAME VALUE 'new' TO 'fresh';
           INSERT INTO chosen VALUES ('Smith'), ('s Smith')"
must "$P" "CREATE TABLE twins (id int, w text); CREATE UNIQUE INDEX one_twin ON twins (w) WHERE w = $CONSTANT;
           INSERT INTO twins VALUES (1, 'Smith'), (2, 'Smith')"
CHOSEN="SELECT w FROM chosen WHERE w = $CONSTANT AND s = 'fresh'"
equal "0.6.0" 1 "$(by_index "$P" "$(named Smith)")"
BUCKET="width_bucket(x, 1e308, -7.25, 5)" # 0.6.0 gives 6 for -1
must "$P" "CREATE TABLE floats (x float8); CREATE INDEX by_bucket ON floats ($BUCKET); INSERT INTO floats VALUES (-1)"
in_bucket() { echo "SELECT count(*) FROM floats WHERE $BUCKET = $1"; }
# A query of 0.6.1 accepts these rows. A replica of 0.6.0 could not compute their keys.
must "$P" "CREATE TABLE strict (n int, at timestamptz, zone interval);
           CREATE INDEX ON strict ((n IN (0, 10 / n))); CREATE INDEX ON strict ((at AT TIME ZONE zone))"
refuses_like_first_release() {
    equal "a failing member of a list $1" 22012 "$(sqlstate_of "$P" "INSERT INTO strict (n) VALUES (0)")"
    equal "months as the zone of infinity $1" 22023 "$(sqlstate_of "$P" "INSERT INTO strict VALUES (1, 'infinity', '1 month')")"
}
refuses_like_first_release "in 0.6.0"

cluster upgrade --to 0.6.1 >/dev/null || fail "upgrade"
must "$P" "INSERT INTO people VALUES (3, 'Mrs Smith'); CREATE INDEX words ON people (id) WHERE name ~ '^\\w+ \\w+\$'"
must "$P" "INSERT INTO sums VALUES ('[]'); DROP TABLE sums"
must "$P" "INSERT INTO floats VALUES (-1); REINDEX TABLE strict"
refuses_like_first_release "before finalize"
must "$P" "CREATE TABLE folded_later AS TABLE folded; CREATE INDEX of_later_constant ON folded_later (($FOLDED)); REINDEX TABLE folded"
ASCII="SELECT count(*) FROM plain WHERE initcap(w) = 'éA'" # 0.6.0 gives "Éa", whatever the collation
must "$P" "CREATE INDEX ascii_letters ON plain (initcap(w)); CREATE VIEW titles AS SELECT initcap(w) FROM plain"
must "$P" "INSERT INTO plain VALUES ('Éa') ON CONFLICT (initcap(w)) DO NOTHING"
equal "the meaning of an older index" 'initcap((w COLLATE "default"))' "$(must "$P" "SELECT pg_get_indexdef('all_letters'::regclass, 1, false)")"
for port in $(all_ports); do
    equal "a collation before finalize" 1 "$(by_index "$port" "$ASCII")"
    equal "a constant call before finalize" x "$(by_index "$port" "SELECT w FROM folded WHERE $FOLDED = 'xSmith'")"
    equal "a constant condition before finalize" Smith "$(by_index "$port" "$CHOSEN")"
    equal "a bucket before finalize" 2 "$(by_index "$port" "$(in_bucket 5)")"
    equal "before finalize" "1 2 3" "$(by_index "$port" "$(named Smith)")"
    uses "$port" by_lower "SELECT id FROM people WHERE lower(name) = 'x'" || fail "an index without a corrected function is not used"
done
must "$P" "CREATE TABLE visits (at timestamptz)"
LOCAL="(at AT TIME ZONE 'Asia/Tokyo')"
equal "a named zone before finalize" 0A000 "$(sqlstate_of "$P" "CREATE INDEX by_local ON visits ($LOCAL)")"
must "$P" "CREATE FUNCTION same(w text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT w'"
equal "a function before finalize" 0A000 "$(sqlstate_of "$P" "CREATE INDEX ON folded (same(w))")"
equal "uniqueness by the earlier keys" 23505 "$(sqlstate_of "$P" "INSERT INTO members VALUES ('Mr  Smith')")"

cluster upgrade --rollback >/dev/null || fail "rollback"
for port in $(all_ports); do
    uses "$port" by_surname "$(named Smith)" || fail "0.6.0 does not use its index"
    equal "a collated view after the rollback" Éa "$(must "$port" "TABLE titles")"
    for table in folded folded_later; do
        equal "a constant call after the rollback" x "$(by_index "$port" "SELECT w FROM $table WHERE $FOLDED = 'xs Smith'")"
    done
    equal "a bucket after the rollback" 2 "$(by_index "$port" "$(in_bucket 6)")"
    equal "after the rollback" "2 3" "$(by_index "$port" "$(named 's Smith')")"
done
must "$P" "INSERT INTO people VALUES (4, 'Mrs Smith')"

cluster upgrade --to 0.6.1 >/dev/null || fail "the second upgrade"
cluster finalize >/dev/null || fail "finalize"
for port in $(all_ports); do
    wait_for 60 uses "$port" by_surname "$(named Smith)"
    wait_for 60 uses "$port" words "SELECT id FROM people WHERE id = 1 AND name ~ '^\\w+ \\w+\$'"
    wait_for 60 uses "$port" ascii_letters "$ASCII"
    wait_for 60 uses "$port" of_constant "SELECT w FROM folded WHERE $FOLDED = 'xSmith'"
    wait_for 60 uses "$port" of_later_constant "SELECT w FROM folded_later WHERE $FOLDED = 'xSmith'"
    wait_for 60 uses "$port" one_chosen "$CHOSEN"
    equal "a constant condition after finalize" Smith "$(by_index "$port" "$CHOSEN")"
    equal "a collation after finalize" 1 "$(by_index "$port" "$ASCII")"
    equal "a constant call after finalize" x "$(by_index "$port" "SELECT w FROM folded WHERE $FOLDED = 'xSmith'")"
    wait_for 60 uses "$port" by_bucket "$(in_bucket 5)"
    equal "a bucket after finalize" 2 "$(by_index "$port" "$(in_bucket 5)")"
    equal "after finalize" "1 2 3 4" "$(by_index "$port" "$(named Smith)")"
done
equal "uniqueness by a corrected constant" 23505 "$(sqlstate_of "$P" "INSERT INTO chosen VALUES ('Smith')")"
must "$P" "INSERT INTO chosen VALUES ('s Smith')"
equal "the key of a json with a bad escape" 23505 "$(sqlstate_of "$P" "INSERT INTO documents VALUES ('{\"id\": 1}')")"
primary=$(port_of "$(primary_name)")
wait_for 60 health_says "$primary" '^degraded.*public.one_surname.*\(Smith\) is duplicated'
equal "both rows stay" 2 "$(by_index "$P" "SELECT count(*) FROM members WHERE $SURNAME = 'Smith'")"
must "$P" "DELETE FROM members WHERE name = 'Mr Smith'; REINDEX INDEX one_surname"
equal "uniqueness by the corrected keys" 23505 "$(sqlstate_of "$P" "INSERT INTO members VALUES ('Mr Smith')")"
wait_for 60 health_says "$primary" '^degraded.*public.one_twin.*\(Smith\) is duplicated'
TWINS="SELECT count(*) FROM twins WHERE w = $CONSTANT"
equal "a plan does not outlast the REINDEX that it relied on" "1 2" "$(must "$primary" "SET enable_seqscan = off; PREPARE twins AS $TWINS;
    BEGIN; DELETE FROM twins WHERE id = 1; REINDEX INDEX one_twin; EXECUTE twins; ROLLBACK; EXECUTE twins" | xargs)"
must "$P" "DELETE FROM twins WHERE id = 1; REINDEX INDEX one_twin"
uses "$primary" one_twin "$TWINS" || fail "REINDEX has not renewed a constant"
wait_for 30 health_says "$primary" '^healthy'

say "another C library"
cc -shared -fPIC -o "$WORK/library.so" -x c - <<'C' || fail "building the other library"
const char *gnu_get_libc_version(void) { return "9.9"; }
double cbrt(double x) { return x + 1000; }
C
must "$P" "CREATE TABLE cubes (x float8); CREATE INDEX by_root ON cubes (cbrt(x)); INSERT INTO cubes VALUES (1)"
must "$P" "CREATE TABLE sums (x float8); CREATE INDEX by_sum ON sums ((x + cbrt(1::float8))); INSERT INTO sums VALUES (1)"
SUMS="SELECT count(*) FROM sums WHERE x + cbrt(1::float8) = 1 + cbrt(1::float8)"
ROOTS="SELECT count(*) FROM cubes WHERE cbrt(x) = cbrt(1::float8)"
# restart NAME [LIBRARY]
restart() {
    cluster local stop "$1" >/dev/null || fail "stopping $1"
    LD_PRELOAD=${2:-} up_again
    wait_for 60 all_healthy
}
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
port=$(port_of "$replica")
restart "$replica" "$WORK/library.so"
must "$P" "INSERT INTO cubes VALUES (1)"
equal "a replica with the other library" 2 "$(by_index "$port" "$ROOTS")"
equal "a constant of the other library" 1 "$(by_index "$port" "$SUMS")"
wait_for 30 health_says "$port" '^degraded.*public.by_root.*another C library'

restart "$replica"
wait_for 60 uses "$port" by_root "$ROOTS"
equal "a replica with its library again" 2 "$(by_index "$port" "$ROOTS")"

for name in $(node_names); do
    restart "$name" "$WORK/library.so"
    must "$P" "INSERT INTO cubes VALUES (1)"
done
for port in $(all_ports); do
    wait_for 60 uses "$port" by_root "$ROOTS"
    equal "all nodes with the other library" 5 "$(by_index "$port" "$ROOTS")"
    wait_for 60 uses "$port" by_sum "$SUMS"
    equal "a constant after the rebuild" 1 "$(by_index "$port" "$SUMS")"
    wait_for 30 health_says "$port" '^healthy'
done

say "other tz data"
cc -shared -fPIC -o "$WORK/zones.so" -x c - <<'C' || fail "building the library that swaps a zone"
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
int open(const char *path, int flags, ...)
{
    va_list more;
    va_start(more, flags);
    int mode = va_arg(more, int);
    va_end(more);
    return openat(AT_FDCWD, strstr(path, "/Asia/Tokyo") ? "/usr/share/zoneinfo/Asia/Dubai" : path, flags, mode);
}
int open64(const char *path, int flags, ...) __attribute__((alias("open")));
C
VISIT="INSERT INTO visits VALUES ('2026-05-01 00:00+00')"
MOMENT="('2026-05-01 00:00+00'::timestamptz AT TIME ZONE 'Asia/Tokyo')"
VISITS="SELECT count(*) FROM visits WHERE $LOCAL = $MOMENT"
EARLY="SELECT count(*) FROM visits WHERE at > '2000-01-01' AND at < (timestamp '2026-05-01 06:00' AT TIME ZONE 'Asia/Tokyo')"
must "$P" "CREATE INDEX by_local ON visits ($LOCAL); $VISIT;
           CREATE INDEX early ON visits (at) WHERE at < (timestamp '2026-05-01 06:00' AT TIME ZONE 'Asia/Tokyo')"
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
port=$(port_of "$replica")
restart "$replica" "$WORK/library.so $WORK/zones.so"
must "$P" "$VISIT"
equal "the other rules" "2026-05-01 04:00:00" "$(must "$port" "SELECT $MOMENT")"
equal "a replica with the other rules" 2 "$(by_index "$port" "$VISITS")"
equal "a constant of the other rules" 2 "$(by_index "$port" "$EARLY")"
wait_for 30 health_says "$port" '^degraded.*other time zone data'

restart "$replica" "$WORK/library.so"
wait_for 60 uses "$port" by_local "$VISITS"
equal "its keys have followed the rules of the index" 2 "$(by_index "$port" "$VISITS")"

for name in $(node_names); do
    restart "$name" "$WORK/library.so $WORK/zones.so"
    must "$P" "$VISIT"
done
for port in $(all_ports); do
    wait_for 60 uses "$port" by_local "$VISITS"
    equal "all nodes with the other rules" 5 "$(by_index "$port" "$VISITS")"
    wait_for 60 uses "$port" early "$EARLY"
    equal "a constant after the rebuild" 5 "$(by_index "$port" "$EARLY")"
    wait_for 30 health_says "$port" '^healthy'
done
cluster scrub --wait >/dev/null || fail "scrub"
expect_one_hash
