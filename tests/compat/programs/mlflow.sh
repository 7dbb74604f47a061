# mlflow.sh: MLflow migrates, tracks and searches runs, and registers a model.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
CONDA=(mlflow=3.10.1 psycopg2 'sqlalchemy<2.1')
export MLFLOW_DISABLE_TELEMETRY=true

work() {
    MLFLOW_TRACKING_URI=postgresql:${DATABASE_URL#*:} python - "r$ROUND" <<'END'
import sys
import mlflow

name = sys.argv[1]
mlflow.set_experiment(name)
for i in range(3):
    with mlflow.start_run(tags={"city": "Zürich"}):
        mlflow.log_param("rate", i)
        for step in range(3):
            mlflow.log_metric("score", i * step, step=step)
runs = mlflow.search_runs(filter_string="metrics.score > 1 AND tags.city ILIKE 'ZÜ%'", order_by=["metrics.score DESC"])
assert list(runs["params.rate"]) == ["2", "1"]
client = mlflow.MlflowClient()
client.create_registered_model(name)
client.set_registered_model_alias(name, "best", client.create_model_version(name, "model").version)
assert int(client.get_model_version_by_alias(name, "best").version) == 1
END
}
