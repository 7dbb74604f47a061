/* services.h: what every module of a node may use.
 *
 * A module has a struct of its own. Its constructor takes the services, and the other modules
 * that it needs. Only the wiring (node_internal.h) knows all modules.
 *
 * Promises: each X_new() allocates from `arena`, does no I/O, and reads no setting. So the
 *           wiring makes all modules first, and opens them afterwards. A module that holds more
 *           than that memory has an X_delete(), which is fine whether or not it was opened.
 * Thread:   the pointers are set while the node opens, and do not change afterwards.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/cluster.h"
#include "node/config/settings.h"
#include "node/services/audit.h"
#include "node/services/calendar.h"
#include "node/services/disk.h"
#include "node/services/lifecycle.h"
#include "node/services/log_waits.h"
#include "node/services/role.h"
#include "node/services/scheduler.h"
#include "sql/sql.h"

struct services {
    struct arena arena; /* for what lives as long as the node; only while the node opens */
    struct settings settings;
    struct env env;
    struct logger log;
    struct audit *audit; /* NULL: off */
    struct cluster_identity identity;
    struct slice secret; /* of the cluster; may be empty */
    bool is_simulated;
    struct core_pool *core_pool; /* NULL in a simulation */
    int64_t started_ns;          /* monotonic */
    int64_t started_us;          /* wall clock */

    struct store *store;
    struct cluster *cluster;
    struct sql_engine *engine;

    /* These modules need nothing but the services. */
    struct lifecycle *lifecycle;
    struct node_role *role;
    struct log_waits *log_waits;
    struct scheduler *scheduler;
    struct disk *disk;
    struct calendar *calendar;
};

/* False: the store or the log is damaged. */
bool services_are_sound(struct services *services);
