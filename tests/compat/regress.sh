#!/usr/bin/env bash
# regress.sh [--show] [--table] [FILE ...]: PostgreSQL 15's regression files (default: all of its schedule)
# put to PostgreSQL and to a RustyDB node; prints how many statements each answers alike. Run as root.
#
# The files come from Debian's source package at run time and are kept in build/regress, as PostgreSQL's
# answers are; a second run is faster. Nothing of them belongs into this repository.
# Status 1 if a node ended. SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
source "$(dirname "$0")/postgres_source.sh"
OURS=${OURS:-15965} THEIRS=${THEIRS:-15996}
SUITE=$CACHE/postgresql/src/test/regress

# What regress.py asks of the node: an empty one, one as it was kept, whether it is alive.
cat >"$WORK/node" <<END
#!/bin/bash
exec >>"$WORK/node.log" 2>&1
up() { timeout 60 "$BIN/rusty-db-cluster" local up --nodes 1 --dir "$WORK/cluster" --port $OURS; }
down() { [ ! -e "$WORK/cluster" ] || timeout 60 "$BIN/rusty-db-cluster" local down --dir "$WORK/cluster"; }
case \$1 in
empty) down; rm -rf "$WORK/cluster"; up ;;
keep) down && rm -rf "$WORK/kept" && cp -r "$WORK/cluster" "$WORK/kept" ;;
again) down; rm -rf "$WORK/cluster" && cp -r "$WORK/kept" "$WORK/cluster" && up ;;
alive) timeout 20 psql -X -q -p $OURS -c 'SELECT 1' ;;
esac
END
chmod +x "$WORK/node"

need_postgres_tests
start_theirs -c fsync=off -c max_prepared_transactions=10
mkdir -p "$CACHE/answers"
python3 "$HERE/../compat/regress.py" --source "$SUITE" --answers "$CACHE/answers" --theirs "$THEIRS" --ours "$OURS" --node "$WORK/node" "$@"
