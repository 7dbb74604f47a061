/* health.h: a verdict on each component of a node, with a sentence that gives the reason.
 * Thread: as metrics_read().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "node/views/members.h"

struct measurements;

#define HEALTH_CHECKS 9U

struct health_check {
    const char *component; /* "database", "storage", "replication" .. */
    enum health health;
    char message[DIAG_TEXT_MAX];
};
void health_check_all(struct measurements *measurements,
                      struct health_check checks_out[HEALTH_CHECKS]);
