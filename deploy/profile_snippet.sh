#!/usr/bin/env bash
# profile_snippet.sh: prints /etc/profile.d/rustydb.sh, which keeps a shell from turning "v$name" into "v".
# The names come from the server's views and from the calls of the maintenance guide.
set -euo pipefail
cd "$(dirname "$0")/.."

names_in() { grep -ohE '\<v\$[a-z_][a-z0-9_]*' "$@" | cut -c 3- | LC_ALL=C sort -u; }

cat <<'HEAD'
# RustyDB: a shell expands $name inside double quotes, so "SELECT * FROM v$cluster_nodes" would lose
# the name of its view. Each variable below expands to its own spelling. A variable that is set
# already keeps its value.
# shellcheck shell=sh disable=SC2016,SC2034
HEAD
for name in $(names_in node/views/views.def tests/guide/*.sh); do
    echo "[ -n \"\${$name+set}\" ] || $name='\$$name'"
done
echo
echo "# The scripts of the maintenance guide need these. The other names stay out of the environment."
names_in tests/guide/*.sh | sed 's/^/export /'
