#!/usr/bin/env bash
# acl_upgrade_test.sh: release 0.6.0 has ACLs as text[]. They become aclitem[] at finalize, and its definitions still work.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

OF_T="FROM pg_class WHERE relname = 't'"
ACL="{postgres=arwdDxt/postgres,=r/postgres}"

has_type() {
    [ "$(sql "$P" "SELECT pg_typeof(relacl), format_type(atttypid, NULL) FROM pg_attribute, pg_class
                   WHERE attname = 'relacl' AND attrelid = 'pg_class'::regclass AND relname = 't'")" = "$1|$1" ]
}

definitions_work() {
    equal "a view" "text[]|$ACL|t" "$(must "$P" "SELECT pg_typeof(relacl), * FROM shown")"
    must "$P" "REFRESH MATERIALIZED VIEW kept" >/dev/null
    equal "a materialized view" "$ACL" "$(must "$P" "TABLE kept")"
    equal "functions" "$ACL|$ACL" "$(must "$P" "SELECT in_sql(), in_plpgsql()")"
}

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE TABLE t (); GRANT SELECT ON t TO PUBLIC;
           CREATE VIEW shown AS SELECT relacl, relacl @> '{=r/postgres}' AS is_public $OF_T;
           CREATE MATERIALIZED VIEW kept AS SELECT coalesce(relacl, acldefault('r', relowner)) $OF_T;
           CREATE FUNCTION in_sql() RETURNS text[] LANGUAGE sql AS \$\$SELECT relacl $OF_T\$\$;
           CREATE FUNCTION in_plpgsql() RETURNS SETOF text[] LANGUAGE plpgsql AS \$\$BEGIN RETURN QUERY SELECT relacl $OF_T; END\$\$"
definitions_work

cluster upgrade --to 0.6.1 --accept-downtime >/dev/null || fail "upgrade"
wait_for 30 all_healthy
has_type "text[]" || fail "the type has changed before finalize"
definitions_work

cluster finalize >/dev/null || fail "finalize"
wait_for 30 has_type "aclitem[]"
definitions_work
