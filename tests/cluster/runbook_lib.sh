# runbook_lib.sh: lib.sh, and the means to run a page of docs/ops/runbooks as operators would.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# run_runbook NAME: runs the ```sh blocks of the page as one script, which ends at its first failure.
# The page's inputs come from the environment. What the script printed is in $WORK/runbook.out.
run_runbook() {
    sed -n '/^ *```sh$/,/^ *```$/{/```/!p}' "$ROOT/docs/ops/runbooks/$1.md" >"$WORK/runbook.sh"
    [ -s "$WORK/runbook.sh" ] || fail "runbook $1 has no script"
    say "runbook $1"
    PATH=$BIN:$PATH timeout 120 bash -exuo pipefail "$WORK/runbook.sh" >"$WORK/runbook.out" 2>&1 </dev/null ||
        { tail -n 40 "$WORK/runbook.out" >&2; fail "runbook $1"; }
}
