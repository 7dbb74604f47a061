#!/usr/bin/env bash
# configuration_test.sh: the sources of the configuration override each other in their order, and each key of the
# template (tests/guide/template.toml) is a key of the server or is refused by name. Also rusty-db-diag.
source "$(dirname "$0")/lib.sh"
up 1
HOME_DIR=$DIR/n1
OVERRIDES=$HOME_DIR/conf/overrides.d
server() { "$BIN/rusty-db-server" --home "$HOME_DIR" "$@"; }
connections() { server --show-config "$@" | sed -n 's/^server.max_connections=//p'; }
# refused PATTERN ARGUMENTS...
refused() {
    local said
    said=$(server "${@:2}" 2>&1)
    [ $? = 2 ] && grep -qE -- "$1" <<<"${said//$'\n'/ }" || fail "${*:2}: expected \"$1\", got \"$said\""
}

mkdir "$OVERRIDES"
for file in 20-late.toml:120 10-early.toml:110 30-late.toml.bak:130; do
    printf '[server]\nmax_connections = %d\n' "${file#*:}" >"$OVERRIDES/${file%:*}"
done
equal "overrides.d" 120 "$(connections)"
must "$P" "ALTER SYSTEM SET max_connections = 140" 2>/dev/null
equal "ALTER SYSTEM" 140 "$(connections)"
equal "the environment" 150 "$(RUSTYDB_SERVER_MAX_CONNECTIONS=150 connections)"
equal "an option" 160 "$(RUSTYDB_SERVER_MAX_CONNECTIONS=150 connections --max-connections 160)"
equal "further options" "paths.data_dir=$WORK/d server.api_port=9" \
    "$(server --show-config --api-port 9 --data-dir "$WORK/d" | grep -E 'data_dir|api_port' | xargs)"
equal "--config" "$HOME_DIR/conf/rustydb.toml" "$("$BIN/rusty-db-server" --config "$HOME_DIR/conf/rustydb.toml" --show-config-path)"
refused 'RUSTYDB_SERVER_LISTEN_PORT: .*must be an integer' --port x --validate
RUSTYDB_AUTH_MODE=password refused 'RUSTYDB_AUTH_MODE: .*not supported.*Unset' --validate
RUSTYDB_TLS_ENABLE=true refused 'nearest known one is RUSTYDB_TLS_ENABLED' --validate
RUSTYDB_SERVER_PORT=tcp://10.0.0.1:5432 RUSTYDB_STORAGE_FSYNC=true server --validate >/dev/null || fail "harmless variables"
refused 'HINT: .*add-node' --join=n1:7432
refused 'HINT: --home must name' --home "$WORK/nowhere"
refused 'level must be "info"' --log-level loud --validate
RUSTYDB_LOGGING_MODE=syslog refused 'mode must be "file" or "both"' --validate
printf '\n[server]\nlanes = 9999\n' >"$OVERRIDES/40-wrong.toml"
refused '40-wrong.toml, line 3: .*outside 0 .. 4096' --check-config
rm "$OVERRIDES/40-wrong.toml"

# A running server has these values. ALTER SYSTEM refuses a key that it could not change.
cluster local stop n1 >/dev/null || fail "stop"
: >"$HOME_DIR/logs/rustydb.log"
RUSTYDB_LOGGING_LEVEL=warn RUSTYDB_SERVER_MAX_CONNECTIONS=150 up_again
equal "max_connections" 150 "$(must "$P" "SHOW max_connections")"
equal "ALTER SYSTEM against the environment" 22023 "$(sqlstate_of "$P" "ALTER SYSTEM SET max_connections = 170")"
! grep ' INFO ' "$HOME_DIR/logs/rustydb.log" || fail "lines below the level"

# A reload takes the level, and names the file that it refuses.
cluster local stop n1 >/dev/null || fail "stop"
echo $'[logging]\nlevel = "warn"' >"$OVERRIDES/level.toml"
up_again
! grep ' INFO ' "$HOME_DIR/logs/rustydb.log" || fail "lines below the level of overrides.d"
echo $'[logging]\nlevel = info' >"$OVERRIDES/level.toml"
kill -HUP "$(node_pid n1)"
wait_for 30 grep -q 'stays as it was: .*level.toml, line 2: .*double quotes' "$HOME_DIR/logs/rustydb.log"
rm "$OVERRIDES/level.toml"
kill -HUP "$(node_pid n1)"
wait_for 30 grep -q ' INFO .* reloaded' "$HOME_DIR/logs/rustydb.log"

# A container's log is standard output.
cluster local stop n1 >/dev/null || fail "stop"
RUSTYDB_LOGGING_MODE=both up_again
wait_for 30 grep -qE '^[0-9T:.-]+Z INFO n1 node: RustyDB .* serves SQL' "$HOME_DIR/logs/server.out"

# Whoever finds the SQL port open finds the REST port open, too: tools use one after the other.
cluster local stop n1 >/dev/null || fail "stop"
python3 - "$P" $((P + 1000)) <<'PYTHON' &
import socket, sys, time
end = time.monotonic() + 60
def is_open(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", int(port))) == 0
while not is_open(sys.argv[1]) and time.monotonic() < end:
    pass
sys.exit(not is_open(sys.argv[2]))
PYTHON
HELPERS+=($!)
up_again
wait "${HELPERS[-1]}" || fail "the REST port was closed while the SQL port was open"

# A log file may be a pipe. One that nobody reads holds up no statement.
rm "$HOME_DIR/logs/slow-query.log" && mkfifo "$HOME_DIR/logs/slow-query.log"
kill -HUP "$(node_pid n1)"
has_pipe() { [ -n "$(find -L "/proc/$(node_pid n1)/fd" -maxdepth 1 -samefile "$HOME_DIR/logs/slow-query.log")" ]; }
wait_for 30 has_pipe
{ echo 'SET log_min_duration_statement = 0;' && seq -f 'SELECT %g;' 1000; } >"$WORK/many.sql"
timeout 30 psql -XAtq -v ON_ERROR_STOP=1 -p "$P" -f "$WORK/many.sql" >/dev/null || fail "statements with a full pipe as their log"
rm "$HOME_DIR/logs/slow-query.log" && : >"$HOME_DIR/logs/slow-query.log"

while read -r line; do
    case $line in
    '#'* | '') continue ;;
    '['*) section=$line && continue ;;
    esac
    printf '%s\n%s\n' "$section" "$line" >"$WORK/one.toml"
    said=$(server --check-config "$WORK/one.toml" 2>&1) || [[ $said == *"$section ${line%% *} is not supported"*"Remove the line. "* ]] ||
        fail "$section $line: $said"
done <"$ROOT/tests/guide/template.toml"

# rusty-db-diag withholds commands, and also works without a server.
printf '[wal]\narchive_command = "upload --token hush %%p"\n' >"$OVERRIDES/archive.toml"
# diag NAME: unpacks a new file into $WORK/NAME. tar would take the name with its colon for another machine.
diag() {
    (cd "$WORK" && "$BIN/rusty-db-diag" --home "$HOME_DIR" --output "$1-18:30.tar.gz" >/dev/null) && mkdir "$WORK/$1" &&
        tar -C "$WORK/$1" --strip-components 1 -xzf "$WORK/$1-18:30.tar.gz" || fail "rusty-db-diag"
}
diag up
grep -q '^n1,.*primary' "$WORK/up/views/v_cluster_nodes.csv" || fail "the views of rusty-db-diag"
! grep -r -e '^rusty-db-diag: ' -e hush "$WORK/up" || fail "a part that is missing, or a secret"
cluster local stop n1 >/dev/null || fail "stop"
diag down 2>/dev/null
grep -qx 'wal.archive_command=...' "$WORK/down/configuration" && grep -q ' wal/' "$WORK/down/machine/files" || fail "without a server"
