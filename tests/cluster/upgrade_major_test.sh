#!/usr/bin/env bash
# upgrade_major_test.sh: 0.6.1 to 1.0.0, which has another page format, under load on all nodes. Pages of that format are
# written after finalize only. Binary and cluster version survive a kill of all nodes, and reach a new
# directory through the log. An older binary refuses to start, with old data or with none, and names the version it needs.
# A new cluster begins at the version of its founders.
source "$(dirname "$0")/upgrade_lib.sh"
up_installed 3
steady_load_start

VERSION=1.0.0 FINALIZE=no run_runbook rolling-upgrade
wait_for 30 versions_are "1.0.0 0.6.1 1"
primary=$(primary_name)
must "$(port_of "$primary")" CHECKPOINT
for name in $(node_names); do equal "page formats of $name before finalize" 1 "$(formats_on_disk "$name")"; done

VERSION=1.0.0 FINALIZE=yes run_runbook rolling-upgrade
wait_for 30 versions_are "1.0.0 1.0.0 2"
has_both_formats() { [ "$(formats_on_disk "$1")" = "1 2" ]; }
for name in $(node_names); do wait_for 30 has_both_formats "$name"; done
steady_load_end 0

# `local up` starts 0.6.1, which makes way for the version that the upgrade chose.
# shellcheck disable=SC2046
kill_node $(node_names)
up_again
wait_for 30 versions_are "1.0.0 1.0.0 2"

# The operator's link is the newer one from here on.
cluster local stop n3 >/dev/null || fail "stopping n3"
ln -s 0.6.2 "$OPT/current"
old_server=("$OPT/current/bin/rusty-db-server" --home "$DIR/n3")
refused 'data directory needs RustyDB 1.0.0 or newer, and this is RustyDB 0.6.2' "${old_server[@]}"
rm -r "$DIR/n3/data"
refused 'cluster needs RustyDB 1.0.0 or newer, and this is RustyDB 0.6.2' "${old_server[@]}"
start_as n3 1.0.0
wait_for 60 versions_are "1.0.0 1.0.0 2"
bank_agrees
expect_one_hash

cluster local down >/dev/null || fail "local down"
rm -r "$DIR"/n?/data
for name in $(node_names); do start_as "$name" 1.0.0; done
wait_for 60 versions_are "1.0.0 1.0.0 2"
