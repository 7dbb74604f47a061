# backup_lib.sh: lib.sh, and what the tests of backups share.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export PATH=$BIN:$PATH RUSTYDB_HOME=$WORK/no-instance
umask 077
B=$WORK/backups
mkdir "$B"

# ok COMMAND...: it must succeed; what it said is in $WORK/said.
ok() { timeout 300 "$@" >"$WORK/said" 2>&1 || { cat "$WORK/said" >&2; fail "$*"; }; }
said() { grep -qF -- "$1" "$WORK/said" || { cat "$WORK/said" >&2; fail "nothing says \"$1\""; }; }
# refused TEXT COMMAND...: it must fail without a crash, say TEXT, and give a hint.
refused() {
    timeout 300 "${@:2}" >"$WORK/said" 2>&1
    case $? in 1 | 2 | 3 | 4) ;; *) cat "$WORK/said" >&2; fail "not refused: ${*:2}" ;; esac
    said "$1"
    said HINT
}

# info FILE FIELD
info() { rusty-db-backup --info "$1" | sed -n "s/^ *\"$2\": \"\{0,1\}\([^\",]*\).*/\1/p"; }
state_hash() { must "$1" "SELECT DISTINCT state_hash FROM v_state_hash"; }
has_hash() { [ "$(sql "$1" "SELECT DISTINCT state_hash FROM v_state_hash")" = "$2" ]; }
is_a_lock_wanted() { [ -n "$(sql "$1" "SELECT 1 FROM pg_locks WHERE relation = 't'::regclass AND NOT granted")" ]; }
stop_all() { ok rusty-db-cluster local down; }
new_key() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }

# flip FILE OFFSET: changes one byte.
flip() {
    python3 -c 'import sys
with open(sys.argv[1], "r+b") as f:
    f.seek(int(sys.argv[2])); byte = f.read(1)[0]; f.seek(-1, 1); f.write(bytes([byte ^ 1]))' "$@"
}

# configure NAME SECTION LINE...: adds the lines to that section; the node is stopped.
configure() {
    local file=$DIR/$1/conf/rustydb.toml section=$2 line
    grep -q "^\[$section\]" "$file" || echo "[$section]" >>"$file"
    for line in "${@:3}"; do sed -i "/^\\[$section\\]\$/a $line" "$file"; done
}

# archive_into DIR: the setting. A command that is killed leaves no file without a head.
archive_into() { echo "archive_command = \"cp %p $1/%f.partial && mv $1/%f.partial $1/%f\""; }

# Rows of many kinds; each table has the word "confidential".
fill() {
    must "$1" "CREATE TABLE t (id serial PRIMARY KEY, words text, tags jsonb);
        CREATE INDEX ON t (lower(words)); CREATE INDEX ON t USING gin (tags);
        INSERT INTO t (words, tags) SELECT 'confidential ' || md5(g::text), jsonb_build_object('k', g % 7)
            FROM generate_series(1, $2) g;
        CREATE TABLE long_values AS SELECT 1 AS id, string_agg('confidential' || md5(g::text), '') AS v
            FROM generate_series(1, 4000) g"
}

# signal_at PATH SIGNAL COMMAND...: the signal comes while the command is held up after it has made that folder or unfinished file.
signal_at() {
    local call=mkdir
    [[ $1 != *.partial ]] || call=flock
    env --default-signal strace -Do /dev/null -e trace=$call -e inject=$call:delay_exit=2s:when=1 -P "$1" "${@:3}" >"$WORK/said" 2>&1 &
    HELPERS+=($!)
    wait_for 60 test -e "$1"
    kill "-$2" "${HELPERS[-1]}"
    wait "${HELPERS[-1]}" 2>/dev/null
}
