#!/usr/bin/env bash
# stop_slow_logins_test.sh: a node that stops tells 57P03 to clients whose TCP handshake or start-up packet takes seconds, and does
# not wait for a silent one beyond its drain.
source "$(dirname "$0")/lib.sh"
up 1
node=$(node_names)

slow_logins() {
    up_again
    python3 -B - "$P" "$(node_pid "$node")" <<'PYTHON'
import ctypes, os, signal, socket, struct, sys, time
ADDRESS, ATTACH_FILTER, DETACH_FILTER = ("127.0.0.1", int(sys.argv[1])), 26, 27
drop_all = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
silent, late, deaf = socket.create_connection(ADDRESS, 60), socket.create_connection(ADDRESS, 60), socket.socket()
deaf.setsockopt(socket.SOL_SOCKET, ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(drop_all)))
deaf.setblocking(False)
deaf.connect_ex(ADDRESS)  # it hears the server's answer only when that is repeated, after a second
os.kill(int(sys.argv[2]), signal.SIGTERM)
time.sleep(0.7)
deaf.setsockopt(socket.SOL_SOCKET, DETACH_FILTER, 0)
deaf.settimeout(60)
time.sleep(2.3)
body = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
for client in (late, deaf):
    client.sendall(struct.pack("!I", len(body) + 4) + body)
    assert b"57P03" in client.recv(1000)
assert silent.recv(1000) == b""
PYTHON
}

# A machine that stands still for seconds makes these clients later than the drain.
for _ in 1 2 3; do
    slow_logins && is_told=true || is_told=false
    wait_for 30 stopped "$node"
    ! $is_told || break
done
$is_told || fail "a slow login has not got 57P03"
