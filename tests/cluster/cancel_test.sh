#!/usr/bin/env bash
# cancel_test.sh [MS]: a cancel ends a statement of any kind soon, whatever it is doing: within MS
# (1000, for a machine that is busy with other things; 100 are promised on one that is not).
source "$(dirname "$0")/lib.sh"
up 1
must "$P" "CREATE TABLE held (a int); INSERT INTO held VALUES (0); CREATE TABLE big (a int, b text);
           INSERT INTO big SELECT g, md5(g::text) FROM generate_series(1, 300000) g"
python3 "$ROOT/tests/cluster/cancel_client.py" "$P" "${1:-1000}" >"$WORK/said" 2>&1 || fail "$(tail -n 3 "$WORK/said")"
cat "$WORK/said"
late=$(awk -v most="${1:-1000}" '$1 > most || $3 != "57014"' "$WORK/said")
[ -z "$late" ] || fail "ended late, or before the cancel: $late"

say "statements that wait for a checkpoint, which hangs in its first sync"
hang_thread n1 checkpoint fdatasync
must "$P" "CREATE SNAPSHOT s"
wait_for 20 grep -q fdatasync "$HUNG"
for text in CHECKPOINT "TABLE held AS OF SNAPSHOT s" "RESTORE SNAPSHOT s"; do
    equal "$text" 57014 "$(PGOPTIONS='-c statement_timeout=100' sqlstate_of "$P" "$text")"
done
let_go
equal "the snapshot afterwards" 0 "$(must "$P" "TABLE held AS OF SNAPSHOT s")"

equal "many wide ranges without case" f "$(must "$P" "SELECT 'a' ~* repeat('[\u0100-\U0010ffff]', 20000)")"

# The syntax error at the end of this text shows only if the parser does not obey the timeout.
cluster local down --dir "$DIR" >/dev/null && rm -r "$DIR"
up 2
{ echo "SET statement_timeout = 1; SELECT 1 IN ("; seq -s, 100000; echo ") FROM FROM;"; } >"$WORK/long.sql"
for port in $(all_ports); do
    equal "a long text at $port" "ERROR:  57014" "$(psql -Xq -v VERBOSITY=sqlstate -p "$port" <"$WORK/long.sql" 2>&1)"
done
