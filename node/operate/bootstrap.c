/* bootstrap.c: see bootstrap.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/bootstrap.h"
#include "node/operate/upgrade.h"
#include "node/services/services.h"

#include <stdatomic.h>

struct bootstrap {
    struct services *services;
    struct upgrade *upgrade;
    atomic_bool is_wanted;
};

struct bootstrap *
bootstrap_new(struct services *services, struct upgrade *upgrade)
{
    struct bootstrap *bootstrap = arena_new(&services->arena, struct bootstrap);
    bootstrap->services = services;
    bootstrap->upgrade = upgrade;
    return bootstrap;
}

void
bootstrap_request(struct bootstrap *bootstrap)
{
    atomic_store(&bootstrap->is_wanted, true);
    scheduler_wake(bootstrap->services->scheduler, TASK_CHECKPOINT);
}

void
bootstrap_if_wanted(struct bootstrap *bootstrap)
{
    struct services *services = bootstrap->services;
    struct waiter *waiter = scheduler_waiter(services->scheduler, TASK_CHECKPOINT);
    struct diag diag = {0};
    if (!atomic_exchange(&bootstrap->is_wanted, false) || !role_is_primary(services->role)) {
        return;
    }
    enum status status = sql_engine_ready(services->engine)
                             ? STATUS_OK
                             : upgrade_found(bootstrap->upgrade, waiter, &diag);
    if (status == STATUS_OK) {
        status = sql_engine_bootstrap(services->engine, waiter, &diag);
    }
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&services->log, "sql", "writing the catalogs will be tried again: %s",
                    diag.message);
    }
    if (status != STATUS_OK) {
        atomic_store(&bootstrap->is_wanted, true);
    }
}
