#!/usr/bin/env bash
# names.sh: uses every function, operator, cast, type, system relation, column, setting and collation of a PostgreSQL 15
# on a RustyDB node, and prints the statements that RustyDB answers with "does not exist" although PostgreSQL takes them.
# Calls are only prepared. Run as root. Status 1 if there is one, or if the checked-in list of names is out of date.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/both.sh"
OURS=${OURS:-15964} THEIRS=${THEIRS:-15994}

# unknown_to PORT: the statements that fail there because a name is not found.
unknown_to() {
    psql -X -q -o /dev/null -p "$1" -v VERBOSITY=sqlstate -v ECHO=errors -f "$WORK/statements" 2>"$WORK/errors" ||
        { cat "$WORK/errors" >&2; return 2; }
    sed -nE '/ERROR:  (42883|42704|42P01|42703|42846|XX000)/ { n; s/.*STATEMENT:  //p; }' "$WORK/errors" | sort
}

start_both -c fsync=off
PGPORT=$THEIRS "$ROOT/tools/postgres_names.py" --check || exit 1
psql -XAtq -p "$THEIRS" -v ON_ERROR_STOP=on -f "$ROOT/tests/compat/names.sql" >"$WORK/statements" || exit 2
unknown_to "$THEIRS" >"$WORK/theirs" && unknown_to "$OURS" >"$WORK/ours" || exit 2
comm -13 "$WORK/theirs" "$WORK/ours" | tee "$WORK/wrong"
echo "$(wc -l <"$WORK/statements") statements, $(wc -l <"$WORK/wrong") with a name that RustyDB does not know"
[ ! -s "$WORK/wrong" ]
