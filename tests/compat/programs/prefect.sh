# prefect.sh: Prefect's server migrates, and keeps the states, logs and artifacts of flows with a concurrency limit.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
CONDA=(prefect=3.6.15 asyncpg greenlet redis-server 'sqlalchemy<2.1')
export PREFECT_SERVER_ANALYTICS_ENABLED=false PREFECT_CLOUD_ENABLE_ORCHESTRATION_TELEMETRY=false PREFECT_UI_ENABLED=false

# The server's background jobs need Redis.
serve() {
    redis-server --port 0 --unixsocket "$HOME/redis" --save '' &
    export PREFECT_SERVER_DOCKET_URL=unix://$HOME/redis
    PREFECT_API_DATABASE_CONNECTION_URL=postgresql+asyncpg:${DATABASE_URL#*:} prefect server start --host 127.0.0.1 --port "$HTTP_PORT"
}

work() {
    cat >flows.py <<'END'
from prefect import flow, get_run_logger, task
from prefect.artifacts import create_markdown_artifact
from prefect.concurrency.sync import concurrency

@task
def twice(n):
    with concurrency("slots", strict=True):
        get_run_logger().info("step %d", n)
        return 2 * n

@flow
def total():
    create_markdown_artifact("done", key="report")
    twice(0)  # Prefect builds its models at their first use, which fails at times if several threads do it.
    return sum(twice.map(range(3)).result())

assert total() == 6
END
    post /api/v2/concurrency_limits/ '{"name": "slots", "limit": 3}' || http /api/v2/concurrency_limits/slots
    PREFECT_API_URL=http://127.0.0.1:$HTTP_PORT/api python flows.py
    shows COMPLETED post /api/flow_runs/filter '{"sort": "START_TIME_DESC", "limit": 1}'
    shows report post /api/artifacts/latest/filter '{}'
    shows COMPLETED post /api/flow_runs/history \
        "{\"history_start\": \"$(date -Is -d -1hour)\", \"history_end\": \"$(date -Is -d +1hour)\", \"history_interval_seconds\": 600}"
}
