#!/usr/bin/env bash
# run.sh [--kind NAME] [--rewrite | --vary] [--seed N] [--count N] [--set "NAME = VALUE"]: random queries put to a RustyDB node and to a PostgreSQL 15, both of
# which it starts in a temporary directory and ends afterwards. Run as root, as sql/record.sh is.
# Status 1 if an answer differs.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15961} THEIRS=${THEIRS:-15998}

start_both -c TimeZone=UTC -c fsync=off
python3 "$HERE/../compat/compare.py" --ours "$OURS" --theirs "$THEIRS" "$@"
