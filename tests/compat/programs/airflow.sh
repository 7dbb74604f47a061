# airflow.sh: Airflow makes its tables, runs a DAG with mapped tasks, and deletes the old runs.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
CONDA=(apache-airflow=3.1.8 psycopg2 asyncpg greenlet 'sqlalchemy<2.1')
export SCARF_ANALYTICS=false AIRFLOW__CORE__LOAD_EXAMPLES=false

run_airflow() { AIRFLOW__DATABASE__SQL_ALCHEMY_CONN=postgresql+psycopg2:${DATABASE_URL#*:} airflow "$@"; }

prepare() {
    mkdir -p airflow/dags
    cat >airflow/dags/sums.py <<'END'
from airflow.sdk import dag, task

@dag
def sums():
    @task
    def twice(n):
        return 2 * n

    @task
    def total(numbers):
        assert sum(numbers) == 6

    total(twice.expand(n=[1, 2]))

sums()
END
    run_airflow db migrate
    run_airflow dags reserialize
}

work() {
    run_airflow dags test sums
    shows success run_airflow dags list-runs sums
    run_airflow db clean --yes --skip-archive --clean-before-timestamp "$(date -Is)" --tables dag_run,log
}
