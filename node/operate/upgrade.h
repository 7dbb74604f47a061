/* upgrade.h: the steps of a rolling upgrade: a node's restart, and finalize.
 *
 * Promises: a refusal changes nothing, and its hint names what would work. Among members that
 *           reach each other one step runs at a time: a node marks itself busy first, and then
 *           asks the others whether they are.
 * Thread:   any that may block.
 * See:      docs/ops/upgrade.md, node/operate/installed.h, cli/upgrade.c for the order of the
 * steps.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "base/wait.h"

#include <stdint.h>

struct history;
struct services;
struct upgrade;

struct upgrade *upgrade_new(struct services *services, struct history *history);

struct upgrade_request {
    uint32_t version;
    bool dry_run;
    bool accepts_downtime; /* of a restart: the others need not be a majority */
    bool caller_installs; /* of a restart: installed.h is left out, as a simulated node needs */
    double drain_seconds; /* of a restart: how long it may wait for the work of clients */
    const char *user;
    struct waiter *waiter;
};

/* Checks version path, installation, disk space, quorum margin and lag. Then it asks that this
 * node be closed and the installed version take its place (NODE_RESTARTS). */
MUST_CHECK enum status upgrade_restart(struct upgrade *upgrade,
                                       const struct upgrade_request *request,
                                       struct diag *diag);
/* After that: when its `drain_seconds` are over, on the monotonic clock. */
int64_t upgrade_drain_end_ns(const struct upgrade *upgrade);
/* On the primary: raises the cluster version to `version`, which all members must run. */
MUST_CHECK enum status upgrade_finalize(struct upgrade *upgrade,
                                        const struct upgrade_request *request,
                                        struct diag *diag);
/* On the primary of a cluster without catalogs: it begins at the version of its oldest node. */
MUST_CHECK enum status upgrade_found(struct upgrade *upgrade, struct waiter *waiter,
                                     struct diag *diag);
