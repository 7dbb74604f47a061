#!/usr/bin/env bash
# no_majority_test.sh: a primary cut off from both standbys. A commit that waits becomes 08007 with
# its gtid, a running transaction gets 40001, reads go on, writes say what is missing, a stop is
# clean; and when the majority is back the gtid tells what became of the commit.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (a int PRIMARY KEY)"

lose_majority() {
    primary=$(primary_name)
    port=$(port_of "$primary")
    mapfile -t others < <(node_names | grep -vx "$primary")
    must "$port" "DELETE FROM t"
    open_session 1 "$port"
    expect 1 "BEGIN" "BEGIN"
    expect 1 "INSERT INTO t VALUES (1)" "INSERT 0 1"
    # The commit must be under way before the primary notices that it is alone: its session waits.
    open_session 2 "$port"
    ask 2 "SELECT 'is there'"
    pids=()
    for name in "${others[@]}"; do pids+=("$(node_pid "$name")"); done
    pause_pids "${pids[@]}"
    send 2 "INSERT INTO t VALUES (2)"
    within 15000 answer 2
    [[ $GOT =~ ^"ERROR:  08007: ".*"DETAIL:  Transaction "([0-9-]+)" was submitted" ]] || fail "no 08007 with its gtid: $GOT"
    gtid=${BASH_REMATCH[1]}
    [[ $GOT == *"HINT:  Ask rustydb_transaction_status('$gtid')"* ]] || fail "no hint: $GOT"

    expect 1 "INSERT INTO t VALUES (3)" "ERROR:  40001: "
    expect 1 "SELECT 'in it'" "ERROR:  25P02: "
    expect 1 "ROLLBACK" "ROLLBACK"
    close_session 1
    close_session 2

    within 3000 sql "$port" 'SELECT count(*) FROM t' >"$WORK/read"
    equal "a read without a majority" 0 "$(<"$WORK/read")"
    within 10000 cluster local stop "$primary" --dir "$DIR"

    for name in "${others[@]}"; do cluster local resume "$name" --dir "$DIR" || fail "resume $name"; done
    cluster local start "$primary" --dir "$DIR" || fail "start $primary"
    wait_for 30 all_healthy
    said=$(must "$(port_of "${others[0]}")" "SELECT rustydb_transaction_status('$gtid')")
    there=$(must "$(port_of "${others[0]}")" "SELECT count(*) FROM t WHERE a = 2")
    case $said,$there in
    committed,1 | aborted,0 | unknown,0) ;;
    *) fail "the status is $said, the row is there $there times" ;;
    esac
    equal "rows of the lost block" 0 "$(must "$port" 'SELECT count(*) FROM t WHERE a IN (1, 3)')"
}
in_time lose_majority
expect_one_hash
