/* probes.c: the calls by which load balancers and orchestrators judge this node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "node/rest/rest_internal.h"
#include "node/views/members.h"

#include <math.h>
#include <stdlib.h>

/* The node learns its role through the cluster loop and the apply thread. Either may hang in
 * the disk while another node takes over. */
static bool
takes_writes(struct rest *rest)
{
    struct cluster_state state;
    cluster_state(rest->services->cluster, &state);
    return role_is_primary(rest->services->role) && state.leader &&
           !cluster_has_dropped_out(rest->services->cluster) &&
           sql_engine_ready(rest->services->engine);
}

static enum health
health_of(struct rest *rest)
{
    if (store_damaged(rest->services->store)) {
        return HEALTH_UNHEALTHY;
    }
    return sql_engine_ready(rest->services->engine) &&
                   log_waits_has_caught_up(rest->services->log_waits)
               ? own_health(rest->services)
               : HEALTH_DEGRADED;
}

static bool
serves_as_replica(struct rest *rest)
{
    return !role_is_primary(rest->services->role) && health_of(rest) == HEALTH_HEALTHY;
}

/* An upper bound; infinite while the node knows none. */
static double
lag_seconds(struct rest *rest)
{
    int64_t staleness_ns = 0;
    return cluster_staleness_ns(rest->services->cluster, &staleness_ns)
               ? (double)staleness_ns / 1e9
               : INFINITY;
}

static enum status
answer_probe(struct rest_call *call, bool passes)
{
    call->code = passes ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
    call->answer = json_pack("{s:s}", "role", takes_writes(call->rest) ? "primary" : "standby");
    return STATUS_OK;
}

enum status
rest__primary(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, takes_writes(call->rest));
}

enum status
rest__replica(struct rest_call *call, struct diag *diag)
{
    const char *text = rest_text(call, "lag", "infinity");
    char *unit = NULL;
    double limit = strtod(text, &unit);
    bool is_ms = strcmp(unit, "ms") == 0;
    if (unit == text || !(limit >= 0) ||
        !(is_ms || unit[0] == '\0' || strcmp(unit, "s") == 0)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "lag \"%s\" is not a duration", text);
        diag_hint(diag, "Write lag=2s or lag=500ms.");
        return STATUS_INVALID;
    }
    double lag = lag_seconds(call->rest);
    TRY(answer_probe(call,
                     serves_as_replica(call->rest) && lag <= (is_ms ? limit / 1000 : limit)));
    json_object_set_new(call->answer, "lag_seconds", isinf(lag) ? json_null() : json_real(lag));
    return STATUS_OK;
}

enum status
rest__readiness(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, takes_writes(call->rest) || serves_as_replica(call->rest));
}

enum status
rest__liveness(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, services_are_sound(call->services));
}

enum status
rest__health(struct rest_call *call, struct diag *diag)
{
    struct rest *rest = call->rest;
    enum health health = health_of(rest);
    json_int_t uptime_s =
        (clock_monotonic_ns(rest->services->env.clock) - rest->services->started_ns) /
        1000000000;
    UNUSED(diag);
    call->code = health == HEALTH_UNHEALTHY ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_OK;
    call->answer =
        json_pack("{s:s, s:s, s:I}", "status", health_name(health), "version",
                  release_text(release_running()->version).text, "uptime_seconds", uptime_s);
    return STATUS_OK;
}
