# guide_lib.sh: runs blocks of the maintenance guide (tests/guide) as an operator's login shell would, with the
# stand-ins of tests/guide/bin. Source it after lib.sh.
# shellcheck shell=bash
"$ROOT/deploy/profile_snippet.sh" >"$WORK/profile.sh" || fail "the profile snippet"
STAND_INS=$ROOT/tests/guide/bin

# run_script FILE [SHELL OPTIONS]: it must succeed, by default command by command. What it printed is in $WORK/block.out.
run_script() {
    PATH=$STAND_INS:$BIN:$PATH timeout 120 sh -c '. "$0" && exec bash "$2" "$1"' "$WORK/profile.sh" "$1" "${2:--eu}" \
        >"$WORK/block.out" 2>&1 </dev/null || { cat "$WORK/block.out" >&2; fail "${1##*/}"; }
}

# run_block NUMBER [SHELL OPTIONS]: byte for byte. A block of SQL is the input of rusty-db-cli.
run_block() {
    local file
    file=$(echo "$ROOT"/tests/guide/"$1"-*)
    if [[ $file == *.sh ]]; then
        run_script "$file" "${2:--eu}"
    else
        timeout 120 "$BIN/rusty-db-cli" <"$file" >"$WORK/block.out" 2>&1 || { cat "$WORK/block.out" >&2; fail "${file##*/}"; }
    fi
}

# block_shows PATTERN...: each extended pattern is in what the last block printed.
block_shows() {
    local pattern
    for pattern in "$@"; do
        grep -qE -- "$pattern" "$WORK/block.out" || { cat "$WORK/block.out" >&2; fail "the block does not show $pattern"; }
    done
}

# machine_of NODE OPT: prints the root of a machine whose service rustydb is that node of the local cluster, and
# whose /opt/rustydb is the folder OPT.
machine_of() {
    local machine=$WORK/machines/$1
    mkdir -p "$machine"/{opt,lib/systemd/system,var/lib/rustydb/instances}
    ln -sfn "$2" "$machine/opt/rustydb"
    ln -sfn "$DIR/$1" "$machine/var/lib/rustydb/instances/default"
    ln -sf "$DIR/$1/logs/server.out" "$machine/journal"
    sed 's/%i/default/g' "$ROOT/deploy/systemd/rustydb@.service" >"$machine/lib/systemd/system/rustydb.service"
    echo "$machine"
}
