#!/usr/bin/env bash
# web_console_test.sh [--screenshots DIR]: the web console of a replica in headless Chromium: the values of each page,
# hostile names, the keyboard, a switchover, a node that stops, and the login with passwords.
# With the option it runs a load for half a minute, and saves each page: wide and on a phone, light and dark.
source "$(dirname "$0")/lib.sh"
up 3
wait_for 30 all_healthy
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
ports=$(for name in $(node_names); do echo "$name=$(port_of "$name")"; done)
# Chromium makes a socket in TMPDIR, whose path must be short.
# shellcheck disable=SC2086
HOME=$WORK TMPDIR=/tmp python3 -B "$ROOT/tests/cluster/web_console_client.py" --bin "$BIN" --dir "$DIR" --replica "$replica" \
    --ports $ports "$@" || fail "the console"
