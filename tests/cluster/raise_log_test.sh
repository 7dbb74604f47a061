#!/usr/bin/env bash
# raise_log_test.sh: RAISE LOG and RAISE WARNING reach the node's log, whatever the client wants to hear,
# and log_min_messages sets other levels. The client gets the names of a RAISE whole.
source "$(dirname "$0")/lib.sh"
up 1
must "$P" "SET client_min_messages = error; DO \$\$BEGIN
    RAISE DEBUG 'quiet'; RAISE NOTICE 'quiet'; RAISE INFO 'quiet';
    RAISE LOG 'step %', 1 USING DETAIL = 'of 2'; RAISE WARNING E'two\\nlines' USING HINT = 'look'; END\$\$" 2>/dev/null
equal "the log" $'INFO n1 sql: raised by postgres in postgres: step 1; detail: of 2\nWARNING n1 sql: raised by postgres in postgres: two lines; hint: look' \
    "$(grep -o '[A-Z]* n1 sql: raised.*' "$DIR/n1/logs/rustydb.log")"

for level in notice log fatal; do
    must "$P" "SET client_min_messages = error; SET log_min_messages = $level; DO \$\$BEGIN
        RAISE INFO 'i@$level'; RAISE NOTICE 'n@$level'; RAISE WARNING 'w@$level'; RAISE LOG 'l@$level'; END\$\$" 2>/dev/null
done
equal "other levels" "n@notice w@notice l@notice l@log" "$(grep -o '[a-z]@[a-z]*$' "$DIR/n1/logs/rustydb.log" | xargs)"

said=$(psql -X -v VERBOSITY=verbose -p "$P" -c "DO \$\$BEGIN RAISE 'x' USING COLUMN = repeat('c', 900); END\$\$" 2>&1)
[[ $said =~ COLUMN\ NAME:\ \ c{900} ]] || fail "the client gets a shortened name: $said"
