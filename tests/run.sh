#!/usr/bin/env bash
# run.sh [stage ... | --quick [PRESET] | --long]: everything that must pass before a change lands, on a clean Debian 12.
# Installs what it needs, prints seconds per stage and ends with "N passed, N failed".
#   default  the stages setup release unit fuzz sql crash cluster sim asan tsan check
#   --quick  a sample of a few minutes, with the build of the preset release or of PRESET
#   --long   the stages setup release applications programs postgres upgrades trials, which take hours
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
export CCACHE_DIR=${CCACHE_DIR:-$PWD/build-ccache}
export CCACHE_DEPEND=1 # a miss then needs no extra run of the preprocessor

work=$(mktemp -d "${TMPDIR:-/tmp}/rustydb-tests.XXXXXX")
idle_pid=
idle_work_runs() { [ -n "$idle_pid" ] && grep -qx "$idle_pid" <<<"$(jobs -pr)"; }
trap '! idle_work_runs || kill -- "-$idle_pid"; rm -rf "$work"' EXIT
passed=0
failed=0
failures=()
skipped=()

note() {
    if [ "$2" = 0 ]; then passed=$((passed + 1)); else
        failed=$((failed + 1))
        failures+=("$1")
    fi
}

log_of() { printf '%s/%s.log' "$work" "$(printf '%s' "$1" | tr -c 'A-Za-z0-9_.-' _)"; }

# run NAME COMMAND...: a test is a command.
run() {
    local log rc begin=$SECONDS
    log=$(log_of "$1")
    "${@:2}" >"$log" 2>&1
    rc=$?
    echo "$((SECONDS - begin)) s  $1" >>"$work/seconds"
    echo "$rc" >"$log.status"
}

# report NAME: how that test ended. Its output is shown only if it failed. Status 77 means that it was skipped.
report() {
    local log rc
    log=$(log_of "$1")
    rc=$(cat "$log.status")
    if [ "$rc" = 77 ]; then
        skipped+=("$1: $(sed -n 's/.*SKIPPED: //p' "$log" | tail -n 1)")
        return 0
    fi
    note "$1" "$rc"
    if [ "$rc" != 0 ]; then
        printf -- '--- %s failed (status %s) ---\n' "$1" "$rc"
        tail -n 60 "$log"
        failures[-1]+=": $(grep -m 1 -E 'FAILED:|ERROR|assertion|Sanitizer|differs?\b' "$log" | cut -c 1-200)"
    fi
    return "$rc"
}

try() {
    run "$@"
    report "$1"
}

# start NAME COMMAND...: beside others, one for each processor and four at most; reported by finish.
# Each of these places has ports of its own (RUSTYDB_PORTS of tests/cluster/lib.sh). They lie above the fixed ports of the
# stored homes (tests/releases/README.md), and below those that the system gives to outgoing connections.
places=$(($(nproc) < 4 ? $(nproc) : 4))
running=() # the process id at each place
started=()
start() {
    local place=0
    while [ -n "${running[place]:-}" ] && kill -0 "${running[place]}" 2>/dev/null; do
        place=$(((place + 1) % places))
        [ $place != 0 ] || sleep 0.05
    done
    RUSTYDB_PORTS=$((17000 + place * 3000)) run "$@" &
    running[place]=$!
    started+=("$1")
}

finish() {
    local name
    [ ${#running[@]} = 0 ] || wait "${running[@]}"
    for name in "${started[@]}"; do report "$name"; done
    running=() started=()
}

folder_of() { if [ "$1" = release ]; then echo build; else echo "build-$1"; fi; }

# build PRESET [TARGET...]: all of it, or those targets. A folder that was built without ccache stays so, because the
# change would compile every file again.
build() {
    local preset=$1 launcher=()
    shift
    [ ! -e "$(folder_of "$preset")/build.ninja" ] && command -v ccache >/dev/null && launcher=(-DCMAKE_C_COMPILER_LAUNCHER=ccache)
    cmake --preset "$preset" "${launcher[@]}" && cmake --build --preset "$preset" ${1:+--target "$@"}
}

TSAN_TARGETS='unit_base unit_storage unit_cluster rusty-db-server rusty-db-cluster rusty-db-cli ledger sim_test'

# Many tests mostly wait. The builds of later stages and the static analysis run beside them, at the
# lowest priority. With autogroups, that takes a session of its own.
use_idle_time() {
    local script='echo 19 >/proc/self/autogroup; renice -n 19 $$'
    ! is_wanted cluster || script+="; run idle-0.6.0 tests/releases/build_first.sh; run idle-format-1 tests/releases/build_first.sh format-1"
    ! is_wanted asan || script+="; run idle-asan build asan"
    ! is_wanted tsan || script+="; run idle-tsan build tsan $TSAN_TARGETS"
    ! is_wanted check || script+="; run tools/check tools/check"
    work=$work setsid bash -c "$(declare -f log_of run folder_of build); $script" >/dev/null 2>&1 &
    idle_pid=$!
}

has_run() { [ -s "$(log_of "$1").status" ]; }

# await_idle_work NAME: until that part of it is done. The parts behind it go on.
await_idle_work() {
    while idle_work_runs && ! has_run "$1"; do sleep 1; done
}

is_wanted() { [[ " ${stages[*]} " == *" $1 "* ]]; }

# The tests that take longest, in any build. They start first, so that no stage ends with one of them running alone.
LONGEST='cluster_cluster|lost_copies|checkpoint_checkpoint|index_fill|btree_btree|checkpoint_concurrent|table_model|formation'
LONGEST+='|log_wal|func_func|node_dropped|txn_gtids|hung_disk|backup_kill|checkpoint_stream|flood|single_node|guide_blocks'

longest_first() {
    printf '%s\n' "$@" | grep -E "($LONGEST)_test"
    printf '%s\n' "$@" | grep -vE "($LONGEST)_test"
}

# unit_programs FOLDER [CONDITION]: the unit programs of a build folder, or those for whose name the condition holds.
# None at all is a failure.
unit_programs() {
    local program found=no
    for program in $(longest_first "$1"/tests/unit_*); do
        [ -x "$program" ] || continue
        if "${2:-true}" "$(basename "$program")"; then
            found=yes
            start "$(basename "$1")/$(basename "$program")" timeout 900 "$program"
        fi
    done
    [ $found = yes ] || try "$(basename "$1")/tests" no_programs "$1"
}

# ThreadSanitizer has nothing to find in a program with one thread, and makes it fifty times slower. The release build of the
# program tells: strace kills it at its first thread. If strace cannot run, the answer is yes.
starts_threads() {
    ! TMPDIR=$work timeout 900 strace -f -e trace=clone,clone3 -e inject=clone,clone3:signal=KILL "build/tests/$1"
} >/dev/null 2>&1

no_programs() {
    echo "no unit tests in $1: build first"
    return 1
}

# fuzz_programs FOLDER MUTATIONS: the fuzz targets over SQL texts, with so many mutants of each line; and those of decoders,
# with a thousand times as many in all.
fuzz_programs() {
    local name
    for name in parse_fuzz bind_fuzz crash_key_fuzz; do
        start "$(basename "$1")/$name" timeout 900 "$1/tests/$name" "$2" tests/sql/cases/*.sql tests/unit/sql/bind/bind_cases.sql
    done
    for name in {entry,segment,peer,backup,json,copy,regex,pgp}_fuzz; do
        start "$(basename "$1")/$name" timeout 900 "$1/tests/$name" $(($2 * 1000))
    done
}

stage_setup() {
    try setup deploy/setup.sh --tests
}
stage_check() {
    await_idle_work tools/check
    has_run tools/check || run tools/check tools/check
    report tools/check
}
stage_release() { try 'build release' build release && use_idle_time; }
stage_unit() { unit_programs build; }
stage_fuzz() { fuzz_programs build 20; }
stage_sql() { try 'sql' tests/sql/run.sh; }
stage_crash() {
    start 'crash test' timeout 600 build/tests/crash_test
    start 'pages model' timeout 900 build/tests/pages_model
    start 'failover model' timeout 300 build/tests/failover_model
}
# PLAN:SEED of simulations that have found a fault.
PAST_FAILURES='sites:1080 upgrades:1006'
# simulate JOBS. The lowest priority would not do, because a run that takes two minutes counts as hung.
simulate() { run simulation nice -n 5 timeout 1800 build/tests/sim_test --runs 100 --seconds 10 --jobs "$1"; }
simulation_pid=
stage_sim() {
    local past
    if [ -n "$simulation_pid" ]; then has_run simulation || wait "$simulation_pid"; else simulate 2; fi
    report simulation
    for past in $PAST_FAILURES; do
        start "simulation $past" timeout 900 build/tests/sim_test --plan "${past%:*}" --seed "${past#*:}" --runs 1 --seconds 10
    done
}

# process_test BUILD TEST [ARGUMENT...]: a test of real processes with the programs of that build folder.
process_test() {
    start "$1/cluster $2" env RUSTYDB_BUILD="$PWD/$1" timeout "${time_limit:-600}" bash "tests/cluster/$2_test.sh" "${@:3}"
}

build_old_releases() {
    try 'build release 0.6.0' tests/releases/build_first.sh
    try 'build the server of format 1' tests/releases/build_first.sh format-1
}

stage_cluster() {
    local test
    build_old_releases
    if is_wanted sim && ! has_run simulation; then # most of these tests wait, which leaves a processor for it
        simulate 1 &
        simulation_pid=$!
    fi
    start 'setup, by parts' tests/deploy/setup_test.sh
    start 'quickstart, by parts' tests/deploy/quickstart_test.sh
    for test in $(longest_first tests/cluster/*_test.sh); do
        grep -q '^# Not a stage' "$test" ||
            start "cluster $(basename "$test" _test.sh)" timeout 600 bash "$test"
    done
    start tests/trace/durability.sh timeout 600 bash tests/trace/durability.sh --commits 50
}

stage_asan() {
    await_idle_work idle-asan
    try 'build asan' build asan || return
    export ASAN_OPTIONS=detect_leaks=1 UBSAN_OPTIONS=print_stacktrace=1
    start 'build-asan/sql' env RUSTYDB_BIN=build-asan/bin tests/sql/run.sh
    start 'build-asan/simulation' timeout 900 build-asan/tests/sim_test --runs 10 --seconds 10 --no-proof --jobs 1
    process_test build-asan protocol
    process_test build-asan parallel_scans
    process_test build-asan kill_primary --rounds 1
    fuzz_programs build-asan 5
    unit_programs build-asan
}

stage_tsan() { # unit tests: of the layers that have threads of their own
    await_idle_work idle-tsan
    # shellcheck disable=SC2086
    try 'build tsan' build tsan $TSAN_TARGETS || return
    export TSAN_OPTIONS=report_thread_leaks=0 # the simulator ends without joining
    # The simulator lets one thread run at a time, which orders all accesses. One run checks that it does.
    start 'build-tsan/simulation' timeout 900 build-tsan/tests/sim_test --runs 1 --seconds 5 --no-proof --jobs 1
    process_test build-tsan switchover
    process_test build-tsan parallel_scans
    process_test build-tsan kill_primary --rounds 1
    unset TSAN_OPTIONS
    unit_programs build-tsan starts_threads
}

# ---- --quick ----

quick_preset=release
stage_quick() {
    local folder test
    folder=$(folder_of "$quick_preset")
    try "build $quick_preset" build "$quick_preset" || return
    start sql env RUSTYDB_BIN="$PWD/$folder/bin" STEPS="$PWD/$folder/tests/steps" tests/sql/run.sh
    start 'tools/check --fast' tools/check --fast
    start simulation timeout 900 "$folder/tests/sim_test" --runs 10 --seconds 10 --no-proof --jobs 1
    process_test "$folder" kill_primary --rounds 1
    for test in switchover kill_all interfaces; do process_test "$folder" $test; done
    unit_programs "$folder"
    fuzz_programs "$folder" 5
}

# ---- --long ----

LONG_LIMIT=10800 # seconds, for one test

# The scripts of tests/compat have fixed ports, so they run one after the other.
stage_applications() {
    local name source
    while IFS='|' read -r -u 3 name source _; do
        if [ "$source" = npm ] && ! command -v npm >/dev/null; then
            skipped+=("application $name: npm is not installed")
        else
            try "application $name" timeout $LONG_LIMIT tests/compat/applications.sh "$name"
        fi
    done 3< <(grep -v '^#' tests/compat/applications/list.txt)
}

stage_programs() {
    local file
    for file in tests/compat/programs/*.sh; do
        file=$(basename "$file" .sh)
        try "program $file" timeout $LONG_LIMIT tests/compat/programs.sh "$file"
    done
}

# Specs with known differences. Any other spec that differs is a failure, and so is a run without its summary.
# In the spec timeouts, the runner races with the timeout.
DIFFERING_SPECS='alter-table-4|eval-plan-qual|horizons|partition-drop-index-locking|predicate-gin'
DIFFERING_SPECS+='|stats|timeouts'
isolation_specs() {
    timeout $LONG_LIMIT tests/compat/isolation.sh | tee "$work/isolation"
    grep -qE '^[0-9]+ specs, ' "$work/isolation" &&
        ! grep 'differs: ' "$work/isolation" | grep -vE "^($DIFFERING_SPECS|[0-9]+ specs,) "
}

stage_postgres() {
    try 'isolation specs' isolation_specs
    try 'regression files' timeout $LONG_LIMIT tests/compat/regress.sh
    try 'names' timeout $LONG_LIMIT tests/compat/names.sh
}

stage_upgrades() {
    local test
    build_old_releases
    for test in carry upgrade stale_indexes guide_upgrade; do process_test build $test; done
    finish # the stored homes of carry and old_data share the port 14000
    process_test build old_data
}

stage_trials() {
    local time_limit=$LONG_LIMIT
    try 'build asan' build asan programs && process_test build-asan sqlsmith 50000
    process_test build chaos --seconds 3600
    start '10,000 schedules' timeout $LONG_LIMIT tests/compat/schedules.sh --count 10000
    start '1,000 simulations' timeout $LONG_LIMIT build/tests/sim_test --runs 1000 --seconds 10 --jobs 1
    process_test build kill_primary --rounds 50 --rows 1500000
    process_test build regexes 100000
    process_test build sweep 1
    process_test build conditions 100
    process_test build replace_all
}

case ${1:-} in
'') stages=(setup release unit fuzz sql crash cluster sim asan tsan check) ;;
--quick) stages=(setup quick "${@:3}") quick_preset=${2:-release} ;;
--long) stages=(setup release applications programs postgres upgrades trials "${@:2}") ;;
*) stages=("$@") ;;
esac
for stage in "${stages[@]}"; do
    declare -F "stage_$stage" >/dev/null || { sed -n '2,6p' "$0" >&2; echo "there is no stage \"$stage\"" >&2; exit 2; }
done
for stage in "${stages[@]}"; do
    begin=$SECONDS
    before=$failed
    "stage_$stage"
    finish
    printf '%-12s %5d s  %s\n' "$stage" $((SECONDS - begin)) \
        "$([ "$failed" = "$before" ] && echo ok || echo FAILED)"
    if [ "$failed" != "$before" ] && [[ $stage =~ ^(setup|release)$ ]]; then
        break
    fi
done
sort -rn "$work/seconds" | head -n 20 | sed 's/^/slowest: /'
[ ${#skipped[@]} = 0 ] || { printf 'skipped: %s\n' "${skipped[@]}" && printf '%d skipped\n' ${#skipped[@]}; }
[ ${#failures[@]} = 0 ] || printf 'failed: %s\n' "${failures[@]}"
printf '%d passed, %d failed\n' "$passed" "$failed"
[ "$failed" = 0 ]
