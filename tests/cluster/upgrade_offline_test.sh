#!/usr/bin/env bash
# upgrade_offline_test.sh [--rounds N]: rusty-db-upgrade converts an encrypted node to the pages of 1.0.0, though it is killed on its way,
# and refuses what is wrong. The node then serves beside 0.6.1, and cannot go back. No checkpoint is sent to a binary
# that could not read it, and a checkpoint brings the cluster version along. The long form adds N kills at random moments.
source "$(dirname "$0")/upgrade_lib.sh"
(umask 077 && openssl rand -hex 32 >"$WORK/master.key")
up_installed 3
primary_is n1 || cluster switchover --from "$(primary_name)" --to n1 >/dev/null || fail "switchover"
cluster local stop n3 >/dev/null || fail "stopping n3"
rm -r "$DIR/n3/data"
printf '[storage]\nencryption_enabled = true\nencryption_key_file = "%s"\n' "$WORK/master.key" >>"$DIR/n3/conf/rustydb.toml"
up_again
must "$P" "CREATE TABLE much (id int PRIMARY KEY, filler text); INSERT INTO much SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, 15000) g"
# So much log that a new directory takes a checkpoint.
must "$P" "CREATE TABLE gone AS SELECT repeat('x', 1000) FROM generate_series(1, 55000)"
must "$P" "DROP TABLE gone"
expect_one_hash

where=(--data-dir "$DIR/n3/data" --config "$DIR/n3/conf/rustydb.toml")
UPGRADE=$OPT/1.0.0/bin/rusty-db-upgrade
refused 'a server or another conversion is running' "$UPGRADE" --from 0.6 --to 1.0 "${where[@]}"
cluster local stop n3 >/dev/null || fail "stopping n3"
root_sum() { cksum <"$DIR/n3/data/pages/root"; }
before=$(root_sum)
refused 'Usage' "$UPGRADE" --from 0.6 --to 1.0
refused 'has cluster version 0.6.1, not 0.5' "$UPGRADE" --from 0.5 --to 1.0 "${where[@]}"
refused 'converts to 0.6.1, not to 1.0' "$BIN/rusty-db-upgrade" --from 0.6 --to 1.0 "${where[@]}"
refused 'is no data directory' "$UPGRADE" --from 0.6 --to 1.0 "${where[@]}" --data-dir "$WORK"
equal "the root after refusals" "$before" "$(root_sum)"

digest="SELECT md5(string_agg(md5(filler), '' ORDER BY id)) FROM much"
convert() { "$UPGRADE" --from 0.6 --to 1.0 "${where[@]}" >"$WORK/said" 2>&1 || fail "converting: $(cat "$WORK/said")"; }
serves_its_rows() {
    start_as n3 1.0.0
    wait_for 60 answers "$(port_of n3)"
    equal "rows of n3" "$(must "$P" "$digest")" "$(must "$(port_of n3)" "$digest")"
    expect_one_hash
    cluster local stop n3 >/dev/null || fail "stopping n3"
}
# The primary must not see n3 go back in its log, so nothing is written during these rounds.
put_back() { rm -r "$DIR/n3/data" && cp -a "$WORK/unconverted" "$DIR/n3/data"; }
[ $# = 0 ] || { cp -a "$DIR/n3/data" "$WORK/unconverted" && took_us convert && put_back; }
for ((kills = 0; kills < ${2:-0}; )); do
    "$UPGRADE" --from 0.6 --to 1.0 "${where[@]}" >/dev/null 2>&1 &
    sleep_part_of "$TOOK_US"
    kill_was_in_time $! && kills=$((kills + 1))
    ((RANDOM % 2)) || serves_its_rows
    convert
    serves_its_rows
    put_back
done

# It is killed behind its first root. (A unit test cuts the power at each sync.)
"$UPGRADE" --from 0.6 --to 1.0 "${where[@]}" >"$WORK/killed.out" 2>&1 &
while [ "$(root_sum)" = "$before" ] && kill -0 $! 2>/dev/null; do :; done
{ kill -9 $!; wait $!; } 2>/dev/null
refused 'needs RustyDB 1.0.0 or newer' "$BIN/rusty-db-server" --home "$DIR/n3"
"$UPGRADE" --from 0.6 --to 1.0 "${where[@]}" || fail "the repeated conversion"
"$UPGRADE" --from 0.6.x --to 1.0.0 "${where[@]}" | grep -q 'page format 2; 0 pages' || fail "a third conversion found work"

start_as n3 1.0.0
n3_is_converted() { [ "$(sql "$1" "SELECT version, cluster_version, page_format, status FROM v_cluster_nodes WHERE node_name = 'n3'")" = '1.0.0|0.6.1|2|healthy' ]; }
for port in $(all_ports); do wait_for 60 n3_is_converted "$port"; done
equal "rows of n3" "$(must "$P" "$digest")" "$(must "$(port_of n3)" "$digest")"
refused 'node "n3" has pages of format 2, which need RustyDB 1.0.0' "$BIN/rusty-db-cluster" upgrade --rollback

lose_n2() { kill_node n2 && rm -r "$DIR/n2/data" "$DIR/n2/logs/rustydb.log"; }
n2_says() { grep -q "$1" "$DIR/n2/logs/rustydb.log"; }
all_vote() { [ "$(sql "$P" "SELECT count(*) FROM v_cluster_nodes WHERE membership = 'voter' AND status = 'healthy'")" = 3 ]; }

# The primary is asked for a checkpoint, though a standby is usually preferred.
lose_n2
start_as n2 0.6.1
wait_for 60 n2_says 'took the place of what this data directory had'
equal "page formats of n2" 1 "$(formats_on_disk n2)"
wait_for 60 all_vote

cluster local stop n1 >/dev/null || fail "stopping n1"
"$UPGRADE" --from 0.6 --to 1.0 --data-dir "$DIR/n1/data" --config "$DIR/n1/conf/rustydb.toml" >/dev/null || fail "converting n1"
start_as n1 1.0.0
wait_for 60 all_vote
lose_n2
start_as n2 0.6.1
wait_for 60 n2_says 'its checkpoint needs RustyDB 1.0.0 or newer'
kill_node n2
start_as n2 1.0.0
wait_for 60 all_vote

cluster finalize >/dev/null || fail "finalize"
wait_for 30 versions_are "1.0.0 1.0.0 2"
lose_n2
start_as n2 1.0.0
wait_for 60 n2_says 'took the place of what this data directory had'
wait_for 60 versions_are "1.0.0 1.0.0 2"
expect_one_hash
