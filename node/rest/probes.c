/* probes.c: the calls by which load balancers and orchestrators judge this node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "node/rest/rest_internal.h"

#include <math.h>
#include <stdlib.h>

/* The node learns its role through the cluster loop and the apply thread. Either may hang in
 * the disk while another node takes over. */
static bool
takes_writes(struct node *node)
{
    struct cluster_state state;
    cluster_state(node->cluster, &state);
    return node_is_primary(node) && state.leader && !cluster_has_dropped_out(node->cluster) &&
           sql_engine_ready(node->engine);
}

static const char *
health_of(struct node *node)
{
    if (store_damaged(node->store)) {
        return "unhealthy";
    }
    return sql_engine_ready(node->engine) && node_has_caught_up(node) ? node_own_health(node)
                                                                      : "degraded";
}

static bool
serves_as_replica(struct node *node)
{
    return !node_is_primary(node) && strcmp(health_of(node), "healthy") == 0;
}

/* An upper bound; infinite while the node knows none. */
static double
lag_seconds(struct node *node)
{
    int64_t staleness_ns = 0;
    return cluster_staleness_ns(node->cluster, &staleness_ns) ? (double)staleness_ns / 1e9
                                                              : INFINITY;
}

static enum status
answer_probe(struct rest_call *call, bool passes)
{
    call->code = passes ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
    call->answer = json_pack("{s:s}", "role", takes_writes(call->node) ? "primary" : "standby");
    return STATUS_OK;
}

enum status
rest__primary(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, takes_writes(call->node));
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
    double lag = lag_seconds(call->node);
    TRY(answer_probe(call,
                     serves_as_replica(call->node) && lag <= (is_ms ? limit / 1000 : limit)));
    json_object_set_new(call->answer, "lag_seconds", isinf(lag) ? json_null() : json_real(lag));
    return STATUS_OK;
}

enum status
rest__readiness(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, takes_writes(call->node) || serves_as_replica(call->node));
}

enum status
rest__liveness(struct rest_call *call, struct diag *diag)
{
    UNUSED(diag);
    return answer_probe(call, node_is_alive(call->node));
}

enum status
rest__health(struct rest_call *call, struct diag *diag)
{
    struct node *node = call->node;
    const char *status = health_of(node);
    json_int_t uptime_s = (clock_monotonic_ns(node->env.clock) - node->started_ns) / 1000000000;
    UNUSED(diag);
    call->code = strcmp(status, "unhealthy") == 0 ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_OK;
    call->answer =
        json_pack("{s:s, s:s, s:I}", "status", status, "version",
                  release_text(release_running()->version).text, "uptime_seconds", uptime_s);
    return STATUS_OK;
}
