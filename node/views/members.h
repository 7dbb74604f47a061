/* members.h: the health and the lag of members, as this node sees them.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

#define LAGGING_NS (INT64_C(10) * 1000 * 1000 * 1000) /* a member so far behind is degraded */

struct services;

enum health { HEALTH_HEALTHY, HEALTH_DEGRADED, HEALTH_UNHEALTHY }; /* a greater one is worse */
const char *health_name(enum health health);                       /* "healthy" .. */

/* As v$cluster_nodes shows a member, or this node. */
enum health member_health_of(struct services *services, const struct cluster_state *cluster,
                             unsigned member_no);
enum health own_health(struct services *services);

/* Of the standby that is furthest behind, as far as this node knows; 0 without standbys. */
struct worst_lag {
    double seconds, bytes;
    double reached_seconds; /* among the standbys that are reached */
};
struct worst_lag worst_lag(struct services *services, const struct cluster_state *cluster);
