# gitea.sh: Gitea migrates, makes a repository with an issue and a pull request, and checks its database.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(git)
CONDA=(gitea=1.25.5)
export GITEA_I_AM_BEING_UNSAFE_RUNNING_AS_ROOT=true

run_gitea() { gitea --work-path "$HOME" --config "$HOME/app.ini" "$@"; }

prepare() {
    cat >app.ini <<END
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[database]
DB_TYPE = postgres
HOST = $PGHOST:$PGPORT
NAME = $PGDATABASE
USER = $PGUSER
PASSWD = $PGPASSWORD
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = $HTTP_PORT
DISABLE_SSH = true
OFFLINE_MODE = true
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
END
    run_gitea migrate
    run_gitea admin user create --admin --username tester --password secret-secret --email tester@example.invalid
}

serve() { run_gitea web; }

api() { post "/api/v1$1" "$2" -u tester:secret-secret; }

work() {
    local repo=/repos/tester/r$ROUND
    api /user/repos "{\"name\": \"r$ROUND\", \"auto_init\": true, \"default_branch\": \"main\"}"
    api "$repo/issues" '{"title": "A first issue"}'
    api "$repo/issues/1/comments" '{"body": "A comment"}'
    api "$repo/contents/note" '{"content": "aGk=", "new_branch": "topic"}'
    api "$repo/pulls" '{"title": "A note", "head": "topic", "base": "main"}'
    shows 'A first issue' http "/api/v1$repo/issues"
    shows 'A note' http "/api/v1$repo/pulls"
    run_gitea doctor check --run check-db-consistency
}
