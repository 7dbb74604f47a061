#!/usr/bin/env bash
# way_back_test.sh: `upgrade --rollback` fails after finalize, and a rollback that has succeeded can be repeated.
source "$(dirname "$0")/upgrade_lib.sh"
step() { cluster "$@" >"$WORK/said" 2>&1 || fail "$*: $(cat "$WORK/said")"; }
up_installed 1
step upgrade --to 0.6.2 --accept-downtime
for _ in 1 2; do step upgrade --rollback --accept-downtime; done
step upgrade --to 0.6.2 --accept-downtime
step finalize
refused 'upgrade to RustyDB 0.6.2 was finalized.*only a backup' "$BIN/rusty-db-cluster" upgrade --rollback
refused 'was finalized' "$BIN/rusty-db-cluster" upgrade --rollback --dry-run

say "an earlier finalize does not bar the rollback of the next upgrade"
step upgrade --to 1.0.0 --accept-downtime
for _ in 1 2; do step upgrade --rollback --accept-downtime; done
