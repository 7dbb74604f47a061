#!/usr/bin/env bash
# histories_test: capacity, last logins and failed logins are kept over restarts for as long as promised, and the forecast and
# the views for a security review follow from them. libfaketime moves the server's wall clock.
source "$(dirname "$0")/access_lib.sh"
source "$(dirname "$0")/repair_lib.sh"

up 1
(umask 077 && echo "a secret of this cluster" >"$DIR/n1/secret")
printf 'secret_file = "secret"\n[logging]\naudit_enabled = true\n[storage]\nbuffer_pool_pages = 128\n' >>"$DIR/n1/conf/rustydb.toml"
printf '[auth]\nfailure_delay_ms = 0\nrules = ["host all guessed all scram-sha-256", "host all all all trust"]\n' \
    >>"$DIR/n1/conf/rustydb.toml"
must "$P" "CREATE TABLE grown (n int PRIMARY KEY, pad text); CREATE ROLE staff; CREATE ROLE dormant LOGIN IN ROLE staff;
    CREATE ROLE guessed LOGIN PASSWORD 'right'; CREATE ROLE disabled; CREATE ROLE expired LOGIN VALID UNTIL '2001-01-01';
    GRANT SELECT ON grown TO staff"

# on_day DAYS: the node starts again at noon, so many days from now.
NOON=$(date -u -d '12:00' +%s)
on_day() {
    stop_node n1
    LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME=+$((NOON + $1 * 86400 - EPOCHSECONDS)) \
        FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch n1
    wait_for 30 answers "$P"
}
guess() { PGUSER=guessed PGPASSWORD=wrong refused 'password authentication failed' sql "$P" "SELECT 1"; }
grow() { must "$P" "INSERT INTO grown SELECT n, repeat(md5(n::text), 10) FROM generate_series($1 * 3000, $1 * 3000 + 2999) n"; }

on_day 2
PGUSER=dormant must "$P" "SELECT 1" >/dev/null
guess
on_day 99
equal "a forecast needs two days" "1|" "$(must "$P" "SELECT DISTINCT days_of_history, growth_per_day FROM v_capacity_forecast")"
grow 1
guess
on_day 100
grow 2
guess
open_session 1 "$P"
ask 1 "SELECT 1"

say "capacity"
equal "days" "-98 -1 0" "$(must "$P" "SELECT string_agg((metric_date - current_date)::text, ' ') FROM v_capacity_days
    WHERE metric_date > current_date - 99")"
equal "growth of a day, in MiB" "1|t|2" "$(must "$P" "SELECT round((total_data_size_gb - lag(total_data_size_gb) OVER w) * 1024),
    total_index_size_gb > lag(total_index_size_gb) OVER w, least(total_connections, 2) FROM v_capacity_days
    WINDOW w AS (ORDER BY metric_date) ORDER BY metric_date DESC LIMIT 1")"
equal "weeks, and their growth in MiB" "-98|0 0|2" "$(must "$P" "SELECT * FROM (SELECT metric_date - current_date AS day,
    round((total_data_size_gb - lag(total_data_size_gb, 1, total_data_size_gb) OVER (ORDER BY metric_date)) * 1024) FROM v_capacity_metrics) weeks
    WHERE day > -99" | paste -sd' ')"
equal "the forecast" "2|t|t" "$(must "$P" "SELECT days_of_history, growth_per_day * 1024 > 1,
    days_until_full = round((limit_value - current_value) / growth_per_day) FROM v_capacity_forecast WHERE resource_type = 'disk'")"
for _ in 1 2 3; do must "$P" "SELECT count(*) FROM grown WHERE pad = ''" >/dev/null; done
equal "the pool is too small" "0.5|t" "$(must "$P" "SELECT current_value, recommended_value > 2 FROM v_capacity_recommendations
    WHERE resource_type = 'buffer_pool'")"

say "users and failed logins"
equal "users" "disabled|{}||f dormant|{staff}|98|t expired|{}||f guessed|{}||t postgres|{}|0|t" \
    "$(must "$P" "SELECT username, roles, current_date - last_login::date, enabled FROM v_users ORDER BY 1" | paste -sd' ')"
FAILED="SELECT username, ip_address, current_date - timestamp::date, failed_attempts, sqlstate FROM v_failed_logins ORDER BY timestamp"
equal "failed logins" "guessed|127.0.0.1|1|2|28P01 guessed|127.0.0.1|0|2|28P01" "$(must "$P" "$FAILED" | paste -sd' ')"
equal "privileges" "MEMBER role staff|SELECT table public.grown" "$(must "$P" "SELECT concat_ws(' ', privilege, object_type, object_name)
    FROM v_user_privileges WHERE username IN ('staff', 'dormant') ORDER BY 1" | paste -sd'|')"
must "$P" 'CREATE INDEX IF NOT EXISTS "by pad" ON grown (pad, n); REVOKE SELECT ON TABLE public.grown FROM staff'
equal "the audit log" 'CREATE INDEX|"by pad"|ok REVOKE|public.grown|ok' \
    "$(must "$P" "SELECT action, object_name, status FROM v_audit_log WHERE object_name IS NOT NULL" | paste -sd' ')"
for view in users failed_logins audit_log configuration; do
    equal "v_$view for others" 42501 "$(PGUSER=dormant sqlstate_of "$P" "SELECT * FROM v_$view")"
done
equal "encryption" "n1|f|f|" "$(must "$P" "SELECT node_name, encrypted_at_rest, tls_enabled, certificate_expires FROM v_encryption_status")"
equal "processor time is no wall time" t "$(must "$P" "SELECT max(cpu_time_ms) < 1e6 FROM v_active_sessions")"
equal "a key" 128 "$(must "$P" "SELECT value FROM v_configuration WHERE (section, name) = ('storage', 'buffer_pool_pages')")"
close_session 1

say "a resource that is nearly used up gets a recommendation"
sed -i 's/^\[server\]$/&\nmax_connections = 10/' "$DIR/n1/conf/rustydb.toml"
on_day 101
for session in {1..8}; do open_session "$session" "$P" && ask "$session" "SELECT 1"; done
equal "connections" "10|t|high" "$(must "$P" "SELECT current_value, recommended_value > 10, urgency FROM v_capacity_recommendations
    WHERE resource_type = 'connections'")"
for session in {1..8}; do close_session "$session"; done
sed -i '/^max_connections/d' "$DIR/n1/conf/rustydb.toml"
on_day 101

say "a flood of attempts is bounded"
python3 - "$P" <<'PYTHON' || fail "the flood"
import socket, struct, sys
for number in range(5010):
    body = b"\0\3\0\0user\0stranger%d\0\0" % number
    with socket.create_connection(("127.0.0.1", int(sys.argv[1]))) as connection:
        connection.sendall(struct.pack("!I", len(body) + 4) + body)
        assert connection.recv(1) == b"E"
PYTHON
on_day 102
equal "the newest are kept" "5000|stranger10" "$(must "$P" "SELECT count(*), (array_agg(username ORDER BY timestamp))[1] FROM v_failed_logins")"

say "a clock that is ahead hides failed logins only for as long as it is"
on_day 140
equal "failed logins" 0 "$(must "$P" "SELECT count(*) FROM v_failed_logins")"
on_day 102
equal "failed logins" 5000 "$(must "$P" "SELECT count(*) FROM v_failed_logins")"

say "the interval of auto-analyze counts on over a restart, and follows a clock that is set back"
set_clock() { echo "$1" >"$WORK/clock.new" && mv "$WORK/clock.new" "$WORK/clock"; }
restart_with_clock() {
    stop_node n1
    LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME_TIMESTAMP_FILE=$WORK/clock FAKETIME_CACHE_DURATION=1 \
        FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 launch n1
    wait_for 30 answers "$P"
}
next_run() { sql "$P" "SELECT $1 FROM v_scheduled_jobs WHERE job_name = 'auto_analyze'"; }
runs_on_day() { [ "$(next_run "round((extract(epoch FROM next_run) - $EPOCHSECONDS) / 86400)")" = "$1" ]; }
set_clock +110d
restart_with_clock
set_clock +112d
wait_for 30 runs_on_day 113
NEXT=$(next_run next_run)
restart_with_clock
equal "the next run" "$NEXT" "$(next_run next_run)"
must "$P" "CREATE INDEX young ON grown (pad)"
set_clock +50d
wait_for 30 runs_on_day 51
restart_with_clock
equal "an index does not age by a clock that is behind" t "$(must "$P" "SELECT created_at > now() FROM v_index_usage WHERE index_name = 'young'")"

say "auto-analyze passes a locked table by, and comes back after an hour"
must "$P" "CREATE TABLE locked AS SELECT 1 AS a; CREATE TABLE unlocked AS SELECT 1 AS a"
analyzed_are() { [ "$(sql "$P" "SELECT count(*) FROM pg_stats WHERE tablename LIKE '%locked'")" = "$1" ]; }
has_skipped() { [ "$(next_run error_message)" = 'skipping analyze of "locked" --- lock not available' ]; }
open_session 1 "$P"
expect 1 "BEGIN; LOCK locked" BEGIN
set_clock +52d
wait_for 30 has_skipped
wait_for 30 runs_on_day 52
wait_for 30 analyzed_are 1
expect 1 COMMIT COMMIT
set_clock +$((52 * 24 + 2))h
wait_for 30 analyzed_are 2
expect 1 "BEGIN; GRANT SELECT ON locked TO PUBLIC" BEGIN
[[ $(must "$P" "ANALYZE (SKIP_LOCKED) locked" 2>&1) == *'skipping the row count'* ]] || fail "ANALYZE beside a GRANT"
expect 1 COMMIT COMMIT
