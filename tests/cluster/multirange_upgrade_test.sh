#!/usr/bin/env bash
# multirange_upgrade_test.sh: in release 0.6.0 a multirange has the owner and the privileges of its range. It keeps them,
# and from finalize on each of the two changes alone.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

# Of the range and then its multirange: the owner, and whether bob may use it.
rights() {
    must "$P" "SELECT string_agg(pg_get_userbyid(typowner) || ' ' || has_type_privilege('bob', oid, 'USAGE'), ', ' ORDER BY typname)
               FROM pg_type WHERE typname IN ('$1', '$1_multirange')"
}

make_range() {
    must "$P" "CREATE TYPE $1 AS RANGE (subtype = int); ALTER TYPE $1 OWNER TO alice; REVOKE USAGE ON TYPE $1 FROM PUBLIC"
}

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE ROLE alice; CREATE ROLE bob"
for name in a b c d; do make_range $name; done

cluster upgrade --to 0.6.1 --accept-downtime >/dev/null || fail "upgrade"
wait_for 30 all_healthy
make_range e
equal "a new type before finalize" "alice false, alice false" "$(rights e)"
must "$P" "GRANT USAGE ON TYPE e_multirange TO bob"
equal "a grant before finalize" "alice true, alice true" "$(rights e)"

cluster finalize >/dev/null || fail "finalize"
wait_for 30 all_healthy
equal "what 0.6.0 stored" "alice false, alice false" "$(rights a)"
must "$P" "GRANT USAGE ON TYPE a TO bob; GRANT USAGE ON TYPE b_multirange TO bob; ALTER TYPE c OWNER TO bob"
equal "a grant on the range" "alice true, alice false" "$(rights a)"
equal "a grant on the multirange" "alice false, alice true" "$(rights b)"
equal "another owner of the range" "bob true, alice false" "$(rights c)"
must "$P" "REASSIGN OWNED BY alice TO bob; DROP ROLE alice"
equal "a reassigned pair" "bob true, bob true" "$(rights d)"
must "$P" "DROP OWNED BY bob; DROP ROLE bob"
equal "types that are left" 0 "$(must "$P" "SELECT count(*) FROM pg_type WHERE typname ~ '^[a-e](_multirange)?$'")"
