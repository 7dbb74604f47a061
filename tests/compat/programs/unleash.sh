# unleash.sh: Unleash migrates, and makes, enables, serves and archives a feature flag.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(unleash-server@6.10.1)
export CHECK_VERSION=false SEND_TELEMETRY=false DATABASE_SSL=false AUTH_TYPE=none HTTP_HOST=127.0.0.1

serve() { node -e "require('unleash-server').start()"; }

work() {
    local flags=/api/admin/projects/default/features
    post $flags "{\"name\": \"f$ROUND\"}"
    post "$flags/f$ROUND/environments/development/strategies" '{"name": "default"}'
    post "$flags/f$ROUND/environments/development/on" '{}'
    shows '"enabled":true' http "$flags/f$ROUND"
    shows "f$ROUND" http "/api/admin/search/features?query=f$ROUND"
    shows "f$ROUND" http "/api/admin/events/f$ROUND"
    http /api/client/features
    http /api/admin/projects/default/overview
    http "$flags/f$ROUND" -X DELETE
}
