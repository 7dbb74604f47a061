#!/usr/bin/env bash
# dashboard.sh: a real Prometheus scrapes three nodes under a known load, with the job and the rules of docs/ops/monitoring.md.
# Each query of the Grafana dashboard must give what its panel needs (dashboard_queries.py). It takes 40 s, and is not part of tests/run.sh.
source "$(dirname "$0")/../cluster/lib.sh"
MONITORING=$ROOT/deploy/monitoring
up 3
timeout 120 pgbench -i -q -p "$P" >"$WORK/init" 2>&1 || fail "$(cat "$WORK/init")"
RUSTYDB_HOME=$WORK/none "$BIN/rusty-db-backup" --type full --output "$WORK/backup" >/dev/null || fail "backup"

cat >"$WORK/prometheus.yml" <<YAML
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [$MONITORING/alerts.yml]
scrape_configs:
  - job_name: rustydb
    metrics_path: /api/v1/metrics
    static_configs: [{targets: ["127.0.0.1:$((P + 1000))", "127.0.0.1:$((P + 1001))", "127.0.0.1:$((P + 1002))"]}]
YAML
address=127.0.0.1:$((P + 1004))
prometheus --config.file "$WORK/prometheus.yml" --storage.tsdb.path "$WORK/series" --web.listen-address "$address" 2>"$WORK/prometheus.log" &
HELPERS+=($!)
all_are_scraped() { [ "$(curl -s --noproxy '*' "http://$address/api/v1/query?query=sum(up)" | jq -r '.data.result[0].value[1]')" = 3 ]; }
wait_for 60 all_are_scraped

# Through a replica, whose transactions run on the primary: the dashboard must count each of them once.
bench load -c 2 -R 40 -T 25 -p "$(port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)")"
python3 "$ROOT/tests/deploy/dashboard_queries.py" "$MONITORING/grafana-dashboard.json" "$address" \
    "$(sed -n 's/^tps = \([0-9.]*\).*/\1/p' "$WORK/load.bench")" || fail "the dashboard"
kill $! && wait $!
